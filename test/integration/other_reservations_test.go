// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"net"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// clientIDOf returns the client-id 01:MAC of the n-th machine.
func clientIDOf(n int) testenv.DHCPOption {
	hw, _ := net.ParseMAC(macOf(n))
	return testenv.DHCPOption{Code: optionClientID, Data: append([]byte{1}, hw...)}
}

func TestGlobalReservations(t *testing.T) {
	t.Parallel()
	global := func(n int, fields jsonObject) jsonObject {
		fields["hw-address"] = macOf(n)
		fields["boot-file-name"] = "global.efi"
		return fields
	}
	s := newRelayedSite(t, testenv.KeaOptions{Extra: jsonObject{
		"reservations-global": true,
		"reservations": []jsonObject{
			global(1, jsonObject{"ip-address": addressOf(11)}),
			global(2, jsonObject{"hostname": "by-hand", "option-data": []jsonObject{{"name": "domain-name", "data": "example.org"}}}),
			global(3, jsonObject{"ip-address": addressOf(13)}),
			global(4, jsonObject{"option-data": []jsonObject{{"code": 43, "csv-format": false, "data": "0102"}}}),
			global(5, jsonObject{"ip-address": addressOf(15)}),
		},
	}})
	hides := hasWarning(v1alpha1.ReasonHidesReservation, "the global reservation of")

	t.Log("The address of a stopped machine is reserved at once.")
	off := s.createReservation(1, reservationParams{Hostname: new("vm1")})
	s.awaitAddress(off, addressOf(11))
	s.awaitConditions(off, hides)
	s.awaitOffer(macOf(1), addressOf(11), "global.efi")

	t.Log("A pinned machine keeps its settings, even after Kea has lost the copy.")
	leased := awaitLease(t, s.relay, macOf(2))
	pinned := s.createReservation(2, reservationParams{})
	s.awaitAddress(pinned, leased)
	s.updateKeaConfig(func(jsonObject) {})
	s.awaitHost(macOf(2), leased)
	s.awaitOffer(macOf(2), leased, "global.efi")
	if got := s.getHost(macOf(2)); got.Hostname != "by-hand" || len(got.OptionData) != 1 {
		t.Errorf("the reservation lacks the global hostname or option: %+v", got)
	}

	t.Log("Another address needs the adopt annotation.")
	moved := s.createReservation(3, reservationParams{IPAddress: addressOf(23)})
	s.awaitConditions(moved, syncedButNotReady(v1alpha1.ReasonAddressDiffers, addressOf(13))...)
	s.awaitOffer(macOf(3), addressOf(13), "global.efi")
	s.updateObject(moved, func(r *v1alpha1.KeaReservation) {
		metav1.SetMetaDataAnnotation(&r.ObjectMeta, v1alpha1.AnnotationKeyAdopt, "true")
	})
	s.awaitConditions(moved, isReady, hides)
	s.awaitOffer(macOf(3), addressOf(23), "global.efi")

	t.Log("An option that Kea does not return cannot be copied.")
	s.awaitConditions(s.createReservation(4, reservationParams{IPAddress: addressOf(14)}), syncedButNotReady(v1alpha1.ReasonOtherReservation, "option 43")...)
	s.expectNoHost(4)

	t.Log("A reservation of an earlier version that silences its machine is repaired.")
	s.createHost(kea.Reservation{Identifier: kea.HWAddress(macOf(5)), Hostname: "vm5", UserContext: s.newMarker("vm5")})
	s.awaitSnapshots(2)
	s.awaitAddress(s.createReservation(5, reservationParams{Hostname: new("vm5")}), addressOf(15))
	s.awaitOffer(macOf(5), addressOf(15), "global.efi")

	t.Log("Deleting the resource leaves the global reservation.")
	s.deleteObjectAndWait(moved)
	s.awaitOffer(macOf(3), addressOf(13), "global.efi")
}

// newMarker returns the user-context of a resource's reservation, with the marker of the first machine.
func (s relayedSite) newMarker(name string) jsonObject {
	marker, _ := s.getHost(macOf(1)).UserContext[kea.MarkerKey].(jsonObject)
	marker["resource"] = s.namespace + "/" + name
	return jsonObject{kea.MarkerKey: marker}
}

func TestHidingFollowsAdoptionPolicy(t *testing.T) {
	t.Parallel()
	s := newRelayedSite(t, testenv.KeaOptions{Extra: jsonObject{
		"reservations-global": true,
		"reservations": []jsonObject{
			{"hw-address": macOf(1), "boot-file-name": "global.efi"},
		},
	}}, func(pc *v1alpha1.ClusterProviderConfig) {
		pc.Spec.Access = []v1alpha1.Access{{Adopt: v1alpha1.TakeoverNever}}
	})
	s.awaitConditions(s.createReservation(1, reservationParams{IPAddress: addressOf(11)}), syncedButNotReady(v1alpha1.ReasonNotAllowed, "may not hide")...)
	s.expectNoHost(1)

	t.Log("Another resource's reservation is never hidden, and its deletion unblocks the new resource.")
	first := s.createReservationByIdentifier("by-client-id", v1alpha1.IdentifierTypeClientID, "01:"+macOf(2), reservationParams{IPAddress: addressOf(12)})
	s.awaitConditions(first, isReady)
	second := s.createReservation(2, reservationParams{IPAddress: addressOf(22)})
	s.awaitConditions(second, syncedButNotReady(v1alpha1.ReasonOtherReservation, "by-client-id")...)
	s.awaitOffer(macOf(2), addressOf(12), "", clientIDOf(2))
	s.deleteObject(first)
	s.awaitConditions(second, isReady)

	t.Log("The same applies to a reservation that Kea would not use.")
	third := s.createReservationByIdentifier("unused", v1alpha1.IdentifierTypeClientID, "01:"+macOf(2), reservationParams{IPAddress: addressOf(32)})
	s.awaitConditions(third, syncedButNotReady(v1alpha1.ReasonOtherReservation, "vm2")...)
	s.deleteObject(second)
	s.awaitConditions(third, isReady)
	s.awaitOffer(macOf(2), addressOf(32), "", clientIDOf(2))
}

func TestReservationsOfOtherIdentifiersAndSubnets(t *testing.T) {
	t.Parallel()
	own := testenv.DefaultSubnet()
	own.SharedNetwork = "floor"
	own.Reservations = []jsonObject{
		{"client-id": "01:" + macOf(1), "ip-address": addressOf(11), "boot-file-name": "own.efi"},
		{"client-id": "01:" + macOf(2), "boot-file-name": "own.efi"},
	}
	sibling := testenv.Subnet{
		ID:            2,
		Prefix:        "10.124.0.0/24",
		SharedNetwork: "floor",
		Reservations:  []jsonObject{{"hw-address": macOf(3), "ip-address": "10.124.0.13"}},
	}
	s := newRelayedSite(t, testenv.KeaOptions{Subnets: []testenv.Subnet{own, sibling}})

	t.Log("A stopped machine keeps the address and boot file of its client-id.")
	s.awaitConditions(s.createReservation(1, reservationParams{Allocate: &v1alpha1.Allocation{}}), syncedButNotReady(v1alpha1.ReasonOtherReservation, "client-id")...)
	s.awaitOffer(macOf(1), addressOf(11), "own.efi", clientIDOf(1))
	s.awaitConditions(s.createReservation(2, reservationParams{IPAddress: addressOf(12)}), isReady, hasWarning(v1alpha1.ReasonHidesReservation, "client-id"))
	s.awaitOffer(macOf(2), addressOf(12), "own.efi", clientIDOf(2))

	t.Log("A machine that is reserved in a sibling subnet stays there.")
	expectEqual(t, "the lease", awaitLease(t, s.relay, macOf(3)), "10.124.0.13")
	blocked := s.createReservation(3, reservationParams{IPAddress: addressOf(13)})
	s.awaitConditions(blocked, syncedButNotReady(v1alpha1.ReasonOtherReservation, "10.124.0.0/24")...)
	s.expectNoHost(3)

	t.Log("A Ready resource notices that Kea starts to prefer another reservation.")
	r := s.createReservation(4, reservationParams{IPAddress: addressOf(14)})
	s.awaitConditions(r, isReady)
	other := kea.Reservation{SubnetID: 2, Identifier: kea.HWAddress(macOf(4)), IPAddress: addr("10.124.0.14")}
	if err := s.keaClient.AddReservation(t.Context(), kea.TargetMemory, other); err != nil {
		t.Fatal(err)
	}
	s.sendCommand("lease4-add", jsonObject{"ip-address": "10.124.0.14", "hw-address": macOf(4), "subnet-id": 2, "valid-lft": 3600})
	s.awaitOffer(macOf(4), "10.124.0.14", "")
	s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonIgnoredByKea, "10.124.0.0/24")...)
}

// newGuardedSite returns a site whose only pool admits one class.
func newGuardedSite(t *testing.T, class string) relayedSite {
	guarded := testenv.DefaultSubnet()
	guarded.Extra = jsonObject{"pools": []jsonObject{{"pool": guarded.Pools[0], "client-classes": []string{class}}}}
	return newRelayedSite(t, testenv.KeaOptions{Subnets: []testenv.Subnet{guarded}})
}

func TestPoolForUnknownClients(t *testing.T) {
	t.Parallel()
	s := newGuardedSite(t, "UNKNOWN")
	r := s.createReservation(1, reservationParams{BootFileName: new("own.efi")})
	s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAwaitingLease, "KNOWN")...)
	s.expectNoHost(1)
	leased := awaitLease(t, s.relay, macOf(1))
	s.awaitAddress(r, leased)
	s.awaitOffer(macOf(1), leased, "own.efi")

	t.Log("A reservation of an earlier version that cuts its machine off is removed.")
	s.createHost(kea.Reservation{Identifier: kea.HWAddress(macOf(2)), BootFileName: "own.efi", UserContext: s.newMarker("vm2")})
	s.awaitSnapshots(2)
	s.awaitConditions(s.createReservation(2, reservationParams{BootFileName: new("own.efi")}), syncedButNotReady(v1alpha1.ReasonAwaitingLease, "KNOWN")...)
	s.awaitOffer(macOf(2), "", "")
}

func TestPoolForKnownClients(t *testing.T) {
	t.Parallel()
	s := newGuardedSite(t, "KNOWN")
	pinned := s.createReservation(1, reservationParams{})
	s.awaitConditions(pinned, syncedButNotReady(v1alpha1.ReasonAwaitingLease, "")...)
	s.awaitAddress(pinned, awaitLease(t, s.relay, macOf(1)))
	allocated := s.createReservation(2, reservationParams{Allocate: &v1alpha1.Allocation{}})
	s.awaitOffer(macOf(2), s.awaitDistinctAddresses(allocated)[allocated.Name], "")
}

func TestNoLeaseToPin(t *testing.T) {
	t.Parallel()
	s := newRelayedSite(t, testenv.KeaOptions{Subnets: []testenv.Subnet{{ID: 1, Prefix: subnet}}})
	r := s.createReservation(1, reservationParams{})
	s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonNoLeaseToPin, "has no pool")...)

	t.Log("An allocation cannot see the lease of a circuit-id.")
	port := s.createReservationByIdentifier("port", v1alpha1.IdentifierTypeCircuitID, "'e/1'", reservationParams{Allocate: new(allocateBetween(10, 10))})
	s.awaitConditions(port, isReady, hasWarning(v1alpha1.ReasonIdentifierProblem, "already running"))

	s.updateKeaConfig(func(dhcp4 jsonObject) {
		jsonObjects(dhcp4["subnet4"])[0]["pools"] = []jsonObject{{"pool": addressOf(100) + "/32"}}
	})
	s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAwaitingLease, "")...)
	s.awaitAddress(r, awaitLease(t, s.relay, macOf(1)))
}

func TestSiblingSubnetWithoutReservations(t *testing.T) {
	t.Parallel()
	own := testenv.DefaultSubnet()
	own.SharedNetwork = "floor"
	guests := testenv.Subnet{ID: 2, Prefix: "10.124.0.0/24", SharedNetwork: "floor", Extra: jsonObject{"reservations-in-subnet": false}}
	s := newRelayedSite(t, testenv.KeaOptions{Subnets: []testenv.Subnet{own, guests}})
	mayBeIgnored := hasWarning(v1alpha1.ReasonMayBeIgnored, "10.124.0.0/24")

	t.Log("A reservation that cannot harm is written with a warning, and is restored although the machine runs.")
	s.awaitConditions(s.createReservation(1, reservationParams{IPAddress: addressOf(101)}), isReady, mayBeIgnored)
	expectEqual(t, "the lease", awaitLease(t, s.relay, macOf(1)), addressOf(101))
	s.kea.Restart(t)
	s.awaitHost(macOf(1), addressOf(101))

	t.Log("A pin would renumber a machine behind a relay of the sibling subnet.")
	leased := awaitLease(t, s.relay, macOf(2))
	pinned := s.createReservation(2, reservationParams{})
	s.awaitConditions(pinned, syncedButNotReady(v1alpha1.ReasonWouldLoseAddress, "reservations-in-subnet")...)
	s.updateKeaConfig(func(dhcp4 jsonObject) {
		jsonObjects(jsonObjects(dhcp4["shared-networks"])[0]["subnet4"])[1]["reservations-in-subnet"] = true
	})
	s.awaitAddress(pinned, leased)
}
