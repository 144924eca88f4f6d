// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	reservation "github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// claims are the values that only one resource can have in Kea.
type claims struct {
	family   kea.Family
	subnetID int64
	// prefix is set for a KeaSubnet, and device for a reservation. Only byAddress sets address.
	prefix  netip.Prefix
	device  kea.Identifier
	address netip.Addr
}

// claimsOf returns the values that a reconciled resource has or asks for.
func claimsOf(r lifecycle.Resource) (c claims) {
	switch r := r.(type) {
	case *v1alpha1.KeaSubnet:
		c.prefix, c.subnetID = prefixOf(r), ptr.Deref(cmp.Or(r.Spec.ForProvider.SubnetID, r.Status.AtProvider.SubnetID), 0)
	default:
		c.family, c.subnetID = convert.FamilyOf(r), ptr.Deref(convert.StatusOf(r).SubnetID, 0)
		c.device, _ = convert.DeviceOf(r)
	}
	return c
}

// addressesOf returns the addresses that a reconciled resource has or asks for.
func addressesOf(r lifecycle.Resource) []netip.Addr {
	if _, isSubnet := r.(*v1alpha1.KeaSubnet); isSubnet {
		return nil
	}
	if wanted := convert.SpecOf(r).Addresses(); len(wanted) > 0 {
		return wanted
	}
	status := convert.StatusOf(r)
	if leased, err := netip.ParseAddr(ptr.Deref(status.Lease, v1alpha1.Lease{}).IPAddress); err == nil && status.IPAddress == "" {
		return []netip.Addr{leased}
	}
	return status.Addresses()
}

// byAddress returns the claims that identify an address of a reservation in Kea.
func byAddress(c claims, address netip.Addr) claims {
	return claims{subnetID: c.subnetID, address: address}
}

// byObject returns the claims that identify the object in Kea.
func byObject(c claims) claims {
	if c.prefix.IsValid() {
		return claims{prefix: c.prefix}
	}
	return claims{family: c.family, subnetID: c.subnetID, device: c.device}
}

// warnOfDuplicates warns each resource whose object an older resource also manages. This happens only
// if the object has no ownership marker. others are resources that exist but are not planned.
func warnOfDuplicates(config connection.Ref, items []*item, others []lifecycle.Resource) {
	oldest := map[claims]lifecycle.Resource{}
	add := func(r lifecycle.Resource, c claims) {
		if first := oldest[byObject(c)]; first == nil || lifecycle.Older(r, first) {
			oldest[byObject(c)] = r
		}
	}
	for _, r := range others {
		if connection.RefOf(r) == config && !lifecycle.ObserveOnly(r) && !meta.WasDeleted(r) && r.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue {
			add(r, claimsOf(r))
		}
	}
	holding := slices.DeleteFunc(slices.Clone(items), func(it *item) bool {
		return it.entry.Action != Unchanged || it.reconciles == 0 || lifecycle.ObserveOnly(it.resource)
	})
	for _, it := range holding {
		add(it.resource, it.claims)
	}
	for _, it := range holding {
		if first := oldest[byObject(it.claims)]; first != it.resource {
			warnings := slices.DeleteFunc(it.entry.Warnings, func(w string) bool { return w == unmarkedAdoption })
			warnings = append(warnings, printable(it.entry.Kind+" "+lifecycle.Name(first)+" also manages this object, "+
				"which stays in Kea until both resources are deleted: keep only one of the resources"))
			it.entry.Warnings = warnings
		}
	}
}

// linkConflicts adds to each blocked entry the planned resource that is in its way, so that the
// report names both files. The controllers have already decided that there is a conflict.
func linkConflicts(items []*item) {
	if !slices.ContainsFunc(items, func(it *item) bool { return it.entry.Action == Blocked }) {
		return
	}
	holders, subnets := map[claims]*item{}, []*item(nil)
	for _, it := range items {
		if it.entry.Action == Blocked || it.reconciles == 0 || lifecycle.ObserveOnly(it.resource) {
			continue
		}
		holders[byObject(it.claims)] = it
		if it.claims.prefix.IsValid() {
			subnets = append(subnets, it)
		}
		for _, a := range it.addresses {
			holders[byAddress(it.claims, a)] = it
		}
	}
	subnetWith := func(conflicts func(claims) bool) *item {
		if i := slices.IndexFunc(subnets, func(s *item) bool { return conflicts(s.claims) }); i >= 0 {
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
			for _, a := range it.addresses {
				if h := holders[byAddress(it.claims, a)]; h != nil {
					holder, contested = h, a
				}
			}
		case string(v1alpha1.ReasonOwnedByAnother):
			holder = holders[byObject(it.claims)]
		case string(v1alpha1.ReasonSubnetOverlaps):
			holder = subnetWith(func(c claims) bool { return c.prefix.Overlaps(it.claims.prefix) })
		case string(v1alpha1.ReasonSubnetIDInUse):
			holder = subnetWith(func(c claims) bool { return c.subnetID == it.claims.subnetID })
		}
		if holder == nil {
			continue
		}
		it.entry.ConflictsWith = &holder.entry.Reference
		if holder.entry.Action == Create && it.entry.Reason == string(v1alpha1.ReasonAddressConflict) {
			// The controller's message describes the other reservation as existing.
			it.entry.Message = "another resource in this plan also asks for " + contested.String() +
				reservation.InFamily(it.claims.family, ": choose another spec.forProvider.ipAddress")
		}
		if holder.entry.Action == Create && !warned[holder] {
			warned[holder] = true
			holder.entry.Warnings = append(holder.entry.Warnings,
				"conflicts with "+it.entry.String()+"; if both are applied together, either one may be blocked")
		}
	}
}
