// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A claim is a value that only one resource can have in Kea: a subnet's prefix, or a device or an address
// in a subnet.
type claim struct {
	family   kea.Family
	prefix   netip.Prefix
	subnetID uint32
	device   kea.Identifier
	address  netip.Addr
}

// byAddress returns the claim to an address of a reservation.
func byAddress(o lifecycle.Object, address netip.Addr) claim {
	return claim{subnetID: o.SubnetID, address: address}
}

// byObject returns the claim to an object of a kind.
func byObject(k lifecycle.Kind, o lifecycle.Object) claim {
	if o.IsSubnet() {
		return claim{prefix: o.Subnet.Prefix}
	}
	return claim{family: k.Info().Family, subnetID: o.SubnetID, device: o.Device}
}

// warnOfDuplicates warns each resource whose object an older resource also manages. This happens only
// if the object has no ownership marker. others are resources that exist but are not planned.
func (o Options) warnOfDuplicates(items []*item, others []lifecycle.Resource) {
	oldest := map[claim]lifecycle.Resource{}
	add := func(r lifecycle.Resource, c claim) {
		if first := oldest[c]; first == nil || lifecycle.Older(r, first) {
			oldest[c] = r
		}
	}
	for _, r := range others {
		if connection.RefOf(r) == o.Config && managesObject(r) {
			k := o.Kinds.Of(r)
			add(r, byObject(k, k.Describe(r)))
		}
	}
	holding := slices.DeleteFunc(slices.Clone(items), func(it *item) bool {
		return it.entry.Action != Unchanged || it.reconciles == 0 || lifecycle.ObserveOnly(it.resource)
	})
	for _, it := range holding {
		add(it.resource, byObject(it.kind, it.object))
	}
	for _, it := range holding {
		if first := oldest[byObject(it.kind, it.object)]; first != it.resource {
			warnings := slices.DeleteFunc(it.entry.Warnings, func(w string) bool { return w == unmarkedAdoption })
			warnings = append(warnings, kea.Printable(it.entry.Kind+" "+lifecycle.Name(first)+" also manages this object, "+
				"which stays in Kea until both resources are deleted: keep only one of the resources"))
			it.entry.Warnings = warnings
		}
	}
}

// managesObject reports whether a stored resource is in charge of an existing object in Kea.
func managesObject(r lifecycle.Resource) bool {
	if lifecycle.ObserveOnly(r) || meta.WasDeleted(r) {
		return false
	}
	return r.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
}

// linkConflicts adds to each blocked entry the planned resource that is in its way, so that the
// report names both files. The controllers have already decided that there is a conflict.
func linkConflicts(items []*item) {
	if !slices.ContainsFunc(items, func(it *item) bool { return it.entry.Action == Blocked }) {
		return
	}
	holders := map[claim]*item{}
	var subnets []*item
	for _, it := range items {
		if it.entry.Action == Blocked || it.reconciles == 0 || lifecycle.ObserveOnly(it.resource) {
			continue
		}
		holders[byObject(it.kind, it.object)] = it
		if it.object.IsSubnet() {
			subnets = append(subnets, it)
		}
		for _, a := range it.object.Addresses {
			holders[byAddress(it.object, a)] = it
		}
	}
	subnetWith := func(conflicts func(lifecycle.Object) bool) *item {
		if i := slices.IndexFunc(subnets, func(s *item) bool { return conflicts(s.object) }); i >= 0 {
			return subnets[i]
		}
		return nil
	}
	warned := map[*item]bool{}
	for _, it := range items {
		var holder *item
		var contested netip.Addr
		switch it.entry.Reason {
		case string(v1alpha1.ReasonAddressConflict):
			for _, a := range it.object.Addresses {
				if h := holders[byAddress(it.object, a)]; h != nil {
					holder = h
					contested = a
				}
			}
		case string(v1alpha1.ReasonOwnedByAnother):
			holder = holders[byObject(it.kind, it.object)]
		case string(v1alpha1.ReasonSubnetOverlaps):
			holder = subnetWith(func(o lifecycle.Object) bool { return o.Matches(it.object) })
		case string(v1alpha1.ReasonSubnetIDInUse):
			holder = subnetWith(func(o lifecycle.Object) bool { return o.SubnetID == it.object.SubnetID })
		}
		if holder == nil {
			continue
		}
		it.entry.ConflictsWith = &holder.entry.Reference
		if holder.entry.Action == Create && it.entry.Reason == string(v1alpha1.ReasonAddressConflict) {
			// The controller's message describes the other reservation as existing.
			it.entry.Message = "another resource in this plan also asks for " + contested.String() + ": choose another address"
		}
		if holder.entry.Action == Create && !warned[holder] {
			warned[holder] = true
			holder.entry.Warnings = append(holder.entry.Warnings,
				"conflicts with "+it.entry.String()+"; if both are applied together, either one may be blocked")
		}
	}
}
