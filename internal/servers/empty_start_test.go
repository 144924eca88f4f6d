// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// newEmptyFixture returns a fixture whose server has just started without subnets.
func newEmptyFixture(t *testing.T) *fixture {
	fx := newFixture(t, 1)
	fx.keas[0].SetSubnets()
	return fx
}

// expectAwaiting checks whether the first server may still get its configuration.
func (fx *fixture) expectAwaiting(when string, want bool) {
	fx.t.Helper()
	if got := fx.set.Mirror.Settings("kea1").AwaitsConfiguration; got != want {
		fx.t.Errorf("AwaitsConfiguration is %t %s, want %t", got, when, want)
	}
}

// TestEmptyStart checks that a Kea without subnets is usable at once, and that only the end of its first minute
// ends the wait for its configuration.
func TestEmptyStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newEmptyFixture(t)
		fx.advance(10 * time.Second) // No regular snapshot coincides with the end of the minute.
		fx.start()
		s := fx.set.All()[0]
		if err := s.CheckUsable(); err != nil {
			t.Fatal(err)
		}
		restored := keatest.Subnet(7, "10.70.0.0/24")
		if err := s.Client().AddSubnet(t.Context(), kea.SubnetConfig{ID: restored.ID, Prefix: restored.Prefix}); err != nil {
			t.Fatal(err)
		}
		fx.advance(49 * time.Second)
		fx.expectAwaiting("after a snapshot has listed a restored subnet", true)

		fx.takeNotified()
		fx.advance(time.Second)
		fx.expectAwaiting("after a minute", false)
		if !fx.takeNotified().Servers {
			t.Error("the end of the wait was not notified")
		}
	})
}

// TestEmptyRestart checks that an empty restart makes no subnet uncertain that the server has never had.
func TestEmptyRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, 1)
		fx.start()
		fx.expectAwaiting("after a start with subnets", false)

		fx.keas[0].SetSubnets()
		fx.keas[0].Restart()
		fx.advance(5 * time.Second)
		fx.expectAwaiting("after a restart without subnets", true)
		if fx.set.Mirror.MayHaveHad("kea1", kea.SubnetRef{ID: 7}) {
			t.Error("the server may have had subnet 7, although its former subnets are known")
		}

		fx.keas[0].SetSubnets(keatest.Subnet(1, "10.64.0.0/16"))
		fx.keas[0].Reload()
		fx.advance(5 * time.Second)
		fx.expectAwaiting("after the configuration has arrived", false)
	})
}

// unsavedRestartHandler needs the first save of a provider process.
type unsavedRestartHandler struct {
	idleRestartHandler

	server *Server
}

func (h unsavedRestartHandler) NeedsSave() bool { return !h.server.HasSaved() }

// TestNoSaveBeforeConfiguration checks that no kind of save writes a partial configuration to Kea's file.
func TestNoSaveBeforeConfiguration(t *testing.T) {
	for name, tc := range map[string]struct {
		then      func(fx *fixture, stop func())
		wantSaves int
	}{
		"MinuteEnds":    {func(fx *fixture, _ func()) { fx.advance(mirror.SubnetGrace) }, 1},
		"ProviderStops": {func(_ *fixture, stop func()) { stop() }, 0},
		"ConfigurationArrives": {func(fx *fixture, _ func()) {
			fx.keas[0].SetSubnets(keatest.Subnet(1, "10.64.0.0/16"))
			fx.keas[0].Reload()
		}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newEmptyFixture(t)
				transport := &scripted{RoundTripper: fx.keas[0], sent: map[string]int{}, reply: func(string, int) string { return "" }}
				fx.config.Servers[0].Kea.Transport = transport
				fx.config.Persist = true
				fx.config.RestartHandlers = []NewRestartHandler{func(s *Server) RestartHandler { return unsavedRestartHandler{server: s} }}
				set, err := New(fx.config)
				if err != nil {
					t.Fatal(err)
				}
				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				go set.Run(ctx)

				fx.advance(40 * time.Second)
				if saves := transport.commands("config-write"); saves != 0 {
					t.Fatalf("%d saves while Kea may still get its configuration, want 0", saves)
				}
				tc.then(fx, stop)
				fx.advance(10 * time.Second)
				if saves := transport.commands("config-write"); saves != tc.wantSaves {
					t.Errorf("%d saves, want %d", saves, tc.wantSaves)
				}
			})
		})
	}
}
