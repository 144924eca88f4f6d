// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"
)

// Modes of a pair of Kea servers, as Kea's high-availability hook names them.
const (
	HotStandby    = "hot-standby"
	LoadBalancing = "load-balancing"
)

// StartKeaPair starts a high-availability pair of Kea servers and stops them when the test ends.
// The servers are named kea1 (the primary) and kea2, and the HA hook is added to each one's
// options. Only heartbeat-delay differs from Kea's defaults.
// It returns after the first synchronization, which would copy a lease that a test adds to one server.
func StartKeaPair(tb testing.TB, mode string, kea1, kea2 KeaOptions) [2]*Kea {
	tb.Helper()
	return StartKeaPairBy(tb, mode, kea1, kea2, func(_, _, address string) string { return address })
}

// StartKeaPairBy is like StartKeaPair but lets the test route the traffic between the partners.
// route receives the names of both servers and the listen address of the destination. It returns the
// address to connect to instead.
func StartKeaPairBy(tb testing.TB, mode string, kea1, kea2 KeaOptions, route func(from, to, address string) string) [2]*Kea {
	tb.Helper()
	var listens [2]string
	options := []KeaOptions{kea1, kea2}
	for i := range listens {
		port, err := freePort()
		if err != nil {
			tb.Fatal(err)
		}
		listens[i] = loopback(port)
		if options[i].NoDedicatedListener {
			options[i].Port = port
		}
	}
	var out [2]*Kea
	for i, o := range options {
		addresses := listens
		addresses[1-i] = route(peerName(i), peerName(1-i), listens[1-i])
		var peers []any
		for j, a := range addresses {
			peers = append(peers, peerOf(peerName(j), peerRole(mode, j), a))
		}
		out[i] = StartKea(tb, withHA(o, mode, peerName(i), peers))
	}
	for _, k := range out {
		k.AwaitHAState(tb, mode)
	}
	return out
}

// StartKeaHub starts a hub that is the standby of each branch, and returns the hub and the branches. Branch i
// is named branch<i+1>, and each subnet needs that name as its ha-server-name.
func StartKeaHub(tb testing.TB, hub KeaOptions, branches ...KeaOptions) (*Kea, []*Kea) {
	tb.Helper()
	var out []*Kea
	for i, o := range branches {
		branchName := fmt.Sprintf("branch%d", i+1)
		hubName := fmt.Sprintf("hub%d", i+1)
		peers := []any{newPeer(tb, branchName, "primary"), newPeer(tb, hubName, "standby")}
		out = append(out, StartKea(tb, withHA(o, HotStandby, branchName, peers)))
		hub = withHA(hub, HotStandby, hubName, peers)
	}
	k := StartKea(tb, hub)
	for _, branch := range out {
		branch.AwaitHAState(tb, HotStandby)
	}
	return k, out
}

// StartKeaPairWithBackup starts a hot-standby pair and a backup server. Each server is named after its role.
func StartKeaPairWithBackup(tb testing.TB, primary, standby, backup KeaOptions) []*Kea {
	tb.Helper()
	roles := []string{"primary", "standby", "backup"}
	var peers []any
	for _, role := range roles {
		peers = append(peers, newPeer(tb, role, role))
	}
	var out []*Kea
	for i, o := range []KeaOptions{primary, standby, backup} {
		out = append(out, StartKea(tb, withHA(o, HotStandby, roles[i], peers)))
	}
	for _, k := range out[:2] {
		k.AwaitHAState(tb, HotStandby)
	}
	return out
}

// newPeer returns a peer that listens on a free port.
func newPeer(tb testing.TB, name, role string) any {
	tb.Helper()
	port, err := freePort()
	if err != nil {
		tb.Fatal(err)
	}
	return peerOf(name, role, loopback(port))
}

func peerOf(name, role, address string) any {
	return map[string]any{"name": name, "role": role, "url": "http://" + address + "/"}
}

// AwaitHAState waits until the server is in a high-availability state.
func (k *Kea) AwaitHAState(tb testing.TB, want string) {
	tb.Helper()
	Eventually(tb, "the HA state "+want+" on "+k.URL, func(ctx context.Context) error {
		body, err := k.post(ctx, "status-get")
		if err != nil {
			return err
		}
		var responses [1]struct {
			Arguments struct {
				HA [1]struct {
					Servers struct{ Local struct{ State string } } `json:"ha-servers"`
				} `json:"high-availability"`
			}
		}
		if json.Unmarshal(body, &responses) != nil || responses[0].Arguments.HA[0].Servers.Local.State != want {
			return fmt.Errorf("the server responds %s", body)
		}
		return nil
	})
}

func peerName(i int) string { return fmt.Sprintf("kea%d", i+1) }

func peerRole(mode string, i int) string {
	switch {
	case i == 0:
		return "primary"
	case mode == LoadBalancing:
		return "secondary"
	default:
		return "standby"
	}
}

// withHA adds a high-availability relationship to o.
func withHA(o KeaOptions, mode, name string, peers []any) KeaOptions {
	if o.Hooks == nil {
		o.Hooks = defaultHooks()
	}
	if !slices.Contains(o.Hooks, HookHA) {
		o.Hooks = append(slices.Clone(o.Hooks), HookHA)
	}
	o.HookParameters = maps.Clone(o.HookParameters)
	if o.HookParameters == nil {
		o.HookParameters = map[string]any{}
	}
	relationship := map[string]any{
		"this-server-name": name,
		"mode":             mode,
		"peers":            peers,
		"heartbeat-delay":  500, // Each change of state waits for a heartbeat, by default for 10 s.
	}
	if o.MaxResponseDelay != 0 {
		relationship["max-response-delay"] = o.MaxResponseDelay.Milliseconds()
	}
	if o.MaxUnackedClients != nil {
		relationship["max-unacked-clients"] = *o.MaxUnackedClients
	}
	if o.NoDedicatedListener {
		relationship["multi-threading"] = map[string]any{"enable-multi-threading": true, "http-dedicated-listener": false}
	}
	parameters, _ := o.HookParameters[HookHA].(map[string]any)
	others, _ := parameters["high-availability"].([]any)
	o.HookParameters[HookHA] = map[string]any{"high-availability": append(slices.Clone(others), relationship)}
	return o
}
