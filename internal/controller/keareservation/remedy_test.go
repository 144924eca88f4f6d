// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// Neither a lease nor allocate gives an observe-only resource an address.
func TestRemedyForObserveOnly(t *testing.T) {
	t.Parallel()
	got := remedy(Parse(wanted(policies(xpv2.ManagementActionObserve))), decide.AwaitingLease)
	if !strings.Contains(got, "spec.managementPolicies") {
		t.Errorf("remedy(...) = %q, want a remedy that names spec.managementPolicies", got)
	}
}

// Deleting a lease helps a replaced network card, but not a resource that asks for another machine's reserved address.
func TestAdviceToDeleteLease(t *testing.T) {
	t.Parallel()
	other := &kea.Lease{IPAddress: ip50, HWAddress: kea.HWAddress("00:02:12:34:56:99")}
	for name, addLeases := range map[string]func(*apply.Observation){
		"Occupant":     func(o *apply.Observation) { o.Occupant = other },
		"Unattributed": func(o *apply.Observation) { o.Unattributed = other },
		"WithOwnLease": func(o *apply.Observation) {
			o.Occupant = other
			o.Lease = &kea.Lease{IPAddress: ip51}
		},
	} {
		for state, want := range map[decide.State]bool{
			decide.Reserved:         true,
			decide.WouldLoseAddress: true,
			decide.AddressConflict:  false,
			decide.AddressDiffers:   false,
			decide.OwnedByAnother:   false,
		} {
			o := observationIn(state, addLeases)
			o.LeasesKnown = true
			if message := leaseConfirmed(o).Message; strings.Contains(message, "stop the other host") != want {
				t.Errorf("%s in the state %s: got %q, want the advice: %t", name, state, message, want)
			}
		}
	}
}
