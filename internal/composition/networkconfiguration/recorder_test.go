// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestEventsOf(t *testing.T) {
	s := &expand.Situation{Machine: Machine("vm", []string{MAC1, MAC2, "nonsense"})}
	p := expand.AttachmentPlan{
		Assignment: expand.Assignment{Ours: true, Guess: "guess", Wrong: "wrong"},
		Blocked: map[kea.Identifier]expand.Blocker{
			kea.HWAddress(MAC1): {Duplicate: true, Message: "duplicate"},
			kea.HWAddress(MAC2): {Message: "foreign"},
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
