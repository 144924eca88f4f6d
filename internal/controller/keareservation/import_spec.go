// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"fmt"
	"net/netip"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// ImportReservation returns a resource whose spec describes a reservation in Kea, the spec.forProvider of
// that resource, and the settings that the spec omits. The spec names the subnet by prefix, or by its ID
// if prefix is the zero value. definitions are the entries of option-def, and validate applies the API
// server's rules. The error explains why no resource can describe the reservation.
func ImportReservation(family kea.Family, r kea.Reservation, prefix netip.Prefix, definitions []kea.OptionDefinition,
	validate func(forProvider any) error,
) (_ lifecycle.Resource, forProvider any, _ []imports.Omission, _ error) {
	type spec = v1alpha1.KeaReservationParameters
	_, managed := ownership.OwnerOf(&r) // Such a reservation waits for a lease if it has no address.
	switch names := decide.NamesOf(family); {
	case r.SubnetID == 0:
		return nil, nil, nil, fmt.Errorf("a %s cannot describe a global reservation", names.Kind)
	case !r.IPAddress.IsValid() && !managed:
		return nil, nil, nil, fmt.Errorf("it has no address, and a %s without %s would reserve the address of the client's lease",
			names.Kind, names.Address)
	}
	var b imports.SpecBuilder[spec]
	b.Required.HWAddress, b.Required.Identifier = FormatDevice(r.Identifier)
	if prefix.IsValid() {
		b.Required.Subnet = prefix.Masked().String()
	} else {
		b.Required.SubnetID = new(int64(r.SubnetID))
	}
	text := func(name, value string, set func(*spec, *string)) {
		if value != "" {
			b.Add(name, value, imports.TextProblem(value), func(s *spec) { set(s, &value) })
		}
	}
	text("hostname", r.Hostname, func(s *spec, v *string) { s.Hostname = v })
	text("next-server", r.NextServer, func(s *spec, v *string) { s.NextServer = v })
	text("server-hostname", r.ServerHostname, func(s *spec, v *string) { s.ServerHostname = v })
	text("boot-file-name", r.BootFileName, func(s *spec, v *string) { s.BootFileName = v })
	b.AddClasses("client-classes", r.ClientClasses, func(s *spec, v []string) { s.ClientClasses = v })
	b.AddOptions(r.OptionData, "", definitions, func(s *spec, o v1alpha1.OptionData) { s.OptionData = append(s.OptionData, o) })
	for _, p := range r.DelegatedPrefixes() {
		b.Omit("delegated prefix "+p.String(), "a KeaReservation6 has no field for it; the prefix stays in Kea, even if the resource is deleted")
	}
	settings, omitted, err := b.Build(func(s spec) error {
		_, forProvider := newResource(family, s, r.Addresses())
		return validate(forProvider)
	})
	mg, forProvider := newResource(family, settings, r.Addresses())
	return mg, forProvider, omitted, err
}
