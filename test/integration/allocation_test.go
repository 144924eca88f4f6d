// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// withOneSnapshot keeps the provider from taking a second snapshot during a test.
func withOneSnapshot(pc *v1alpha1.ClusterProviderConfig) {
	pc.Spec.SnapshotInterval.Duration = time.Hour
}

// 200 machines that are switched off get 200 of the 250 addresses of a pool, and later lease them.
func TestAllocationForFleet(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	pool := kea.Pool{First: addr("10.123.0.3"), Last: addr("10.123.0.252")}
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{Subnets: []testenv.Subnet{{ID: 1, Prefix: subnet, Pools: []string{"10.123.0.3 - 10.123.0.252"}}}}
	relay.Configure(0, &options)
	fx := newFixture(t, options, withOneSnapshot)
	var fleet []*v1alpha1.KeaReservation
	for n := range 200 {
		fleet = append(fleet, fx.createAllocatingReservation(n, allocateFromPools))
	}
	addresses := fx.awaitDistinctAddresses(fleet...)
	for _, r := range fleet {
		ip := addresses[r.Name]
		expectEqual(t, ip+" is in the pool", pool.Contains(addr(ip)), true)
		expectEqual(t, "the lease of "+r.Name, awaitLease(t, relay, r.Spec.ForProvider.HWAddress), ip)
	}
}

// A resource waits without API writes while its range is full. The address of a deleted reservation
// becomes free only when its lease has ended.
func TestAllocationInFullRange(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(otherMAC), IPAddress: addr(addressOf(10))})
	fx.createHostFromJSON(inMemory, mac, addressOf(11), jsonObject{"subnet-id": 0})
	fx.createLease(macOf(12), addressOf(12))
	fx.sendCommand("lease4-add", jsonObject{"ip-address": addressOf(13), "hw-address": macOf(13), "state": kea.LeaseStateDeclined})
	fx.awaitSnapshots(2)
	first := fx.createAllocatingReservation(1, allocateBetween(10, 14))
	fx.awaitAddress(first, addressOf(14))
	fx.createLease(macOf(1), addressOf(14))
	fx.awaitConditions(first, leaseConfirmed(corev1.ConditionTrue, v1alpha1.ReasonLeaseMatches, ""))

	second := fx.createAllocatingReservation(2, allocateBetween(10, 14))
	fx.awaitConditions(second, syncedButNotReady(v1alpha1.ReasonNoFreeAddress, "all 5 usable addresses in the range 10.123.0.10-10.123.0.14 are in use (3 reserved, 2 leased or declined)")...)
	fx.awaitReservationsIdle(second)
	versions := fx.getReservationVersions(second)
	writes := fx.countHostWrites()
	fx.deleteObjectAndWait(first)
	fx.awaitSnapshots(3)
	fx.expectReservationsUnchanged("while the lease of the deleted reservation was active", versions)
	expectEqual(t, "the number of writes to Kea", fx.countHostWrites(), writes)

	fx.sendCommand("lease4-update", jsonObject{
		"ip-address": addressOf(14),
		"hw-address": macOf(1),
		"valid-lft":  60,
		"expire":     time.Now().Unix() + 1,
	})
	fx.awaitAddress(second, addressOf(14))

	third := fx.createAllocatingReservation(3, allocateBetween(10, 14))
	fx.awaitConditions(third, syncedButNotReady(v1alpha1.ReasonNoFreeAddress, "")...)
	fx.deleteHost(otherMAC)
	fx.awaitAddress(third, addressOf(10))
}

// ipAddress has precedence over an existing reservation, which has precedence over a lease. Only a
// device without any of them gets an address from the range.
func TestAllocationPrecedence(t *testing.T) {
	t.Parallel()
	fx := shared.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.connectToKea(fx.kea, "", "")
	fx.createLease(macOf(1), addressOf(101))
	fx.createLease(macOf(2), addressOf(102))
	config := fx.newConfig()
	withOneSnapshot(config)
	fx.createObject(config)
	fx.awaitConfigReady()
	// No snapshot shows the following changes, so the provider must find them when it writes.
	fx.createLease(macOf(3), addressOf(103))
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(macOf(3)), IPAddress: addr(addressOf(33))})
	fx.createLease(otherMAC, addressOf(33)) // Another device's lease does not release an adopted address.
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(macOf(5)), IPAddress: addr(addressOf(35))})
	fx.createLease(macOf(99), addressOf(35))
	fx.createLease(mac, addressOf(10))
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(macOf(11)), IPAddress: addr(addressOf(11))})

	fx.awaitAddress(fx.createAllocatingReservation(1, allocateBetween(10, 12), withAddress(addressOf(50))), addressOf(50))
	fx.awaitAddress(fx.createAllocatingReservation(3, allocateBetween(20, 29), setExternalName), addressOf(33))
	fx.awaitAddress(fx.createAllocatingReservation(5, allocateBetween(20, 29), setExternalName), addressOf(35))
	fx.awaitAddress(fx.createAllocatingReservation(2, allocateBetween(10, 12)), addressOf(102))
	fx.awaitAddress(fx.createAllocatingReservation(4, allocateBetween(10, 12)), addressOf(12))
}

// Without a usable pool, nothing is written, and the message asks for a range.
func TestAllocationWithoutUsablePool(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{Subnets: []testenv.Subnet{
		{ID: 1, Prefix: subnet},
		{ID: 2, Prefix: "10.124.0.0/24", Pools: []string{"10.124.0.100 - 10.124.0.200"}, Extra: jsonObject{"reservations-out-of-pool": true}},
		{
			ID:     3,
			Prefix: "10.125.0.0/24",
			Extra:  jsonObject{"pools": []jsonObject{{"pool": "10.125.0.64/26", "client-classes": []string{"phones"}}}},
		},
	}})
	withHostname := func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Hostname = &r.Name }
	noPool := fx.createAllocatingReservation(1, allocateFromPools, withHostname)
	outOfPool := fx.createAllocatingReservation(2, allocateFromPools, withHostname, inSubnet("10.124.0.0/24"))
	guarded := fx.createAllocatingReservation(3, allocateFromPools, withHostname, inSubnet("10.125.0.0/24"))
	for r, cause := range map[*v1alpha1.KeaReservation]string{
		noPool:    "has no pool",
		outOfPool: "reservations-out-of-pool is true",
		guarded:   "client class",
	} {
		fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonNoFreeAddress, cause)...)
		expectContains(t, "the message of "+r.Name, r.GetCondition(xpv2.TypeReady).Message, "set spec.forProvider.allocate.first and last")
	}
	expectEqual(t, "the number of writes to Kea", fx.countHostWrites(), 0)

	fx.updateObject(outOfPool, func(r *v1alpha1.KeaReservation) {
		r.Spec.ForProvider.Allocate = &v1alpha1.Allocation{First: "10.124.0.100", Last: "10.124.0.201"}
	})
	fx.awaitAddress(outOfPool, "10.124.0.201")
	fx.sendCommand("subnet4-update", jsonObject{"subnet4": []jsonObject{{"id": 1, "subnet": subnet, "pools": []jsonObject{{"pool": "10.123.0.7/32"}}}}})
	fx.awaitAddress(noPool, addressOf(7))
}

// The addresses of routers, relays and servers are skipped, on whichever level Kea's configuration
// names them.
func TestAllocationSkipsInfrastructure(t *testing.T) {
	t.Parallel()
	option := func(name, ip string) []jsonObject { return []jsonObject{{"name": name, "data": ip}} }
	const prefix = "127.0.0.0/28" // The provider reaches Kea at 127.0.0.1.
	fx := newFixture(t, testenv.KeaOptions{
		Extra: jsonObject{"next-server": "127.0.0.2", "option-data": option("domain-name-servers", "127.0.0.3")},
		SharedNetworks: map[string]jsonObject{"link": {
			"option-data": option("routers", "127.0.0.4"),
			"relay":       jsonObject{"ip-addresses": []string{"127.0.0.5"}},
		}},
		Subnets: []testenv.Subnet{{
			ID:            1,
			Prefix:        prefix,
			SharedNetwork: "link",
			Extra: jsonObject{
				"option-data": option("ntp-servers", "127.0.0.6"),
				"pools":       []jsonObject{{"pool": "127.0.0.0 - 127.0.0.8", "option-data": option("routers", "127.0.0.7")}},
			},
		}},
	})
	fx.awaitAddress(fx.createAllocatingReservation(1, allocateFromPools, inSubnet(prefix)), "127.0.0.8")
	second := fx.createAllocatingReservation(2, allocateFromPools, inSubnet(prefix))
	fx.awaitConditions(second, syncedButNotReady(v1alpha1.ReasonNoFreeAddress, "1 reserved, 0 leased")...)
}

// A reservation can be created before its KeaSubnet, and uses a pool that grows.
func TestAllocationInKeaSubnet(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	first := fx.createAllocatingReservation(1, allocateFromPools, inSubnet("10.64.3.0/24"))
	network := fx.newSubnet("net", subnetParams{
		Pools:      []v1alpha1.SubnetPool{{First: "10.64.3.2", Last: "10.64.3.2"}},
		OptionData: []v1alpha1.OptionData{{Name: "routers", Data: "10.64.3.1"}},
	})
	fx.createObject(network)
	fx.awaitAddress(first, "10.64.3.2")

	second := fx.createAllocatingReservation(2, allocateFromPools, inSubnet("10.64.3.0/24"))
	fx.awaitConditions(second, syncedButNotReady(v1alpha1.ReasonNoFreeAddress, "the pools of 10.64.3.0/24")...)
	fx.updateObject(network, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools[0].Last = "10.64.3.3" })
	fx.awaitAddress(second, "10.64.3.3")
}

// An address that a resource names is skipped, unless that resource may not use the subnet.
func TestAllocationSkipsNamedAddresses(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	tenant := shared.newFixture(t, fx.kea)
	fx.updateAccess(fx.newAccessEntry(), tenant.newAccessEntry("10.99.0.0/24"))
	fx.awaitConfigReady()
	outside := tenant.newNumberedReservation(10)
	outside.Spec.ProviderConfigReference.Name = fx.namespace
	tenant.createObject(outside)
	tenant.awaitConditions(outside, syncedButNotReady(v1alpha1.ReasonNotAllowed, "")...)
	forged := &v1alpha1.KeaReservation{}
	forged.Status.AtProvider.IPAddress = addressOf(10)
	tenant.updateStatusAs(tenant.createTenant(), outside, forged)
	named := fx.newNumberedReservation(11)
	pauseReservation(named)
	fx.createObject(named)
	fx.awaitConditions(named, isPaused)

	fx.awaitAddress(fx.createAllocatingReservation(1, allocateBetween(10, 11)), addressOf(10))
	waiting := fx.createAllocatingReservation(2, allocateBetween(10, 11))
	fx.awaitConditions(waiting, syncedButNotReady(v1alpha1.ReasonNoFreeAddress, "2 reserved")...)
	fx.deleteObject(named)
	fx.awaitAddress(waiting, addressOf(11))
}

// An unreachable server with its own store may have given away any address. An allocation waits for
// that server until its partner has taken over.
func TestAllocationWhileServerIsDown(t *testing.T) {
	t.Parallel()
	options := subnetWithID(1)
	p := newPairInMode(t, &shared.environment, testenv.HotStandby, options, options)
	// Each server gets its adds in its own order, so the servers can accept different devices.
	var fleet []*v1alpha1.KeaReservation
	for n := range 6 {
		fleet = append(fleet, p.createAllocatingReservation(n, allocateBetween(10, 15)))
	}
	addresses := p.awaitDistinctAddresses(fleet...)
	for _, r := range fleet {
		r.Spec.ForProvider.IPAddress = addresses[r.Name]
	}
	p.awaitHostsOnBoth(fleet)

	p.kea2.Kill()
	p.awaitConditions(p.newConfigRef(), condition{Type: isHealthy.Type, Status: corev1.ConditionFalse})
	r := p.createAllocatingReservation(6, allocateBetween(10, 16))
	p.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAwaitingServer, "server kea2 is unreachable")...)
	expectEqual(t, "kea1 has the reservation", p.kea1.getHost(macOf(6)) != nil, false)

	p.sendCommand("ha-maintenance-start", nil) // Without a partner, kea1 enters partner-down at once.
	p.awaitAddress(r, addressOf(16))
}
