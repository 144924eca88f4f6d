// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// desiredOf returns the desired state of a resource, with its annotations and history. It
// returns an error for a spec that the API server would refuse.
func desiredOf(mg *Reservation) (decide.Desired, error) {
	desired, err := specified(mg)
	if err != nil {
		return decide.Desired{}, err
	}
	desired.Adopt, desired.Abandon = lifecycle.Adopts(mg), lifecycle.Abandoned(mg)
	desired.Begun, desired.Accepted, desired.LastObserved = hasBegun(mg), acceptedOf(mg), lastObservedOf(mg)
	desired.LostOptions, desired.History = mg.Status.LostOptions, lifecycle.HistoryOf(mg, creationStateOf(mg))
	desired.SetPublished(mg.Status.Addresses)
	// A resource that was restored from a backup has no status, but its address is long established.
	isNew := !meta.GetExternalCreatePending(mg).IsZero() && !lifecycle.IsRestored(mg)
	desired.MayWithdraw = (isNew || wasInKea(mg)) && !lifecycle.ObserveOnly(mg)
	if lifecycle.ObserveOnly(mg) {
		desired.Allocation = nil
	}
	if desired.Allocation != nil {
		desired.Allocation.LastShortage = lastShortage(mg)
	}
	return desired, nil
}

// specified returns the reservation in the spec, without the rights and the history of the resource.
func specified(mg *Reservation) (decide.Desired, error) {
	p := &mg.settings
	allocation, err := allocationOf(p.Allocate)
	if err := cmp.Or(mg.subnetErr, mg.deviceErr, err, mg.addressErr); err != nil {
		return decide.Desired{}, err
	}
	desired := decide.Desired{
		Family: mg.Family, Subnet: mg.Subnet, Device: mg.Device,
		Texts: map[string]*string{
			"hostname":        p.Hostname,
			"next-server":     p.NextServer,
			"server-hostname": p.ServerHostname,
			"boot-file-name":  p.BootFileName,
		},
		ClientClasses: kea.ClassNames(p.ClientClasses),
		OptionData:    convert.Each(p.OptionData, convert.OptionOf),
		Allocation:    allocation,
		Resource:      lifecycle.Name(mg),
	}
	desired.SetAddresses(mg.Addresses)
	if desired.Subnet.Prefix.IsValid() {
		addLastSubnet(&desired, &mg.Status)
	}
	if p.NextServer != nil && *p.NextServer == noAddress {
		desired.Texts["next-server"] = new("")
	}
	return desired, nil
}

// allocationOf returns the allocation that a spec asks for, or nil if it asks for none.
func allocationOf(a *v1alpha1.Allocation) (*decide.Allocation, error) {
	if a == nil {
		return nil, nil
	}
	out := &decide.Allocation{}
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
func addLastSubnet(desired *decide.Desired, last *Status) {
	desired.Subnet.ID, desired.Subnet.Address = convert.SubnetID(last.SubnetID), desired.Address
	if !desired.Address.IsValid() && len(last.Addresses) > 0 {
		desired.Subnet.Address = last.Addresses[0]
	}
	for _, s := range last.Servers {
		if id := convert.SubnetID(s.SubnetID); id != 0 && id != desired.Subnet.ID {
			if desired.SubnetIDs == nil {
				desired.SubnetIDs = map[string]uint32{}
			}
			desired.SubnetIDs[s.Name] = id
		}
	}
}

// noAddress is how Kea writes a next-server that is not set.
const noAddress = "0.0.0.0"

// acceptedOf returns the reservation in the status if it was up to date with the current spec, and
// nil otherwise. After a restart, this tells the provider how Kea normalized the spec.
func acceptedOf(mg *Reservation) *kea.Reservation {
	p := &mg.Status
	if p.LostAtGeneration != 0 && p.LostAtGeneration == mg.GetGeneration() {
		return p.reservation()
	}
	reserved := func(s v1alpha1.ServerObservation) bool { return s.State == v1alpha1.ServerStateReserved }
	differs := func(s v1alpha1.ServerObservation) bool { return !reserved(s) && s.State != v1alpha1.ServerStateUnknown }
	if mg.GetCondition(xpv2.TypeReady).ObservedGeneration != mg.GetGeneration() || !slices.ContainsFunc(p.Servers, reserved) || slices.ContainsFunc(p.Servers, differs) {
		return nil
	}
	return p.reservation()
}

// lastObservedOf returns the reservation in the status, whichever spec it was written for. It
// returns nil if the status has neither an address nor a delegated prefix, or shows a reservation
// that the resource has not adopted.
func lastObservedOf(mg *Reservation) *kea.Reservation {
	p := &mg.Status
	notAdopted := []xpv2.ConditionReason{v1alpha1.ReasonNotAllowed, v1alpha1.ReasonAddressDiffers, v1alpha1.ReasonMayServeDHCPv6, v1alpha1.ReasonMayServeDHCPv4}
	if len(p.Addresses) == 0 && len(p.DelegatedPrefixes) == 0 || lifecycle.ObserveOnly(mg) || slices.Contains(notAdopted, mg.GetCondition(xpv2.TypeReady).Reason) {
		return nil
	}
	return p.reservation()
}
