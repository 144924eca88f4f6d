// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"errors"
	"fmt"
	"math"
	"net/netip"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// A Reservation is a KeaReservation or a KeaReservation6, parsed into one form so that no other code needs
// to tell the kinds apart. Its lists share memory with the resource and must not be modified.
type Reservation struct {
	metadata
	// Resource is the object in the API. Change its spec and its status.atProvider only through the setters.
	Resource lifecycle.Resource
	Family   kea.Family

	// Device and Subnet are zero if the spec's values are invalid. Addresses omits invalid addresses.
	Device    kea.Identifier
	Subnet    kea.SubnetRef
	Addresses []netip.Addr
	Status    Status

	// settings has the other fields of spec.forProvider.
	settings                         v1alpha1.KeaReservationParameters
	deviceErr, subnetErr, addressErr error
}

// metadata has the methods of a resource that do not depend on its type. A Reservation is deliberately no
// lifecycle.Resource, because the API client and the event recorder need the type from the API.
type metadata interface {
	metav1.Object
	resource.Conditioned
	resource.Manageable
}

// Parse returns the common form of a KeaReservation or a KeaReservation6.
func Parse(r lifecycle.Resource) *Reservation {
	out := &Reservation{metadata: r, Resource: r}
	var addresses []string
	switch r := r.(type) {
	case *v1alpha1.KeaReservation:
		out.Family = kea.DHCPv4
		out.settings = r.Spec.ForProvider
		out.Status = statusOf4(&r.Status.AtProvider)
		addresses = listOf(r.Spec.ForProvider.IPAddress)
	case *v1alpha1.KeaReservation6:
		out.Family = kea.DHCPv6
		out.settings = settingsOf6(&r.Spec.ForProvider)
		out.Status = statusOf6(&r.Status.AtProvider)
		addresses = r.Spec.ForProvider.IPAddresses
	}
	out.Device, out.deviceErr = parseDevice(&out.settings)
	out.Subnet, out.subnetErr = parseSubnet(out.Family, &out.settings)
	for _, text := range addresses {
		if a, _ := netip.ParseAddr(text); out.Family.Has(a) {
			out.Addresses = append(out.Addresses, a)
		} else if out.addressErr == nil {
			out.addressErr = fmt.Errorf("cannot use %s %q: it must be an %s address",
				decide.NamesOf(out.Family).AddressField, text, out.Family.Name("IPv4"))
		}
	}
	return out
}

// SetAddresses replaces the addresses in the spec.
func (r *Reservation) SetAddresses(addresses []netip.Addr) {
	r.Addresses = addresses
	r.addressErr = nil
	switch api := r.Resource.(type) {
	case *v1alpha1.KeaReservation:
		api.Spec.ForProvider.IPAddress = firstText(addresses)
	case *v1alpha1.KeaReservation6:
		api.Spec.ForProvider.IPAddresses = convert.Each(addresses, netip.Addr.String)
	}
}

// SetStatus replaces status.atProvider with the fields that the resource's kind has.
func (r *Reservation) SetStatus(s Status) {
	switch api := r.Resource.(type) {
	case *v1alpha1.KeaReservation:
		api.Status.AtProvider = s.observation4()
		r.Status = statusOf4(&api.Status.AtProvider)
	case *v1alpha1.KeaReservation6:
		api.Status.AtProvider = s.observation6()
		r.Status = statusOf6(&api.Status.AtProvider)
	}
}

// settingsOf6 returns the fields of a KeaReservation6's spec other than its addresses.
func settingsOf6(p *v1alpha1.KeaReservation6Parameters) v1alpha1.KeaReservationParameters {
	return v1alpha1.KeaReservationParameters{
		Subnet:        p.Subnet,
		SubnetID:      p.SubnetID,
		HWAddress:     p.HWAddress,
		Identifier:    (*v1alpha1.Identifier)(p.Identifier),
		Hostname:      p.Hostname,
		ClientClasses: p.ClientClasses,
		OptionData:    convert.Each(p.OptionData, convert.FromOption6),
	}
}

// newResource is the inverse of Parse. It returns a resource with only a spec.forProvider, and a pointer
// to that field.
func newResource(family kea.Family, p v1alpha1.KeaReservationParameters, addresses []netip.Addr) (_ lifecycle.Resource, forProvider any) {
	if family == kea.DHCPv4 {
		p.IPAddress = firstText(addresses)
		r := &v1alpha1.KeaReservation{Spec: v1alpha1.KeaReservationSpec{ForProvider: p}}
		return r, &r.Spec.ForProvider
	}
	r := &v1alpha1.KeaReservation6{Spec: v1alpha1.KeaReservation6Spec{ForProvider: v1alpha1.KeaReservation6Parameters{
		Subnet:        p.Subnet,
		SubnetID:      p.SubnetID,
		HWAddress:     p.HWAddress,
		Identifier:    (*v1alpha1.Identifier6)(p.Identifier),
		IPAddresses:   convert.Each(addresses, netip.Addr.String),
		Hostname:      p.Hostname,
		ClientClasses: p.ClientClasses,
		OptionData:    convert.Each(p.OptionData, convert.ToOption6),
	}}}
	return r, &r.Spec.ForProvider
}

func parseDevice(p *v1alpha1.KeaReservationParameters) (kea.Identifier, error) {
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

// FormatDevice returns the fields hwAddress and identifier of a spec that names a device. Only one of
// them is set.
func FormatDevice(device kea.Identifier) (hwAddress string, _ *v1alpha1.Identifier) {
	if device.Type == kea.TypeHWAddress {
		return device.Value, nil
	}
	return "", &v1alpha1.Identifier{Type: v1alpha1.IdentifierType(device.Type.String()), Value: device.Bytes()}
}

func parseSubnet(family kea.Family, p *v1alpha1.KeaReservationParameters) (kea.SubnetRef, error) {
	switch {
	case p.Subnet != "":
		prefix, err := netip.ParsePrefix(p.Subnet)
		if err != nil || !family.Has(prefix.Addr()) {
			return kea.SubnetRef{}, fmt.Errorf("cannot use spec.forProvider.subnet %q: it must be an %s prefix",
				p.Subnet, family.Name("IPv4"))
		}
		return kea.SubnetRef{Prefix: prefix.Masked()}, nil
	case p.SubnetID != nil && *p.SubnetID > 0 && *p.SubnetID < math.MaxUint32:
		return kea.SubnetRef{ID: uint32(*p.SubnetID)}, nil
	default:
		return kea.SubnetRef{}, errors.New("no subnet is specified: set exactly one of subnet and subnetId in spec.forProvider")
	}
}

func listOf(text string) []string {
	if text == "" {
		return nil
	}
	return []string{text}
}

// firstText returns the first address, or "" if there is none.
func firstText(addresses []netip.Addr) string {
	if len(addresses) == 0 {
		return ""
	}
	return addresses[0].String()
}
