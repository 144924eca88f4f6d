// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"net/http"
	"testing"
	"time"
)

// Both servers reach the state of their mode. If one hangs or is killed, the other takes over until
// it returns.
func TestKeaPair(t *testing.T) {
	SkipUnlessAllTests(t)
	t.Parallel()
	for _, mode := range []string{HotStandby, LoadBalancing} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			// By default, a takeover needs a minute and eleven unanswered clients.
			o := KeaOptions{MaxResponseDelay: 2 * time.Second, MaxUnackedClients: new(0)}
			keas := StartKeaPair(t, mode, o, o)
			awaitBothInMode := func() {
				t.Helper()
				keas[0].AwaitHAState(t, mode)
				keas[1].AwaitHAState(t, mode)
			}
			addHost(t, keas[0], http.DefaultClient, "10.123.0.50", "memory")
			http.DefaultClient.CloseIdleConnections()
			if n := countHosts(t, keas[1], http.DefaultClient); n != 0 {
				t.Errorf("Kea replicates host reservations: kea2 has %d", n)
			}

			keas[1].Hang(t)
			keas[0].AwaitHAState(t, "partner-down")
			keas[1].Resume(t)
			awaitBothInMode()

			keas[0].Kill()
			keas[1].AwaitHAState(t, "partner-down")
			keas[0].Start(t)
			awaitBothInMode()
			keas[1].Hang(t) // The cleanup must be able to stop a suspended server.
		})
	}
}
