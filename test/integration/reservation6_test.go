// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// TestReservation6Leases uses real DHCPv6 exchanges.
func TestReservation6Leases(t *testing.T) {
	t.Parallel()
	var o testenv.KeaOptions
	relay := relay6.New(t, &o)
	k := testenv.StartKea(t, o)
	fx := shared.newFixture6(t, k, k.URL, keatest.New(t, keatest.Options{}).URL)
	lease := func(t *testing.T, duid string) string {
		t.Helper()
		a, err := relay.Lease(relay6.Device{DUID: duid, IAID: 1}, addr(ip6("1")), testenv.Patience)
		if err != nil {
			t.Fatal(err)
		}
		return a.String()
	}

	t.Run("FirmwareAndSystem", func(t *testing.T) {
		fx := fx.newSubtestFixture(t)
		hw := macOf(1)
		firmware := relay6.LinkLayerDUID(hw)
		system := "00:01:00:01:2e:00:00:01:" + hw
		r := fx.newReservation6("vm1", hw)
		fx.createObject(r)
		fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAwaitingLease, "spec.forProvider.ipAddresses")...)
		pinned := lease(t, firmware)
		fx.awaitConditions(r, isReady, isSynced, leaseConfirmed(corev1.ConditionTrue, v1alpha1.ReasonLeaseMatches, ""))
		expectEqual(t, "spec.forProvider.ipAddresses", strings.Join(r.Spec.ForProvider.IPAddresses, ","), pinned)
		expectEqual(t, "the DUID in the status", r.Status.AtProvider.Lease.DUID, firmware)

		second := lease(t, system)
		fx.awaitConditions(r, isReady, isSynced, leaseConfirmed(corev1.ConditionFalse, v1alpha1.ReasonTwoLeases, ""))
		expectContains(t, "LeaseConfirmed", r.GetCondition(v1alpha1.TypeLeaseConfirmed).Message, pinned+" under DUID "+firmware, second+" under DUID "+system)
		fx.awaitHostAddresses(kea.TargetMemory, hw, pinned)
	})

	t.Run("LeaseWithoutMAC", func(t *testing.T) {
		fx := fx.newSubtestFixture(t)
		duid := "00:02:00:00:ab:11:01:02:03:04"
		leased := lease(t, duid)
		byMAC := fx.newReservation6("by-mac", macOf(2))
		fx.createObject(byMAC)
		fx.awaitConditions(byMAC, syncedButNotReady(v1alpha1.ReasonAwaitingLease, "")...)
		expectContains(t, "Ready", byMAC.GetCondition(xpv2.TypeReady).Message, "link-layer DUID", "option 79", "spec.forProvider.identifier")
		fx.updateReservation6(byMAC, func(p *reservation6Params) { p.IPAddresses = []string{leased} })
		fx.awaitConditions(byMAC, isReady, leaseConfirmed(corev1.ConditionUnknown, v1alpha1.ReasonAddressInUse, leased+" is leased under DUID "+duid))
		fx.deleteObjectAndWait(byMAC)

		r := fx.newReservation6("by-duid", "")
		r.Spec.ForProvider.Identifier = &v1alpha1.Identifier6{Type: v1alpha1.IdentifierTypeDUID, Value: strings.ToUpper(duid)}
		fx.createReadyReservation6(r)
		expectEqual(t, "the reserved address", strings.Join(r.Status.AtProvider.IPAddresses, ","), leased)
		fx.updateReservation6(r, func(p *reservation6Params) { p.IPAddresses = []string{ip6("20")} })
		fx.awaitConditions(r, isReady, isSynced, leaseConfirmed(corev1.ConditionFalse, v1alpha1.ReasonOtherLease, leased))
		expectEqual(t, "the address of the next exchange", lease(t, duid), ip6("20"))
	})
}

// TestReservation6WithoutServers checks a provider configuration without spec.dhcp6.
func TestReservation6WithoutServers(t *testing.T) {
	t.Parallel()
	fx := newBareFixture(t, keatest.New(t, keatest.Options{}).URL)
	fx.createObject(fx.newConfig())
	r := fx.newReservation6("vm1", macOf(1), ip6("1"))
	fx.createObject(r)
	fx.awaitConditions(r, condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: "spec.dhcp6 is not set"})
	fx.deleteObjectAndWait(r)
}

// TestReservation6InMemory covers the writes to kea-dhcp6's memory.
func TestReservation6InMemory(t *testing.T) {
	t.Parallel()
	k := testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true})
	proxy := newInterceptor(t, k)
	fx := shared.newFixture6(t, k, proxy.URL, keatest.New(t, keatest.Options{}).URL)

	t.Run("OtherSpellings", func(t *testing.T) { testSpellings6(fx.newSubtestFixture(t), kea.TargetMemory) })
	t.Run("RefusedUpdate", func(t *testing.T) { testRefusedUpdate6(fx.newSubtestFixture(t), proxy, kea.TargetMemory) })

	t.Run("RefusedAdd", func(t *testing.T) {
		fx := fx.newSubtestFixture(t)
		hw := macOf(3)
		createCompetingHostBefore(fx, proxy, kea.TargetMemory, "reservation-add", hw, newHost6(macOf(103), ip6("31")))
		r := fx.newReservation6("refused", hw, ip6("30"), ip6("31"))
		fx.createObject(r)
		fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAddressConflict, ip6("31")+" is reserved for "+macOf(103)+": that reservation has no owner")...)
		fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAddressConflict, "choose another address in spec.forProvider.ipAddresses")...)
		expectEqual(t, "the refused host exists", fx.getHost(hw) != nil, false)
		fx.awaitHostAddresses(kea.TargetMemory, macOf(103), ip6("31"))

		fx.deleteHost(macOf(103))
		fx.awaitConditions(r, isReady, isSynced)
		fx.awaitHostAddresses(kea.TargetMemory, hw, ip6("30"), ip6("31"))
	})

	t.Run("RefusedAddAndFailedRemoval", func(t *testing.T) {
		fx := fx.newSubtestFixture(t)
		hw := macOf(4)
		createCompetingHostBefore(fx, proxy, kea.TargetMemory, "reservation-add", hw, newHost6(macOf(104), ip6("40")))
		proxy.runBefore("reservation-del", hw, func() bool { return false })
		r := fx.newReservation6("interrupted", hw, ip6("40"))
		fx.createObject(r)
		fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAddressConflict, macOf(104))...)
		fx.awaitHostAddresses(kea.TargetMemory, hw)
	})

	// A provider that is killed after the refusal leaves the host in Kea and the annotation on the
	// resource. Its successor knows nothing else.
	t.Run("RefusedAddAndKill", func(t *testing.T) {
		fx := fx.newSubtestFixture(t)
		hw := macOf(5)
		fx.createReadyReservation6(fx.newReservation6("marker", macOf(105), ip6("51")))
		owner, _ := ownership.OwnerOf(fx.getHost(macOf(105)))
		owner.Resource = fx.namespace + "/killed"
		kept := newHost6(hw, ip6("50"), ip6("51"))
		kept.UserContext = ownership.WithMark(nil, owner, nil)
		if err := fx.keaClient.AddReservation(t.Context(), kea.TargetMemory, kept); err == nil || fx.getHost(hw) == nil {
			t.Fatalf("want kea-dhcp6 to refuse the host and keep it, got the error %v and the host %v", err, fx.getHost(hw))
		}
		holders, err := fx.keaClient.ReservationsByAddress(t.Context(), kea.TargetMemory, 1, addr(ip6("51")))
		if err != nil || len(holders) != 1 {
			t.Fatalf("want a lookup by address to miss the refused host, got %v, %v", holders, err)
		}
		fx.awaitSnapshots(2)

		r := fx.newReservation6("killed", hw, ip6("50"), ip6("51"))
		meta.SetExternalCreatePending(r, time.Now())
		fx.createObject(r)
		fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAddressConflict, "KeaReservation6 "+fx.namespace+"/marker")...)
		fx.awaitHostAddresses(kea.TargetMemory, hw)
		fx.awaitHostAddresses(kea.TargetMemory, macOf(105), ip6("51"))
		expectEqual(t, "the number of addresses in the status", len(r.Status.AtProvider.IPAddresses), 0)
	})
}

// Addresses, prefixes and options in any spelling are written once.
func testSpellings6(fx *fixture, place kea.OperationTarget) {
	hw := macOf(1)
	before := fx.countHostWrites()
	r := fx.newReservation6("spelled", hw, "2001:0DB8:0123:0:0::00AB", "2001:db8:123:0:0:0:0:1a")
	r.Spec.ForProvider.Subnet = "2001:DB8:123:0::1/64"
	r.Spec.ForProvider.OptionData = []v1alpha1.OptionData6{
		{Name: "dns-servers", Data: "2001:DB8:0::53,2001:db8::0054"},
		{Name: "bootfile-url", Data: "http://boot.example/a,b.efi"},
		{Name: "vendor-opts", Data: "4491"},
		{Name: "vendor-opts", Data: "32473"},
		{Code: new(int32(32767)), CSVFormat: new(false), Data: strings.Repeat("ab", 300)},
	}
	fx.createReadyReservation6(r)
	fx.awaitHostAddresses(place, hw, ip6("ab"), ip6("1a"))
	expectEqual(fx.t, "the status", fmt.Sprint(r.Status.AtProvider.Subnet, r.Status.AtProvider.IPAddresses), ip6("/64")+"["+ip6("ab")+" "+ip6("1a")+"]")
	expectEqual(fx.t, "the number of options", len(fx.getHostIn(place, hw).OptionData), len(r.Spec.ForProvider.OptionData))

	fx.updateReservation6(r, func(p *reservation6Params) {
		p.Subnet = ip6("/64")
		p.IPAddresses = []string{ip6("AB"), ip6("001a")}
	})
	fx.awaitConditions(r, isReady, isSynced)
	fx.awaitNoActivity(r)
	expectEqual(fx.t, "the number of writes", fx.countHostWrites()-before, 1)

	rival := fx.newReservation6("rival", macOf(101), ip6("19"), "2001:db8:123::0:1A")
	fx.createObject(rival)
	fx.awaitConditions(rival, syncedButNotReady(v1alpha1.ReasonAddressConflict, ip6("1a")+" is reserved for "+hw)...)
}

// An update that loses a race for an address leaves the former host, with its delegated prefixes.
func testRefusedUpdate6(fx *fixture, proxy *interceptor, place kea.OperationTarget) {
	hw := macOf(2)
	adopted := newHost6(hw, ip6("20"), ip6("21"))
	adopted.SetDelegatedPrefixes(delegatedPrefixes)
	if err := fx.keaClient.AddReservation(fx.t.Context(), place, adopted); err != nil {
		fx.t.Fatal(err)
	}
	fx.awaitSnapshots(2)
	r := fx.newReservation6("moved", hw)
	meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyAdopt: "true"})
	fx.createReadyReservation6(r)
	expectEqual(fx.t, "spec.forProvider.ipAddresses", strings.Join(r.Spec.ForProvider.IPAddresses, " "), ip6("20")+" "+ip6("21"))
	expectEqual(fx.t, "the number of prefixes in the status", len(r.Status.AtProvider.DelegatedPrefixes), len(delegatedPrefixes))

	createCompetingHostBefore(fx, proxy, place, "reservation-update", hw, newHost6(macOf(102), ip6("22")))
	fx.updateReservation6(r, func(p *reservation6Params) {
		p.IPAddresses = []string{ip6("20"), ip6("22")}
		p.Hostname = new("moved")
	})
	fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAddressConflict, ip6("22")+" is reserved for "+macOf(102))...)
	fx.awaitHostAddresses(place, hw, ip6("20"), ip6("21"))
	fx.awaitHostAddresses(place, macOf(102), ip6("22"))
	got := fx.getHostIn(place, hw)
	expectEqual(fx.t, "the hostname and prefixes", fmt.Sprint(got.Hostname, got.DelegatedPrefixes()), fmt.Sprint(delegatedPrefixes))
}

// TestReservation6InDatabase runs both daemons on one hosts-database.
func TestReservation6InDatabase(t *testing.T) {
	t.Parallel()
	db := createDatabase(t)
	dhcp4 := testenv.StartKea(t, testenv.KeaOptions{Postgres: db})
	dhcp6 := testenv.StartKea(t, testenv.KeaOptions{Postgres: db, DHCPv6: true})
	proxy := newInterceptor(t, dhcp6)
	fx := shared.newFixture6(t, dhcp6, proxy.URL, dhcp4.URL)
	fx4 := fx.newSubtestFixture(t)
	fx4.family = kea.DHCPv4
	fx4.kea = dhcp4
	fx4.connectToKea(dhcp4, "", "")

	t.Run("OtherSpellings", func(t *testing.T) { testSpellings6(fx.newSubtestFixture(t), kea.TargetDatabase) })
	t.Run("RefusedUpdate", func(t *testing.T) { testRefusedUpdate6(fx.newSubtestFixture(t), proxy, kea.TargetDatabase) })

	t.Run("OptionCodeTooHigh", func(t *testing.T) {
		r := fx.newReservation6("high-code", macOf(3), ip6("3"))
		r.Spec.ForProvider.OptionData = []v1alpha1.OptionData6{{Code: new(int32(32768)), CSVFormat: new(false), Data: "01"}}
		fx.newSubtestFixture(t).createObject(r)
		fx.newSubtestFixture(t).awaitConditions(r, syncedButNotReady(v1alpha1.ReasonRefused, "up to 32767")...)
	})

	t.Run("SameNameAndMAC", func(t *testing.T) {
		fx := fx.newSubtestFixture(t)
		fx4 := fx4.newSubtestFixture(t)
		hw := macOf(30)
		r4 := fx4.createReadyReservation(fx4.newNumberedReservation(30))
		r6 := fx.createReadyReservation6(fx.newReservation6("vm30", hw, ip6("30")))
		fx.deleteObjectAndWait(r6)
		fx.awaitHostAddresses(kea.TargetDatabase, hw)
		expectEqual(t, "the DHCPv4 host exists", fx4.getHostIn(kea.TargetDatabase, hw) != nil, true)
		fx.createReadyReservation6(fx.newReservation6("vm30", hw, ip6("30")))
		fx.deleteObjectAndWait(r4)
		expectEqual(t, "the DHCPv6 host exists", fx.getHostIn(kea.TargetDatabase, hw) != nil, true)
	})

	// addIPv6Half makes the row of the n-th device serve kea-dhcp6 too, which only SQL can do.
	addIPv6Half := func(t *testing.T, n int) {
		t.Helper()
		db.Exec(t, fmt.Sprintf(`WITH h AS (UPDATE hosts SET dhcp6_subnet_id = 1 WHERE dhcp_identifier = decode('%s', 'hex') RETURNING host_id)
			INSERT INTO ipv6_reservations (address, prefix_len, type, host_id) SELECT '%s', 128, 0, host_id FROM h`,
			strings.ReplaceAll(macOf(n), ":", ""), ip6(fmt.Sprint(n))))
		fx.newSubtestFixture(t).awaitSnapshots(2)
		fx4.newSubtestFixture(t).awaitSnapshots(2)
	}
	expectBothHalves := func(t *testing.T, n int) {
		t.Helper()
		fx.newSubtestFixture(t).awaitHostAddresses(kea.TargetDatabase, macOf(n), ip6(fmt.Sprint(n)))
		fx4.newSubtestFixture(t).awaitHostAddresses(kea.TargetDatabase, macOf(n), fmt.Sprintf("10.123.0.%d", n))
	}

	t.Run("RowServesBoth", func(t *testing.T) {
		fx := fx.newSubtestFixture(t)
		fx4 := fx4.newSubtestFixture(t)
		fx4.createHostFromJSON(inDatabase, macOf(40), "10.123.0.40", nil)
		addIPv6Half(t, 40)
		r4 := fx4.createReadyReservation(named(fx4.newNumberedReservation(40)))
		r6 := fx.createReadyReservation6(named(fx.newReservation6("vm40", macOf(40), ip6("40"))))
		expectContains(t, "Ready", r6.GetCondition(xpv2.TypeReady).Message, "may also contain DHCPv4 data")
		fx.updateObject(r4, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Hostname = new("four") })
		fx.updateReservation6(r6, func(p *reservation6Params) { p.Hostname = new("six") })
		fx.awaitConditions(r4, syncedButNotReady(v1alpha1.ReasonMayServeDHCPv6, "")...)
		fx.awaitConditions(r6, syncedButNotReady(v1alpha1.ReasonMayServeDHCPv4, "dhcp4_subnet_id")...)
		fx.deleteObject(r4)
		fx.deleteObject(r6)
		fx.awaitDeletion(r4)
		fx.awaitDeletion(r6)
		expectBothHalves(t, 40)
	})

	// Both daemons return the marker of the KeaReservation, which has the KeaReservation6's name.
	t.Run("MarkerOfTheOtherKind", func(t *testing.T) {
		fx := fx.newSubtestFixture(t)
		fx4 := fx4.newSubtestFixture(t)
		fx4.createReadyReservation(fx4.newNumberedReservation(50))
		addIPv6Half(t, 50)
		r6 := fx.newReservation6("vm50", macOf(50), ip6("51"))
		meta.AddAnnotations(r6, map[string]string{v1alpha1.AnnotationKeyAdopt: "true"})
		fx.createObject(r6)
		fx.awaitConditions(r6, syncedButNotReady(v1alpha1.ReasonOwnedByAnother, "belongs to KeaReservation "+fx.namespace+"/vm50: its row")...)
		fx.deleteObjectAndWait(r6)
		expectBothHalves(t, 50)
	})
}

// createCompetingHostBefore makes another client reserve an address just before the provider's next such command for
// a device, which is after the provider has found the address to be free.
func createCompetingHostBefore(fx *fixture, i *interceptor, place kea.OperationTarget, command, hw string, winner kea.Reservation) {
	i.runBefore(command, hw, func() bool {
		if err := fx.keaClient.AddReservation(context.Background(), place, winner); err != nil {
			fx.t.Errorf("cannot add the competing reservation: %v", err)
		}
		return true
	})
}
