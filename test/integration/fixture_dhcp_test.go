// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// This file runs real DHCP exchanges through a relay.

// newRelayedFixture returns a fixture whose Kea serves a relay.
func newRelayedFixture(t *testing.T, o testenv.KeaOptions) (*fixture, *testenv.Relay) {
	t.Helper()
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	return newFixture(t, o), relay
}

// newRelayedFixture6 returns a fixture for a kea-dhcp6 that serves a relay.
func newRelayedFixture6(t *testing.T, o testenv.KeaOptions) (*fixture, *relay6.Relay) {
	t.Helper()
	relay := relay6.New(t, &o)
	k := testenv.StartKea(t, o)
	return shared.newFixture6(t, k, k.URL, testenv.StartKea(t, testenv.KeaOptions{}).URL), relay
}

// newDevice6 returns the n-th machine as a DHCPv6 client with a link-layer DUID.
func newDevice6(n int) relay6.Device {
	return relay6.Device{DUID: relay6.LinkLayerDUID(macOf(n)), IAID: 1}
}

// requestLease returns the address that a device gets in a DHCP exchange.
func (fx *fixture) requestLease(relay *testenv.Relay, hw string) string {
	fx.t.Helper()
	address, err := relay.Lease(hw, addr("10.123.0.1"), testenv.Patience)
	if err != nil {
		fx.t.Fatalf("cannot lease an address for %s: %v", hw, err)
	}
	return address.String()
}

// awaitLease runs DHCP exchanges until one is answered, and returns the leased address.
func awaitLease(t *testing.T, relay *testenv.Relay, hw string, sends ...testenv.DHCPOption) string {
	t.Helper()
	var got netip.Addr
	testenv.Eventually(t, "a lease for "+hw, func(context.Context) (err error) {
		got, err = relay.Lease(hw, addr(addressOf(0)), time.Second, sends...)
		return err
	})
	return got.String()
}

// awaitLeaseIn waits until a device gets a lease in the subnet of an address.
func awaitLeaseIn(t *testing.T, relay *testenv.Relay, hw, subnet string) (got netip.Addr) {
	t.Helper()
	testenv.Eventually(t, hw+" to get a lease", func(context.Context) (err error) {
		got, err = relay.Lease(hw, addr(subnet), time.Second)
		return err
	})
	return got
}

// awaitOffer waits until a DHCP client is offered an address and a value of an option.
func awaitOffer(t *testing.T, relay *testenv.Relay, hw, ip string, code byte, value string) {
	t.Helper()
	testenv.Eventually(t, fmt.Sprintf("an offer of %s with %q to %s", ip, value, hw), func(context.Context) error {
		offer, err := relay.Offer(hw, addr(ip), time.Second, code)
		if err != nil {
			return err
		}
		if offer.Address != addr(ip) || string(offer.Options[code]) != value {
			return fmt.Errorf("the offer has %s and %q", offer.Address, offer.Options[code])
		}
		return nil
	})
}

// A relayedSite is a Kea with hand-made configuration, and the relay of its machines.
type relayedSite struct {
	*fixture
	relay *testenv.Relay
}

// newRelayedSite creates a fixture whose Kea serves a relay. It takes the same arguments as newFixture.
func newRelayedSite(t *testing.T, o testenv.KeaOptions, change ...func(*v1alpha1.ClusterProviderConfig)) relayedSite {
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	return relayedSite{newFixture(t, o, change...), relay}
}

// newRelayedSite starts a Kea with a relay for the cluster, and creates no provider configuration.
func (c *cluster) newRelayedSite(o testenv.KeaOptions) relayedSite {
	relay := testenv.NewRelay(c.t, 1)
	relay.Configure(0, &o)
	s := relayedSite{c.newFixture(c.t, testenv.StartKea(c.t, o)), relay}
	s.connectToKea(s.kea, "", "")
	return s
}

// createReservation creates the KeaReservation of the n-th machine without waiting for it.
func (s relayedSite) createReservation(n int, p reservationParams) *v1alpha1.KeaReservation {
	p.HWAddress = macOf(n)
	r := s.newReservation(fmt.Sprintf("vm%d", n), p)
	s.createObject(r)
	return r
}

// adoptReservation is like createReservation, but gives the resource its external name.
func (s relayedSite) adoptReservation(n int, p reservationParams) *v1alpha1.KeaReservation {
	p.HWAddress = macOf(n)
	r := named(s.newReservation(fmt.Sprintf("vm%d", n), p))
	s.createObject(r)
	return r
}

// awaitOffer waits until Kea offers a machine an address and a boot file. An empty address matches any.
func (s relayedSite) awaitOffer(hw, address, bootFile string, sends ...testenv.DHCPOption) {
	s.t.Helper()
	testenv.Eventually(s.t, fmt.Sprintf("an offer of %q with %q for %s", address, bootFile, hw), func(context.Context) error {
		got, err := s.relay.Discover(hw, addr(addressOf(0)), time.Second, sends...)
		if err != nil {
			return err
		}
		wrongAddress := address != "" && got.Address != addr(address)
		if wrongAddress || got.BootFile != bootFile {
			return fmt.Errorf("Kea offers %s with %q", got.Address, got.BootFile)
		}
		return nil
	})
}

// expectNoHost fails the test if Kea has a host for the n-th machine.
func (s relayedSite) expectNoHost(n int) {
	s.t.Helper()
	if r := s.getHost(macOf(n)); r != nil {
		s.t.Errorf("Kea has a reservation of %s: %+v", macOf(n), r)
	}
}
