// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"errors"
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestDenyingClasses checks that Ready, explain and doctor agree with Kea about a reservation in the class DROP or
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
		checked := runProgram(t, 0, "", "doctor", "--kea-url", s.kea.URL).stdout
		expectContains(t, "doctor's output", checked, address+" in subnet-id 1: class "+class)

		if class == "REJECT" && !s.keaIsAtLeast("3.2") {
			expectContains(t, "doctor's output", checked, "rename the class before you upgrade Kea")
			s.awaitConditions(r, isReady)
			expectContains(t, "explain's output", explained, "Next request: "+address)
			expectEqual(t, "the leased address", awaitLease(t, s.relay, macOf(n)), address)
			continue
		}
		cause := fmt.Sprintf("assigns the class %s, whose members get no address", class)
		s.awaitConditions(r, isReadyButBlocked(class))
		expectContains(t, "explain's output", explained, "Next request: no address", cause)
		expectContains(t, "doctor's output", checked, "clients do not get their reserved address")
		if _, err := s.relay.Offer(macOf(n), link, testenv.Patience); !errors.Is(err, testenv.ErrIgnored) {
			t.Errorf("want no offer in the class %s, got %v", class, err)
		}

		s.updateObject(r, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.ClientClasses = []string{} })
		s.awaitConditions(r, isReady)
		expectEqual(t, "the leased address", awaitLease(t, s.relay, macOf(n)), address)
	}
}

// The provider reads the settings of a new subnet only with the next snapshot.
func TestDenyingClassInNewSubnet(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{}, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.SnapshotInterval = metav1.Duration{Duration: time.Hour}
	})
	fx.awaitConfigReady()
	const prefix = "10.20.0.0/24"
	fx.createObject(fx.newSubnet("new", v1alpha1.KeaSubnetParameters{Subnet: prefix}))
	r := fx.newReservation("blocked", reservationParams{HWAddress: mac, IPAddress: "10.20.0.5", ClientClasses: []string{"DROP"}})
	r.Spec.ForProvider.Subnet = prefix
	fx.createObject(r)
	fx.awaitConditions(r, isReadyButBlocked("DROP"))
}

func TestDenyingClassWithoutAddress(t *testing.T) {
	t.Parallel()
	s := newRelayedSite(t, testenv.KeaOptions{})
	r := s.createReservation(1, reservationParams{ClientClasses: []string{"DROP"}})
	s.awaitConditions(r, isReadyButBlocked("DROP"), isSynced)
	s.awaitReservationsIdle(r)

	s.updateObject(r, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.ClientClasses = []string{} })
	s.awaitConditions(r, isNotReady(v1alpha1.ReasonAwaitingLease, ""))
	s.awaitAddress(r, awaitLease(t, s.relay, macOf(1)))
}

// A class that the spec does not list may be a leftover.
func TestHandMadeDenyingClass(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(mac), IPAddress: addr(addressOf(50)), ClientClasses: []string{"DROP"}})
	r := named(fx.newStaticReservation("adopted", addressOf(50)))
	fx.createObject(r)
	fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonIgnoredByKea, "the class DROP")...)
}

func isReadyButBlocked(class string) condition {
	want := isReady
	want.Message = "the client is blocked: the machine's reservation assigns the class " + class
	return want
}
