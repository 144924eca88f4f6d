// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Capabilities describes the features of a server that read-only commands can detect.
type Capabilities struct {
	// Version is the short version, such as "3.0.3".
	Version string
	// MissingHooks lists which of HookHostCmds, HookSubnetCmds and HookLeaseCmds are not loaded.
	MissingHooks []string
	// HostCache is true if libdhcp_host_cache is loaded. Kea treats the cache as a database:
	// without a real database, a host added with TargetDatabase goes into the cache, where it is
	// neither listed nor persisted. With both a database and the cache, updates fail after Kea
	// restarts ("host ID 0 not found").
	HostCache bool
	// ClassCommands is true if HookClassCmds is loaded.
	ClassCommands bool
	// HostBackend is true if a host database backend (libdhcp_pgsql or libdhcp_mysql) is loaded. If
	// it is false, the server has no hosts-database. Otherwise, check Configuration.HostDatabases.
	HostBackend bool
}

// Probe reads the capabilities of the server (list-commands, version-get). It writes nothing.
func (c *Client) Probe(ctx context.Context) (Capabilities, error) {
	commands, err := c.ListCommands(ctx)
	if err != nil {
		return Capabilities{}, err
	}
	if slices.Contains(commands, c.family.Other().Name(commandOfDaemon)) {
		return Capabilities{}, c.otherDaemon("list-commands")
	}
	short, extended, err := c.version(ctx)
	if err != nil {
		return Capabilities{}, err
	}
	loaded, missing := loadedHooks(c.family, commands)
	return Capabilities{
		Version:       short,
		MissingHooks:  missing,
		HostCache:     slices.Contains(loaded, HookHostCache),
		ClassCommands: slices.Contains(loaded, HookClassCmds),
		HostBackend:   hasHostBackend(extended),
	}, nil
}

// ErrOtherDaemon is the cause of the *MalformedError for a URL that reaches the daemon of the other
// family. That daemon answers as if it had no subnets and no leases.
var ErrOtherDaemon = errors.New("the server serves the other version of DHCP")

func (c *Client) otherDaemon(command string) error { return otherDaemon(c.family, command) }

func otherDaemon(want Family, command string) error {
	reason := fmt.Sprintf("the server is %s: set the URL to %s's control socket", want.Other().Daemon(), want.Daemon())
	return &MalformedError{Command: command, Reason: reason, cause: ErrOtherDaemon}
}

// commandOfDaemon is a built-in command that each daemon has only in its own family. The hook
// libraries register their commands in both families.
const commandOfDaemon = "subnet4-select-test"

// hasHostBackend reports whether the extended version text lists a host backend.
func hasHostBackend(extended string) bool { return strings.Contains(extended, "host backends:") }

// File names of the hook libraries that the provider checks for (ARM, "Hook Libraries").
const (
	// HookHostCmds provides the reservation-* commands.
	HookHostCmds = "libdhcp_host_cmds.so"
	// HookSubnetCmds provides the subnet4-* and network4-* commands.
	HookSubnetCmds = "libdhcp_subnet_cmds.so"
	// HookLeaseCmds provides the lease4-* commands.
	HookLeaseCmds = "libdhcp_lease_cmds.so"
	// HookHostCache provides the cache-* commands. It is not required; see Capabilities.HostCache.
	HookHostCache = "libdhcp_host_cache.so"
	// HookClassCmds provides the class-* commands. It is not required.
	HookClassCmds = "libdhcp_class_cmds.so"
)

// hooks lists the hook libraries, starting with the required ones.
var hooks = []struct {
	file string
	// prefixes are the prefixes of the library's commands in DHCPv4.
	prefixes []string
	// command exists only if the library is loaded. A prefix is not enough to tell, because
	// kea-dhcp4 has built-in commands such as subnet4-select-test.
	command string
	needed  bool
}{
	{HookHostCmds, []string{"reservation-"}, "reservation-get", true},
	{HookSubnetCmds, []string{"subnet4-", "network4-"}, "subnet4-list", true},
	{HookLeaseCmds, []string{"lease4-"}, "lease4-get-page", true},
	{HookHostCache, []string{"cache-"}, "cache-size", false},
	{HookClassCmds, []string{"class-"}, "class-list", false},
}

// hookOf returns the hook library that provides a command, or "" for a built-in command.
func hookOf(f Family, command string) string {
	for _, h := range hooks {
		if slices.ContainsFunc(h.prefixes, func(prefix string) bool { return strings.HasPrefix(command, f.Name(prefix)) }) {
			return h.file
		}
	}
	return ""
}

// loadedHooks uses a server's command list to find the loaded hook libraries, and the required
// libraries that are missing.
func loadedHooks(f Family, commands []string) (loaded, missing []string) {
	for _, h := range hooks {
		switch {
		case slices.Contains(commands, f.Name(h.command)):
			loaded = append(loaded, h.file)
		case h.needed:
			missing = append(missing, h.file)
		}
	}
	return loaded, missing
}
