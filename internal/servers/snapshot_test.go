// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestSnapshotEvery checks that the time between snapshots depends on how long Kea takes for the
// pages, and not on the network delay.
func TestSnapshotEvery(t *testing.T) {
	skipIfShort(t)
	for name, tc := range map[string]struct {
		reason         string
		hosts          int
		latency, takes time.Duration
		transfer       time.Duration // The time from the headers of a page to its body.
		every          time.Duration
	}{
		"Quick":  {"Pages that cost little are read at the interval.", 1100, 0, 10 * time.Millisecond, 0, 30 * time.Second},
		"Far":    {"Network latency does not extend the snapshot interval.", 1100, time.Second, 10 * time.Millisecond, 0, 30 * time.Second},
		"Narrow": {"A slow transfer of the response body does not extend the snapshot interval.", 1100, 0, 10 * time.Millisecond, 2 * time.Second, 30 * time.Second},
		"Costly": {"Pages take at most 1/60 of Kea's time.", 1100, 20 * time.Millisecond, time.Second, 0, 120 * time.Second},
		"Most":   {"The snapshot interval is extended to at most ten times the configured interval.", 1100, 0, 8 * time.Second, 0, 300 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, 1)
				fx.putReservations(tc.hosts)
				h := &scripted{
					RoundTripper: fx.config.Servers[0].Kea.Transport,
					sent:         map[string]int{},
					reply: func(command string, _ int) string {
						time.Sleep(tc.latency)
						if command == "reservation-get-page" {
							time.Sleep(tc.takes)
						}
						return ""
					},
				}
				fx.config.Servers[0].Kea.Transport = slowPages{h, tc.transfer}
				fx.config.Servers[0].Kea.Timeout = 10 * time.Second
				fx.start()
				time.Sleep(2 * time.Minute)
				before := h.commands("subnet4-list")
				period := min(20*tc.every, 40*time.Minute)
				time.Sleep(period)
				// A snapshot starts only with a tick, so each interval may be longer than tc.every.
				least := int(period / (tc.every + 12*time.Second))
				most := int(period / tc.every)
				if got := h.commands("subnet4-list") - before; got < least || got > most {
					t.Errorf("%s It was read %d times in %s, want %d to %d times", tc.reason, got, period, least, most)
				}
				if st := fx.set.Servers()[0]; st.State != Up || st.Reservations != tc.hosts {
					t.Errorf("the server is %s, with %d reservations: %v", st.State, st.Reservations, st.Err)
				}
			})
		})
	}
}

// slowPages is a transport that delays the response body of each page of reservations.
type slowPages struct {
	*scripted
	transfer time.Duration
}

func (n slowPages) RoundTrip(r *http.Request) (*http.Response, error) {
	before := n.commands("reservation-get-page")
	resp, err := n.scripted.RoundTrip(r)
	if err == nil && n.commands("reservation-get-page") > before {
		resp.Body = &slowBody{resp.Body, n.transfer}
	}
	return resp, err
}

// slowBody delays the first read of a response body.
type slowBody struct {
	io.ReadCloser
	after time.Duration
}

func (b *slowBody) Read(p []byte) (int, error) {
	time.Sleep(b.after)
	b.after = 0
	return b.ReadCloser.Read(p)
}

// TestUntilTried checks that resources wait for the first snapshot while it makes progress, but not
// for a server that does not answer.
func TestUntilTried(t *testing.T) {
	skipIfShort(t)
	const hosts, takes = 3000, 3 * time.Second // Each of the four pages takes this long.
	for name, tc := range map[string]struct {
		reason  string
		servers int
		fault   *keatest.Fault
		after   time.Duration
		left    bool
	}{
		"Large":     {"Resources wait for the first snapshot while pages keep arriving.", 2, nil, 8 * time.Second, true},
		"Read":      {"Resources do not wait once the first snapshot is complete.", 1, nil, 30 * time.Second, false},
		"SlowStart": {"Resources still wait after 6s if the only server has not answered.", 1, &keatest.Fault{Kind: keatest.Hang}, 6 * time.Second, true},
		"Hanging":   {"Resources no longer wait after 31s if the only server has not answered.", 1, &keatest.Fault{Kind: keatest.Hang}, 31 * time.Second, false},
		"OneOfTwo":  {"Resources do not wait for a hanging server once another server has been read.", 2, &keatest.Fault{Kind: keatest.Hang}, 6 * time.Second, false},
		"HangsLater": {"Resources stop waiting for a server that hangs during its first snapshot.", 2, &keatest.Fault{
			Command: "lease4-get-page",
			Kind:    keatest.Hang,
		}, 25 * time.Second, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, tc.servers)
				fx.config.Servers[0].Kea.Timeout = time.Minute
				fx.config.Servers[0].Kea.Transport = &scripted{
					RoundTripper: fx.config.Servers[0].Kea.Transport,
					sent:         map[string]int{},
					reply: func(command string, _ int) string {
						if strings.HasSuffix(command, "get-page") {
							time.Sleep(takes)
						}
						return ""
					},
				}
				fx.putReservations(hosts)
				if tc.fault != nil {
					fx.keas[0].Fail(*tc.fault)
				}
				fx.start()
				time.Sleep(tc.after)
				if got := fx.set.UntilTried(mirror.DeviceTopic(machine(0).Identifier)); (got > 0) != tc.left {
					t.Errorf("%s After %s UntilTried(...) is %s, want more than 0: %t", tc.reason, tc.after, got, tc.left)
				}
				for _, k := range fx.keas {
					k.ClearFaults()
				}
			})
		})
	}
}
