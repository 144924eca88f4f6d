// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestRestoreOpensWithoutSync checks when a restore sends ha-sync, and that no failure of the command
// leaves the subnet closed.
func TestRestoreOpensWithoutSync(t *testing.T) {
	for name, tc := range map[string]struct {
		state, haServer string
		fault           keatest.FaultKind
		interrupted     bool
		syncs           int
	}{
		"Unsupported":  {state: hotStandby, haServer: "a", syncs: 1},
		"Forbidden":    {state: hotStandby, haServer: "a", fault: keatest.Forbidden, syncs: 1},
		"Rejected":     {state: hotStandby, haServer: "a", fault: keatest.Reject, syncs: 1},
		"Unanswered":   {state: hotStandby, haServer: "a", fault: keatest.Hang, syncs: 1},
		"ProviderDied": {state: hotStandby, haServer: "a", interrupted: true, syncs: 1},
		"PartnerDown":  {state: "partner-down", haServer: "a"},
		"Waiting":      {state: "waiting", haServer: "a"},
		"Unnamed":      {state: hotStandby},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, hotStandby)
				defer stop()
				must := func(err error) {
					t.Helper()
					if err != nil {
						t.Fatal(err)
					}
				}
				for _, k := range p.keas {
					k.SetSubnets()
				}
				p.advance(2 * interval)
				if tc.haServer != "" {
					p.desired.Want.UserContext = map[string]any{decide.FieldHAServer: tc.haServer}
					p.desired.Manages = []string{decide.FieldHAServer}
				}
				_, err := apply.Apply(t.Context(), p.set, p.desired)
				must(err)
				p.desired.Past.Subnet = kea.Subnet{ID: id, Prefix: prefix}
				admin, err := kea.NewClient(p.keas[0].ClientConfig())
				must(err)
				defer admin.Close()
				before, err := admin.SubnetConfig(t.Context(), id)
				must(err)
				p.setState(tc.state)
				if tc.fault != "" {
					p.keas[0].Fail(keatest.Fault{Command: "ha-sync", Kind: tc.fault})
				}
				if tc.interrupted {
					must(admin.UpdateSubnet(t.Context(), decide.Closed(before, ownership.Owner{
						Cluster:  "c1",
						Resource: p.desired.Resource,
					})))
					_, err = apply.Apply(t.Context(), p.set, p.desired)
					must(err)
				} else {
					must(admin.DeleteSubnet(t.Context(), id))
				}
				p.advance(4 * interval)
				after, err := admin.SubnetConfig(t.Context(), id)
				must(err)
				if syncs := p.keas[0].Commands()["ha-sync"]; syncs != tc.syncs || !decide.Same(before, after) {
					t.Errorf("after %d ha-sync, the subnet is %+v; want %d and %+v", syncs, after, tc.syncs, before)
				}
			})
		})
	}
}
