// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestDecideSize checks which evidence lets a reservation exceed the size limit.
func TestDecideSize(t *testing.T) {
	t.Parallel()
	optionOf := func(kib int) kea.OptionData {
		return kea.OptionData{Code: 222, Data: strings.Repeat("AB", kib<<9), CSVFormat: new(false)}
	}
	hostOf := func(kib int) *kea.Reservation { return host(ip(50), ownedBy(me), withOptions(optionOf(kib))) }
	inStatus := func(kib int) func(*decide.Desired) {
		return func(d *decide.Desired) {
			d.Past.LastObserved = host(ip(50), withOptions(optionOf(kib)))
			d.Past.Accepted = d.Past.LastObserved
		}
	}
	const nothing = -1
	for name, tc := range map[string]struct {
		reason  string
		view    decide.View
		desired decide.Desired
		state   decide.State
		// written is the size of the written options in KiB.
		written int
	}{
		"New": {
			reason:  "A new reservation above the limit is refused.",
			view:    view("memory@kea1"),
			desired: desiredAt(ip(50), options(optionOf(33))),
			state:   decide.InvalidOption,
			written: nothing,
		},
		"WithoutAddress": {
			reason:  "The limit also applies before the device has a lease.",
			view:    view("memory@kea1"),
			desired: desiredAt(netip.Addr{}, options(optionOf(33))),
			state:   decide.InvalidOption,
			written: nothing,
		},
		"Lost": {
			reason:  "A reservation that the provider has read is restored at any size.",
			view:    view("memory@kea1", lost(hostOf(256))),
			desired: desiredAt(ip(50), options(optionOf(256))),
			state:   decide.Pending,
			written: 256,
		},
		"OnlyInStatus": {
			reason:  "A reservation in the status is restored up to the second limit.",
			view:    view("memory@kea1"),
			desired: desiredAt(ip(50), options(optionOf(60)), inStatus(60)),
			state:   decide.InvalidOption,
			written: 60,
		},
		"LargeStatus": {
			reason:  "Above the second limit, the address in the status is restored without the options.",
			view:    view("memory@kea1"),
			desired: desiredAt(ip(50), inStatus(129)),
			state:   decide.InvalidOption,
			written: 0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := decide.Decide([]decide.View{tc.view}, tc.desired, me)
			written := nothing
			if len(p.Steps) > 0 {
				written = onlyStep(t, p).Want.Size() >> 10
			}
			if p.State != tc.state || written != tc.written {
				t.Errorf("%s Got %s (%s) and %d KiB, want %s and %d KiB", tc.reason, p.State, p.Message, written, tc.state, tc.written)
			}
		})
	}
}
