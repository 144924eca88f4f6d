// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// These tests pin behaviour of the real Kea that restoring and saving rely on.

func serverOf(t *testing.T, k *testenv.Kea) *server {
	t.Helper()
	return &server{Client: newClient(t, kea.Config{URL: k.URL}), url: k.URL}
}

func (s *server) mustRun(t *testing.T, command, arguments string) {
	t.Helper()
	if result, text, _ := s.answer(t, command, arguments); result != 0 {
		t.Fatalf("%s: result %d: %s", command, result, text)
	}
}

// TestPauseKeepsDHCPDisabled checks that AddSubnets ends only its own pause of DHCP, on both servers
// of a pair, and leaves the pair in its normal state.
func TestPauseKeepsDHCPDisabled(t *testing.T) {
	t.Parallel()
	pair := testenv.StartKeaPair(t, testenv.HotStandby, testenv.KeaOptions{}, testenv.KeaOptions{})
	names := []string{"kea1", "kea2"}
	roles := []string{"primary", "standby"}
	scopes := [][]string{{"kea1"}, nil}
	awaitPair := func() {
		for i, k := range pair {
			awaitHA(t, k, kea.HAStatus{
				Mode:       testenv.HotStandby,
				ServerName: names[i],
				Role:       roles[i],
				State:      testenv.HotStandby,
				Scopes:     scopes[i],
				PeerName:   names[1-i],
				PeerState:  testenv.HotStandby,
			})
		}
	}
	awaitPair()
	for i, k := range pair {
		s := serverOf(t, k)
		testenv.Eventually(t, names[i]+" to serve DHCP", func(context.Context) error {
			if !s.servesDHCP(t) {
				return fmt.Errorf("DHCP is disabled on %s", names[i])
			}
			return nil
		})
		// The members of the temporary network may differ in authoritative.
		authoritative := subnetConfig(31, "10.31.0.0/24")
		authoritative.Authoritative = new(true)
		wantClass(t, "while DHCP is enabled", s.AddSubnets(t.Context(), []kea.SubnetConfig{subnetConfig(30, "10.30.0.0/24"), authoritative}), "ok")
		if !s.servesDHCP(t) {
			t.Errorf("%s: AddSubnets left DHCP disabled", names[i])
		}

		s.mustRun(t, "dhcp-disable", "{}")
		wantClass(t, "while DHCP is disabled", s.AddSubnets(t.Context(), []kea.SubnetConfig{subnetConfig(32, "10.32.0.0/24")}), "ok")
		if s.servesDHCP(t) {
			t.Errorf("%s: AddSubnets lifted the administrator's dhcp-disable", names[i])
		}
		s.mustRun(t, "dhcp-enable", "{}")
		if !s.servesDHCP(t) {
			t.Errorf("%s: DHCP stays disabled after the administrator's dhcp-enable", names[i])
		}
	}
	awaitPair()
}

// TestConfigurationBackend checks that a configuration backend is detected, and that config-write
// copies the backend's subnets into the file, from which they return after their deletion.
func TestConfigurationBackend(t *testing.T) {
	t.Parallel()
	const prefix = "10.77.0.0/24"
	db := testenv.StartPostgres(t)
	// The schema's triggers require an audit revision in the same session.
	const revision = "SELECT createAuditRevisionDHCP4(now(), 'all', 'test', false); "
	db.Exec(t, revision+"INSERT INTO dhcp4_subnet (subnet_id, subnet_prefix, modification_ts) VALUES (77, '"+prefix+"', now()); "+
		"INSERT INTO dhcp4_subnet_server (subnet_id, server_id, modification_ts) VALUES (77, 1, now())")
	k := testenv.StartKea(t, testenv.KeaOptions{
		Hooks: []string{testenv.HookPgSQL, testenv.HookSubnetCmds},
		Extra: map[string]any{"config-control": map[string]any{"config-databases": []any{db.HostsDatabase(nil)}}},
	})
	s := serverOf(t, k)
	c, err := s.Configuration(t.Context())
	if _, has := c.Subnets[77]; err != nil || !c.Backend || !has {
		t.Fatalf("Configuration: got Backend %t and the subnets %v, want true and subnet 77: %v", c.Backend, c.Subnets, err)
	}
	wantClass(t, "config-write", s.WriteConfig(t.Context()), "ok")
	if file, err := os.ReadFile(k.Config); err != nil || !strings.Contains(string(file), prefix) {
		t.Errorf("the file does not contain the backend's subnet: %v", err)
	}
	db.Exec(t, revision+"DELETE FROM dhcp4_subnet_server; DELETE FROM dhcp4_subnet")
	k.Restart(t)
	_, err = s.SubnetConfig(t.Context(), 77)
	wantClass(t, "the deleted subnet after a restart", err, "ok")
}

// TestSubnetDigests checks which changes alter the digest of a subnet, and of no other subnet.
func TestSubnetDigests(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func() *server{
		"keatest": func() *server { return startFake(t, setup{}, kea.TargetMemory) },
		"kea":     func() *server { return startReal(t, setup{}, nil) },
	} {
		s := start()
		ctx := t.Context()
		subnet := subnetConfig(30, "10.30.0.0/24")
		wantClass(t, "add", s.AddSubnet(ctx, subnet), "ok")
		digests := func() map[uint32]kea.SubnetDigest {
			c, err := s.Configuration(ctx)
			if err != nil {
				t.Fatal(err)
			}
			out := map[uint32]kea.SubnetDigest{}
			for id, sub := range c.Subnets {
				out[id] = sub.Digest
			}
			return out
		}
		for _, step := range []struct {
			name            string
			run             func() error
			changes, marked bool
		}{
			{"a reservation", func() error {
				return s.AddReservation(ctx, kea.TargetMemory, kea.Reservation{
					SubnetID:   30,
					Identifier: kea.HWAddress("02:00:00:00:00:01"),
				})
			}, false, false},
			{"an equal update", func() error { return s.UpdateSubnet(ctx, subnet) }, false, false},
			{"a boot file", func() error {
				subnet.BootFileName = "a"
				return s.UpdateSubnet(ctx, subnet)
			}, true, false},
			{"a marker", func() error {
				subnet.UserContext = map[string]any{kea.MarkerKey: map[string]any{"cluster": "c1"}}
				return s.UpdateSubnet(ctx, subnet)
			}, true, true},
			{"a save and a restart", func() error {
				defer s.restart()
				return s.WriteConfig(ctx)
			}, false, true},
			{"a shared network", func() error { return s.AddToSharedNetwork(ctx, "shared", 30) }, false, true},
			{"a save and a restart of a member", func() error {
				defer s.restart()
				return s.WriteConfig(ctx)
			}, false, true},
		} {
			before := digests()
			wantClass(t, step.name, step.run(), "ok")
			after := digests()
			if changed := before[30] != after[30]; changed != step.changes || after[30].Marked != step.marked {
				t.Errorf("%s, %s: changed %t and marked %t, want %t and %t",
					name, step.name, changed, after[30].Marked, step.changes, step.marked)
			}
			if before[subnetA] != after[subnetA] || before[subnetB] != after[subnetB] {
				t.Errorf("%s, %s: the digest of another subnet changed", name, step.name)
			}
		}
	}
}
