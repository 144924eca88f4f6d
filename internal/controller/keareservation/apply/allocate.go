// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
)

// allocates reports whether the device is to get a free address.
func (e *executor) allocates(v views) bool {
	return decide.NeedsAllocation(v.stores, e.desired) && decide.Allowed(v.stores, e.desired)
}

// askLayouts reads the subnet's pools from the servers for which the mirror lacks them.
func (e *executor) askLayouts(ctx context.Context, v views) error {
	return e.onEach(v, func(s server, v decide.View) error { return s.AskLayout(ctx, v.Subnet.ID) })
}

// allocate sets the offer for a write. Leases change faster than the mirror, so it first reads the
// device's own leases, and then the lease of each candidate.
func (e *executor) allocate(ctx context.Context) error {
	e.desired.Offer = decide.Offer{}
	if e.desired.Allocation == nil {
		return nil
	}
	v, err := e.viewsOfAnswering()
	if err == nil && e.allocates(v) {
		err = cmp.Or(e.askLayouts(ctx, v), e.refreshLeases(ctx, v))
	}
	if err != nil {
		return err
	}
	for range maxRounds {
		v = e.views((*servers.Server).CheckAnswers)
		if decide.AddressComesFromLease(v.stores, e.desired) {
			// As with an offer, the write must stop if it finds a reservation with another address.
			e.desired.Addresses = decide.Addresses(v.stores, e.desired)
			e.desired.LateInitialized = true
		}
		e.setOffer(v)
		if !e.desired.Offer.Address.IsValid() {
			return nil
		}
		leased, err := e.readLeaseOfAddress(ctx, v, e.desired.Offer.Address)
		if err != nil || !leased {
			return err
		}
	}
	return errContended
}

// refreshLeases reads the device's leases unless they were read recently.
func (e *executor) refreshLeases(ctx context.Context, v views) error {
	return e.onEach(v, func(s server, v decide.View) error {
		if !v.Settings.LeasesKnown || v.Anonymous {
			return nil
		}
		return s.RefreshLeases(ctx, e.desired.Device)
	})
}

// readLeaseOfAddress reads the lease of an address from every server, and reports whether the address
// is leased or declined on any of them.
func (e *executor) readLeaseOfAddress(ctx context.Context, v views, a netip.Addr) (bool, error) {
	var leased atomic.Bool
	err := e.onEach(v, func(s server, v decide.View) error {
		if !v.Settings.LeasesKnown {
			return nil
		}
		inUse, err := s.ReadLeaseOfAddress(ctx, a)
		if inUse {
			leased.Store(true)
		}
		return err
	})
	return leased.Load(), err
}

// setOffer sets the offer according to the mirror, if the device needs one. Without a free address,
// the device is enqueued when that may have changed.
func (e *executor) setOffer(v views) {
	e.desired.Offer = decide.Offer{}
	first := slices.IndexFunc(v.stores, servesSubnet)
	if first < 0 || !e.allocates(v) {
		return
	}
	prefix := v.stores[first].Subnet.Prefix
	if configured := v.stores[first].Configured; !prefix.IsValid() && configured != nil {
		prefix = configured.Prefix
	}
	// Register first, so that a change during the search is not missed.
	e.set.AddAddressWaiter(e.topic(), prefix)
	e.desired.Offer = e.offer(v, prefix)
	if e.desired.Offer.Address.IsValid() {
		e.set.RemoveAddressWaiter(e.topic(), prefix)
	} else {
		e.set.AddAddressWaiter(e.topic(), prefix) // A change during the search has ended the registration.
	}
}

// offer returns a free address of the subnet, or the reason why there is none.
func (e *executor) offer(v views, prefix netip.Prefix) decide.Offer {
	if name := e.awaitedServer(v); name != "" {
		e.enqueueOnReturn(v)
		return refusal(decide.AwaitingServer, "server %s is unreachable, and may have reserved or leased any address of %s", name, e.desired.Subnet)
	}
	var layouts []kea.Layout
	var uses []func(netip.Addr) allocation.Use
	for _, store := range v.stores {
		if !store.Primary || !store.SubnetFound {
			continue
		}
		layout, known := e.mirror.Layout(store.Server, store.Subnet.ID)
		switch {
		case store.Unavailable: // Its last known content still counts.
		case !store.Settings.LeasesKnown:
			return hookMissing(store.Server, kea.HookLeaseCmds, "leases")
		case store.Settings.LimitErr != nil:
			return refusal(decide.ConfigurationTooLarge,
				"the configuration of server %s is too large to read, so a free address could belong to a router or DNS server", store.Server)
		case !known && store.Settings.SubnetsKnown:
			return refusal(decide.AwaitingServer, "the pools of %s on server %s have not been read yet", e.desired.Subnet, store.Server)
		case !known:
			return hookMissing(store.Server, kea.HookSubnetCmds, "pools")
		default:
			layouts = append(layouts, layout)
		}
		uses = append(uses, e.mirror.Use(store.Server, store.Subnet.ID, time.Now()))
	}
	layouts = append(layouts, kea.Layout{Infrastructure: e.set.Addresses()})
	return decide.OfferFrom(prefix, decide.PreviousAddress(v.stores, e.desired.Device), layouts, uses, e.desired)
}

func refusal(state decide.State, format string, args ...any) decide.Offer {
	return decide.Offer{State: state, Message: fmt.Sprintf(format, args...)}
}

func hookMissing(server, hook, what string) decide.Offer {
	return refusal(decide.HookMissing, "server %s does not load %s, so the provider cannot read the %s to find a free address: "+
		"add the library to hooks-libraries, or set ipAddress", server, hook, what)
}

// awaitedServer returns the name of an unreachable server that may give away addresses of the subnet
// without the other servers knowing, or "".
func (e *executor) awaitedServer(v views) string {
	reachable := slices.DeleteFunc(slices.Clone(v.servers), func(s *servers.Server) bool { return v.errs[s.Name] != nil })
	for _, s := range v.servers {
		lacksSubnet := slices.ContainsFunc(v.stores, func(store decide.View) bool { return store.Server == s.Name && !store.SubnetFound })
		if v.errs[s.Name] == nil || lacksSubnet || e.set.IsShared() {
			continue
		}
		if s.MayServeClients(reachable) {
			return s.Name
		}
	}
	return ""
}
