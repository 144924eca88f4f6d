// SPDX-License-Identifier: Apache-2.0

package integration

import (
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

// in returns the fixture for use in a subtest.
func (fx *fixture) in(t *testing.T) *fixture {
	out := *fx
	out.t = t
	return &out
}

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
		fx := fx.in(t)
		hw := macOf(1)
		firmware := relay6.LinkLayerDUID(hw)
		system := "00:01:00:01:2e:00:00:01:" + hw
		r := fx.reservation6("vm1", hw)
		fx.create(r)
		fx.await(r, notReady(v1alpha1.ReasonAwaitingLease, "spec.forProvider.ipAddresses")...)
		pinned := lease(t, firmware)
		fx.await(r, isReady, isSynced, confirmed(corev1.ConditionTrue, v1alpha1.ReasonLeaseMatches, ""))
		equal(t, "spec.forProvider.ipAddresses", strings.Join(r.Spec.ForProvider.IPAddresses, ","), pinned)
		equal(t, "the DUID in the status", r.Status.AtProvider.Lease.DUID, firmware)

		second := lease(t, system)
		fx.await(r, isReady, isSynced, confirmed(corev1.ConditionFalse, v1alpha1.ReasonTwoLeases, ""))
		contains(t, "LeaseConfirmed", r.GetCondition(v1alpha1.TypeLeaseConfirmed).Message, pinned+" under DUID "+firmware, second+" under DUID "+system)
		fx.awaitAddresses(kea.TargetMemory, hw, pinned)
	})

	t.Run("LeaseWithoutMAC", func(t *testing.T) {
		fx := fx.in(t)
		duid := "00:02:00:00:ab:11:01:02:03:04"
		leased := lease(t, duid)
		byMAC := fx.reservation6("by-mac", macOf(2))
		fx.create(byMAC)
		fx.await(byMAC, notReady(v1alpha1.ReasonAwaitingLease, "")...)
		contains(t, "Ready", byMAC.GetCondition(xpv2.TypeReady).Message, "link-layer DUID", "option 79", "spec.forProvider.identifier")
		fx.editSpec6(byMAC, func(p *params6) { p.IPAddresses = []string{leased} })
		fx.await(byMAC, isReady, confirmed(corev1.ConditionUnknown, v1alpha1.ReasonAddressInUse, leased+" is leased under DUID "+duid))
		fx.delete(byMAC)
		fx.awaitGone(byMAC)

		r := fx.reservation6("by-duid", "")
		r.Spec.ForProvider.Identifier = &v1alpha1.Identifier6{Type: v1alpha1.IdentifierTypeDUID, Value: strings.ToUpper(duid)}
		fx.created6(r)
		equal(t, "the reserved address", strings.Join(r.Status.AtProvider.IPAddresses, ","), leased)
		fx.editSpec6(r, func(p *params6) { p.IPAddresses = []string{ip6("20")} })
		fx.await(r, isReady, isSynced, confirmed(corev1.ConditionFalse, v1alpha1.ReasonOtherLease, leased))
		equal(t, "the address of the next exchange", lease(t, duid), ip6("20"))
	})
}

// TestReservation6WithoutServers checks a provider configuration without spec.dhcp6.
func TestReservation6WithoutServers(t *testing.T) {
	t.Parallel()
	fx := bareFixture(t, keatest.New(t, keatest.Options{}).URL)
	fx.create(fx.config())
	r := fx.reservation6("vm1", macOf(1), ip6("1"))
	fx.create(r)
	fx.await(r, is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: "spec.dhcp6 is not set"})
	fx.delete(r)
	fx.awaitGone(r)
}

// TestReservation6InMemory covers the writes to kea-dhcp6's memory.
func TestReservation6InMemory(t *testing.T) {
	t.Parallel()
	k := testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true})
	proxy := newInterceptor(t, k)
	fx := shared.newFixture6(t, k, proxy.URL, keatest.New(t, keatest.Options{}).URL)

	t.Run("OtherSpellings", func(t *testing.T) { testSpellings6(fx.in(t), kea.TargetMemory) })
	t.Run("RefusedUpdate", func(t *testing.T) { testRefusedUpdate6(fx.in(t), proxy, kea.TargetMemory) })

	t.Run("RefusedAdd", func(t *testing.T) {
		fx := fx.in(t)
		hw := macOf(3)
		fx.loseRace(proxy, kea.TargetMemory, "reservation-add", hw, host6(macOf(103), ip6("31")))
		r := fx.reservation6("refused", hw, ip6("30"), ip6("31"))
		fx.create(r)
		fx.await(r, notReady(v1alpha1.ReasonAddressConflict, ip6("31")+" is reserved for "+macOf(103)+": that reservation has no owner")...)
		fx.await(r, notReady(v1alpha1.ReasonAddressConflict, "choose another address in spec.forProvider.ipAddresses")...)
		equal(t, "the refused host exists", fx.observed(hw) != nil, false)
		fx.awaitAddresses(kea.TargetMemory, macOf(103), ip6("31"))

		fx.remove(macOf(103))
		fx.await(r, isReady, isSynced)
		fx.awaitAddresses(kea.TargetMemory, hw, ip6("30"), ip6("31"))
	})

	t.Run("RefusedAddAndFailedRemoval", func(t *testing.T) {
		fx := fx.in(t)
		hw := macOf(4)
		fx.loseRace(proxy, kea.TargetMemory, "reservation-add", hw, host6(macOf(104), ip6("40")))
		proxy.before("reservation-del", hw, func() bool { return false })
		r := fx.reservation6("interrupted", hw, ip6("40"))
		fx.create(r)
		fx.await(r, notReady(v1alpha1.ReasonAddressConflict, macOf(104))...)
		fx.awaitAddresses(kea.TargetMemory, hw)
	})

	// A provider that is killed after the refusal leaves the host in Kea and the annotation on the
	// resource. Its successor knows nothing else.
	t.Run("RefusedAddAndKill", func(t *testing.T) {
		fx := fx.in(t)
		hw := macOf(5)
		owner, _ := ownership.OwnerOf(fx.observed(fx.created6(fx.reservation6("marker", macOf(105), ip6("51"))).Spec.ForProvider.HWAddress))
		owner.Resource = fx.namespace + "/killed"
		kept := host6(hw, ip6("50"), ip6("51"))
		kept.UserContext = ownership.WithMark(nil, owner, nil)
		if err := fx.at.AddReservation(t.Context(), kea.TargetMemory, kept); err == nil || fx.observed(hw) == nil {
			t.Fatalf("want kea-dhcp6 to refuse the host and keep it, got the error %v and the host %v", err, fx.observed(hw))
		}
		holders, err := fx.at.ReservationsByAddress(t.Context(), kea.TargetMemory, 1, addr(ip6("51")))
		if err != nil || len(holders) != 1 {
			t.Fatalf("want a lookup by address to miss the refused host, got %v, %v", holders, err)
		}
		fx.awaitSnapshots(2)

		r := fx.reservation6("killed", hw, ip6("50"), ip6("51"))
		meta.SetExternalCreatePending(r, time.Now())
		fx.create(r)
		fx.await(r, notReady(v1alpha1.ReasonAddressConflict, "KeaReservation6 "+fx.namespace+"/marker")...)
		fx.awaitAddresses(kea.TargetMemory, hw)
		fx.awaitAddresses(kea.TargetMemory, macOf(105), ip6("51"))
		equal(t, "the number of addresses in the status", len(r.Status.AtProvider.IPAddresses), 0)
	})
}

// Addresses, prefixes and options in any spelling are written once.
func testSpellings6(fx *fixture, place kea.OperationTarget) {
	hw := macOf(1)
	before := fx.writes()
	r := fx.reservation6("spelled", hw, "2001:0DB8:0123:0:0::00AB", "2001:db8:123:0:0:0:0:1a")
	r.Spec.ForProvider.Subnet = "2001:DB8:123:0::1/64"
	r.Spec.ForProvider.OptionData = []v1alpha1.OptionData6{
		{Name: "dns-servers", Data: "2001:DB8:0::53,2001:db8::0054"},
		{Name: "bootfile-url", Data: "http://boot.example/a,b.efi"},
		{Name: "vendor-opts", Data: "4491"},
		{Name: "vendor-opts", Data: "32473"},
		{Code: new(int32(32767)), CSVFormat: new(false), Data: strings.Repeat("ab", 300)},
	}
	fx.created6(r)
	fx.awaitAddresses(place, hw, ip6("ab"), ip6("1a"))
	equal(fx.t, "the status", fmt.Sprint(r.Status.AtProvider.Subnet, r.Status.AtProvider.IPAddresses), ip6("/64")+"["+ip6("ab")+" "+ip6("1a")+"]")
	equal(fx.t, "the number of options", len(fx.observedIn(place, hw).OptionData), len(r.Spec.ForProvider.OptionData))

	fx.editSpec6(r, func(p *params6) {
		p.Subnet = ip6("/64")
		p.IPAddresses = []string{ip6("AB"), ip6("001a")}
	})
	fx.await(r, isReady, isSynced)
	fx.awaitStill(r)
	equal(fx.t, "the number of writes", fx.writes()-before, 1)

	rival := fx.reservation6("rival", macOf(101), ip6("19"), "2001:db8:123::0:1A")
	fx.create(rival)
	fx.await(rival, notReady(v1alpha1.ReasonAddressConflict, ip6("1a")+" is reserved for "+hw)...)
}

// An update that loses a race for an address leaves the former host, with its delegated prefixes.
func testRefusedUpdate6(fx *fixture, proxy *interceptor, place kea.OperationTarget) {
	hw := macOf(2)
	adopted := host6(hw, ip6("20"), ip6("21"))
	adopted.SetDelegatedPrefixes(delegated)
	if err := fx.at.AddReservation(fx.t.Context(), place, adopted); err != nil {
		fx.t.Fatal(err)
	}
	fx.awaitSnapshots(2)
	r := fx.reservation6("moved", hw)
	meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyAdopt: "true"})
	fx.created6(r)
	equal(fx.t, "spec.forProvider.ipAddresses", strings.Join(r.Spec.ForProvider.IPAddresses, " "), ip6("20")+" "+ip6("21"))
	equal(fx.t, "the number of prefixes in the status", len(r.Status.AtProvider.DelegatedPrefixes), len(delegated))

	fx.loseRace(proxy, place, "reservation-update", hw, host6(macOf(102), ip6("22")))
	fx.editSpec6(r, func(p *params6) {
		p.IPAddresses = []string{ip6("20"), ip6("22")}
		p.Hostname = new("moved")
	})
	fx.await(r, notReady(v1alpha1.ReasonAddressConflict, ip6("22")+" is reserved for "+macOf(102))...)
	fx.awaitAddresses(place, hw, ip6("20"), ip6("21"))
	fx.awaitAddresses(place, macOf(102), ip6("22"))
	got := fx.observedIn(place, hw)
	equal(fx.t, "the hostname and prefixes", fmt.Sprint(got.Hostname, got.DelegatedPrefixes()), fmt.Sprint(delegated))
}

// TestReservation6InDatabase runs both daemons on one hosts-database.
func TestReservation6InDatabase(t *testing.T) {
	t.Parallel()
	db := postgres(t)
	dhcp4 := testenv.StartKea(t, testenv.KeaOptions{Postgres: db})
	dhcp6 := testenv.StartKea(t, testenv.KeaOptions{Postgres: db, DHCPv6: true})
	proxy := newInterceptor(t, dhcp6)
	fx := shared.newFixture6(t, dhcp6, proxy.URL, dhcp4.URL)
	fx4 := fx.in(t)
	fx4.family = kea.DHCPv4
	fx4.kea = dhcp4
	fx4.look(dhcp4, "", "")

	t.Run("OtherSpellings", func(t *testing.T) { testSpellings6(fx.in(t), kea.TargetDatabase) })
	t.Run("RefusedUpdate", func(t *testing.T) { testRefusedUpdate6(fx.in(t), proxy, kea.TargetDatabase) })

	t.Run("OptionCodeTooHigh", func(t *testing.T) {
		r := fx.reservation6("high-code", macOf(3), ip6("3"))
		r.Spec.ForProvider.OptionData = []v1alpha1.OptionData6{{Code: new(int32(32768)), CSVFormat: new(false), Data: "01"}}
		fx.in(t).create(r)
		fx.in(t).await(r, notReady(v1alpha1.ReasonRefused, "up to 32767")...)
	})

	t.Run("SameNameAndMAC", func(t *testing.T) {
		fx := fx.in(t)
		fx4 := fx4.in(t)
		hw := macOf(30)
		r4 := fx4.created(fx4.numbered(30))
		r6 := fx.created6(fx.reservation6("vm30", hw, ip6("30")))
		fx.delete(r6)
		fx.awaitGone(r6)
		fx.awaitAddresses(kea.TargetDatabase, hw)
		equal(t, "the DHCPv4 host exists", fx4.observedIn(kea.TargetDatabase, hw) != nil, true)
		fx.created6(fx.reservation6("vm30", hw, ip6("30")))
		fx.delete(r4)
		fx.awaitGone(r4)
		equal(t, "the DHCPv6 host exists", fx.observedIn(kea.TargetDatabase, hw) != nil, true)
	})

	// addIPv6Half makes the row of the n-th device serve kea-dhcp6 too, which only SQL can do.
	addIPv6Half := func(t *testing.T, n int) {
		t.Helper()
		db.Exec(t, fmt.Sprintf(`WITH h AS (UPDATE hosts SET dhcp6_subnet_id = 1 WHERE dhcp_identifier = decode('%s', 'hex') RETURNING host_id)
			INSERT INTO ipv6_reservations (address, prefix_len, type, host_id) SELECT '%s', 128, 0, host_id FROM h`,
			strings.ReplaceAll(macOf(n), ":", ""), ip6(fmt.Sprint(n))))
		fx.in(t).awaitSnapshots(2)
		fx4.in(t).awaitSnapshots(2)
	}
	expectBothHalves := func(t *testing.T, n int) {
		t.Helper()
		fx.in(t).awaitAddresses(kea.TargetDatabase, macOf(n), ip6(fmt.Sprint(n)))
		fx4.in(t).awaitAddresses(kea.TargetDatabase, macOf(n), fmt.Sprintf("10.123.0.%d", n))
	}

	t.Run("RowServesBoth", func(t *testing.T) {
		fx := fx.in(t)
		fx4 := fx4.in(t)
		fx4.putHost(inDatabase, macOf(40), "10.123.0.40", nil)
		addIPv6Half(t, 40)
		r4 := fx4.created(fx4.numbered(40))
		r6 := fx.created6(fx.reservation6("vm40", macOf(40), ip6("40")))
		contains(t, "Ready", r6.GetCondition(xpv2.TypeReady).Message, "may also contain DHCPv4 data")
		edit(fx, r4, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Hostname = new("four") })
		fx.editSpec6(r6, func(p *params6) { p.Hostname = new("six") })
		fx.await(r4, notReady(v1alpha1.ReasonMayServeDHCPv6, "")...)
		fx.await(r6, notReady(v1alpha1.ReasonMayServeDHCPv4, "dhcp4_subnet_id")...)
		fx.delete(r4)
		fx.delete(r6)
		fx.awaitGone(r4)
		fx.awaitGone(r6)
		expectBothHalves(t, 40)
	})

	// Both daemons return the marker of the KeaReservation, which has the KeaReservation6's name.
	t.Run("MarkerOfTheOtherKind", func(t *testing.T) {
		fx := fx.in(t)
		fx4 := fx4.in(t)
		fx4.created(fx4.numbered(50))
		addIPv6Half(t, 50)
		r6 := fx.reservation6("vm50", macOf(50), ip6("51"))
		meta.AddAnnotations(r6, map[string]string{v1alpha1.AnnotationKeyAdopt: "true"})
		fx.create(r6)
		fx.await(r6, notReady(v1alpha1.ReasonOwnedByAnother, "belongs to KeaReservation "+fx.namespace+"/vm50: its row")...)
		fx.delete(r6)
		fx.awaitGone(r6)
		expectBothHalves(t, 50)
	})
}
