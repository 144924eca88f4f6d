// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestRefusedOnPair checks that a pair is asked once for a subnet that Kea refuses, and that both
// servers get the last good subnet back if they and the provider have lost it.
func TestRefusedOnPair(t *testing.T) {
	for _, mode := range []string{hotStandby, loadBalancing} {
		t.Run(mode, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, mode)
				defer stop()
				p.setBootFile("b")
				p.desired.Want.OptionData = []kea.OptionData{{Name: "router", Data: "10.64.3.1"}}
				p.reconcile()
				p.advance(2 * interval)
				p.reconcile()
				if got := p.subnetsInKea(); p.plan.State != decide.Refused || p.writes != 1 || got != "none none" {
					t.Errorf("the subnet is %s after %d writes, and the servers have %q; want Refused after one write",
						p.plan.State, p.writes, got)
				}

				p.desired.Past.Subnet = kea.Subnet{ID: id, Prefix: prefix}
				p.desired.Past.Config.BootFileName = "a"
				_, err := apply.Apply(t.Context(), p.set, p.desired)
				if got := p.subnetsInKea(); got != "a a" || err == nil {
					t.Errorf("the servers have %q, and the error is %v; want the last good subnet and the refusal", got, err)
				}
			})
		})
	}
}

// TestRemovalInRefusedSpec removes a setting in a spec that Kea refuses, just after Kea has lost the subnet. The last
// good subnet returns with its marker, so the corrected spec still removes the setting.
func TestRemovalInRefusedSpec(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		p.desired.Want.BootFileName = "a"
		p.desired.Manages = []string{"boot-file-name"}
		p.reconcile()
		p.desired.Past.Subnet = kea.Subnet{ID: id, Prefix: prefix}
		p.desired.Past.Config.BootFileName = "a"
		for _, s := range p.set.All() {
			if err := s.Client().DeleteSubnet(t.Context(), id); err != nil {
				t.Fatal(err)
			}
		}

		p.desired.Manages = nil
		p.desired.Want = kea.SubnetConfig{OptionData: []kea.OptionData{{Name: "router", Data: "10.64.3.1"}}}
		p.reconcile()
		if got := p.subnetsInKea(); got != "a a" {
			t.Fatalf("the servers have %q, want the last good subnet", got)
		}
		p.desired.Want.OptionData = nil
		p.reconcile()
		if got := p.subnetsInKea(); got != " " {
			t.Errorf("the servers have the boot files %q, want none", got)
		}
	})
}

// TestOpaqueDataInRefusedSpec changes the data of option 43 in a spec that Kea refuses. A subnet that is restored
// meanwhile gets the spec's data, so its marker must not claim the former data, or a revert would write nothing.
func TestOpaqueDataInRefusedSpec(t *testing.T) {
	for name, lostOn := range map[string]int{"LostOnOneServer": 1, "LostOnBothServers": 2} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, hotStandby)
				defer stop()
				p.setBootFile("a")
				p.reconcile()
				original := p.desired.Want
				p.desired.Past.Subnet = kea.Subnet{ID: id, Prefix: prefix}
				p.desired.Past.Config.BootFileName = "a"
				p.desired.Past.Opaque.OptionData = p.plan.Observed.OptionData
				for _, s := range p.set.All()[:lostOn] {
					if err := s.Client().DeleteSubnet(t.Context(), id); err != nil {
						t.Fatal(err)
					}
				}

				p.setBootFile("b")
				p.desired.Want.OptionData = append(p.desired.Want.OptionData, kea.OptionData{Name: "router", Data: "10.64.3.1"})
				p.reconcile()
				if got := p.subnetsInKea(); got != "a a" {
					t.Fatalf("the servers have %q, want the last good subnet", got)
				}
				p.desired.Want = original
				p.reconcile()
				for n, command := range p.written[:lostOn] {
					if !strings.Contains(command, original.OptionData[0].Data) {
						t.Errorf("the last write to server %d lacks the original data: %s", n+1, command)
					}
				}
			})
		})
	}
}

// TestOrphans checks which subnets are orphans, and that a second count reads only the orphans.
func TestOrphans(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		for i, owner := range []ownership.Owner{
			{},
			{Cluster: "c1", Resource: "web/gone"},
			{Cluster: "c1", Resource: "web/exists"},
			{Cluster: "c2", Resource: "web/gone"},
		} {
			config := kea.SubnetConfig{ID: uint32(10 + i), Prefix: netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 70, byte(i), 0}), 24)}
			if owner.Resource != "" {
				config.UserContext = ownership.WithMark(nil, owner, nil)
			}
			if err := p.set.All()[0].Client().AddSubnet(t.Context(), config); err != nil {
				t.Fatal(err)
			}
		}
		p.advance(2 * interval)
		exists := func(resource string, _ netip.Prefix) (bool, error) { return resource == "web/exists", nil }
		for _, wantReads := range []int{3, 1} {
			before := p.keas[0].Commands()["subnet4-get"]
			orphans, err := apply.Orphans(t.Context(), p.set, exists)
			foundOnly11 := len(orphans) == 1 && orphans[0].ID == 11 && orphans[0].Server == "kea1"
			if err != nil || !foundOnly11 {
				t.Errorf("Orphans(...) = %+v, %v; want subnet 11 on kea1", orphans, err)
			}
			if reads := p.keas[0].Commands()["subnet4-get"] - before; reads != wantReads {
				t.Errorf("Orphans(...) read %d subnets, want %d", reads, wantReads)
			}
		}
	})
}
