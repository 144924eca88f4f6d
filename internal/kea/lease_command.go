// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"net/netip"
	"regexp"
	"strings"
)

// A LeaseCommand is the command provider lease, as a message asks an administrator to run it.
type LeaseCommand struct {
	// Program is the name of the program. The default is "provider".
	Program string
	// Flags select the servers. Without them, a pasted command would delete the lease of that address on the servers of
	// KEA_URL or of the default provider configuration.
	Flags []string
}

// plainWord matches text that needs no quotes in a shell.
var plainWord = regexp.MustCompile(`^[\w./:-]+$`)

// String returns the command without a subcommand and flags.
func (c LeaseCommand) String() string { return cmp.Or(c.Program, "provider") + " lease" }

// Delete returns the shell command that deletes the lease of an address, or of a placeholder.
func (c LeaseCommand) Delete(address string) string {
	words := []string{c.String(), "delete"}
	for _, flag := range c.Flags {
		if !plainWord.MatchString(flag) {
			flag = ShellQuote(flag)
		}
		words = append(words, flag)
	}
	return strings.Join(append(words, address), " ")
}

// Remedy ends a message with the command that deletes the lease of an address.
func (c LeaseCommand) Remedy(address netip.Addr) string {
	return "delete the lease: " + c.Delete(address.String())
}
