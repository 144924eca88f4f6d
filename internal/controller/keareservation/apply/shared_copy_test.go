// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"bytes"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// guard calls a function before each deletion of a reservation in memory.
type guard struct {
	http.RoundTripper

	before func()
}

// RoundTrip sends a command.
func (g *guard) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	if bytes.Contains(body, []byte(`"reservation-del"`)) && bytes.Contains(body, []byte(`"memory"`)) {
		g.before()
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	return g.RoundTripper.RoundTrip(r)
}

// TestSharedCopy uses two servers with one database, of which the second has a copy in memory. The copy must
// stay until the database has the reservation, even if the write through the first server fails.
func TestSharedCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t)
		fx.servers = 2
		fx.config.Shared = true
		fx.options.Database = keatest.NewDatabase()
		fx.startKeas()
		second := &fx.config.Servers[1].Kea
		second.Transport = &guard{
			RoundTripper: second.Transport,
			before: func() {
				if len(fx.kea.Reservations(kea.TargetDatabase)) == 0 {
					t.Error("the copy in memory is removed, and the database has no reservation")
				}
			},
		}
		fx.start()
		defer fx.stop()
		fx.step("kea2 put memory 02:00:00:01:00:01 10.64.0.50 hostname=old")
		fx.step("tick 31s")
		fx.step("kea fail reservation-add Refuse 2")
		fx.step("want vm01 02:00:00:01:00:01 10.64.0.50 import")
		fx.step("tick 31s")
		fx.step("tick 31s")
		time.Sleep(time.Second)
		if got := fx.keas[1].Reservations(kea.TargetMemory); len(got) != 0 {
			t.Errorf("memory still has %v", got)
		}
	})
}
