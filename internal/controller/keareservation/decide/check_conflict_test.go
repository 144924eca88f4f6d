// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

func TestDecideConflict(t *testing.T) {
	t.Parallel()
	const (
		choose = ": choose another spec.forProvider.ipAddress, or remove that reservation"
		swap   = ": choose another spec.forProvider.ipAddress, or first move that KeaReservation to another address; " +
			"to swap two addresses, follow docs/reservations.md#swapping-two-addresses"
	)
	fromFileOn := func(server, selector string) string {
		return ": that reservation has no owner, and probably comes from Kea's configuration file: choose another spec.forProvider.ipAddress; " +
			"if the reservation is obsolete, remove it from the file, and " + deletionOn(server, selector, "memory")
	}
	fromFile := fromFileOn("kea1", `"subnet-id": 1, `+byOtherMAC)
	holder := func(change ...func(*kea.Reservation)) func(*decide.View) {
		r := host(ip(50), func(r *kea.Reservation) { r.Identifier = otherMAC })
		for _, c := range change {
			c(r)
		}
		return withHolders(*r)
	}
	conflict := func(message string, steps []string, servers ...string) plan {
		return plan{State: decide.AddressConflict, Message: message, Address: "10.123.0.50", Steps: steps, Servers: servers}
	}
	runDecide(t, map[string]decideCase{
		"New": {
			reason:  "The address of another host is not overwritten.",
			views:   []decide.View{view("memory@kea1", holder(func(r *kea.Reservation) { r.Hostname = "printer" }))},
			desired: desiredAt(ip(50)),
			want:    conflict("10.123.0.50 is reserved for 00:02:12:34:56:79 (hostname printer)"+fromFile, nil, "kea1 AddressConflict"),
		},
		"InDatabase": {
			reason:  "A host in a hosts-database does not come from Kea's configuration file.",
			views:   []decide.View{view("database@kea1", holder())},
			desired: desiredAt(ip(50)),
			want:    conflict("10.123.0.50 is reserved for 00:02:12:34:56:79"+choose, nil, "kea1 AddressConflict"),
		},
		"Moved": {
			reason:  "A reservation keeps its address while another host has the new address.",
			views:   []decide.View{view("memory@kea1", has(host(ip(51), ownedBy(me))), holder())},
			desired: desiredAt(ip(50)),
			want:    conflict("10.123.0.50 is reserved for 00:02:12:34:56:79"+fromFile, nil, "kea1 AddressConflict"),
		},
		"ClientID": {
			reason: "A host without a hardware address is named by the identifier that it has.",
			views: []decide.View{view("memory@kea1", withHolders(kea.Reservation{
				SubnetID:   1,
				Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "01AABB"},
				IPAddress:  ip(50),
			}))},
			desired: desiredAt(ip(50)),
			want: conflict("10.123.0.50 is reserved for client-id 01AABB"+fromFileOn("kea1", `"subnet-id": 1, "identifier-type": "client-id", "identifier": "01AABB"`),
				nil, "kea1 AddressConflict"),
		},
		"NoIdentifier": {
			reason:  "A host with an unknown identifier type still causes a conflict.",
			views:   []decide.View{view("memory@kea1", withHolders(kea.Reservation{SubnetID: 1, IPAddress: ip(50)}))},
			desired: desiredAt(ip(50)),
			want: conflict("10.123.0.50 is reserved for another host"+fromFileOn("kea1", `"subnet-id": 1, "ip-address": "10.123.0.50"`),
				nil, "kea1 AddressConflict"),
		},
		"Global": {
			reason:  "The message states that the conflicting reservation is global.",
			views:   []decide.View{view("memory@kea1", holder(func(r *kea.Reservation) { r.SubnetID = 0 }))},
			desired: desiredAt(ip(50)),
			want: conflict("10.123.0.50 is reserved for 00:02:12:34:56:79 as a global reservation"+fromFileOn("kea1", `"subnet-id": 0, `+byOtherMAC),
				nil, "kea1 AddressConflict"),
		},
		"InCopy": {
			reason:  "A host in memory causes a conflict even if the server stores reservations in the database.",
			views:   []decide.View{view("database@kea1"), view("memory@kea1", notPrimary, holder())},
			desired: desiredAt(ip(50)),
			want:    conflict("10.123.0.50 is reserved for 00:02:12:34:56:79"+fromFile, nil, "kea1 AddressConflict"),
		},
		"OtherAddress": {
			reason:  "A host with a different address causes no conflict.",
			views:   []decide.View{view("memory@kea1", withHolders(kea.Reservation{SubnetID: 1, Identifier: otherMAC, IPAddress: ip(51)}))},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.Pending,
				Message: "the reservation is missing",
				Address: "10.123.0.50",
				Steps:   []string{"add memory@kea1 10.123.0.50"},
				Servers: []string{"kea1 Pending"},
			},
		},
		"OnOneOfTwo": {
			reason:  "A conflict on one server blocks the change on all, and the message names the server.",
			views:   []decide.View{view("memory@kea1"), view("memory@kea2", holder())},
			desired: desiredAt(ip(50)),
			want: conflict("on server kea2: 10.123.0.50 is reserved for 00:02:12:34:56:79"+fromFileOn("kea2", `"subnet-id": 1, `+byOtherMAC),
				nil, "kea1 Pending", "kea2 AddressConflict"),
		},
		"Swap": {
			reason:  "A conflict with a resource of this cluster explains how to swap addresses.",
			views:   []decide.View{view("memory@kea1", has(host(ip(51), ownedBy(me))), holder(ownedBy(vm02)))},
			desired: desiredAt(ip(50)),
			want: conflict("10.123.0.50 is reserved for 00:02:12:34:56:79, which belongs to KeaReservation other/vm02"+swap,
				nil, "kea1 AddressConflict"),
		},
		"OtherCluster": {
			reason:  "A conflict with a resource of another cluster does not suggest swapping addresses.",
			views:   []decide.View{view("memory@kea1", holder(ownedBy(ownership.Owner{Cluster: "c2", Resource: "other/vm02"})))},
			desired: desiredAt(ip(50)),
			want: conflict("10.123.0.50 is reserved for 00:02:12:34:56:79, which belongs to a KeaReservation of another cluster"+choose,
				nil, "kea1 AddressConflict"),
		},
		"Tombstone": {
			reason:  "During a conflict, a lost reservation is restored with its former address.",
			views:   []decide.View{view("memory@kea1", lost(host(ip(51), ownedBy(me))), holder())},
			desired: desiredAt(ip(50)),
			want: conflict("10.123.0.50 is reserved for 00:02:12:34:56:79"+fromFile, []string{"add memory@kea1 10.123.0.51"},
				"kea1 AddressConflict"),
		},
		"TombstoneOnBoth": {
			reason: "A lost reservation is restored on every server, even if only one server has the conflict.",
			views: []decide.View{
				view("memory@kea1", lost(host(ip(51), ownedBy(me))), holder()), view("memory@kea2", lost(host(ip(51), ownedBy(me)))),
			},
			desired: desiredAt(ip(50)),
			want: conflict("on server kea1: 10.123.0.50 is reserved for 00:02:12:34:56:79"+fromFile,
				[]string{"add memory@kea1 10.123.0.51", "add memory@kea2 10.123.0.51"}, "kea1 AddressConflict", "kea2 Pending"),
		},
		"TombstoneWithoutAddress": {
			reason:  "During a conflict, a lost reservation without an address is not restored.",
			views:   []decide.View{view("memory@kea1", lost(host(none, ownedBy(me))), holder())},
			desired: desiredAt(ip(50)),
			want:    conflict("10.123.0.50 is reserved for 00:02:12:34:56:79"+fromFile, nil, "kea1 AddressConflict"),
		},
		"TombstoneAndTaken": {
			reason: "A lost reservation is not restored if other hosts have both its former and its desired address.",
			views: []decide.View{view("memory@kea1", lost(host(ip(51), ownedBy(me))), withHolders(
				kea.Reservation{SubnetID: 1, Identifier: otherMAC, IPAddress: ip(50)},
				kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress("00:02:12:34:56:80"), IPAddress: ip(51)},
			))},
			desired: desiredAt(ip(50)),
			want:    conflict("10.123.0.50 is reserved for 00:02:12:34:56:79"+fromFile, nil, "kea1 AddressConflict"),
		},
		"OwnTombstone": {
			reason:  "A lost reservation is not restored if another host now has its address.",
			views:   []decide.View{view("memory@kea1", lost(host(ip(50), ownedBy(me))), holder())},
			desired: desiredAt(ip(50)),
			want:    conflict("10.123.0.50 is reserved for 00:02:12:34:56:79"+fromFile, nil, "kea1 AddressConflict"),
		},
	})
}
