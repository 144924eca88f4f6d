// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"errors"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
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

// TestReleaseBeforeReservationIsRestored deletes a subnet without leases while Kea lacks its only reservation. Only a
// resource that restores the reservation blocks the deletion, whatever the mirror remembers.
func TestReleaseBeforeReservationIsRestored(t *testing.T) {
	owner := ownership.Owner{Cluster: "c1", Resource: "web/vm"}
	restart := func(fx *standalone, _ kea.Reservation) { fx.kea.Restart() }
	deleteByHand := func(fx *standalone, r kea.Reservation) { fx.kea.DropReservation(kea.TargetMemory, r) }
	removeMarker := func(r *kea.Reservation) { r.UserContext = nil }
	cases := map[string]struct {
		change func(*kea.Reservation)
		lose   func(*standalone, kea.Reservation)
		// recorded means that a resource restores the reservation.
		recorded bool
	}{
		"Restart": {lose: restart, recorded: true},
		"Reload":  {lose: func(fx *standalone, _ kea.Reservation) { fx.kea.Reload() }, recorded: true},
		"ResourceDeleted": {lose: func(fx *standalone, r kea.Reservation) {
			fx.kea.Restart()
			fx.advance(2 * interval)
			subnet := func(string) kea.SubnetRef { return kea.SubnetRef{ID: r.SubnetID} }
			fx.set.Mirror.Forget(mirror.Query{Device: r.Identifier, Subnet: subnet}, owner)
		}},
		"ResourceInAnotherSubnet":   {lose: restart},
		"DeletedByHand":             {lose: deleteByHand},
		"DeletedByHandWithResource": {lose: deleteByHand, recorded: true},
		"HandMade":                  {lose: restart, change: removeMarker},
		"AdoptedWithoutMarker":      {lose: func(*standalone, kea.Reservation) {}, change: removeMarker, recorded: true},
		"FormerPrefix":              {lose: restart, change: func(r *kea.Reservation) { r.IPAddress = netip.MustParseAddr("10.5.1.10") }},
		"Held": {lose: restart, change: func(r *kea.Reservation) {
			r.UserContext = ownership.WithHold(r.UserContext, ownership.Hold{Since: time.Now(), Until: time.Now().Add(time.Hour)})
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newStandalone(t, keatest.Options{}, false)
				desired, id := numbered(5)
				fx.create(5)
				r := kea.Reservation{
					SubnetID:    id,
					Identifier:  kea.HWAddress("00:02:12:34:56:7d"),
					IPAddress:   netip.MustParseAddr("10.5.0.10"),
					UserContext: ownership.WithMark(nil, owner, nil),
				}
				if tc.change != nil {
					tc.change(&r)
				}
				fx.kea.PutReservation(kea.TargetMemory, r)
				fx.advance(2 * interval)
				tc.lose(fx, r)
				fx.advance(2 * interval)
				if tc.recorded {
					desired.Reservations = []decide.Reservation{{Resource: owner.Resource, Device: r.Identifier, Addresses: r.Addresses()}}
				}

				err := apply.Delete(t.Context(), fx.set, desired, false)
				namesResource := err != nil && strings.Contains(err.Error(), "which has 1 reservation (web/vm):")
				if namesResource != tc.recorded || fx.has(id) != tc.recorded {
					t.Errorf("Delete returned %v, and Kea has the subnet: %t; want a blocked deletion: %t", err, fx.has(id), tc.recorded)
				}
			})
		})
	}
}

// TestReleaseReservationsUnknown checks that not even a confirmation deletes a subnet whose resources cannot be listed.
func TestReleaseReservationsUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newStandalone(t, keatest.Options{}, false)
		desired, id := numbered(5)
		fx.create(5)
		desired.ReservationsUnknown = errors.New("the cache is not filled")

		err := apply.Delete(t.Context(), fx.set, desired, true)
		if !errors.Is(err, desired.ReservationsUnknown) || !fx.has(id) {
			t.Errorf("Delete returned %v, and Kea has the subnet: %t; want a blocked deletion", err, fx.has(id))
		}
	})
}

// TestInUseWithConfirmation checks that a lost subnet is in use whenever its content would block the deletion.
func TestInUseWithConfirmation(t *testing.T) {
	marker := ownership.WithMark(nil, ownership.Owner{Cluster: "c2", Resource: "web/vm"}, nil)
	for name, tc := range map[string]struct {
		userContext     map[string]any
		confirmed, want bool
	}{
		"HandMade":          {want: true},
		"HandMadeConfirmed": {confirmed: true},
		"MarkedConfirmed":   {userContext: marker, confirmed: true, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newStandalone(t, keatest.Options{}, false)
				desired, id := numbered(5)
				desired.Past.Subnet.ID = id
				fx.create(5)
				fx.kea.PutReservation(kea.TargetMemory, kea.Reservation{
					SubnetID:    id,
					Identifier:  kea.HWAddress("00:02:12:34:56:7d"),
					IPAddress:   netip.MustParseAddr("10.5.0.10"),
					UserContext: tc.userContext,
				})
				fx.advance(2 * interval)

				if got := apply.InUse(fx.set, desired, tc.confirmed); got != tc.want {
					t.Errorf("InUse(...): %t, want %t", got, tc.want)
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
