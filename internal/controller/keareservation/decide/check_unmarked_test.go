// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestDecideTakeover checks which existing reservations a resource may adopt, take over or move.
func TestDecideTakeover(t *testing.T) {
	t.Parallel()
	wasReserved := func(i *decide.Desired) { i.Past.Managed = true }
	lateInitialized := func(i *decide.Desired) { i.LateInitialized = true }
	protected := func(i *decide.Desired) { i.Others.Protected = []string{vm02.Resource} }
	never := limit(inside(ownership.TakeNothing))
	unmarked := limit(inside(ownership.TakeUnmarked))
	one := func(r *kea.Reservation) []decide.View { return []decide.View{view("memory@kea1", has(r))} }
	blocked := func(state decide.State, message string) plan {
		return plan{State: state, Message: message, Address: "10.123.0.50", Servers: []string{"kea1 " + string(state)}}
	}
	update := func(message string) plan {
		return plan{
			State:   decide.Pending,
			Message: message,
			Address: "10.123.0.50",
			Steps:   []string{"update memory@kea1 10.123.0.50"},
			Servers: []string{"kea1 Pending"},
		}
	}
	const (
		mark     = "the ownership marker is missing or differs"
		moved    = "ip-address 10.123.0.51, wanted 10.123.0.50; " + mark
		other    = "the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 belongs to KeaReservation other/vm02"
		there    = "Kea has a reservation of 00:02:12:34:56:78 in 10.123.0.0/24"
		differs  = there + " that belongs to no resource, with the address 10.123.0.51, not 10.123.0.50"
		promised = there + " with the address 10.123.0.51, which came before 10.123.0.50 was reserved"
		ignored  = ": the annotation kea.crossplane.io/adopt is ignored"
		noTaker  = ", and this namespace may not adopt existing reservations"
	)
	runDecide(t, map[string]decideCase{
		"AddressDiffers": {
			reason:  "The address of an unmarked reservation is not changed.",
			views:   one(host(ip(51))),
			desired: desiredAt(ip(50)),
			want:    blocked(decide.AddressDiffers, differs),
		},
		"AddressDiffersAllowed": {
			reason:  "Permission to adopt unmarked reservations does not by itself allow changing their address.",
			views:   one(host(ip(51))),
			desired: desiredAt(ip(50), unmarked),
			want:    blocked(decide.AddressDiffers, differs),
		},
		"AddressAdopted": {
			reason:  "The adopt annotation allows changing the address of an unmarked reservation.",
			views:   one(host(ip(51))),
			desired: desiredAt(ip(50), adopt),
			want:    update(moved),
		},
		"AddressAdoptedAllowed": {
			reason:  "The adopt annotation allows changing the address when access is limited to adopting unmarked reservations.",
			views:   one(host(ip(51))),
			desired: desiredAt(ip(50), adopt, unmarked),
			want:    update(moved),
		},
		"SameAddress": {
			reason:  "An unmarked reservation with the desired address is adopted.",
			views:   one(host(ip(50))),
			desired: desiredAt(ip(50), unmarked),
			want:    update(mark),
		},
		"NoAddress": {
			reason:  "An unmarked reservation without an address gets the desired address.",
			views:   one(host(none)),
			desired: desiredAt(ip(50)),
			want:    update("ip-address none, wanted 10.123.0.50; " + mark),
		},
		"Drift": {
			reason:  "An unmarked reservation that the resource previously owned is treated as drift and corrected.",
			views:   one(host(ip(51))),
			desired: desiredAt(ip(50), wasReserved),
			want:    update(moved),
		},
		"OwnMark": {
			reason:  "A changed address in a reservation with the resource's marker is corrected.",
			views:   one(host(ip(51), ownedBy(me))),
			desired: desiredAt(ip(50)),
			want:    update("ip-address 10.123.0.51, wanted 10.123.0.50"),
		},
		"OwnMarkOnOther": {
			reason:  "The resource's marker on one server allows correcting the unmarked reservation on the other server.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(me)))), view("memory@kea2", has(host(ip(51))))},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.Pending,
				Message: moved,
				Address: "10.123.0.50",
				Steps:   []string{"update memory@kea2 10.123.0.50"},
				Servers: []string{"kea1 Reserved", "kea2 Pending"},
			},
		},
		"OnOneOfTwo": {
			reason:  "An unmarked reservation with a different address on one server blocks the write on all servers.",
			views:   []decide.View{view("memory@kea1"), view("memory@kea2", has(host(ip(51))))},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.AddressDiffers,
				Message: "on server kea2: " + differs,
				Address: "10.123.0.50",
				Servers: []string{"kea1 Pending", "kea2 AddressDiffers"},
			},
		},
		"LateAdopt": {
			reason:  "An existing reservation's address takes precedence over a late-initialized address, even with the adopt annotation.",
			views:   one(host(ip(51))),
			desired: desiredAt(ip(50), adopt, lateInitialized),
			want:    blocked(decide.AddressDiffers, promised),
		},
		"LateOwnMark": {
			reason:  "The address of the resource's own reservation takes precedence over a late-initialized address.",
			views:   one(host(ip(51), ownedBy(me))),
			desired: desiredAt(ip(50), lateInitialized),
			want:    blocked(decide.AddressDiffers, promised),
		},
		"LateOthers": {
			reason:  "The address of a reservation that is being taken over takes precedence over a late-initialized address.",
			views:   one(host(ip(51), ownedBy(vm02))),
			desired: desiredAt(ip(50), adopt, lateInitialized),
			want:    blocked(decide.AddressDiffers, promised),
		},
		"LateSame": {
			reason:  "An unmarked reservation with the late-initialized address is adopted.",
			views:   one(host(ip(50))),
			desired: desiredAt(ip(50), lateInitialized),
			want:    update(mark),
		},
		"LateNoAddress": {
			reason:  "An unmarked reservation without an address gets the late-initialized address.",
			views:   one(host(none)),
			desired: desiredAt(ip(50), lateInitialized),
			want:    update("ip-address none, wanted 10.123.0.50; " + mark),
		},
		"LatePair": {
			reason:  "If the late-initialized address matches the first server, a different address on the second server is corrected.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(me)))), view("memory@kea2", has(host(ip(51))))},
			desired: desiredAt(ip(50), lateInitialized),
			want: plan{
				State:   decide.Pending,
				Message: moved,
				Address: "10.123.0.50",
				Steps:   []string{"update memory@kea2 10.123.0.50"},
				Servers: []string{"kea1 Reserved", "kea2 Pending"},
			},
		},
		"LateTombstone": {
			reason:  "The address of a lost reservation takes precedence over a late-initialized address.",
			views:   []decide.View{view("memory@kea1", lost(host(ip(51), ownedBy(me))))},
			desired: desiredAt(ip(50), lateInitialized),
			want:    blocked(decide.AddressDiffers, promised),
		},
		"Copy": {
			reason:  "An unmarked reservation with a different address in the server's other store blocks the write.",
			views:   []decide.View{view("memory@kea1"), view("database@kea1", notPrimary, has(host(ip(51))))},
			desired: desiredAt(ip(50)),
			want:    blocked(decide.AddressDiffers, differs),
		},
		"NeverUnmarked": {
			reason:  "If takeover is forbidden, an unmarked reservation is not adopted even if its address matches.",
			views:   one(host(ip(50))),
			desired: desiredAt(ip(50), never, adopt),
			want:    blocked(decide.AdoptionNotAllowed, there+" already"+noTaker+ignored),
		},
		"NeverUnmarkedDrift": {
			reason:  "If takeover is forbidden, an unmarked reservation that the resource previously owned is still marked again.",
			views:   one(host(ip(50))),
			desired: desiredAt(ip(50), never, wasReserved),
			want:    update(mark),
		},
		"NeverOthers": {
			reason:  "If takeover is forbidden, the adopt annotation does not take over another resource's reservation.",
			views:   one(host(ip(50), ownedBy(vm02))),
			desired: desiredAt(ip(50), never, adopt),
			want:    blocked(decide.AdoptionNotAllowed, other+noTaker+ignored),
		},
		"NeverWithout": {
			reason:  "The message does not mention the adopt annotation if the annotation is not set.",
			views:   one(host(ip(50))),
			desired: desiredAt(ip(50), never),
			want:    blocked(decide.AdoptionNotAllowed, there+" already"+noTaker),
		},
		"NeverOwn": {
			reason:  "If takeover is forbidden, the resource can still update its own reservation.",
			views:   one(host(ip(51), ownedBy(me))),
			desired: desiredAt(ip(50), never),
			want:    update("ip-address 10.123.0.51, wanted 10.123.0.50"),
		},
		"UnmarkedOthers": {
			reason:  "If only unmarked reservations may be adopted, another resource's reservation is not changed.",
			views:   one(host(ip(50), ownedBy(vm02))),
			desired: desiredAt(ip(50), unmarked),
			want:    blocked(decide.KeptByAnother, other),
		},
		"UnmarkedOthersAdopt": {
			reason:  "If only unmarked reservations may be adopted, the message reports that the adopt annotation is ignored.",
			views:   one(host(ip(50), ownedBy(vm02))),
			desired: desiredAt(ip(50), unmarked, adopt),
			want:    blocked(decide.KeptByAnother, other+", and this namespace may not take over what belongs to another: the annotation kea.crossplane.io/adopt is ignored"),
		},
		"AnyOthers": {
			reason:  "Even if any takeover is allowed, taking over another resource's reservation requires the adopt annotation.",
			views:   one(host(ip(50), ownedBy(vm02))),
			desired: desiredAt(ip(50), limit(inside(ownership.TakeAny))),
			want:    blocked(decide.OwnedByAnother, other),
		},
		"AnyOthersAdopt": {
			reason:  "If any takeover is allowed, the adopt annotation takes over another resource's reservation and changes its address.",
			views:   one(host(ip(51), ownedBy(vm02))),
			desired: desiredAt(ip(50), limit(inside(ownership.TakeAny)), adopt),
			want:    update(moved),
		},
		"Protected": {
			reason:  "The adopt annotation does not take over the reservation of a resource that has precedence.",
			views:   one(host(ip(50), ownedBy(vm02))),
			desired: desiredAt(ip(50), adopt, protected),
			want:    blocked(decide.OwnedByAnother, other),
		},
		"ProtectedCluster": {
			reason:  "A resource's precedence does not protect a resource with the same name in another cluster.",
			views:   one(host(ip(50), ownedBy(ownership.Owner{Cluster: "c2", Resource: vm02.Resource}))),
			desired: desiredAt(ip(50), adopt, protected),
			want:    update(mark),
		},
		"ForeignTombstone": {
			reason:  "Another resource's lost reservation is not restored if it may not be taken over.",
			views:   []decide.View{view("memory@kea1", lost(host(ip(51), ownedBy(vm02))))},
			desired: desiredAt(none, adopt, unmarked),
			want: plan{
				State:   decide.AwaitingLease,
				Message: "00:02:12:34:56:78 has no active lease in 10.123.0.0/24",
				Address: "none",
				Servers: []string{"kea1 AwaitingLease"},
			},
		},
		"TombstoneUnmarked": {
			reason: "A lost unmarked reservation with a different address is not restored while the desired address is in conflict.",
			views: []decide.View{view("memory@kea1", lost(host(ip(51))), withHolders(kea.Reservation{
				SubnetID:   1,
				Identifier: otherMAC,
				IPAddress:  ip(50),
			}))},
			desired: desiredAt(ip(50)),
			want: blocked(decide.AddressConflict, "10.123.0.50 is reserved for 00:02:12:34:56:79: that reservation has no owner, and probably comes from Kea's configuration file: choose another spec.forProvider.ipAddress; if the reservation is obsolete, remove it from the file, and "+
				deletionOn("kea1", `"subnet-id": 1, `+byOtherMAC, "memory")),
		},
	})
}
