// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/reservation"
)

// DesiredReservation returns the reservation that a KeaReservation specifies, without the rights and
// the history of the resource. It returns an error for a spec that the API server would refuse.
func DesiredReservation(mg *v1alpha1.KeaReservation) (reservation.Desired, error) {
	p := mg.Spec.ForProvider
	desired := reservation.Desired{
		Texts: map[string]*string{
			"hostname":        p.Hostname,
			"next-server":     p.NextServer,
			"server-hostname": p.ServerHostname,
			"boot-file-name":  p.BootFileName,
		},
		ClientClasses: kea.ClassNames(p.ClientClasses),
		Resource:      mg.Namespace + "/" + mg.Name,
	}
	var err error
	if desired.Subnet, err = ReservationSubnet(p); err != nil {
		return reservation.Desired{}, err
	}
	if desired.Device, err = ReservationDevice(p); err != nil {
		return reservation.Desired{}, err
	}
	if desired.Allocation, err = allocationOf(p.Allocate); err != nil {
		return reservation.Desired{}, err
	}
	if p.IPAddress != "" {
		if desired.Address, err = netip.ParseAddr(p.IPAddress); err != nil || !desired.Address.Is4() {
			return reservation.Desired{}, fmt.Errorf("cannot use spec.forProvider.ipAddress %q: it must be an IPv4 address", p.IPAddress)
		}
	}
	if desired.Subnet.Prefix.IsValid() {
		addLastSubnet(&desired, mg.Status.AtProvider)
	}
	if p.NextServer != nil && *p.NextServer == noAddress {
		desired.Texts["next-server"] = new("")
	}
	for _, o := range p.OptionData {
		desired.OptionData = append(desired.OptionData, OptionOf(o))
	}
	return desired, nil
}

// ReservationDevice returns the device that a spec names.
func ReservationDevice(p v1alpha1.KeaReservationParameters) (kea.Identifier, error) {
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
func addLastSubnet(desired *reservation.Desired, last v1alpha1.KeaReservationObservation) {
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

// ReservationSubnet returns the subnet that a spec names.
func ReservationSubnet(p v1alpha1.KeaReservationParameters) (kea.SubnetRef, error) {
	switch {
	case p.Subnet != "":
		prefix, err := netip.ParsePrefix(p.Subnet)
		if err != nil || !prefix.Addr().Is4() {
			return kea.SubnetRef{}, fmt.Errorf("cannot use spec.forProvider.subnet %q: it must be an IPv4 prefix", p.Subnet)
		}
		return kea.SubnetRef{Prefix: prefix.Masked()}, nil
	case p.SubnetID != nil && *p.SubnetID > 0 && *p.SubnetID < math.MaxUint32:
		return kea.SubnetRef{ID: uint32(*p.SubnetID)}, nil
	default:
		return kea.SubnetRef{}, errors.New("no subnet is specified: set exactly one of subnet and subnetId in spec.forProvider")
	}
}

// textFields pairs each text field of the status with the matching field of a reservation.
func textFields(o *v1alpha1.KeaReservationObservation, r *kea.Reservation) []struct{ status, kea *string } {
	return []struct{ status, kea *string }{
		{&o.Hostname, &r.Hostname},
		{&o.NextServer, &r.NextServer},
		{&o.ServerHostname, &r.ServerHostname},
		{&o.BootFileName, &r.BootFileName},
	}
}

// SetReservationStatus copies the fields of a reservation into a status.
func SetReservationStatus(out *v1alpha1.KeaReservationObservation, r *kea.Reservation) {
	if id := r.Identifier; id.Type == kea.TypeHWAddress {
		out.HWAddress = Printable(id.Value)
	} else if !id.IsZero() {
		out.Identifier = &v1alpha1.IdentifierObservation{Type: v1alpha1.IdentifierType(id.Type.String()), Value: Printable(id.Bytes())}
	}
	if r.IPAddress.IsValid() {
		out.IPAddress = r.IPAddress.String()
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
func ReservationFromStatus(p v1alpha1.KeaReservationObservation) *kea.Reservation {
	r := &kea.Reservation{Identifier: kea.HWAddress(p.HWAddress), ClientClasses: slices.Clone(p.ClientClasses)}
	if p.Identifier != nil {
		r.Identifier, _ = kea.ParseIdentifier(string(p.Identifier.Type), p.Identifier.Value)
	}
	for _, f := range textFields(&p, r) {
		*f.kea = whole(*f.status)
	}
	r.IPAddress, _ = netip.ParseAddr(p.IPAddress)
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
