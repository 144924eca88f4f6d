// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// Check implements lifecycle.Kind.
func (*kind) Check(ctx context.Context, from *imports.Source) (out []imports.Problem, _ error) {
	for _, part := range eachHost(ctx, from, (*importer).check) {
		out = append(out, part.problems...)
	}
	return out, ctx.Err()
}

// check observes a reservation as its resource would.
func (im *importer) check(h *host) {
	add := func(p imports.Problem) {
		p.Subject = h.String()
		im.problems = append(im.problems, p)
	}
	if matchesNoDevice(h.device) {
		add(imports.Problem{Message: noSuchDevice + ": correct or delete the reservation"})
		return
	}
	r := h.copies[0].Reservation()
	r.OptionData = nil // Package findings checks the options.
	resource, _, _, err := ImportReservation(im.Set.Family(), r, h.prefix, nil, func(any) error { return nil })
	if err != nil || !r.IPAddress.IsValid() {
		return // No resource can describe the reservation, or its resource waits for a lease.
	}
	mg := Parse(resource)
	desired, err := specified(mg)
	desired.SharedAddress = len(h.sharers) > 0
	desired.Others.Sharers = h.sharers
	if owner, marked := ownership.OwnerOf(&r); marked {
		desired.Resource = owner.Resource
		desired.Grant.FormerClusters = []string{owner.Cluster}
	}
	var o apply.Observation
	if err == nil {
		o, err = apply.Observe(im.Set, desired)
	}
	if err != nil {
		add(imports.Problem{Message: err.Error()})
		return
	}
	if reason, _ := decide.EvidenceOf(decide.InfoOf(o.State).Reason); reason.InDoctor {
		add(imports.Problem{Message: o.Message, Harmful: true})
	}
	if o.Outranked && !im.isUnused(h) {
		add(imports.Problem{Message: outranked(h.device)})
	}
	for _, w := range o.Cautions {
		if !w.IsFinding {
			add(imports.Problem{Message: w.Message})
		}
	}
	if reservesRouter(mg, o) {
		add(imports.Problem{Message: "this is the address of the subnet's router: choose another address, unless this device is the router"})
	}
	if o.Stranded != "" {
		add(imports.Problem{Message: o.Stranded})
	}
	if o.Occupant != nil {
		add(imports.Problem{Message: "the address is leased to another client or declined, so the device gets it only when that lease ends"})
	}
}

// isUnused reports whether a reservation serves no client on some server, which package findings reports.
func (im *importer) isUnused(h *host) bool {
	first := h.copies[0].Host
	return slices.ContainsFunc(im.Servers, func(s *imports.Server) bool {
		machine := im.Set.Mirror.ActiveMachine(s.Name, first.SubnetID, h.device, time.Now())
		winner, silences := findings.PreferredTo(first, machine)
		return winner != nil || silences
	})
}
