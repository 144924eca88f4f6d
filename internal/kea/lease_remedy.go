// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"regexp"
	"strings"
)

const leaseDeletion = "provider lease delete "

// DeleteLeaseCommand returns the shell command that deletes the lease of an address on every selected server. It contains
// no URL and no credentials, so tenants may see it.
func DeleteLeaseCommand(address string) string { return leaseDeletion + address }

// plainWord matches text that needs no quotes in a shell.
var plainWord = regexp.MustCompile(`^[\w./:-]+$`)

// selectedDeletion matches the start of a command from DeleteLeaseCommand, with the flag from WithProviderConfig.
var selectedDeletion = regexp.MustCompile(leaseDeletion + `(--provider-config ('[^']*'|\S+) )?`)

// WithProviderConfig makes each command from DeleteLeaseCommand in a message use another provider configuration.
// path is the value of --provider-config.
func WithProviderConfig(message, path string) string {
	return WithServerFlags(message, []string{"--provider-config", path})
}

// WithServerFlags replaces the arguments that select the servers in each command from DeleteLeaseCommand.
func WithServerFlags(message string, arguments []string) string {
	if !strings.Contains(message, leaseDeletion) {
		return message
	}
	start := leaseDeletion
	for _, argument := range arguments {
		if !plainWord.MatchString(argument) {
			argument = ShellQuote(argument)
		}
		start += argument + " "
	}
	return selectedDeletion.ReplaceAllLiteralString(message, start)
}

// leaseDeletionInList matches a command from DeleteLeaseCommand, and the separator before the next message.
var leaseDeletionInList = regexp.MustCompile(`(` + leaseDeletion + `[^;\n]+); `)
