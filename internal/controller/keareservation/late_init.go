// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"errors"
	"net/netip"
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

// maxAddresses is the limit of spec.forProvider.ipAddresses. An adopted reservation with more
// addresses keeps them, but they appear only in the status.
const maxAddresses = 16

// pin late-initializes the address, and reports whether it did. A leased address is saved with the
// write that precedes the create, unless the management policies prevent its reservation. An
// allocated address is saved only after Kea has confirmed it. So is the address of a create that is
// retried, because setting and clearing the field would enqueue the resource despite its backoff.
func pin(mg *Reservation, o apply.Observation) bool {
	if len(mg.Addresses) > 0 || o.Provisional || !lifecycle.Allows(mg, xpv2.ManagementActionLateInitialize) {
		return false
	}
	if !isOrWillBeReserved(mg, o) {
		return false
	}
	if len(o.Addresses) == 0 || len(o.Addresses) > maxAddresses {
		return false
	}
	mg.SetAddresses(o.Addresses)
	return true
}

// isOrWillBeReserved reports whether Kea has reserved the planned addresses, or the next write reserves them.
func isOrWillBeReserved(mg *Reservation, o apply.Observation) bool {
	if decide.InfoOf(o.State).UpToDate {
		return true
	}
	if o.State != decide.Pending {
		return false
	}
	reserved := hasReservedAddress(o) && slices.Equal(o.Observed.Addresses(), o.Addresses)
	return reserved || toBeReserved(mg, o)
}

// toBeReserved reports whether the management policies let the address be reserved now.
func toBeReserved(mg *Reservation, o apply.Observation) bool {
	if o.Observed == nil {
		return lifecycle.Allows(mg, xpv2.ManagementActionCreate) && !mg.Past().CreateFailed
	}
	return lifecycle.Allows(mg, xpv2.ManagementActionUpdate)
}

// unpins reports whether a failed write invalidates the address that this reconcile late-initialized.
// Another host may have taken the address, or the device may have a different reservation or lease.
// If Kea reserved the address without answering, the next reconcile finds it. An update reads all of
// this first, so its address stays unless the write was blocked.
func (e *external) unpins(err error, creating bool) bool {
	if err == nil || !e.pinned {
		return false
	}
	if blocked, ok := errors.AsType[*servers.BlockedError](err); ok {
		return blocked.State != string(decide.Refused)
	}
	return creating
}

// KeepLateInitialized copies the address of a stored resource to a manifest that has none, for provider plan.
func (*kind) KeepLateInitialized(manifest, stored lifecycle.Resource) {
	if mg := Parse(manifest); len(mg.Addresses) == 0 {
		mg.SetAddresses(Parse(stored).Addresses)
	}
}

// ExpectedAddress returns the address of the device's lease, which a new resource will most likely
// reserve, or the zero Addr if no lease is known. It reads only caches.
func ExpectedAddress(r lifecycle.Resource, scope lifecycle.Scope) netip.Addr {
	desired, err := desiredInScope(Parse(r), scope)
	if err != nil || scope.CheckNew() != nil {
		return netip.Addr{}
	}
	return apply.ExpectedAddress(scope.Servers, desired)
}
