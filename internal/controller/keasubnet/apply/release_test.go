// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// TestReleaseAfterRestart deletes a resource after a restart of Kea that the provider has not detected
// yet. An empty subnet must not be restored later, and a subnet with leases must still block the deletion.
func TestReleaseAfterRestart(t *testing.T) {
	for name, tc := range map[string]struct {
		reason, mode     string
		leased, provider bool
		restarted        []int
		want             string
	}{
		"Both":     {"A deleted subnet is not restored after both servers restart.", hotStandby, false, false, []int{0, 1}, "none none"},
		"Sharing":  {"A deleted subnet is not restored after both load-balancing servers restart.", loadBalancing, false, false, []int{0, 1}, "none none"},
		"Primary":  {"A deleted subnet is not restored after only the primary restarts, which would end high availability.", hotStandby, false, false, []int{0}, "none none"},
		"Leased":   {"A subnet with an active lease is restored after a restart, and its deletion stays blocked.", hotStandby, true, false, []int{0, 1}, "a a"},
		"Provider": {"A subnet with an active lease is restored even if the provider restarted while the deletion was blocked.", hotStandby, true, true, []int{0, 1}, "a a"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, tc.mode)
				defer stop()
				p.setBootFile("a")
				p.reconcile()
				if tc.leased {
					p.keas[0].AddLease(kea.Lease{
						IPAddress:     prefix.Addr().Next(),
						SubnetID:      id,
						HWAddress:     kea.HWAddress("02:00:00:00:00:01"),
						ValidLifetime: time.Hour,
						CLTT:          time.Now(),
					})
					if tc.provider {
						p.desired.Past.Subnet.ID = id
						apply.Forget(p.set, p.desired) // A restarted provider has no record of the subnet.
					}
					if err := apply.Delete(t.Context(), p.set, p.desired, false); err == nil {
						t.Error("Delete(...): no error for a subnet with a lease")
					}
					p.plan.State = ""
					p.advance(2 * interval)
				}
				for _, i := range tc.restarted {
					p.keas[i].Restart()
				}
				if err := apply.Delete(t.Context(), p.set, p.desired, false); (err != nil) != tc.leased {
					t.Errorf("%s\nDelete(...): %v", tc.reason, err)
				}
				p.plan.State = "" // Stop reconciling.
				p.advance(2 * interval)
				if got := p.subnetsInKea(); got != tc.want {
					t.Errorf("%s\nthe servers have %q, want %q", tc.reason, got, tc.want)
				}
			})
		})
	}
}

// TestReleaseWhileRestored deletes a resource while the provider is restoring its subnet, before Kea
// receives the command.
func TestReleaseWhileRestored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		p.setBootFile("a")
		p.reconcile()
		p.mu.Lock()
		p.before = func(n int, command string) {
			if n == 0 && command == add {
				p.before = nil
				p.mu.Unlock()
				defer p.mu.Lock()
				if err := apply.Delete(t.Context(), p.set, p.desired, false); err != nil {
					t.Errorf("Delete(...): %v", err)
				}
			}
		}
		p.mu.Unlock()
		p.plan.State = ""
		p.keas[0].Restart()
		p.advance(2 * interval)
		if got := p.subnetsInKea(); got != "none none" {
			t.Errorf("the servers have %q, want none none", got)
		}
	})
}

// TestReleaseLeasesUnknown checks that unreadable leases block the deletion until a user confirms it.
func TestReleaseLeasesUnknown(t *testing.T) {
	for name, unknown := range map[string]func(*keatest.Server){
		"Hook": func(k *keatest.Server) {
			k.Configure(func(o *keatest.Options) { o.MissingHooks = []string{keatest.HookLeaseCmds} })
		},
		"Unreadable": func(k *keatest.Server) {
			k.AddUnreadableLease(kea.Lease{
				IPAddress:     prefix.Addr().Next(),
				SubnetID:      id,
				HWAddress:     kea.HWAddress("02:00:00:00:00:01"),
				ValidLifetime: time.Hour,
				CLTT:          time.Now(),
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, hotStandby)
				defer stop()
				p.setBootFile("a")
				p.reconcile()
				unknown(p.keas[0])
				p.advance(2 * interval)
				err := apply.Delete(t.Context(), p.set, p.desired, false)
				if got := p.subnetsInKea(); got != "a a" || err == nil || !strings.Contains(err.Error(), "kea.crossplane.io/confirm-removals") {
					t.Errorf("the servers have %q, want a a and an error that names the annotation: %v", got, err)
				}
				err = apply.Delete(t.Context(), p.set, p.desired, true)
				if got := p.subnetsInKea(); got != "none none" || err != nil {
					t.Errorf("confirmed, the servers have %q, want none none: %v", got, err)
				}
			})
		})
	}
}

// TestRemains checks that a subnet remains until every server confirms that the resource owns none.
func TestRemains(t *testing.T) {
	for name, tc := range map[string]struct {
		prepare func(*pair)
		want    bool
	}{
		"NeverCreated": {prepare: func(*pair) {}},
		"Created":      {prepare: (*pair).reconcile, want: true},
		"OwnedByAnother": {prepare: func(p *pair) {
			p.reconcile()
			p.desired.Resource = "web/other"
		}},
		"AboutToBeRestored": {
			prepare: func(p *pair) {
				p.reconcile()
				p.keas[0].Restart()
				p.keas[1].Restart()
			},
			want: true,
		},
		"Unreachable": {prepare: func(p *pair) { p.keas[1].Fail(keatest.Fault{Kind: keatest.Refuse}) }, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, stop := newPair(t, hotStandby)
				defer stop()
				tc.prepare(p)
				if got := apply.Remains(t.Context(), p.set, p.desired); got != tc.want {
					t.Errorf("Remains(...): %t, want %t", got, tc.want)
				}
			})
		})
	}
}
