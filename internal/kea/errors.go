// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
)

// The error messages in this file are stable. They contain no timestamps or ephemeral addresses, so
// a condition that quotes one does not change between retries. They never contain credentials.
// Every error from Client wraps one of these errors, comes from the caller's context, or rejects an
// argument before anything is sent.

// ErrNotFound means that Kea reported that the object does not exist (result code 3). No other
// error implies that.
var ErrNotFound = errors.New("not found in Kea")

// UnsupportedError means that the server does not know a command (result code 2), usually because a
// hook library is not loaded.
type UnsupportedError struct {
	Command string
	// Hook is the file name of the hook library that provides the command. It is empty for a
	// built-in command.
	Hook string
	// Version is the server's version, if known.
	Version string
	Family  Family
}

// Error names the command and the remedy.
func (e *UnsupportedError) Error() string {
	if e.Hook == "" {
		return fmt.Sprintf("Kea does not support the command %s: the URL must point to %s 3.0 or newer", e.Command, e.Family.Daemon())
	}
	return fmt.Sprintf("Kea does not support the command %s: %s", e.Command, e.Family.LoadHook(e.Hook, e.Version))
}

// LoadHook returns the remedy for a server that lacks a hook library's commands. The server may
// also be too old, or may hide the commands from the account (libdhcp_rbac).
func (f Family) LoadHook(hook, version string) string {
	if IsTooOld(version) {
		return fmt.Sprintf("this is Kea %s: upgrade to 3.0 or newer", version)
	}
	return fmt.Sprintf("load %s in hooks-libraries of %s, or allow the account its commands", hook, f.Daemon())
}

// RejectedError means that Kea refused a command (result code 1, or 4 or 5 in newer versions).
// Duplicates, invalid values and a lost database connection all produce this error, and the text
// varies by backend and version. Read again to find out what happened.
type RejectedError struct {
	Command string
	// Text is the first KiB of Kea's message.
	Text string
}

// Error includes only the first line of Kea's message, because the lines that PostgreSQL adds
// change between retries. It hides option data that may be a secret.
func (e *RejectedError) Error() string {
	if e.Is(ErrNoLeaseManager) {
		return ErrNoLeaseManager.Error()
	}
	first, _, _ := strings.Cut(strings.TrimSpace(e.Text), "\n")
	reason := withoutOptionData(whereInCommand.ReplaceAllString(first, ""))
	return fmt.Sprintf("Kea refused %s: %s", e.Command, PrintableUpTo(reason, maxReason))
}

// ErrNoLeaseManager matches Kea's refusal of lease commands after it has closed its lease database. A reload closes
// the database and the DHCP sockets before Kea checks the new settings, and status-get shows no sign of that.
var ErrNoLeaseManager = errors.New("Kea answers no client, because a reload of its configuration has failed or its lease database is lost: " +
	"find the error in Kea's log, and then correct and reload the configuration file, or restore the database")

// Is matches ErrNoLeaseManager.
func (e *RejectedError) Is(target error) bool {
	return target == ErrNoLeaseManager && strings.Contains(e.Text, "no current lease manager")
}

// whereInCommand matches the position in a command at which Kea found an error.
var whereInCommand = regexp.MustCompile(` *\(<string>:\d+:\d+\)$`)

// numberOutOfRange is PostgreSQL's error code for a number that does not fit its column, such as a
// DHCPv6 option code above 32767.
const numberOutOfRange = "sqlstate:[ 22003 ]"

// IsInvalid reports whether Kea refused a command because of its content, such as an option that it
// cannot parse. Retrying does not help until Kea's configuration changes.
func IsInvalid(err error) bool {
	rejected, ok := errors.AsType[*RejectedError](err)
	return ok && (whereInCommand.MatchString(rejected.Text) || strings.Contains(rejected.Text, numberOutOfRange))
}

// UnauthorizedError means that the server rejected the credentials (HTTP 401), or forbids the
// command for this account or on this port (HTTP 403).
type UnauthorizedError struct {
	Command string
	// Status is the HTTP status, 401 or 403.
	Status int
	// Hint describes anything suspicious about the credentials. It may be empty.
	Hint string
	// NoLogin is true if the client has no credentials. Hint then says where to set them.
	NoLogin bool
	// PlainHTTP is true if the credentials were sent without TLS, which libdhcp_rbac can require.
	PlainHTTP bool
	// FromProxy is true if the response is not in Kea's format.
	FromProxy bool
	Family    Family
}

// Error names the command and the remedies.
func (e *UnauthorizedError) Error() string {
	if e.Status == http.StatusForbidden && e.FromProxy {
		return fmt.Sprintf("a proxy or web server in front of Kea forbids %s (HTTP 403): allow the request there, or use the URL of %s's control socket",
			e.Command, e.Family.Daemon())
	}
	if e.Status == http.StatusForbidden {
		return fmt.Sprintf("Kea forbids %s (HTTP 403): if the URL points to the high-availability hook's listener, "+
			"use the URL of %s's control socket instead; otherwise allow the account to run this command", e.Command, e.Family.Daemon())
	}
	if e.NoLogin && e.Hint != "" {
		return fmt.Sprintf("Kea requires a login for %s (HTTP 401), but %s", e.Command, e.Hint)
	}
	text := fmt.Sprintf("Kea did not accept the credentials for %s (HTTP 401): check username and password", e.Command)
	if e.PlainHTTP {
		text += ", or use https if Kea requires it"
	}
	if e.Hint != "" {
		text += "; " + e.Hint
	}
	return text
}

// UnreachableError means that Kea did not respond. A write may or may not have taken effect, so
// read again.
type UnreachableError struct {
	// Reason describes the cause and the remedy.
	Reason string

	cause error
}

// Error omits the underlying error, which contains ephemeral ports and addresses.
func (e *UnreachableError) Error() string { return "cannot reach Kea: " + e.Reason }

// Unwrap returns the underlying error, if any, for debug logs.
func (e *UnreachableError) Unwrap() error { return e.cause }

// ForbiddenError reports that commands must not be sent to a server.
type ForbiddenError struct {
	// Reason is one stable sentence with the cause and the remedy.
	Reason string
}

// Error returns Reason.
func (e *ForbiddenError) Error() string { return e.Reason }

// MalformedError means that a response is invalid or truncated JSON, or has an unexpected
// structure. An oversized response is a LimitError.
type MalformedError struct {
	Command string
	// Reason describes what is wrong with the response.
	Reason string

	cause error
}

// Error names the command and the fault.
func (e *MalformedError) Error() string {
	return fmt.Sprintf("cannot understand the answer to %s: %s", e.Command, e.Reason)
}

// Unwrap returns the underlying error, if any, for debug logs.
func (e *MalformedError) Unwrap() error { return e.cause }
