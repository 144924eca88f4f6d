// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"fmt"
	"net/netip"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/convert"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// desiredOf returns the desired state of a KeaSubnet. It returns an error for a spec that the API
// server rejects.
func desiredOf(mg *v1alpha1.KeaSubnet) (subnet.Desired, error) {
	p, last := mg.Spec.ForProvider, mg.Status.AtProvider
	desired := subnet.Desired{Resource: lifecycle.Name(mg), ID: lastID(p.SubnetID), SharedNetwork: p.SharedNetworkName}
	var err error
	if desired.Prefix, err = prefixOf(p.Subnet); err != nil {
		return desired, err
	}
	desired.Last.ID, desired.Last.SharedNetwork = lastID(last.SubnetID), last.SharedNetworkName
	desired.Last.Prefix, _ = netip.ParsePrefix(last.Subnet)
	desired.LastConfig, desired.LastOpaque = convert.SubnetFromStatus(last), lastOpaque(last)
	desired.LastInherited, desired.LostOptions = last.InheritedFields, reportedLosses(mg)
	desired.LastMarked = last.Marked
	for _, text := range last.OverlappingSubnets {
		if prefix, err := netip.ParsePrefix(text); err == nil {
			desired.LastOverlaps = append(desired.LastOverlaps, prefix)
		}
	}
	desired.Want, desired.Manages, err = convert.SubnetSpec(p)
	return desired, err
}

// prefixOf parses spec.forProvider.subnet and clears its host bits.
func prefixOf(text string) (netip.Prefix, error) {
	prefix, err := netip.ParsePrefix(text)
	if err != nil || !prefix.Addr().Is4() {
		return netip.Prefix{}, fmt.Errorf("spec.forProvider.subnet %q is not an IPv4 prefix: use CIDR notation, such as 10.64.3.0/24", text)
	}
	return prefix.Masked(), nil
}

// lastID returns a subnet ID from the spec or the status, or 0 if it is not set.
func lastID(id *int64) uint32 {
	if id == nil {
		return 0
	}
	return uint32(*id) //nolint:gosec // The API server limits it, or the provider wrote it.
}
