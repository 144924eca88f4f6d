// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"errors"
	"iter"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// compare contains the cmp options for this package's types.
var compare = cmp.Options{
	cmp.Comparer(func(a, b netip.Addr) bool { return a == b }),
	cmp.Comparer(func(a, b netip.Prefix) bool { return a == b }),
	cmpopts.EquateEmpty(),
}

func contractServer(t *testing.T, st stand) {
	s := st.start(t, setup{})
	commands, err := s.ListCommands(t.Context())
	if err != nil {
		t.Fatalf("ListCommands: %v", err)
	}
	for _, want := range []string{"list-commands", "status-get", "version-get", "config-write", "subnet4-list", "reservation-add", "lease4-get-page"} {
		if !slices.Contains(commands, want) {
			t.Errorf("ListCommands: there is no %s in %v", want, commands)
		}
	}
	if slices.Contains(commands, "subnet6-select-test") {
		t.Error("ListCommands: got subnet6-select-test, which only kea-dhcp6 should have")
	}
	version, err := s.Version(t.Context())
	if err != nil || !strings.HasPrefix(version, "3.") || strings.ContainsAny(version, " \n") {
		t.Errorf("Version: got %q, %v, want 3.something", version, err)
	}
	status, err := s.Status(t.Context())
	if err != nil ||
		status.PID <= 0 ||
		status.Uptime < 0 ||
		status.Uptime > time.Minute ||
		status.Reload > status.Uptime+time.Second ||
		status.HA != nil {
		t.Errorf("Status: got %+v, %v", status, err)
	}
	if got := s.raw(t, "no-such-command", "{}"); got != 2 {
		t.Errorf("a command that does not exist: got result %d, want 2", got)
	}
}

// The status reveals a restart or a reload. Both lose the hosts in memory unless config-write saved
// them.
func contractRestart(t *testing.T, st stand) {
	s := st.start(t, setup{})
	kept := host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.51")
	lost := host(kea.HWAddress("00:00:00:00:00:02"), "10.123.0.52")
	s.mustAdd(t, s.target, kept)
	wantClass(t, "WriteConfig", s.WriteConfig(t.Context()), "ok")
	s.mustAdd(t, s.target, lost)
	before, err := s.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s.restart()
	after, err := s.Status(t.Context())
	if err != nil {
		t.Fatalf("Status after a restart: %v", err)
	}
	if after.PID == before.PID {
		t.Errorf("the pid is %d before and after a restart", after.PID)
	}
	wantLost := "not found"
	if st.target == kea.TargetDatabase {
		wantLost = "ok"
	}
	_, err = s.Reservation(t.Context(), s.target, subnetA, kept.Identifier)
	wantClass(t, "a written host after a restart", err, "ok")
	_, err = s.Reservation(t.Context(), s.target, subnetA, lost.Identifier)
	wantClass(t, "a host after a restart", err, wantLost)

	if wantLost == "not found" {
		s.mustAdd(t, s.target, lost)
	}
	s.raw(t, "config-reload", "{}")
	_, err = s.Reservation(t.Context(), s.target, subnetA, lost.Identifier)
	wantClass(t, "a host after a reload", err, wantLost)
	status, err := s.Status(t.Context())
	if err != nil || status.PID != after.PID || status.Reload > time.Minute {
		t.Errorf("Status after a reload: got %+v, %v", status, err)
	}
}

func contractMissingHooks(t *testing.T, st stand) {
	s := st.start(t, setup{missingHooks: []string{kea.HookHostCmds, kea.HookSubnetCmds, kea.HookLeaseCmds}})
	commands, err := s.ListCommands(t.Context())
	if err != nil || slices.Contains(commands, "reservation-add") {
		t.Errorf("ListCommands: got %v, %v", commands, err)
	}
	cases := map[string]struct {
		hook string
		run  func() error
	}{
		"reservation-get-page": {kea.HookHostCmds, func() error { return firstError(s.ReservationPages(t.Context(), 10)) }},
		"reservation-del": {kea.HookHostCmds, func() error {
			_, err := s.ProbeDatabase(t.Context())
			return err
		}},
		"subnet4-list": {kea.HookSubnetCmds, func() error {
			_, err := s.Subnets(t.Context())
			return err
		}},
		"lease4-get-page": {kea.HookLeaseCmds, func() error { return firstError(s.LeasePages(t.Context(), 10)) }},
	}
	for command, tc := range cases {
		var got *kea.UnsupportedError
		if err := tc.run(); !errors.As(err, &got) {
			t.Errorf("%s: got %v, want an UnsupportedError", command, err)
			continue
		}
		if diff := cmp.Diff(&kea.UnsupportedError{Command: command, Hook: tc.hook}, got); diff != "" {
			t.Errorf("%s: -want +got:\n%s", command, diff)
		}
	}
}

// firstError returns the error that ends an iteration at its first step, if any.
func firstError[T any](pages iter.Seq2[T, error]) error {
	for _, err := range pages {
		return err
	}
	return nil
}

func contractBasicAuth(t *testing.T, st stand) {
	s := st.start(t, setup{username: "admin", password: "s3cret"})
	_, err := s.Version(t.Context())
	wantClass(t, "with the right password", err, "ok")
	for name, cfg := range map[string]kea.Config{
		"no credentials": {URL: s.url},
		"wrong password": {URL: s.url, Username: "admin", Password: "wr0ng"},
	} {
		_, err := newClient(t, cfg).Version(t.Context())
		var got *kea.UnauthorizedError
		if !errors.As(err, &got) || got.Status != 401 {
			t.Errorf("%s: got %v, want an UnauthorizedError with 401", name, err)
		}
		if err != nil && strings.Contains(err.Error(), "wr0ng") {
			t.Errorf("%s: the password is in the error: %v", name, err)
		}
	}
}

// Kea reads a two-byte UTF-8 character in its configuration as two characters.
func contractLoginInUTF8(t *testing.T, st stand) {
	s := st.start(t, setup{username: "admin", password: "grün"})
	asRead := kea.Login{Username: "admin", Password: "gr\u00c3\u00bcn"}
	c := newClient(t, kea.Config{
		URL:         s.url,
		Username:    "admin",
		Password:    "grün",
		OtherLogins: []kea.Login{{Username: "admin", Password: "wr0ng"}, asRead},
	})
	for range 2 {
		_, err := c.Version(t.Context())
		wantClass(t, "another login that Kea accepts", err, "ok")
	}
	_, err := newClient(t, kea.Config{URL: s.url, Username: "admin", Password: "grün", LoginHint: "odd"}).Version(t.Context())
	if got, ok := errors.AsType[*kea.UnauthorizedError](err); !ok || got.Hint != "odd" {
		t.Errorf("the login as it is in the configuration: %v, want an UnauthorizedError with the hint", err)
	}
}

func contractSubnets(t *testing.T, st stand) {
	s := st.start(t, setup{})
	a := kea.Subnet{ID: subnetA, Prefix: netip.MustParsePrefix("10.123.0.0/24")}
	b := kea.Subnet{ID: subnetB, Prefix: netip.MustParsePrefix("10.124.0.0/24"), SharedNetwork: "shared"}
	got, err := s.Subnets(t.Context())
	if err != nil {
		t.Fatalf("Subnets: %v", err)
	}
	if diff := cmp.Diff([]kea.Subnet{a, b}, got, compare); diff != "" {
		t.Errorf("Subnets: -want +got:\n%s", diff)
	}
	for id, want := range map[uint32]kea.SubnetOptions{subnetA: optionsOfA, subnetB: {}} {
		config, err := s.SubnetConfig(t.Context(), id)
		if diff := cmp.Diff(want, config.Options()); err != nil || diff != "" {
			t.Errorf("SubnetConfig(%d): %v, -want +got:\n%s", id, err, diff)
		}
	}
	_, err = s.SubnetConfig(t.Context(), unknownSubnet)
	wantClass(t, "a subnet-id that is not there", err, "not found")

	none := st.start(t, setup{noSubnets: true})
	got, err = none.Subnets(t.Context())
	if err != nil || len(got) != 0 {
		t.Errorf("Subnets of a server without: got %v, %v, want none", got, err)
	}
}

// instance returns a server's instance ID and requires that it has one.
func (s *server) instance(t *testing.T) string {
	t.Helper()
	got, err := s.Instance(t.Context())
	if err != nil || got == "" {
		t.Fatalf("Instance: got %q, %v", got, err)
	}
	return got
}

// The instance ID stays the same through changes to configuration, reservations and leases.
func contractInstance(t *testing.T, st stand) {
	s := st.start(t, setup{})
	other := st.start(t, setup{})
	was := s.instance(t)
	for what, change := range map[string]func(){
		"nothing":         func() {},
		"reservation-add": func() { s.mustAdd(t, s.target, host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.51")) },
		"lease4-add": func() {
			wantResult(t, "lease4-add", s.raw(t, "lease4-add", `{"subnet-id": 1, "ip-address": "10.123.0.150", "hw-address": "00:00:00:00:00:02"}`), 0)
		},
		"config-reload": func() { wantResult(t, "config-reload", s.raw(t, "config-reload", "{}"), 0) },
	} {
		change()
		if got := s.instance(t); got != was {
			t.Errorf("after %s: got %q, was %q", what, got, was)
		}
	}
	if got := other.instance(t); got == was {
		t.Errorf("another server: got %q for both", got)
	}
	s.restart()
	if got := s.instance(t); got == was {
		t.Errorf("after a restart: got %q as before", got)
	}
	wantResult(t, "an unknown statistic", s.raw(t, "statistic-get", `{"name": "no-such-statistic"}`), 0)
	wantResult(t, "no statistic", s.raw(t, "statistic-get", "{}"), 1)
}

// LeasesChanged changes when a lease is added or removed, and only for that lease's subnet.
func contractLeasesChanged(t *testing.T, st stand) {
	s := st.start(t, setup{})
	changed := func() string {
		t.Helper()
		got, err := s.LeasesChanged(t.Context(), 1)
		if err != nil || got == "" {
			t.Fatalf("LeasesChanged: got %q, %v", got, err)
		}
		return got
	}
	was := changed()
	if got := changed(); got != was {
		t.Errorf("nothing has changed: got %q, was %q", got, was)
	}
	s.mustAdd(t, s.target, host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.51"))
	if got := changed(); got != was {
		t.Errorf("after reservation-add: got %q, was %q", got, was)
	}
	for _, address := range []string{"10.123.0.150", "10.123.0.151"} {
		wantResult(t, "lease4-add", s.raw(t, "lease4-add", `{"subnet-id": 1, "ip-address": "`+address+`", "hw-address": "00:00:00:00:00:02"}`), 0)
		now := changed()
		if now == was {
			t.Errorf("after lease4-add of %s: got %q as before", address, now)
		}
		was = now
	}
	s.restart()
	if got := changed(); got == was {
		t.Errorf("after a restart: got %q as before", got)
	}
	if got, err := s.LeasesChanged(t.Context(), 4711); got != "" || err != nil {
		t.Errorf("a subnet that is not there: got %q, %v", got, err)
	}
}

func TestPacketCounters(t *testing.T) {
	const offers = `"pkt4-offer-sent": [[3, "7"], [2, "5"], [1, "1"], [0, "0"]], "pkt4-request-received": [[4, "8"]]`
	counters := func(others string) kea.Config {
		return answering(`[{"result": 0, "arguments": {` + offers + others + `}}]`)
	}
	for name, tc := range map[string]struct {
		config kea.Config
		want   *kea.PacketCounters
		class  string
	}{
		"RefusedSinceLastACK": {
			counters(`, "pkt4-nak-sent": [[3, "8"], [2, "6"], [1, "4"]], "pkt4-ack-sent": [[1, "2"], [0, "0"]]`),
			&kea.PacketCounters{Offers: 3, Requests: 4, ACKs: 1, NAKs: 3, RefusedOffers: 2}, "ok",
		},
		"Recovered": {
			counters(`, "pkt4-nak-sent": [[3, "8"], [2, "6"], [1, "4"]], "pkt4-ack-sent": [[1, "9"], [0, "0"]]`),
			&kea.PacketCounters{Offers: 3, Requests: 4, ACKs: 1, NAKs: 3}, "ok",
		},
		"Removed":    {counters(""), nil, "ok"},
		"NotANumber": {counters(`, "pkt4-nak-sent": [["many", "8"]]`), nil, "malformed"},
	} {
		got, err := newClient(t, tc.config).PacketCounters(t.Context())
		if diff := cmp.Diff(tc.want, got); diff != "" || class(err) != tc.class {
			t.Errorf("%s: PacketCounters: %v, -want, +got:\n%s", name, err, diff)
		}
	}
}

func TestInstance(t *testing.T) {
	const command = "statistic-get"
	fault := func(kind keatest.FaultKind) kea.Config {
		k := keatest.New(t, keatest.Options{})
		k.Fail(keatest.Fault{Command: command, Kind: kind})
		return k.ClientConfig()
	}
	cases := map[string]struct {
		reason string
		config kea.Config
		want   string
		class  string
	}{
		"Counted":      {"The instance ID is the time of the oldest sample, which Kea lists last.", answering(`[{"result": 0, "arguments": {"pkt4-nak-received": [[1, "b"], [0, "a"]]}}]`), "a", "ok"},
		"Removed":      {"The instance ID is empty if the statistic was removed.", answering(`[{"result": 0, "arguments": {}}]`), "", "ok"},
		"Emptied":      {"The instance ID is empty if the statistic has no samples.", answering(`[{"result": 0, "arguments": {"pkt4-nak-received": []}}]`), "", "ok"},
		"Unsupported":  {"The server does not know the command.", answering(`[{"result": 2, "text": "not supported"}]`), "", "ok"},
		"NotFound":     {"The server has no such statistic.", answering(`[{"result": 3, "text": "none"}]`), "", "ok"},
		"Rejected":     {"The server refuses the command.", fault(keatest.Reject), "", "ok"},
		"Forbidden":    {"The account may not run the command.", fault(keatest.Forbidden), "", "ok"},
		"Unauthorized": {"The credentials are wrong for every command.", fault(keatest.Unauthorized), "", "unauthorized"},
		"Unreachable":  {"An unreachable server is an error.", fault(keatest.Refuse), "", "unreachable"},
		"CutJSON":      {"A truncated response is malformed.", fault(keatest.CutJSON), "", "malformed"},
		"Shape":        {"A sample without a timestamp is malformed.", answering(`[{"result": 0, "arguments": {"pkt4-nak-received": [[0]]}}]`), "", "malformed"},
		"NoTime":       {"A sample whose timestamp is not a string is malformed.", answering(`[{"result": 0, "arguments": {"pkt4-nak-received": [[0, 1]]}}]`), "", "malformed"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := newClient(t, tc.config).Instance(t.Context())
			if got != tc.want || class(err) != tc.class {
				t.Errorf("%s\nInstance: got %q, %v, want %q, %s", tc.reason, got, err, tc.want, tc.class)
			}
		})
	}
}
