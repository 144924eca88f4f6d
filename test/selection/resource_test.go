// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	reservation "github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection/selectiontest"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// specText is the hostname or the option data in a spec.
const specText = "spec"

// A resource is a KeaReservation or KeaReservation6 without Kubernetes.
type resource struct {
	// spec is the user's input. desired adds the late-initialized address and the status.
	spec, desired reservation.Desired
}

// newResource returns a random reservation for a machine.
func newResource(d selectiontest.Dice, s *selectiontest.Server, m selectiontest.Machine) *resource {
	sub := selectiontest.Pick(d, s.Reachable(m)...)
	if current := s.SubnetOf(s.Ask(m).Address); d.Percent(75) && current != 0 {
		sub = s.Subnet(current)
	}
	spec := reservation.Desired{
		Spec:     reservation.Spec{Family: s.Family, Subnet: kea.SubnetRef{Prefix: sub.Prefix}, Device: m.MAC},
		Rights:   reservation.Rights{Adopt: d.Percent(30)},
		Past:     reservation.Past{History: ownership.History{New: true}},
		Resource: "default/machine",
	}
	if !s.Simple {
		spec.Device = selectiontest.Pick(d, m.Identifiers...)
	}
	switch n := d.IntN(10); {
	case n < 2:
		spec.Addresses = []netip.Addr{freeAddress(s, sub.Address(selectiontest.Pick[byte](d, 11, 60)))}
	case n < 5 && s.Family == kea.DHCPv4:
		spec.Allocation = &reservation.Allocation{}
	}
	switch d.IntN(4) {
	case 0:
		spec.Texts = map[string]*string{"hostname": new(specText)}
	case 1:
		spec.OptionData = []kea.OptionData{selectiontest.SpareOption(s.Family, specText)}
	}
	return &resource{spec: spec, desired: spec}
}

// freeAddress returns the first address from a that has neither a lease nor a host.
func freeAddress(s *selectiontest.Server, a netip.Addr) netip.Addr {
	leases := s.Leases()
	for slices.ContainsFunc(leases, func(l kea.Lease) bool { return l.IPAddress == a }) ||
		slices.ContainsFunc(s.Hosts, func(h kea.Reservation) bool { return h.HasAddress(a) }) {
		a = a.Next()
	}
	return a
}

func (r *resource) setsHostname() bool { return r.spec.Texts != nil }
func (r *resource) setsOption() bool   { return r.spec.OptionData != nil }

func (r *resource) String() string {
	return fmt.Sprintf("spec: %s in %s, addresses %v, allocate: %t, adopt: %t, hostname: %t, option: %t",
		r.spec.Device, r.spec.Subnet.Prefix, r.spec.Addresses, r.spec.Allocation != nil, r.spec.Adopt, r.setsHostname(), r.setsOption())
}

// reconcile takes a new snapshot of Kea, and then follows the controller until the plan has no steps.
func (r *resource) reconcile(ctx context.Context, config kea.Config) (apply.Observation, error) {
	set, err := servers.New(servers.Config{
		Servers:   []servers.ServerConfig{{Name: "kea", Kea: config}},
		Storage:   servers.StorageMemory,
		Interval:  time.Hour,
		Cluster:   "cluster",
		Restorers: []servers.NewRestorer{apply.NewRestorer},
	})
	if err != nil {
		return apply.Observation{}, err
	}
	ctx, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer func() {
		stop()
		running.Wait()
	}()
	running.Go(func() { set.Run(ctx) })
	set.AwaitTried(ctx)

	var o apply.Observation
	for range 5 {
		if err := apply.Refresh(ctx, set, r.desired, true); err != nil {
			return o, err
		}
		if o, err = apply.Observe(set, r.desired); err != nil {
			return o, err
		}
		r.setStatus(o)
		if pinned := r.pin(o); len(o.Steps) == 0 {
			return o, nil
		} else if err := r.reserve(ctx, set, pinned); err != nil {
			return o, err
		}
	}
	return o, fmt.Errorf("the plan still has steps after five writes, in the state %s: %s", o.State, o.Message)
}

// reserve writes the reservation. pinned means that the address has just been late-initialized.
func (r *resource) reserve(ctx context.Context, set *servers.Set, pinned bool) error {
	desired := r.desired
	desired.LateInitialized = pinned
	desired.Past.MayWithdraw = true
	_, err := apply.Apply(ctx, set, desired)
	r.desired.Past.WriteStarted = true
	r.desired.Past.MayWithdraw = true
	r.desired.Past.History = ownership.History{}
	if blocked, ok := errors.AsType[*servers.BlockedError](err); ok {
		if pinned && blocked.State != string(reservation.Refused) {
			r.desired.Addresses = nil
		}
		return nil
	}
	return err
}

// setStatus records what the controller reads back from the status.
func (r *resource) setStatus(o apply.Observation) {
	info := reservation.InfoOf(o.State)
	r.desired.Past.Managed = info.UpToDate
	r.desired.Past.Accepted = nil
	r.desired.Past.Published = nil
	if o.Observed != nil && !info.Foreign {
		r.desired.Past.Published = o.Observed.Addresses()
		if info.UpToDate {
			r.desired.Past.Accepted = new(o.Observed.Clone())
		}
	}
}

// pin late-initializes the address, and reports whether it did.
func (r *resource) pin(o apply.Observation) bool {
	if len(r.desired.Addresses) > 0 || o.Provisional || !reservation.InfoOf(o.State).UpToDate && o.State != reservation.Pending {
		return false
	}
	r.desired.Addresses = o.Addresses
	return o.Address().IsValid()
}
