// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"fmt"
	"net/http"
)

const commandStatisticGet = "statistic-get"

// LeasesChanged returns the timestamp of the statistic subnet[id].assigned-addresses
// (assigned-nas in DHCPv6), with microsecond resolution. Compare it only for equality. It changes
// when a lease is granted, added with lease4-add (as an HA partner does), deleted or expired, but
// not when a lease is renewed. It does not reflect changes that another server makes to a shared
// lease database.
//
// It returns "" and no error if the statistic is unavailable: the server refuses or lacks the
// command, the account may not run it, or the statistic does not exist.
func (c *Client) LeasesChanged(ctx context.Context, subnetID uint32) (string, error) {
	return c.lastSample(ctx, c.addressStatistic(subnetID, "assigned"))
}

// LeasesGranted is like LeasesChanged for the server-wide statistic cumulative-assigned-addresses. It changes
// when Kea grants a new lease to a client in any subnet, but not after lease4-add (TestLeasesGranted).
func (c *Client) LeasesGranted(ctx context.Context) (string, error) {
	return c.lastSample(ctx, "cumulative-assigned-"+addressUnit[c.family])
}

// SubnetsChanged is like LeasesChanged for the statistic subnet[id].total-addresses. It detects a
// change to any subnet, not just the given one, because Kea recounts all subnets when it loads its
// configuration and whenever a subnet is added, updated or deleted. It does not detect a subnet
// joining or leaving a shared network; use Subnets for that.
func (c *Client) SubnetsChanged(ctx context.Context, subnetID uint32) (string, error) {
	return c.lastSample(ctx, c.addressStatistic(subnetID, "total"))
}

// addressUnit ends the names of the statistics that count addresses.
var addressUnit = [...]string{DHCPv4: "addresses", DHCPv6: "nas"}

// addressStatistic returns the name of a statistic that counts a subnet's addresses.
func (c *Client) addressStatistic(subnetID uint32, which string) string {
	return fmt.Sprintf("subnet[%d].%s-%s", subnetID, which, addressUnit[c.family])
}

// lastSample returns the timestamp of a statistic's latest sample, or "" if it is unavailable.
func (c *Client) lastSample(ctx context.Context, name string) (string, error) {
	samples, err := c.statistic(ctx, name)
	if err != nil || len(samples) == 0 {
		return "", err
	}
	return samples[0].time()
}

// statistic returns up to 20 samples of a statistic, newest first, or nil if it is unavailable.
func (c *Client) statistic(ctx context.Context, name string) ([]sample, error) {
	var statistics map[string][]sample
	err := c.run(ctx, request{Command: commandStatisticGet, Arguments: map[string]string{memberName: name}}, &statistics)
	_, exceedsLimit := errors.AsType[*LimitError](err)
	if isUnavailable(err) || exceedsLimit {
		return nil, nil
	}
	return statistics[name], err
}

// isUnavailable reports whether err means that the server is reachable but does not provide the
// information.
func isUnavailable(err error) bool {
	var (
		unsupported  *UnsupportedError
		rejected     *RejectedError
		unauthorized *UnauthorizedError
	)
	switch {
	case errors.As(err, &unsupported), errors.As(err, &rejected), errors.Is(err, ErrNotFound):
		return true
	case errors.As(err, &unauthorized):
		return unauthorized.Status == http.StatusForbidden
	}
	return false
}

// sample is a pair of a statistic's value and its timestamp (ARM, "statistic-get").
type sample []any

// time returns the time of a sample, as Kea writes it.
func (s sample) time() (string, error) {
	if len(s) > 1 {
		if t, ok := s[1].(string); ok && t != "" && len(t) <= maxName {
			return t, nil
		}
	}
	return "", shapeError(commandStatisticGet, errors.New("a sample is not a pair of a value and a timestamp"))
}

// instanceStatistic is initialized to 0 when the daemon starts (the constructors of Dhcpv4Srv and
// Dhcpv6Srv). It counts received messages that only servers send, so it almost never changes.
var instanceStatistic = [...]string{DHCPv4: "pkt4-nak-received", DHCPv6: "pkt6-advertise-received"}

// Instance returns the microsecond timestamp at which the running Kea process initialized its
// statistics (statistic-get). Compare it only for equality. Status alone cannot tell processes
// apart, because the PID is 1 in every container and its times are in whole seconds.
//
// Processes that start together on one host can have the same value, so compare their PIDs too.
// The value changes on restart. It survives config-reload, config-set, DHCP traffic and changes to
// reservations and leases. statistic-reset-all makes it look like a restart.
//
// It returns "" and no error if the statistic is unavailable: the server refuses or lacks the
// command, the account may not run it, or the statistic was removed (statistic-remove).
func (c *Client) Instance(ctx context.Context) (string, error) {
	samples, err := c.statistic(ctx, instanceStatistic[c.family])
	if err != nil || len(samples) == 0 {
		return "", err
	}
	// Use the oldest sample. Kea keeps 20, so the initial one survives a few stray messages.
	return samples[len(samples)-1].time()
}
