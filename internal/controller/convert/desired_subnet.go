// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"fmt"
	"net/netip"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	subnet "github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// DesiredSubnet returns the subnet that a KeaSubnet specifies, with its last observation but without
// the rights of the resource. It returns an error for a spec that the API server rejects.
func DesiredSubnet(mg *v1alpha1.KeaSubnet) (subnet.Desired, error) {
	p, last := mg.Spec.ForProvider, mg.Status.AtProvider
	desired := subnet.Desired{Resource: mg.Namespace + "/" + mg.Name, ID: SubnetID(p.SubnetID), SharedNetwork: p.SharedNetworkName}
	var err error
	if desired.Prefix, err = SubnetPrefix(p.Subnet); err != nil {
		return desired, err
	}
	desired.Last.ID, desired.Last.SharedNetwork = SubnetID(last.SubnetID), last.SharedNetworkName
	desired.Last.Prefix, _ = netip.ParsePrefix(last.Subnet)
	desired.LastConfig, desired.LastOpaque = SubnetFromStatus(last), lastOpaque(last)
	desired.LastInherited, desired.LastMarked = last.InheritedFields, last.Marked
	for _, text := range last.OverlappingSubnets {
		if prefix, err := netip.ParsePrefix(text); err == nil {
			desired.LastOverlaps = append(desired.LastOverlaps, prefix)
		}
	}
	desired.Want, desired.Manages, err = SubnetSpec(p)
	return desired, err
}

// SubnetPrefix parses spec.forProvider.subnet and clears its host bits.
func SubnetPrefix(text string) (netip.Prefix, error) {
	prefix, err := netip.ParsePrefix(text)
	if err != nil || !prefix.Addr().Is4() {
		return netip.Prefix{}, fmt.Errorf("spec.forProvider.subnet %q is not an IPv4 prefix: use CIDR notation, such as 10.64.3.0/24", text)
	}
	return prefix.Masked(), nil
}

// SubnetID returns a subnet ID from the spec or the status, or 0 if it is not set.
func SubnetID(id *int64) uint32 {
	if id == nil {
		return 0
	}
	return uint32(*id) //nolint:gosec // The API server limits it, or the provider wrote it.
}

// lastOpaque returns the options in a status whose content Kea does not return.
func lastOpaque(last v1alpha1.KeaSubnetObservation) kea.SubnetConfig {
	out := kea.SubnetConfig{OptionData: opaqueOptions(last.OptionData)}
	for _, p := range last.Pools {
		if options := opaqueOptions(p.OptionData); len(options) > 0 {
			pool := kea.PoolConfig{OptionData: options}
			pool.Range.First, _ = netip.ParseAddr(p.First)
			pool.Range.Last, _ = netip.ParseAddr(p.Last)
			out.Pools = append(out.Pools, pool)
		}
	}
	return out
}

func opaqueOptions(all []v1alpha1.OptionObservation) (out []kea.OptionData) {
	for _, observed := range all {
		if o := OptionOf(v1alpha1.OptionData(observed)); o.Opaque() {
			out = append(out, o)
		}
	}
	return out
}
