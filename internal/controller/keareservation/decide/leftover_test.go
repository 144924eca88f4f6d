// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

func TestDecideOrphan(t *testing.T) {
	t.Parallel()
	const (
		orphan = "is an orphan of the deleted KeaReservation other/vm02: if the orphan is obsolete, send " +
			`{"command": "reservation-del", "service": ["dhcp4"], "arguments": {"subnet-id": 1, "identifier-type": "hw-address", "identifier": `
		inMemory  = `, "operation-target": "memory"}} to server kea1, and delete any copy that config-write has saved in Kea's configuration file`
		otherwise = "; otherwise, choose another spec.forProvider.ipAddress"
		ownOrphan = "the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 " + orphan + `"00:02:12:34:56:78"` + inMemory
	)
	noResources := func(d *decide.Desired) {
		d.Others.Exists = func(string, kea.Identifier) bool { return false }
	}
	holder := func(owner ownership.Owner) func(*decide.View) {
		return withHolders(*host(ip(50), ownedBy(owner), func(r *kea.Reservation) { r.Identifier = otherMAC }))
	}
	blocked := func(state decide.State, message string) plan {
		return plan{State: state, Message: message, Address: "10.123.0.50", Servers: []string{"kea1 " + string(state)}}
	}
	runDecide(t, map[string]decideCase{
		"HasAddress": {
			reason:  "The message gives the command for the store that contains the orphan.",
			views:   []decide.View{view("database@kea1"), view("memory@kea1", notPrimary, holder(vm02))},
			desired: desiredAt(ip(50), noResources),
			want:    blocked(decide.AddressConflict, "10.123.0.50 is reserved for 00:02:12:34:56:79, which "+orphan+`"00:02:12:34:56:79"`+inMemory+otherwise),
		},
		"InDatabase": {
			reason:  "Kea's configuration file has no copy of a database row.",
			views:   []decide.View{view("database@kea1", holder(vm02))},
			desired: desiredAt(ip(50), noResources),
			want: blocked(decide.AddressConflict,
				"10.123.0.50 is reserved for 00:02:12:34:56:79, which "+orphan+`"00:02:12:34:56:79", "operation-target": "database"}} to server kea1`+otherwise),
		},
		"OtherCluster": {
			reason:  "The resources of another cluster are unknown, so its reservations are not reported as orphans.",
			views:   []decide.View{view("memory@kea1", holder(ownership.Owner{Cluster: "c2", Resource: vm02.Resource}))},
			desired: desiredAt(ip(50), noResources),
			want: blocked(decide.AddressConflict, "10.123.0.50 is reserved for 00:02:12:34:56:79, which belongs to a KeaReservation of another cluster: "+
				"choose another spec.forProvider.ipAddress, or remove that reservation"),
		},
		"HasDevice": {
			reason:  "The device's own orphan can also be adopted.",
			views:   []decide.View{view("memory@kea1", has(host(ip(51), ownedBy(vm02))))},
			desired: desiredAt(ip(50), noResources),
			want:    blocked(decide.Orphaned, ownOrphan+`; to keep its address instead, set the annotation kea.crossplane.io/adopt: "true" on this resource`),
		},
		"TakeoverDenied": {
			reason: "The message offers no annotation that spec.access would ignore.",
			views:  []decide.View{view("memory@kea1", has(host(ip(51), ownedBy(vm02))))},
			desired: desiredAt(ip(50), noResources, func(d *decide.Desired) {
				d.Grant = ownership.Grant{Limited: true, Rules: []ownership.Rule{{Takeover: ownership.TakeUnmarked}}}
			}),
			want: blocked(decide.Orphaned, ownOrphan),
		},
	})
}
