// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestUndoLeavesOthers: somebody else has added a subnet under the id since the provider listed them. Kea refuses the
// resource's, and the other one stays.
func TestUndoLeavesOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		p.boots("a")
		p.before = func(n int, command string) {
			if n != 0 || command != add {
				return
			}
			p.before = nil
			other, err := kea.NewClient(p.keas[0].ClientConfig())
			if err != nil {
				t.Fatal(err)
			}
			defer other.Close()
			if err := other.AddSubnet(t.Context(), kea.SubnetConfig{ID: id, Prefix: prefix, BootFileName: "other"}); err != nil {
				t.Fatal(err)
			}
		}
		p.reconcile()
		if got := p.has(); got != "other none" {
			t.Errorf("the servers have %q, want the other's subnet on the first: %v", got, p.err)
		}
	})
}

// TestChangedWhileRestored: the resource changes after a restart of Kea, and its server's loop restores the subnet as it was
// before the change arrives. Kea refuses to add it then.
func TestChangedWhileRestored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		p.boots("a")
		p.reconcile()
		kept, _ := apply.KeptSubnet(p.set.All()[0], id)
		for _, k := range p.keas {
			k.Restart()
		}
		p.before = func(n int, command string) {
			if n == 0 && command == add {
				p.before = nil
				loop, err := kea.NewClient(p.keas[0].ClientConfig())
				if err != nil {
					t.Fatal(err)
				}
				defer loop.Close()
				if err := loop.AddSubnet(t.Context(), kept.Config); err != nil {
					t.Fatal(err)
				}
			}
		}
		p.boots("b")
		p.reconcile()
		if got := p.has(); got != "b b" || p.err != nil {
			t.Errorf("the servers have %q, want b b: %v", got, p.err)
		}
	})
}
