// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

func (fx *fixture) readOnce(progress Progress) {
	fx.t.Helper()
	set, err := ReadOnce(fx.t.Context(), fx.config, progress)
	if err != nil {
		fx.t.Fatal(err)
	}
	fx.t.Cleanup(set.Close)
	fx.set = set
}

// TestReadOnce checks that a single read includes the configuration, reports each
// server's error, and sends nothing afterwards.
func TestReadOnce(t *testing.T) {
	skipIfShort(t)
	synctest.Test(t, func(t *testing.T) {
		const hosts = snapshot.PageSize + 1
		fx := newFixture(t, 2)
		fx.putReservations(hosts)
		fx.addLease(0)
		fx.keas[1].Fail(keatest.Fault{Kind: keatest.Refuse})
		fx.config.RestartHandlers = []NewRestartHandler{func(*Server) RestartHandler { panic("a restart handler was created") }}
		var last string
		fx.readOnce(func(server string, reservations, leases int) { last = fmt.Sprintln(server, reservations, leases) })
		if want := fmt.Sprintln("kea1", hosts, 1); last != want {
			t.Errorf("the last progress is %q, want %q", last, want)
		}
		s := fx.set.All()[0]
		status := fx.set.Servers()
		if status[0].Err != nil || status[0].Reservations != hosts || s.Result().Configuration == nil {
			t.Errorf("kea1 has the status %+v and the configuration error %v", status[0], s.Result().ConfigurationErr)
		}
		if !IsUnavailable(status[1].Err) || !fx.set.Probed() {
			t.Errorf("kea2 has the error %v, and Probed is %t", status[1].Err, fx.set.Probed())
		}
		fx.keas[0].ResetCommands()
		if err := s.Client().AddReservation(t.Context(), kea.TargetMemory, machine(hosts)); !errors.Is(err, kea.ErrReadOnlyClient) {
			t.Errorf("AddReservation: %v, want ErrReadOnlyClient", err)
		}
		fx.markAwaitingLease(1)
		fx.advance(time.Hour)
		if err := errors.Join(s.RefreshLeases(t.Context(), machine(1).Identifier), s.CheckDatabase(t.Context())); err != nil {
			t.Error(err)
		}
		if got := fx.keas[0].Commands(); len(got) > 0 {
			t.Errorf("Kea got %v after the read", got)
		}
	})
}

// TestReadOnceUnusable checks what is known about a server that answers but cannot be used.
func TestReadOnceUnusable(t *testing.T) {
	for name, tc := range map[string]struct {
		change        func(*fixture)
		want          string
		configuration bool
	}{
		"NoHook": {func(fx *fixture) {
			fx.keas[1].Configure(func(o *keatest.Options) { o.MissingHooks = []string{kea.HookHostCmds} })
			fx.keas[1].Restart()
		}, kea.HookHostCmds, true},
		"NoDatabase": {func(fx *fixture) { fx.config.Storage = StorageDatabase }, "no hosts-database", true},
		"SameProcess": {func(fx *fixture) {
			// The first URL answers later than the second.
			fx.config.Servers[1].Kea.Transport = fx.config.Servers[0].Kea.Transport
			fx.config.Servers[0].Kea.Transport = &lateTransport{RoundTripper: fx.config.Servers[0].Kea.Transport, by: time.Second}
		}, "the same kea-dhcp4 process as server kea1", false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, 2)
				tc.change(fx)
				fx.readOnce(nil)
				err := fx.set.Servers()[1].Err
				read := fx.set.All()[1].Result().Configuration != nil
				if !strings.Contains(text(err), tc.want) || read != tc.configuration {
					t.Errorf("the error is %v and the configuration was read: %t; want %q and %t", err, read, tc.want, tc.configuration)
				}
			})
		})
	}
}

func TestReadOnceCanceled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, 1)
		fx.keas[0].Fail(keatest.Fault{Command: "reservation-get-page", Kind: keatest.Hang})
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		if _, err := ReadOnce(ctx, fx.config, nil); !errors.Is(err, context.Canceled) {
			t.Errorf("ReadOnce: %v, want context.Canceled", err)
		}
	})
}
