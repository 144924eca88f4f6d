// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestEventsOf(t *testing.T) {
	s := &situation{nc: nc("vm", []string{mac1, mac2, "nonsense"})}
	p := plan{
		assignment: assignment{ours: true, guess: "guess", wrong: "wrong"},
		blocked: map[kea.Identifier]blocker{
			kea.HWAddress(mac1): {reason: reasonDuplicate, message: "duplicate"},
			kea.HWAddress(mac2): {reason: reasonForeign, message: "foreign"},
		},
	}
	events := eventsOf(s, p, "held", errors.New("cannot"))
	got := make([]string, len(events))
	for i, e := range events {
		got[i] = string(e.Reason)
	}
	want := []string{
		"RemovalsHeld", "SeveralNetworkNamespaces", "Misconfigured", "InvalidHardwareAddress", "DuplicateHardwareAddress",
		"ForeignKeaReservation", "CannotChangeKeaReservations",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("eventsOf(...): -want, +got:\n%s", diff)
	}
}
