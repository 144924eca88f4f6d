// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	reservation "github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// DesiredReservation returns the reservation that a KeaReservation or KeaReservation6 specifies,
// without the rights and the history of the resource. It returns an error for a spec that the API
// server would refuse.
func DesiredReservation(mg resource.Managed) (reservation.Desired, error) {
	p, family := SpecOf(mg), FamilyOf(mg)
	desired := reservation.Desired{
		Family: family,
		Texts: map[string]*string{
			"hostname":        p.Hostname,
			"next-server":     p.NextServer,
			"server-hostname": p.ServerHostname,
			"boot-file-name":  p.BootFileName,
		},
		ClientClasses: kea.ClassNames(p.ClientClasses),
		Resource:      mg.GetNamespace() + "/" + mg.GetName(),
	}
	var err error
	if desired.Subnet, err = SubnetOf(mg); err != nil {
		return reservation.Desired{}, err
	}
	if desired.Device, err = DeviceOf(mg); err != nil {
		return reservation.Desired{}, err
	}
	if desired.Allocation, err = allocationOf(p.Allocate); err != nil {
		return reservation.Desired{}, err
	}
	for _, text := range joinAddresses(p.IPAddress, p.MoreAddresses) {
		if a, _ := netip.ParseAddr(text); !family.Has(a) {
			return reservation.Desired{}, fmt.Errorf("cannot use spec.forProvider.%s %q: it must be an %s address",
				reservation.InFamily(family, "ipAddress"), text, family.Name("IPv4"))
		}
	}
	desired.SetAddresses(p.Addresses())
	if desired.Subnet.Prefix.IsValid() {
		addLastSubnet(&desired, StatusOf(mg))
	}
	if p.NextServer != nil && *p.NextServer == noAddress {
		desired.Texts["next-server"] = new("")
	}
	for _, o := range p.OptionData {
		desired.OptionData = append(desired.OptionData, OptionOf(o))
	}
	return desired, nil
}

// DeviceOf returns the device that a KeaReservation or KeaReservation6 names.
func DeviceOf(mg resource.Managed) (kea.Identifier, error) {
	p := SpecOf(mg)
	field := "hwAddress"
	id, err := kea.ParseHWAddress(p.HWAddress)
	if p.Identifier != nil {
		field = "identifier"
		id, err = kea.ParseIdentifier(string(p.Identifier.Type), p.Identifier.Value)
	}
	if err != nil {
		return kea.Identifier{}, fmt.Errorf("cannot use spec.forProvider.%s: %w", field, err)
	}
	return id, nil
}

// allocationOf returns the allocation that a spec asks for, or nil if it asks for none.
func allocationOf(a *v1alpha1.Allocation) (*reservation.Allocation, error) {
	if a == nil {
		return nil, nil
	}
	out := &reservation.Allocation{}
	if *a == (v1alpha1.Allocation{}) {
		return out, nil
	}
	if err := out.Range.UnmarshalText([]byte(a.First + "-" + a.Last)); err != nil {
		return nil, fmt.Errorf("cannot use spec.forProvider.allocate: set first and last to IPv4 addresses: %w", err)
	}
	return out, nil
}

// addLastSubnet adds the subnet-ids of the last observation. They identify the network when it has become wider or
// narrower.
func addLastSubnet(desired *reservation.Desired, last ReservationStatus) {
	desired.Subnet.ID, desired.Subnet.Address = SubnetID(last.SubnetID), desired.Address
	if !desired.Address.IsValid() {
		desired.Subnet.Address, _ = netip.ParseAddr(last.IPAddress)
	}
	for _, s := range last.Servers {
		if id := SubnetID(s.SubnetID); id != 0 && id != desired.Subnet.ID {
			if desired.SubnetIDs == nil {
				desired.SubnetIDs = map[string]uint32{}
			}
			desired.SubnetIDs[s.Name] = id
		}
	}
}

// noAddress is how Kea writes a next-server that is not set.
const noAddress = "0.0.0.0"

// SubnetOf returns the subnet that a KeaReservation or KeaReservation6 names.
func SubnetOf(mg resource.Managed) (kea.SubnetRef, error) {
	p, family := SpecOf(mg), FamilyOf(mg)
	switch {
	case p.Subnet != "":
		prefix, err := netip.ParsePrefix(p.Subnet)
		if err != nil || !family.Has(prefix.Addr()) {
			return kea.SubnetRef{}, fmt.Errorf("cannot use spec.forProvider.subnet %q: it must be an %s prefix", p.Subnet, family.Name("IPv4"))
		}
		return kea.SubnetRef{Prefix: prefix.Masked()}, nil
	case p.SubnetID != nil && *p.SubnetID > 0 && *p.SubnetID < math.MaxUint32:
		return kea.SubnetRef{ID: uint32(*p.SubnetID)}, nil
	default:
		return kea.SubnetRef{}, errors.New("no subnet is specified: set exactly one of subnet and subnetId in spec.forProvider")
	}
}

// textFields pairs each text field of the status with the matching field of a reservation.
func textFields(o *ReservationStatus, r *kea.Reservation) []struct{ status, kea *string } {
	return []struct{ status, kea *string }{
		{&o.Hostname, &r.Hostname},
		{&o.NextServer, &r.NextServer},
		{&o.ServerHostname, &r.ServerHostname},
		{&o.BootFileName, &r.BootFileName},
	}
}

// SetReservationStatus copies the fields of a reservation into a status.
func SetReservationStatus(out *ReservationStatus, r *kea.Reservation) {
	if id := r.Identifier; id.Type == kea.TypeHWAddress {
		out.HWAddress = Printable(id.Value)
	} else if !id.IsZero() {
		out.Identifier = &v1alpha1.IdentifierObservation{Type: v1alpha1.IdentifierType(id.Type.String()), Value: Printable(id.Bytes())}
	}
	out.IPAddress, out.MoreAddresses = splitAddresses(formatAddresses(r.Addresses()))
	for _, prefix := range r.DelegatedPrefixes() {
		out.DelegatedPrefixes = append(out.DelegatedPrefixes, v1alpha1.DelegatedPrefix{Prefix: Printable(prefix.Prefix), Excluded: Printable(prefix.Excluded)})
	}
	for _, f := range textFields(out, r) {
		*f.status = Printable(*f.kea)
	}
	out.ClientClasses = AllPrintable(r.ClientClasses)
	for _, o := range r.OptionData {
		out.OptionData = append(out.OptionData, ObservedOption(o))
	}
}

// ReservationFromStatus converts a status back to a reservation, without the values that were not
// valid UTF-8.
func ReservationFromStatus(p ReservationStatus) *kea.Reservation {
	r := &kea.Reservation{Identifier: kea.HWAddress(p.HWAddress), ClientClasses: slices.Clone(p.ClientClasses)}
	if p.Identifier != nil {
		r.Identifier, _ = kea.ParseIdentifier(string(p.Identifier.Type), p.Identifier.Value)
	}
	for _, f := range textFields(&p, r) {
		*f.kea = whole(*f.status)
	}
	r.SetAddresses(p.Addresses()...)
	var prefixes []kea.DelegatedPrefix
	for _, prefix := range p.DelegatedPrefixes {
		prefixes = append(prefixes, kea.DelegatedPrefix(prefix))
	}
	r.SetDelegatedPrefixes(prefixes)
	if slices.ContainsFunc(r.ClientClasses, isReplaced) {
		r.ClientClasses = nil
	}
	for _, o := range p.OptionData {
		if isReplaced(o.Data) || slices.ContainsFunc(o.ClientClasses, isReplaced) {
			continue
		}
		option := kea.OptionData{
			Name: o.Name, Space: o.Space, Data: o.Data, AlwaysSend: o.AlwaysSend, NeverSend: o.NeverSend, CSVFormat: o.CSVFormat,
			ClientClasses: slices.Clone(o.ClientClasses),
		}
		if o.Code != nil {
			option.Code = uint16(*o.Code) //nolint:gosec // It was written by this provider, from a uint16.
		}
		r.OptionData = append(r.OptionData, option)
	}
	return r
}

// whole returns a text from the status, or "" if invalid UTF-8 in it was replaced.
func whole(s string) string {
	if isReplaced(s) {
		return ""
	}
	return s
}

func isReplaced(s string) bool { return strings.Contains(s, Replacement) }
