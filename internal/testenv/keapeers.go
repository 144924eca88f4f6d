// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"maps"
	"testing"
)

// Peers are the primary kea1 and the standby kea2 of a hot-standby pair whose servers a test starts one by one.
type Peers [2]any

// NewPeers returns peers that listen on free ports.
func NewPeers(tb testing.TB) *Peers {
	tb.Helper()
	p := &Peers{}
	for n := range p {
		p.ChangeURL(tb, n)
	}
	return p
}

// ChangeURL gives the n-th peer (counting from 0) a new port. Call Configure again for both servers.
func (p *Peers) ChangeURL(tb testing.TB, n int) {
	tb.Helper()
	p[n] = newPeer(tb, peerName(n), peerRole(HotStandby, n))
}

// Configure sets the options that make a Kea the n-th peer, and removes its other relationships.
func (p *Peers) Configure(n int, o *KeaOptions) {
	o.HookParameters = maps.Clone(o.HookParameters)
	delete(o.HookParameters, HookHA)
	*o = withHA(*o, HotStandby, peerName(n), []any{p[0], p[1]})
}
