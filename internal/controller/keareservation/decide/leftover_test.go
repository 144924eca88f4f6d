// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"fmt"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

const byOtherMAC = `"identifier-type": "hw-address", "identifier": "00:02:12:34:56:79"`

// deletionOn returns the end of a message that asks for the deletion of a reservation.
func deletionOn(server, selector, place string) string {
	arguments := fmt.Sprintf(`{%s, "operation-target": %q}`, selector, place)
	return "delete the reservation on server " + server + ": " + kea.ManualCommand{Name: "reservation-del", Arguments: arguments}.Shell()
}

func TestDecideOrphan(t *testing.T) {
	t.Parallel()
	const (
		orphan     = "is an orphan of the deleted KeaReservation other/vm02: "
		hasAddress = "10.123.0.50 is reserved for 00:02:12:34:56:79, which " + orphan + "choose another spec.forProvider.ipAddress; "
		hasDevice  = "the reservation of 00:02:12:34:56:78 in 10.123.0.0/24 " + orphan
		ifObsolete = "if the orphan is obsolete, "
		inMemory   = ifObsolete + "delete any copy that config-write has saved in Kea's configuration file, and "
	)
	deleteOwn := inMemory + deletionOn("kea1", `"subnet-id": 1, "identifier-type": "hw-address", "identifier": "00:02:12:34:56:78"`, "memory")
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
			want:    blocked(decide.AddressConflict, hasAddress+inMemory+deletionOn("kea1", `"subnet-id": 1, `+byOtherMAC, "memory")),
		},
		"InDatabase": {
			reason:  "Kea's configuration file has no copy of a database row.",
			views:   []decide.View{view("database@kea1", holder(vm02))},
			desired: desiredAt(ip(50), noResources),
			want:    blocked(decide.AddressConflict, hasAddress+ifObsolete+deletionOn("kea1", `"subnet-id": 1, `+byOtherMAC, "database")),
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
			want:    blocked(decide.Orphaned, hasDevice+`to keep its address, set the annotation kea.crossplane.io/adopt: "true" on this resource; `+deleteOwn),
		},
		"TakeoverDenied": {
			reason: "The message offers no annotation that spec.access would ignore.",
			views:  []decide.View{view("memory@kea1", has(host(ip(51), ownedBy(vm02))))},
			desired: desiredAt(ip(50), noResources, func(d *decide.Desired) {
				d.Grant = ownership.Grant{Limited: true, Rules: []ownership.Rule{{Takeover: ownership.TakeUnmarked}}}
			}),
			want: blocked(decide.Orphaned, hasDevice+deleteOwn),
		},
	})
}
