// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"errors"
	"net/netip"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	reservation "github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// ImportReservation returns the spec that describes a reservation in Kea, and the settings that the
// spec omits. The spec names the subnet by prefix, or by its ID if prefix is the zero value.
// definitions are the entries of option-def, and validate applies the API server's rules. The error
// explains why no resource can describe the reservation.
func ImportReservation(family kea.Family, r kea.Reservation, prefix netip.Prefix, definitions []kea.OptionDefinition,
	validate func(ReservationSpec) error,
) (ReservationSpec, []Omission, error) {
	type spec = ReservationSpec
	switch {
	case r.SubnetID == 0:
		return spec{}, nil, errors.New(reservation.InFamily(family, "a KeaReservation cannot describe a global reservation"))
	case !r.IPAddress.IsValid():
		return spec{}, nil, errors.New(reservation.InFamily(family,
			"it has no address, and a KeaReservation without ipAddress would reserve the address of the client's lease"))
	}
	var b specBuilder[spec]
	b.required.IPAddress, b.required.MoreAddresses = splitAddresses(formatAddresses(r.Addresses()))
	b.required.HWAddress, b.required.Identifier = ImportDevice(r.Identifier)
	if prefix.IsValid() {
		b.required.Subnet = prefix.Masked().String()
	} else {
		b.required.SubnetID = new(int64(r.SubnetID))
	}
	text := func(name, value string, set func(*spec, *string)) {
		if value != "" {
			b.add(name, value, textProblem(value), func(s *spec) { set(s, &value) })
		}
	}
	text("hostname", r.Hostname, func(s *spec, v *string) { s.Hostname = v })
	text("next-server", r.NextServer, func(s *spec, v *string) { s.NextServer = v })
	text("server-hostname", r.ServerHostname, func(s *spec, v *string) { s.ServerHostname = v })
	text("boot-file-name", r.BootFileName, func(s *spec, v *string) { s.BootFileName = v })
	b.addClasses(memberClientClasses, r.ClientClasses, func(s *spec, v []string) { s.ClientClasses = v })
	b.addOptions(r.OptionData, "", definitions, func(s *spec, o v1alpha1.OptionData) { s.OptionData = append(s.OptionData, o) })
	for _, p := range r.DelegatedPrefixes() {
		b.omitted = append(b.omitted, Omission{
			Setting: "delegated prefix " + p.String(),
			Reason:  "a KeaReservation6 has no field for it; the prefix stays in Kea, even if the resource is deleted",
		})
	}
	return b.build(validate)
}

// Parameters6 returns the spec.forProvider of a KeaReservation6. It is the inverse of SpecOf.
func (p ReservationSpec) Parameters6() v1alpha1.KeaReservation6Parameters {
	out := v1alpha1.KeaReservation6Parameters{
		Subnet: p.Subnet, SubnetID: p.SubnetID, HWAddress: p.HWAddress, Identifier: (*v1alpha1.Identifier6)(p.Identifier),
		IPAddresses: joinAddresses(p.IPAddress, p.MoreAddresses), Hostname: p.Hostname, ClientClasses: p.ClientClasses,
	}
	for _, o := range p.OptionData {
		if o.Space == kea.DHCPv6.Space() {
			o.Space = ""
		}
		out.OptionData = append(out.OptionData, v1alpha1.OptionData6(o))
	}
	return out
}

// ImportDevice returns the fields hwAddress and identifier of a spec that names a device. Only one of
// them is set.
func ImportDevice(device kea.Identifier) (hwAddress string, _ *v1alpha1.Identifier) {
	if device.Type == kea.TypeHWAddress {
		return device.Value, nil
	}
	return "", &v1alpha1.Identifier{Type: v1alpha1.IdentifierType(device.Type.String()), Value: device.Bytes()}
}
