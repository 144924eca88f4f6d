// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strconv"
)

// Kea validates a new host less strictly than it parses a row of its hosts-database, so it can
// store a host that it cannot read back. reservation-get and any page that includes the host then
// fail, and the device gets no DHCP response. Hosts in memory are not affected.

// UnreadableError reports one host, or several adjacent hosts, that Kea stores in its
// hosts-database but cannot read. Other hosts are not affected.
type UnreadableError struct {
	// First and Last are the range of host_id values in the hosts table, if a listing found the
	// problem. The range may include IDs without a row.
	First, Last uint64
	// Host describes the host, and Remedy explains how to remove it.
	Host, Remedy string
	// Refusal is Kea's error.
	Refusal *RejectedError
}

// Error includes the host, Kea's message and the remedy.
func (e *UnreadableError) Error() string {
	return fmt.Sprintf("Kea has %s in its hosts-database but cannot read it (%v): %s", e.Host, e.Refusal, e.Remedy)
}

// Rows returns the host_id as "41" or "41-45".
func (e *UnreadableError) Rows() string {
	if e.First == e.Last {
		return strconv.FormatUint(e.Last, 10)
	}
	return fmt.Sprintf("%d-%d", e.First, e.Last)
}

// Unwrap returns Kea's refusal.
func (e *UnreadableError) Unwrap() error { return e.Refusal }

// IsUnreadable reports whether an error is an *UnreadableError.
func IsUnreadable(err error) bool {
	_, unreadable := errors.AsType[*UnreadableError](err)
	return unreadable
}

// Addresses that no device has.
const (
	noHWAddress   = "00:00:00:00:00:00"
	noIPAddress   = "255.255.255.255"
	noIPv6Address = "ff00::"
)

// explainRefusal converts Kea's refusal of a database read into an *UnreadableError if the
// requested host is the cause. That is the case if Kea answers the same command for an unused
// address and then refuses the original again. The remedy quotes the arguments, because
// reservation-del takes the same ones.
func (c *Client) explainRefusal(ctx context.Context, err error, command string, args map[string]any, host string) error {
	refusal, refused := errors.AsType[*RejectedError](err)
	if !refused || args[memberTarget] != TargetDatabase {
		return err
	}
	isRefused := func(args map[string]any) bool {
		err := c.run(ctx, request{Command: command, Arguments: args, limit: objectAnswer}, nil)
		_, refused := errors.AsType[*RejectedError](err)
		return refused
	}
	unused := maps.Clone(args)
	if _, byAddress := args[memberIPAddress]; byAddress {
		unused[memberIPAddress] = [...]string{DHCPv4: noIPAddress, DHCPv6: noIPv6Address}[c.family]
	} else {
		unused[memberIdentifier] = noHWAddress
	}
	if isRefused(unused) || !isRefused(args) {
		return err
	}
	selector, _ := json.Marshal(args)
	removal := ManualCommand{Family: c.family, Name: commandDelete, Arguments: string(selector)}
	return &UnreadableError{Host: host, Remedy: "remove it with: " + removal.Shell(), Refusal: refusal}
}
