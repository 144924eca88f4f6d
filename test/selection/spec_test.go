// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection/selectiontest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// specText is the hostname or the option data in a spec.
const specText = "spec"

// A spec is a user's input for a KeaReservation or a KeaReservation6.
type spec struct {
	subnet netip.Prefix
	device kea.Identifier
	// address is the zero Addr if the provider chooses the address.
	address netip.Addr

	allocates    bool
	adopts       bool
	setsHostname bool
	setsOption   bool
}

// randomSpec returns a spec for a machine.
func randomSpec(dice selectiontest.Dice, s *selectiontest.Server, m selectiontest.Machine) spec {
	subnet := selectiontest.Pick(dice, s.Reachable(m)...)
	current := s.SubnetOf(s.Ask(m).Address)
	if dice.Percent(75) && current != 0 {
		subnet = s.Subnet(current)
	}
	out := spec{subnet: subnet.Prefix, device: m.MAC, adopts: dice.Percent(30)}
	if !s.Simple {
		out.device = selectiontest.Pick(dice, m.Identifiers...)
	}
	switch n := dice.IntN(10); {
	case n < 2:
		first := subnet.Address(selectiontest.Pick[byte](dice, 11, 60))
		out.address = freeAddress(s, first)
	case n < 5 && s.Family == kea.DHCPv4:
		out.allocates = true
	}
	switch dice.IntN(4) {
	case 0:
		out.setsHostname = true
	case 1:
		out.setsOption = true
	}
	return out
}

// freeAddress returns the first address from a that has neither a lease nor a host.
func freeAddress(s *selectiontest.Server, a netip.Addr) netip.Addr {
	leases := s.Leases()
	for ; ; a = a.Next() {
		leased := slices.ContainsFunc(leases, func(l kea.Lease) bool { return l.IPAddress == a })
		reserved := slices.ContainsFunc(s.Hosts, func(h kea.Reservation) bool { return h.HasAddress(a) })
		if !leased && !reserved {
			return a
		}
	}
}

// namesAddress reports whether the user has put an address into the spec.
func (s spec) namesAddress(a netip.Addr) bool {
	return s.address.IsValid() && s.address == a
}

// copyTo sets the spec and the annotations of a new resource.
func (s spec) copyTo(r lifecycle.Resource) {
	family := kea.FamilyOf(s.subnet.Addr())
	hwAddress, identifier := keareservation.FormatDevice(s.device)
	var hostname *string
	if s.setsHostname {
		hostname = new(specText)
	}
	var options []v1alpha1.OptionData
	if s.setsOption {
		option := convert.ObservedOption(selectiontest.SpareOption(family, specText))
		options = append(options, v1alpha1.OptionData(option))
	}

	switch r := r.(type) {
	case *v1alpha1.KeaReservation:
		r.Spec.ForProvider = v1alpha1.KeaReservationParameters{
			Subnet:     s.subnet.String(),
			HWAddress:  hwAddress,
			Identifier: identifier,
			Hostname:   hostname,
			OptionData: options,
		}
		if s.allocates {
			r.Spec.ForProvider.Allocate = &v1alpha1.Allocation{}
		}
	case *v1alpha1.KeaReservation6:
		r.Spec.ForProvider = v1alpha1.KeaReservation6Parameters{
			Subnet:     s.subnet.String(),
			HWAddress:  hwAddress,
			Identifier: (*v1alpha1.Identifier6)(identifier),
			Hostname:   hostname,
			OptionData: convert.Each(options, convert.ToOption6),
		}
	}
	if s.address.IsValid() {
		keareservation.Parse(r).SetAddresses([]netip.Addr{s.address})
	}
	meta.SetExternalName(r, s.device.ExternalName()) // Otherwise, the resource would leave most hosts of a site alone.
	if s.adopts {
		meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyAdopt: "true"})
	}
}

func (s spec) String() string {
	return fmt.Sprintf("spec: %s in %s, address: %s, allocate: %t, adopt: %t, hostname: %t, option: %t",
		s.device, s.subnet, s.address, s.allocates, s.adopts, s.setsHostname, s.setsOption)
}
