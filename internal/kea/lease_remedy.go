// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"regexp"
	"strings"
)

const leaseDeletion = "provider lease delete "

// DeleteLeaseCommand returns the shell command that deletes the lease of an address on every server of the default
// provider configuration. It contains no URL and no credentials, so tenants may see it.
func DeleteLeaseCommand(address string) string { return leaseDeletion + address }

// plainWord matches text that needs no quotes in a shell.
var plainWord = regexp.MustCompile(`^[\w./-]+$`)

// WithProviderConfig makes each command from DeleteLeaseCommand in a message use another provider configuration.
// path is the value of --provider-config.
func WithProviderConfig(message, path string) string {
	const withFlag = leaseDeletion + "--provider-config "
	if !strings.Contains(message, leaseDeletion) || strings.Contains(message, withFlag) {
		return message
	}
	if !plainWord.MatchString(path) {
		path = ShellQuote(path)
	}
	return strings.ReplaceAll(message, leaseDeletion, withFlag+path+" ")
}

// leaseDeletionInList matches a command from DeleteLeaseCommand, and the separator before the next message.
var leaseDeletionInList = regexp.MustCompile(`(` + leaseDeletion + `[^;\n]+); `)
