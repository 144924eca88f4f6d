// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// findingReasons are the reasons of conditions for which package findings has a check, or that concern only a write.
var findingReasons = []string{
	string(v1alpha1.ReasonAddressConflict), string(v1alpha1.ReasonSubnetNotFound), string(v1alpha1.ReasonHookMissing),
	string(v1alpha1.ReasonOtherReservation), string(v1alpha1.ReasonHidesReservation), string(v1alpha1.ReasonIgnoredByKea),
	string(v1alpha1.ReasonOwnedByAnother), string(v1alpha1.ReasonAddressDiffers), string(v1alpha1.ReasonOpaqueOption),
	string(v1alpha1.ReasonMayServeDHCPv4), string(v1alpha1.ReasonMayServeDHCPv6),
}

// Check implements lifecycle.Hooks. It observes each reservation as its resource would.
func (*kind) Check(ctx context.Context, from *imports.Source) (out []imports.Problem, _ error) {
	for _, h := range (&importer{Source: from}).hosts() {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		add := func(harmful bool, message string) {
			out = append(out, imports.Problem{Subject: h.String(), Message: message, Harmful: harmful})
		}
		if matchesNoDevice(h.device) {
			add(false, noSuchDevice+": correct or delete the reservation")
			continue
		}
		r := h.copies[0].Reservation()
		r.OptionData = nil // Package findings checks the options.
		resource, _, _, err := ImportReservation(from.Set.Family(), r, h.prefix, nil, func(any) error { return nil })
		if err != nil || !r.IPAddress.IsValid() {
			continue // No resource can describe the reservation, or its resource waits for a lease.
		}
		mg := Parse(resource)
		desired, err := specified(mg)
		if err != nil {
			add(false, err.Error())
			continue
		}
		if owner, marked := ownership.OwnerOf(&r); marked {
			desired.Resource, desired.Grant.FormerClusters = owner.Resource, []string{owner.Cluster}
		}
		o, err := apply.Observe(from.Set, desired)
		if err != nil {
			return nil, fmt.Errorf("cannot check %s: %w", h, err)
		}
		if info := decide.InfoOf(o.State); info.Blocked && !slices.Contains(findingReasons, info.Reason) {
			add(true, o.Message)
		}
		if o.Outranked {
			out = append(out, imports.Problem{Subject: h.String(), Message: outranked(h.device), SameAs: findings.Describe(h.copies[0].Host)})
		}
		for _, w := range o.Cautions {
			if !slices.Contains(findingReasons, w.Reason) {
				add(false, w.Message)
			}
		}
		if reservesRouter(mg, o) {
			add(false, "this is the address of the subnet's router: choose another address, unless this device is the router")
		}
		if o.Occupant != nil {
			add(false, "the address is leased to another client or declined, so the device gets it only when that lease ends")
		}
	}
	return out, nil
}
