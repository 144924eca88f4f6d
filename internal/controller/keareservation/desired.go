// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/convert"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/reservation"
)

// desiredOf returns the desired state of a KeaReservation. It returns an error for a spec that the
// API server would refuse.
func desiredOf(mg *v1alpha1.KeaReservation) (reservation.Desired, error) {
	p := mg.Spec.ForProvider
	desired := reservation.Desired{
		Texts: map[string]*string{
			"hostname":        p.Hostname,
			"next-server":     p.NextServer,
			"server-hostname": p.ServerHostname,
			"boot-file-name":  p.BootFileName,
		},
		ClientClasses: kea.ClassNames(p.ClientClasses),
		Resource:      lifecycle.Name(mg),
		Adopt:         lifecycle.Adopts(mg),
		Begun:         hasBegun(mg),
		Abandon:       lifecycle.Abandoned(mg),
		Accepted:      acceptedOf(mg),
		LastObserved:  lastObservedOf(mg),
	}
	var err error
	if desired.Subnet, err = subnetOf(p); err != nil {
		return reservation.Desired{}, err
	}
	if desired.Device, err = kea.ParseHWAddress(p.HWAddress); err != nil {
		return reservation.Desired{}, fmt.Errorf("cannot use spec.forProvider.hwAddress: %w", err)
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
		desired.OptionData = append(desired.OptionData, convert.OptionOf(o))
	}
	return desired, nil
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

// addLastSubnet adds the subnet-ids of the last observation. They identify the network when it has become wider or
// narrower.
func addLastSubnet(desired *reservation.Desired, last v1alpha1.KeaReservationObservation) {
	desired.Subnet.ID, desired.Subnet.Address = lastSubnetID(last.SubnetID), desired.Address
	if !desired.Address.IsValid() {
		desired.Subnet.Address, _ = netip.ParseAddr(last.IPAddress)
	}
	for _, s := range last.Servers {
		if id := lastSubnetID(s.SubnetID); id != 0 && id != desired.Subnet.ID {
			if desired.SubnetIDs == nil {
				desired.SubnetIDs = map[string]uint32{}
			}
			desired.SubnetIDs[s.Name] = id
		}
	}
}

// lastSubnetID returns a subnet-id of the status; 0 if there is none.
func lastSubnetID(id *int64) uint32 {
	if id == nil {
		return 0
	}
	return uint32(*id) //nolint:gosec // It was written by this provider, from a uint32.
}

// noAddress is how Kea writes a next-server that is not set.
const noAddress = "0.0.0.0"

func subnetOf(p v1alpha1.KeaReservationParameters) (kea.SubnetRef, error) {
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

// setExternalName sets the external name to the hardware address in its canonical form. It returns
// an error if the resource already has a different external name.
func setExternalName(mg *v1alpha1.KeaReservation) error {
	id, err := kea.ParseHWAddress(mg.Spec.ForProvider.HWAddress)
	if err != nil {
		return fmt.Errorf("cannot use spec.forProvider.hwAddress: %w", err)
	}
	name := meta.GetExternalName(mg)
	if parsed, _ := kea.ParseHWAddress(name); name != "" && parsed != id {
		return fmt.Errorf("cannot use the external name %q: it must be the hardware address %s; correct the annotation %s or leave it out",
			name, id, meta.AnnotationKeyExternalName)
	}
	meta.SetExternalName(mg, id.Value)
	return nil
}

// acceptedOf returns the reservation in the status if it was up to date with the current spec, and
// nil otherwise. After a restart, this tells the provider how Kea normalized the spec.
func acceptedOf(mg *v1alpha1.KeaReservation) *kea.Reservation {
	p := mg.Status.AtProvider
	reserved := func(s v1alpha1.ServerObservation) bool { return s.State == v1alpha1.ServerStateReserved }
	differs := func(s v1alpha1.ServerObservation) bool { return !reserved(s) && s.State != v1alpha1.ServerStateUnknown }
	if mg.GetCondition(xpv2.TypeReady).ObservedGeneration != mg.GetGeneration() || !slices.ContainsFunc(p.Servers, reserved) || slices.ContainsFunc(p.Servers, differs) {
		return nil
	}
	return reservationIn(p)
}

// lastObservedOf returns the reservation in the status, whichever spec it was written for. It
// returns nil if the status has no address, or shows a reservation that the resource has not adopted.
func lastObservedOf(mg *v1alpha1.KeaReservation) *kea.Reservation {
	p := mg.Status.AtProvider
	notAdopted := []xpv2.ConditionReason{v1alpha1.ReasonNotAllowed, v1alpha1.ReasonAddressDiffers, v1alpha1.ReasonMayServeDHCPv6}
	if p.IPAddress == "" || lifecycle.ObserveOnly(mg) || slices.Contains(notAdopted, mg.GetCondition(xpv2.TypeReady).Reason) {
		return nil
	}
	return reservationIn(p)
}

// reservationIn converts the status back to a reservation, without values that were not valid UTF-8.
func reservationIn(p v1alpha1.KeaReservationObservation) *kea.Reservation {
	r := &kea.Reservation{Identifier: kea.HWAddress(p.HWAddress), ClientClasses: slices.Clone(p.ClientClasses)}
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

func isReplaced(s string) bool { return strings.Contains(s, convert.Replacement) }
