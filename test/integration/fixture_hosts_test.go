// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file reads and writes host reservations directly in Kea, bypassing the provider.

// The values of Kea's operation-target.
const (
	inMemory   = "memory"
	inDatabase = "database"
)

// errNoHost means that Kea has no such host.
var errNoHost = errors.New("Kea has no such host")

// delegatedPrefixes contains the delegated prefixes of a hand-made DHCPv6 reservation.
var delegatedPrefixes = []kea.DelegatedPrefix{{Prefix: "2001:db8:9000::/56", Excluded: "2001:db8:9000:1::/64"}, {Prefix: "2001:db8:9001::/56"}}

// newHost6 returns a reservation in subnet 1.
func newHost6(hw string, addresses ...string) kea.Reservation {
	r := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(hw)}
	for _, a := range addresses {
		r.SetAddresses(append(r.Addresses(), addr(a))...)
	}
	return r
}

// createHost adds a host to subnet 1 in Kea's memory.
func (fx *fixture) createHost(r kea.Reservation) {
	fx.t.Helper()
	r.SubnetID = 1
	if err := fx.keaClient.AddReservation(fx.t.Context(), kea.TargetMemory, r); err != nil {
		fx.t.Fatal(err)
	}
}

// createHostFromJSON adds a host to subnet 1 with a raw command. The members in more are added to the host,
// or replace its members.
func (fx *fixture) createHostFromJSON(target, hw, ip string, more jsonObject) {
	fx.t.Helper()
	h := jsonObject{"subnet-id": 1, "hw-address": hw, "ip-address": ip}
	maps.Copy(h, more)
	fx.sendCommand("reservation-add", jsonObject{"reservation": h, "operation-target": target})
}

// deleteHost deletes a device's host from subnet 1 in Kea's memory.
func (fx *fixture) deleteHost(hw string) {
	fx.t.Helper()
	if err := fx.keaClient.DeleteReservation(fx.t.Context(), kea.TargetMemory, 1, kea.HWAddress(hw)); err != nil {
		fx.t.Fatal(err)
	}
}

// getHost returns a device's host in subnet 1 in Kea's memory, or nil.
func (fx *fixture) getHost(hw string) *kea.Reservation {
	fx.t.Helper()
	return fx.getHostIn(kea.TargetMemory, hw)
}

// getHostIn is like getHost, but reads from the given store.
func (fx *fixture) getHostIn(place kea.OperationTarget, hw string) *kea.Reservation {
	fx.t.Helper()
	r, err := fx.keaClient.Reservation(fx.t.Context(), place, 1, kea.HWAddress(hw))
	if errors.Is(err, kea.ErrNotFound) {
		return nil
	}
	if err != nil {
		fx.t.Fatalf("cannot read the reservation of %s: %v", hw, err)
	}
	return &r
}

// getHostAddress returns the address that Kea's memory reserves for a device in a subnet, or "" if the device
// has no host.
func (fx *fixture) getHostAddress(ctx context.Context, subnetID uint32, hw string) (string, error) {
	r, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, subnetID, kea.HWAddress(hw))
	switch {
	case errors.Is(err, kea.ErrNotFound):
		return "", nil
	case err != nil:
		return "", err
	}
	return r.IPAddress.String(), nil
}

// getHostJSON returns a host of subnet 1 as Kea's own JSON, or errNoHost. The JSON shows details that
// kea.Client omits or normalizes.
func (fx *fixture) getHostJSON(ctx context.Context, target, hw string) (string, error) {
	a, err := fx.trySendCommand(ctx, "reservation-get", jsonObject{
		"subnet-id":        1,
		"identifier-type":  "hw-address",
		"identifier":       hw,
		"operation-target": target,
	})
	switch {
	case err != nil:
		return "", err
	case a.Result == 3:
		return "", errNoHost
	case a.Result != 0:
		return "", errors.New(a.Text)
	}
	return string(a.Arguments), nil
}

// awaitHost waits until Kea's memory reserves an address for a device in subnet 1.
func (fx *fixture) awaitHost(hw, ip string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("Kea to hold %s for %s", ip, hw), func(ctx context.Context) error {
		r, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, 1, kea.HWAddress(hw))
		if err == nil && r.IPAddress.String() != ip {
			err = fmt.Errorf("it holds %s", r.IPAddress)
		}
		return err
	})
}

// awaitHostInDatabase waits until the hosts-database reserves an address for a device, and Kea's memory has
// no host for the device.
func (fx *fixture) awaitHostInDatabase(hw, ip string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("the database to hold %s for %s", ip, hw), func(ctx context.Context) error {
		r, err := fx.keaClient.Reservation(ctx, kea.TargetDatabase, 1, kea.HWAddress(hw))
		if err != nil {
			return err
		}
		if r.IPAddress != addr(ip) {
			return fmt.Errorf("it holds %s", r.IPAddress)
		}
		if r, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, 1, kea.HWAddress(hw)); !errors.Is(err, kea.ErrNotFound) {
			return errors.Join(err, fmt.Errorf("memory has %+v too", r))
		}
		return nil
	})
}

// awaitHostAddresses waits until a store has the device's reservation with these addresses in this order.
// Without addresses, it waits until the store has no reservation of the device.
func (fx *fixture) awaitHostAddresses(place kea.OperationTarget, hw string, want ...string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("Kea to reserve %v for %s", want, hw), func(ctx context.Context) error {
		r, err := fx.keaClient.Reservation(ctx, place, 1, kea.HWAddress(hw))
		if errors.Is(err, kea.ErrNotFound) && len(want) == 0 {
			return nil
		}
		same := slices.EqualFunc(r.Addresses(), want, func(a netip.Addr, text string) bool { return a == addr(text) })
		if err == nil && (!same || len(want) == 0) {
			err = fmt.Errorf("it reserves %v", r.Addresses())
		}
		return err
	})
}

// awaitHostJSON waits until the JSON of a host passes a check. The check receives nil for a missing host.
func (fx *fixture) awaitHostJSON(target, hw, what string, check func(jsonObject) error) {
	fx.t.Helper()
	var last error // The check's last error explains more than the final timeout.
	testenv.Eventually(fx.t, what, func(ctx context.Context) error {
		text, err := fx.getHostJSON(ctx, target, hw)
		var h jsonObject
		if err == nil {
			err = json.Unmarshal([]byte(text), &h)
		}
		if err != nil && !errors.Is(err, errNoHost) {
			return errors.Join(last, err)
		}
		last = check(h)
		return last
	})
}

// awaitNoHost waits until Kea's memory has no host for a device in subnet 1.
func (fx *fixture) awaitNoHost(hw string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, "Kea to have no host for "+hw, func(ctx context.Context) error {
		r, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, 1, kea.HWAddress(hw))
		if errors.Is(err, kea.ErrNotFound) {
			return nil
		}
		return errors.Join(err, fmt.Errorf("it has %+v", r))
	})
}

// awaitNoHosts waits until Kea has no hosts at all.
func (fx *fixture) awaitNoHosts() {
	fx.t.Helper()
	testenv.Eventually(fx.t, "Kea to have no host reservation", func(ctx context.Context) error {
		for page, err := range fx.keaClient.ReservationPages(ctx, 10) {
			if err != nil || len(page.Reservations()) > 0 {
				return errors.Join(err, fmt.Errorf("it has %+v", page.Reservations()))
			}
		}
		return nil
	})
}

// hostWriteLogLine matches a line of Kea's log about a command that changes a reservation.
var hostWriteLogLine = regexp.MustCompile(`(?m)^.*COMMAND_RECEIVED.*'reservation-(add|update|del)'.*$`)

// countHostWritesInKeaLog counts the commands in Kea's log that add, update or delete a host.
func (fx *fixture) countHostWritesInKeaLog() int {
	return len(hostWriteLogLine.FindAllString(fx.kea.Log(), -1))
}
