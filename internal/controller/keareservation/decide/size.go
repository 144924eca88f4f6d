// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/sizelimit"
)

// checkSize finds a reservation that is too large to be written.
func checkSize(s *situation) *finding {
	for _, c := range s.changes {
		for _, step := range c.steps {
			if step.Action == Remove {
				continue
			}
			if err := sizelimit.CheckReservation(step.Want, sizelimit.Reservation, s.copiesInKea()); err != nil {
				return &finding{state: InvalidOption, steps: s.restoreLastGood(), message: err.Error()}
			}
		}
	}
	return nil
}

// fitsRestore reports whether a previous reservation is small enough to be restored.
func (s *situation) fitsRestore(want kea.Reservation) bool {
	return sizelimit.CheckReservation(want, sizelimit.RestoredReservation, s.copiesInKea()) == nil
}

// copiesInKea returns the device's reservations that the provider has read from Kea, including lost ones.
func (s *situation) copiesInKea() []kea.Reservation {
	var out []kea.Reservation
	for _, v := range s.allViews {
		for _, r := range []*kea.Reservation{v.Host, v.Former, v.Tombstone} {
			if r != nil {
				out = append(out, *r)
			}
		}
	}
	return out
}
