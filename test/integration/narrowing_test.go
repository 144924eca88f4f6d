// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The machines of a narrowing.
const (
	insideMachine = iota + 1
	outsideMachine
)

// A narrowing is a subnet that was widened by mistake. It has a running machine in each half.
type narrowing struct {
	testNetwork

	subnet, inside, outside lifecycle.Resource
}

// newNarrowing creates the subnet, or adopts it from Kea's file, and widens it.
func newNarrowing(n testNetwork) *narrowing {
	n.t.Helper()
	w := &narrowing{testNetwork: n}
	fields := jsonObject{"subnetId": n.id, "pools": []jsonObject{{"pool": n.pool()}}}
	w.subnet = n.createResource(named(n.newNetworkSubnet("subnet", fields)), isReady, isSynced)
	w.inside = n.createResource(n.newMachineReservation("inside", insideMachine, n.addressField(10)), isReady)

	w.resize(n.widerPrefix(), isReady, isSynced)
	w.createOutsideReservation()
	expectEqual(n.t, "the lease in the lower half", n.bootMachine(insideMachine), n.address(10))
	expectEqual(n.t, "the lease in the upper half", n.bootMachine(outsideMachine), w.outsideAddress())
	return w
}

// createOutsideReservation reserves an address in the upper half, and waits until the resource is Ready.
func (w *narrowing) createOutsideReservation() {
	w.t.Helper()
	fields := byFamily(w.family, jsonObject{"ipAddress": w.outsideAddress()}, jsonObject{"ipAddresses": []string{w.outsideAddress()}})
	fields["subnet"] = w.widerPrefix()
	w.outside = w.createResource(w.newMachineReservation("outside", outsideMachine, fields), isReady)
}

func (w *narrowing) outsideAddress() string {
	return fmt.Sprintf(byFamily(w.family, "10.%d.1.10", "2001:db8:%d:1::10"), w.id)
}

// resize sets the prefix in the spec, and waits for the conditions.
func (w *narrowing) resize(prefix string, want ...condition) {
	w.t.Helper()
	w.awaitConditions(w.updateFields(w.subnet, jsonObject{"subnet": prefix}), want...)
}

// awaitPrefixInKea waits until Kea has a prefix under the subnet's ID.
func (w *narrowing) awaitPrefixInKea(prefix string) {
	w.t.Helper()
	testenv.Eventually(w.t, "Kea to have "+prefix, func(ctx context.Context) error {
		c, err := w.keaClient.SubnetConfig(ctx, uint32(w.id))
		if err != nil {
			return err
		}
		return errorIf(c.Prefix != netip.MustParsePrefix(prefix), "Kea has "+c.Prefix.String())
	})
}

// awaitReservedAddress waits for a machine's host, and checks the address that Kea then offers. kea-dhcp6 would delete
// the lease of a machine that asks before its host is restored.
func (w *narrowing) awaitReservedAddress(machine int, address string) {
	w.t.Helper()
	testenv.Eventually(w.t, "the host with "+address, func(ctx context.Context) error {
		hosts, err := w.keaClient.ReservationsIn(ctx, uint32(w.id))
		if err != nil {
			return err
		}
		found := slices.ContainsFunc(hosts, func(h kea.Reservation) bool { return h.HasAddress(addr(address)) })
		return errorIf(!found, "the host is missing")
	})
	expectEqual(w.t, "the offered address", w.getOffer(machine).Address, address)
}

func (w *narrowing) deleteOutsideLease() {
	w.t.Helper()
	w.sendCommand(w.family.Name("lease4-del"), jsonObject{"ip-address": w.outsideAddress()})
}

// TestNarrowing undoes a widening. The subnet stays wide, also after a restart of Kea, until nothing is left outside
// the narrower prefix.
func TestNarrowing(t *testing.T) {
	t.Parallel()
	for _, storage := range []string{"Memory", "Saved", "PostgreSQL", "NarrowInFile"} {
		t.Run(storage, func(t *testing.T) {
			if storage != "Memory" {
				testenv.SkipUnlessAllTests(t)
			}
			t.Parallel()
			runForEachFamily(t, func(t *testing.T, family kea.Family) { testNarrowing(t, family, storage) })
		})
	}
}

func testNarrowing(t *testing.T, family kea.Family, storage string) {
	n := shared.newTestNetwork(t, family, func(_ testNetwork, o *testenv.KeaOptions) {
		if storage == "PostgreSQL" {
			o.Postgres = createDatabase(t)
		}
	})
	n.connectToKea(n.kea, "", "")
	if storage != "NarrowInFile" {
		n.id++ // Kea's file lacks this network.
	}
	w := newNarrowing(n)
	awaitSave := func() {}
	if storage == "Saved" {
		n.enableConfigWrite()
		awaitSave = func() { n.awaitConditions(w.subnet, isPersisted) }
	}
	awaitSave()

	t.Log("The reservation and the lease keep the subnet wide, and a revert ends the wait.")
	obstacle := fmt.Sprintf("1 reservation (%s), 1 active lease (%s)", lifecycle.Name(w.outside), w.outsideAddress())
	isRefused := isNotReady(v1alpha1.ReasonRefused, obstacle)
	w.resize(n.prefix(), isRefused)
	w.resize(n.widerPrefix(), isReady, isSynced)
	w.resize(n.prefix(), isRefused)

	t.Log("A restart of Kea restores the wider subnet.")
	n.kea.Restart(t)
	w.awaitReservedAddress(outsideMachine, w.outsideAddress())
	w.awaitReservedAddress(insideMachine, n.address(10))
	n.awaitConditions(w.subnet, isRefused)
	w.awaitPrefixInKea(n.widerPrefix())

	t.Log("The lease alone keeps the subnet wide.")
	n.deleteObjectAndWait(w.outside)
	n.awaitConditions(w.subnet, isNotReady(v1alpha1.ReasonRefused, "has 1 active lease"))
	w.deleteOutsideLease()
	n.awaitConditions(w.subnet, isReady, isSynced)
	w.awaitPrefixInKea(n.prefix())
	w.awaitReservedAddress(insideMachine, n.address(10))

	t.Log("The narrower subnet survives a restart.")
	awaitSave()
	n.kea.RestartWithoutLeases(t)
	w.awaitPrefixInKea(n.prefix())
	w.awaitReservedAddress(insideMachine, n.address(10))
}

// TestNarrowingWithWiderFile covers a restart that loads the wider subnet from Kea's file, and the remedy.
func TestNarrowingWithWiderFile(t *testing.T) {
	t.Parallel()
	n := shared.newTestNetwork(t, kea.DHCPv4, func(n testNetwork, o *testenv.KeaOptions) { o.Subnets[0].Prefix = n.widerPrefix() })
	n.connectToKea(n.kea, "", "")
	w := &narrowing{testNetwork: n}
	w.subnet = n.createResource(named(n.newNetworkSubnet("subnet", jsonObject{"subnet": n.widerPrefix()})), isReady, isSynced)
	w.resize(n.prefix(), isReady, isSynced)
	n.createResource(n.newMachineReservation("inside", insideMachine, n.addressField(10)), isReady)

	n.kea.Restart(t)
	n.awaitConditions(w.subnet, isNotReady(v1alpha1.ReasonSubnetOverlaps, "narrow the subnet in that file too"))
	w.awaitReservedAddress(insideMachine, n.address(10))

	n.kea.EditConfig(t, func(o *testenv.KeaOptions) { o.Subnets[0].Prefix = n.prefix() })
	n.kea.Restart(t)
	n.awaitConditions(w.subnet, isReady, isSynced)
	w.awaitReservedAddress(insideMachine, n.address(10))
}

// TestNarrowingWithRouterOutside keeps a subnet wide while its router, which is also its relay, is in the upper half.
func TestNarrowingWithRouterOutside(t *testing.T) {
	t.Parallel()
	const oldRouter, newRouter = "10.1.1.254", "10.1.0.254"
	routers := func(address string) []jsonObject { return []jsonObject{{"name": "routers", "data": address}} }
	for name, isInherited := range map[string]bool{"Own": false, "Inherited": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := shared.newTestNetwork(t, kea.DHCPv4, func(_ testNetwork, o *testenv.KeaOptions) {
				o.Subnets = []testenv.Subnet{testenv.DefaultSubnet()}
				o.Extra["option-data"] = routers(oldRouter)
			})
			n.connectToKea(n.kea, "", "")
			fields := jsonObject{"subnet": n.widerPrefix(), "pools": []jsonObject{{"pool": n.pool()}}}
			if !isInherited {
				fields["optionData"] = routers(oldRouter)
			}
			w := &narrowing{testNetwork: n}
			w.subnet = n.createResource(n.newNetworkSubnet("subnet", fields), isReady, isSynced)
			n.awaitSnapshots(2)

			w.resize(n.prefix(), isNotReady(v1alpha1.ReasonRefused, "the router "+oldRouter))
			leased := n.bootMachineOnLink(insideMachine, addr(oldRouter))

			if isInherited {
				n.kea.EditConfig(t, func(o *testenv.KeaOptions) { o.Extra["option-data"] = routers(newRouter) })
				n.sendCommand("config-reload", nil)
			} else {
				n.updateFields(w.subnet, jsonObject{"optionData": routers(newRouter)})
			}
			n.awaitConditions(w.subnet, isReady, isSynced)
			expectEqual(t, "the lease through the new relay", n.bootMachineOnLink(insideMachine, addr(newRouter)), leased)
			expectEqual(t, "the offered router", n.getOffer(insideMachine).Router, newRouter)
		})
	}
}

// TestReservationDuringNarrowing creates a KeaReservation between the provider's check and its write. Kea keeps such a
// reservation outside the subnet, and cannot start from a file that contains it.
func TestReservationDuringNarrowing(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family)
		n.connectToKea(n.kea, "", "")
		n.id++ // Kea's file lacks this network.
		proxy := newInterceptor(t, n.kea)
		n.updateObject(n.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
			c.Spec.Timeout.Duration = time.Minute // The test holds a command back.
			if family == kea.DHCPv6 {
				c.Spec.DHCP6.Servers[0].URL = proxy.URL
			} else {
				c.Spec.Servers[0].URL = proxy.URL
			}
		})
		n.enableConfigWrite()
		n.awaitConfigReady()
		w := newNarrowing(n)
		n.deleteObjectAndWait(w.outside)
		w.deleteOutsideLease()

		release := proxy.holdCommand(t, family.Name("subnet4-update"), n.prefix(), func() {
			n.updateFields(w.subnet, jsonObject{"subnet": n.prefix()})
		})
		w.createOutsideReservation()
		release()

		n.awaitConditions(w.subnet, isNotReady(v1alpha1.ReasonRefused, lifecycle.Name(w.outside)), isPersisted)
		w.awaitPrefixInKea(n.widerPrefix())
		n.kea.Restart(t)
		w.awaitReservedAddress(outsideMachine, w.outsideAddress())
	})
}

// TestReservationDuringNarrowingOnPair adds a host to the primary after the standby has been narrowed.
func TestReservationDuringNarrowingOnPair(t *testing.T) {
	t.Parallel()
	const wider, narrower, outside = "10.64.2.0/23", "10.64.2.0/24", "10.64.3.10"
	p, relay := newRelayedPair(t, testenv.HotStandby)
	proxy := newInterceptor(t, p.kea1.Kea)
	p.updateObject(p.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Timeout.Duration = time.Minute // The test holds a command back.
		c.Spec.Servers[0].URL = proxy.URL
	})
	p.awaitBothServers()
	s := p.createSubnet("web", subnetParams{Subnet: wider, Pools: poolIn("10.64.2")})
	p.awaitConditions(s, readyOnAllServers...)
	id := uint32(*s.Status.AtProvider.SubnetID)

	release := proxy.holdCommand(t, "subnet4-update", narrower, func() {
		p.updateObject(s, func(s *v1alpha1.KeaSubnet) { s.Spec.ForProvider.Subnet = narrower })
	})
	p.kea2.expectPrefix(id, narrower)
	host := jsonObject{"subnet-id": id, "hw-address": mac, "ip-address": outside}
	p.sendCommand("reservation-add", jsonObject{"reservation": host, "operation-target": inMemory})
	release()

	p.awaitConditions(s, isNotReady(v1alpha1.ReasonRefused, mac))
	p.kea1.expectPrefix(id, wider)
	p.kea2.expectPrefix(id, wider)
	expectEqual(t, "the lease in the upper half", awaitLeaseIn(t, relay, mac, "10.64.2.1").String(), outside)
}

// expectPrefix checks the prefix that the server has under a subnet ID.
func (m *member) expectPrefix(id uint32, want string) {
	m.t.Helper()
	c, err := m.keaClient.SubnetConfig(m.t.Context(), id)
	expectEqual(m.t, "the prefix on "+m.name, fmt.Sprint(c.Prefix, err), want+" <nil>")
}

// TestRenameDuringNarrowing deletes a KeaSubnet that waits. The successor cannot find the wider subnet, so the deleted
// resource must keep restoring it.
func TestRenameDuringNarrowing(t *testing.T) {
	t.Parallel()
	n := shared.newTestNetwork(t, kea.DHCPv4)
	n.connectToKea(n.kea, "", "")
	n.id++ // Kea's file lacks this network.
	w := newNarrowing(n)
	w.resize(n.prefix(), isNotReady(v1alpha1.ReasonRefused, ""))
	deleted := w.subnet
	w.subnet = n.createResource(n.newNetworkSubnet("renamed"), isNotReady(v1alpha1.ReasonSubnetOverlaps, ""))

	n.deleteObject(deleted)
	n.awaitConditions(deleted, isNotSynced("this resource's successor to "+n.widerPrefix()))
	n.kea.RestartWithoutLeases(t)
	w.awaitReservedAddress(outsideMachine, w.outsideAddress())

	w.resize(n.widerPrefix(), isReady, isSynced)
	n.awaitDeletion(deleted)
	w.awaitReservedAddress(outsideMachine, w.outsideAddress())
}

// TestNarrowingOnPair checks that a server that is down cannot return with the wider subnet.
func TestNarrowingOnPair(t *testing.T) {
	t.Parallel()
	const narrower = "10.64.2.0/24"
	p := newPairInMode(t, &shared.environment, testenv.LoadBalancing, subnetWithID(1), subnetWithID(1))
	s := p.createSubnet("web", subnetParams{Subnet: "10.64.2.0/23", Pools: poolIn("10.64.2")})
	p.awaitConditions(s, readyOnAllServers...)

	p.kea2.Stop()
	p.awaitServingCount("1/2")
	p.updateObject(s, func(s *v1alpha1.KeaSubnet) { s.Spec.ForProvider.Subnet = narrower })
	p.awaitConditions(s, isNotSynced("server kea2 cannot be reached"))
	expectEqual(t, "the prefix while a server is down", p.getSubnetInKea(s).Prefix.String(), "10.64.2.0/23")

	p.kea2.Start(t)
	p.awaitConditions(s, readyOnAllServers...)
	for _, m := range p.getMembers() {
		m.expectPrefix(uint32(*s.Status.AtProvider.SubnetID), narrower)
	}
}
