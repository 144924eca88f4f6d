// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestUndoLeavesOthers adds another subnet with the same ID after the provider has listed the subnets. Kea
// refuses the resource's subnet, and the revert must not delete the other subnet.
func TestUndoLeavesOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		p.setBootFile("a")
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
		if got := p.subnetsInKea(); got != "other none" {
			t.Errorf("the servers have %q, want the other's subnet on the first: %v", got, p.err)
		}
	})
}

// TestChangedWhileRestored changes the spec after a restart of Kea. The server's loop restores the
// previous form first, so Kea refuses the addition, and the provider must update the subnet instead.
func TestChangedWhileRestored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		p.setBootFile("a")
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
		p.setBootFile("b")
		p.reconcile()
		if got := p.subnetsInKea(); got != "b b" || p.err != nil {
			t.Errorf("the servers have %q, want b b: %v", got, p.err)
		}
	})
}
