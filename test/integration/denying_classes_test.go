// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"errors"
	"fmt"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestDenyingClasses checks that Ready and explain agree with Kea about a reservation in the class DROP or
// REJECT. Before Kea 3.2, REJECT is an ordinary class.
func TestDenyingClasses(t *testing.T) {
	t.Parallel()
	// DetectSilence needs the answers in the order of the requests.
	s := newRelayedSite(t, testenv.KeaOptions{Extra: jsonObject{"multi-threading": jsonObject{"enable-multi-threading": false}}})
	link := addr(addressOf(1))
	s.relay.DetectSilence(link)
	for n, class := range []string{"DROP", "REJECT"} {
		address := addressOf(10 + n)
		r := s.createReservation(n, reservationParams{IPAddress: address, ClientClasses: []string{class}})
		s.awaitHost(macOf(n), address)
		explained := runProgram(t, 0, "", "explain", macOf(n), "--kea-url", s.kea.URL).stdout

		if class == "REJECT" && !s.keaIsAtLeast(3, 2) {
			s.awaitConditions(r, isReady)
			expectContains(t, "explain's output", explained, "Next request: "+address)
			expectEqual(t, "the leased address", awaitLease(t, s.relay, macOf(n)), address)
			continue
		}
		cause := fmt.Sprintf("assigns the class %s, whose members get no address", class)
		s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonIgnoredByKea, cause)...)
		expectContains(t, "explain's output", explained, "Next request: no address", cause)
		if _, err := s.relay.Offer(macOf(n), link, testenv.Patience); !errors.Is(err, testenv.ErrIgnored) {
			t.Errorf("want no offer in the class %s, got %v", class, err)
		}

		updateObject(s.fixture, r, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.ClientClasses = []string{} })
		s.awaitConditions(r, isReady)
		expectEqual(t, "the leased address", awaitLease(t, s.relay, macOf(n)), address)
	}
}
