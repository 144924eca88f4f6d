// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"net/netip"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// This file gives KeaReservation and KeaReservation6 a common form, so that no other code needs to
// tell them apart. Its functions accept only these two kinds.

// ReservationSpec is the spec.forProvider of either kind. IPAddress is the first address.
type ReservationSpec struct {
	v1alpha1.KeaReservationParameters

	MoreAddresses []string
}

// ReservationStatus is the status.atProvider of either kind. IPAddress is the first address.
type ReservationStatus struct {
	v1alpha1.KeaReservationObservation
	// ReservationProblems is the value of Problems, which SetStatus sets from it.
	v1alpha1.ReservationProblems

	MoreAddresses     []string
	DelegatedPrefixes []v1alpha1.DelegatedPrefix
	// LeaseDUID is the DUID of Lease.
	LeaseDUID string
}

// Addresses returns the valid addresses of the spec.
func (p ReservationSpec) Addresses() []netip.Addr {
	return parseAddresses(p.IPAddress, p.MoreAddresses)
}

// Addresses returns the reserved addresses.
func (p ReservationStatus) Addresses() []netip.Addr {
	return parseAddresses(p.IPAddress, p.MoreAddresses)
}

// FamilyOf returns the family of a reservation resource.
func FamilyOf(mg resource.Managed) kea.Family {
	if _, ok := mg.(*v1alpha1.KeaReservation6); ok {
		return kea.DHCPv6
	}
	return kea.DHCPv4
}

// SpecOf returns the spec of a reservation resource. The caller must not modify its lists.
func SpecOf(mg resource.Managed) ReservationSpec {
	r, ok := mg.(*v1alpha1.KeaReservation6)
	if !ok {
		return ReservationSpec{KeaReservationParameters: mg.(*v1alpha1.KeaReservation).Spec.ForProvider}
	}
	p := &r.Spec.ForProvider
	out := ReservationSpec{KeaReservationParameters: v1alpha1.KeaReservationParameters{
		Subnet: p.Subnet, SubnetID: p.SubnetID, HWAddress: p.HWAddress, Identifier: (*v1alpha1.Identifier)(p.Identifier),
		Hostname: p.Hostname, ClientClasses: p.ClientClasses,
	}}
	out.IPAddress, out.MoreAddresses = splitAddresses(p.IPAddresses)
	for _, o := range p.OptionData {
		if o.Space == "" {
			o.Space = kea.DHCPv6.Space()
		}
		out.OptionData = append(out.OptionData, v1alpha1.OptionData(o))
	}
	return out
}

// SetSpecAddresses replaces the addresses in the spec of a reservation resource.
func SetSpecAddresses(mg resource.Managed, addresses []netip.Addr) {
	texts := formatAddresses(addresses)
	if r, ok := mg.(*v1alpha1.KeaReservation6); ok {
		r.Spec.ForProvider.IPAddresses = texts
		return
	}
	mg.(*v1alpha1.KeaReservation).Spec.ForProvider.IPAddress, _ = splitAddresses(texts)
}

// StatusOf returns the status of a reservation resource. The caller must not modify its lists.
func StatusOf(mg resource.Managed) ReservationStatus {
	r, ok := mg.(*v1alpha1.KeaReservation6)
	if !ok {
		p := &mg.(*v1alpha1.KeaReservation).Status.AtProvider
		return ReservationStatus{KeaReservationObservation: *p, ReservationProblems: ptr.Deref(p.Problems, v1alpha1.ReservationProblems{})}
	}
	p := &r.Status.AtProvider
	out := ReservationStatus{DelegatedPrefixes: p.DelegatedPrefixes, KeaReservationObservation: v1alpha1.KeaReservationObservation{
		SubnetID: p.SubnetID, Subnet: p.Subnet, HWAddress: p.HWAddress, Identifier: p.Identifier,
		Hostname: p.Hostname, ClientClasses: p.ClientClasses, OptionData: p.OptionData, Problems: p.Problems, Servers: p.Servers,
	}}
	out.ReservationProblems = ptr.Deref(p.Problems, v1alpha1.ReservationProblems{})
	out.IPAddress, out.MoreAddresses = splitAddresses(p.IPAddresses)
	if l := p.Lease; l != nil {
		out.Lease, out.LeaseDUID = &v1alpha1.Lease{IPAddress: l.IPAddress, Expires: l.Expires}, l.DUID
	}
	return out
}

// SetStatus replaces status.atProvider of a reservation resource with the fields that its kind has.
func SetStatus(mg resource.Managed, p ReservationStatus) {
	p.Problems = nil
	if p.LostAtGeneration != 0 || len(p.LostOptions) > 0 || p.AddressShortage != nil {
		p.Problems = new(p.ReservationProblems)
	}
	r, ok := mg.(*v1alpha1.KeaReservation6)
	if !ok {
		mg.(*v1alpha1.KeaReservation).Status.AtProvider = p.KeaReservationObservation
		return
	}
	r.Status.AtProvider = v1alpha1.KeaReservation6Observation{
		SubnetID: p.SubnetID, Subnet: p.Subnet, HWAddress: p.HWAddress, Identifier: p.Identifier,
		IPAddresses: joinAddresses(p.IPAddress, p.MoreAddresses), DelegatedPrefixes: p.DelegatedPrefixes,
		Hostname: p.Hostname, ClientClasses: p.ClientClasses, OptionData: p.OptionData, Problems: p.Problems, Servers: p.Servers,
	}
	if l := p.Lease; l != nil {
		r.Status.AtProvider.Lease = &v1alpha1.Lease6{IPAddress: l.IPAddress, DUID: p.LeaseDUID, Expires: l.Expires}
	}
}

// ConditionsOf returns the conditions of a reservation resource for modification.
func ConditionsOf(mg resource.Managed) *xpv2.ConditionedStatus {
	if r, ok := mg.(*v1alpha1.KeaReservation6); ok {
		return &r.Status.ConditionedStatus
	}
	return &mg.(*v1alpha1.KeaReservation).Status.ConditionedStatus
}

func splitAddresses(all []string) (first string, more []string) {
	if len(all) == 0 {
		return "", nil
	}
	return all[0], append(more, all[1:]...)
}

func joinAddresses(first string, more []string) []string {
	if first == "" {
		return nil
	}
	return append([]string{first}, more...)
}

// parseAddresses parses addresses in any spelling, and skips invalid ones.
func parseAddresses(first string, more []string) []netip.Addr {
	var out []netip.Addr
	for _, text := range joinAddresses(first, more) {
		if a, err := netip.ParseAddr(text); err == nil {
			out = append(out, a)
		}
	}
	return out
}

func formatAddresses(all []netip.Addr) []string {
	var out []string
	for _, a := range all {
		out = append(out, a.String())
	}
	return out
}
