// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
)

func allocates(d *decide.Desired) { d.Allocation = &decide.Allocation{} }

func offered(o decide.Offer) func(*decide.Desired) {
	return func(d *decide.Desired) {
		d.Allocation = &decide.Allocation{}
		d.Offer = o
	}
}

func TestOfferFrom(t *testing.T) {
	t.Parallel()
	type uses = map[netip.Addr]allocation.Use
	cases := map[string]struct {
		kea1, kea2 uses
		named      netip.Addr
		wanted     kea.Pool
		want       netip.Addr
		message    string
	}{
		"LeasedOnSecondServer": {
			kea1: uses{ip(10): allocation.Expired, ip(11): allocation.Expired},
			kea2: uses{ip(10): allocation.Leased},
			want: ip(11),
		},
		"ExpiredOnSecondServer": {kea2: uses{ip(11): allocation.Expired}, want: ip(10)},
		"Named":                 {kea1: uses{ip(11): allocation.Expired}, named: ip(10), want: ip(11)},
		"Full": {
			kea1:    uses{ip(10): allocation.Leased},
			named:   ip(11),
			message: "all 2 usable addresses in the pools of 10.123.0.0/24 are in use (1 reserved, 1 leased or declined)",
		},
		"RangeOutsideSubnet": {
			wanted:  kea.Pool{First: ip(10), Last: netip.MustParseAddr("10.123.1.1")},
			message: "is not inside 10.123.0.0/24",
		},
		"OnlyBroadcast":  {wanted: kea.Pool{First: ip(255), Last: ip(255)}, message: "is the network or broadcast address"},
		"OnlyRestricted": {wanted: kea.Pool{First: ip(20), Last: ip(21)}, message: "is restricted to a client class"},
		"FullRange": {
			wanted:  kea.Pool{First: ip(30), Last: ip(30)},
			named:   ip(30),
			message: "free an address, or set a larger range",
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			desired := desiredAt(none)
			desired.Allocation = &decide.Allocation{Range: c.wanted}
			desired.Others.NamesAddress = func(_ netip.Prefix, a netip.Addr) bool { return a == c.named }
			layouts := []kea.Layout{{Pools: []kea.PoolWithClasses{{Range: kea.Pool{First: ip(10), Last: ip(11)}}}}}
			layouts[0].Pools = append(layouts[0].Pools, kea.PoolWithClasses{Range: kea.Pool{First: ip(20), Last: ip(21)}})
			layouts[0].Pools[1].Admitted = []string{"phones"}
			got := decide.OfferFrom(subnet.Prefix, netip.Addr{}, layouts, []func(netip.Addr) allocation.Use{
				func(a netip.Addr) allocation.Use { return c.kea1[a] },
				func(a netip.Addr) allocation.Use { return c.kea2[a] },
			}, desired)
			if got.Address != c.want || !strings.Contains(got.Message, c.message) || (got.State == decide.NoFreeAddress) == c.want.IsValid() {
				t.Errorf("OfferFrom(...) = %+v, want the address %v and the message %q", got, c.want, c.message)
			}
		})
	}
}

func TestOfferFromExcludedRange(t *testing.T) {
	t.Parallel()
	desired := desiredAt(none)
	desired.Allocation = &decide.Allocation{Range: kea.Pool{First: ip(255), Last: ip(255).Next()}}
	got := decide.OfferFrom(netip.PrefixFrom(ip(0), 23), ip(255), []kea.Layout{{ExcludesFirstLast: true}}, nil, desired)
	if got.State != decide.NoFreeAddress || !strings.Contains(got.Message, "exclude-first-last-24") {
		t.Errorf("OfferFrom(...) = %+v, want no address, and a message that names the setting", got)
	}
}

func TestDecideAllocation(t *testing.T) {
	t.Parallel()
	const store = "memory@kea1"
	offer := offered(decide.Offer{Address: ip(50)})
	mayWithdraw := func(d *decide.Desired) { d.Past.MayWithdraw = true }
	published := func(a netip.Addr) func(*decide.Desired) {
		return func(d *decide.Desired) {
			d.Past.MayWithdraw = true
			d.Past.Published = []netip.Addr{a}
		}
	}
	publishedByAnother := func(d *decide.Desired) {
		d.Others.PublishedBy = func(kea.Subnet, netip.Addr) string { return "dhcp/other" }
	}
	own := has(host(ip(50), ownedBy(me)))
	duplicate := withHolders(kea.Reservation{SubnetID: 1, Identifier: otherMAC, IPAddress: ip(50)})
	occupied := func(v *decide.View) { v.Occupants = []kea.Lease{{IPAddress: ip(50), HWAddress: otherMAC}} }
	type changes = []func(*decide.View)
	const pending, reserved, conflict = decide.Pending, decide.Reserved, decide.AddressConflict
	cases := map[string]struct {
		view    changes
		desired decide.Desired
		state   decide.State
		// step is the only step, without its store. shown is the address for the status.
		step  string
		shown netip.Addr
	}{
		"Offer": {desired: desiredAt(none, offer), state: pending, step: "add 10.123.0.50"},
		"NoFreeAddress": {
			desired: desiredAt(none, hostname("a"), offered(decide.Offer{State: decide.NoFreeAddress})),
			state:   decide.NoFreeAddress,
		},
		// The address of a reservation that is found during the write is published before the adoption.
		"OfferOutdated": {view: changes{has(host(ip(33)))}, desired: desiredAt(none, offer, mayWithdraw), state: pending, shown: ip(33)},

		"Alone": {view: changes{own}, desired: desiredAt(none, allocates, mayWithdraw), state: reserved, shown: ip(50)},
		"AllocatedDuplicate": {
			view:    changes{own, duplicate},
			desired: desiredAt(none, allocates, mayWithdraw),
			state:   pending,
			step:    "remove 10.123.0.50",
		},
		"ExplicitDuplicate": {view: changes{own, duplicate}, desired: desiredAt(ip(50), mayWithdraw), state: pending, step: "remove 10.123.0.50"},
		"AllocatedIsPublishedByAnother": {
			view:    changes{own},
			desired: desiredAt(none, allocates, mayWithdraw, publishedByAnother),
			state:   pending,
			step:    "remove 10.123.0.50",
		},
		"PublishedByBoth": {
			view:    changes{own},
			desired: desiredAt(none, allocates, published(ip(50)), publishedByAnother),
			state:   reserved,
			shown:   ip(50),
		},
		"AllocatedIsLeased": {
			view:    changes{own, occupied},
			desired: desiredAt(none, allocates, mayWithdraw),
			state:   pending,
			step:    "remove 10.123.0.50",
		},
		"ExplicitIsLeased": {view: changes{own, occupied}, desired: desiredAt(ip(50), allocates, mayWithdraw), state: reserved, shown: ip(50)},
		"MoveIsReverted": {
			view:    changes{own, duplicate},
			desired: desiredAt(ip(50), published(ip(40))),
			state:   pending,
			step:    "update 10.123.0.40",
			shown:   ip(40),
		},
		"UnmanagedFieldStays": {
			view:    changes{has(host(ip(50), ownedBy(me), withOptions(keaDNS))), duplicate},
			desired: desiredAt(none, allocates, mayWithdraw),
			state:   pending,
			step:    "update none",
		},

		"PublishedDuplicate": {
			view:    changes{own, duplicate},
			desired: desiredAt(none, allocates, published(ip(50))),
			state:   conflict,
			shown:   ip(50),
		},
		"PublishedIsLeased": {
			view:    changes{own, occupied},
			desired: desiredAt(none, allocates, published(ip(50))),
			state:   reserved,
			shown:   ip(50),
		},
		"RestoredFromBackup": {view: changes{own, duplicate}, desired: desiredAt(none, allocates), state: conflict, shown: ip(50)},
		"UnownedDuplicate": {
			view:    changes{has(host(ip(50))), duplicate},
			desired: desiredAt(none, allocates, mayWithdraw),
			state:   conflict,
			shown:   ip(50),
		},
		"AdoptedIsLeased": {
			view:    changes{has(host(ip(50))), occupied},
			desired: desiredAt(none, allocates, mayWithdraw),
			state:   pending,
			step:    "update 10.123.0.50",
			shown:   ip(50),
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			o := decide.Observe([]decide.View{view(store, c.view...)}, c.desired, me)
			var shown netip.Addr
			if o.Observed != nil {
				shown = o.Observed.IPAddress
			}
			step := strings.Replace(strings.Join(planOf(o.Plan).Steps, ", "), store+" ", "", 1)
			if o.State != c.state || step != c.step || shown != c.shown {
				t.Errorf("got %s %q with the step %q and the address %v, want %s, %q and %v",
					o.State, o.Message, step, shown, c.state, c.step, c.shown)
			}
			if want := o.Address().IsValid() && o.Address() != shown; o.Provisional != want {
				t.Errorf("Provisional is %t for %v, want %t", o.Provisional, o.Address(), want)
			}
			if slices.ContainsFunc(o.Steps, func(s decide.Step) bool { return s.Old != nil && len(s.Want.OptionData) < len(s.Old.OptionData) }) {
				t.Errorf("the step %q loses an option", step)
			}
		})
	}
}

// TestWithdrawnAddressOfAnother checks that a withdrawal whose response was lost is not undone by a restore.
func TestWithdrawnAddressOfAnother(t *testing.T) {
	t.Parallel()
	for publisher, want := range map[string]netip.Addr{"": ip(50), "dhcp/other": none} {
		v := view("memory@kea1")
		v.Tombstone = &kea.Reservation{SubnetID: 1, IPAddress: ip(50)}
		desired := desiredAt(none, allocates)
		desired.Past.MayWithdraw = true
		desired.Others.PublishedBy = func(kea.Subnet, netip.Addr) string { return publisher }
		if got := decide.WithoutGivenUp(v, desired).Tombstone.IPAddress; got != want {
			t.Errorf("with the publisher %q, the address to restore is %v, want %v", publisher, got, want)
		}
	}
}

// TestPublishedAddressIsNotGivenUp covers a host from Kea's file that has the address for a moment after a restart.
func TestPublishedAddressIsNotGivenUp(t *testing.T) {
	t.Parallel()
	for published, want := range map[netip.Addr]netip.Addr{ip(50): ip(50), ip(51): none} {
		holder := kea.Reservation{SubnetID: 1, Identifier: otherMAC, IPAddress: ip(50)}
		v := view("memory@kea1", lost(host(ip(50))), withHolders(holder))
		desired := desiredAt(none)
		desired.Past.MayWithdraw = true
		desired.Past.Published = []netip.Addr{published}
		if got := decide.WithoutGivenUp(v, desired).Tombstone.IPAddress; got != want {
			t.Errorf("with %s in the status, the address to restore is %v, want %v", published, got, want)
		}
	}
}
