// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"slices"
	"strconv"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
)

// simulate is reserve for a dry run. It assumes that Kea accepts every step unchanged.
func (e *executor) simulate(w *dryrun.Write) (warnings []string, _ error) {
	v, err := e.viewsOfAnswering()
	if err != nil {
		return nil, err
	}
	e.setOffer(v)
	p := e.decide(v)
	if len(p.Steps) == 0 {
		return nil, blocked(p)
	}
	for _, s := range v.servers {
		steps := slices.DeleteFunc(slices.Clone(p.Steps), func(step decide.Step) bool { return step.Server != s.Name })
		if len(steps) > 0 {
			w.Add(s.Name, e.changedFields(steps))
		}
		if !s.Persists() && slices.ContainsFunc(steps, overridesFile) {
			w.OverridesFile = true
		}
	}
	for _, step := range p.Steps {
		if step.Action != decide.Add {
			w.Replaces = true
		}
		e.simulateStep(w, step)
	}
	w.Adopts = e.operation(p.Steps) == servers.OperationAdopt
	return p.Warnings, nil
}

// simulateRelease is release for a dry run. It ends no leases.
func (e *executor) simulateRelease(ctx context.Context, w *dryrun.Write) error {
	hold, _ := e.newHold()
	var results []servers.Result
	for _, one := range e.set.All() {
		s := server{one, e}
		left, err := s.leftovers(ctx)
		results = append(results, servers.Result{Server: one, Err: err})
		if len(left) > 0 {
			w.Add(s.Name, dryrun.ReleasedAddresses(left[0].Host.Addresses()))
		}
		for _, c := range left {
			step := s.releaseStep(c, hold)
			e.simulateStep(w, step)
			if step.Action == decide.Update && decide.IsHeld(&step.Want) {
				w.Holds = true
			}
		}
	}
	return e.releaseError(results)
}

// simulateStep applies a step to the mirror.
func (e *executor) simulateStep(w *dryrun.Write, step decide.Step) {
	result := &step.Want
	if step.Action == decide.Remove {
		result = nil
	}
	w.Changes.Merge(e.mirror.PutHost(step.Store, keyOf(step.Want), result, e.desired.Cause()))
}

// changedFields describes the combined effect of one server's steps.
func (e *executor) changedFields(steps []decide.Step) (fields []dryrun.Field) {
	for _, step := range steps {
		if step.Action == decide.Remove {
			removed := string(step.Store.Place) + ", subnet-id " + strconv.FormatUint(uint64(step.Want.SubnetID), 10)
			fields = append(fields, dryrun.Field{Name: "obsolete copy", Old: removed})
		}
	}
	before, after := decide.NetChange(steps, steps[0].Server)
	if after == nil {
		return fields
	}
	offered := e.desired.Offer.Address
	allocates := offered.IsValid() && after.IPAddress == offered
	for _, d := range decide.FieldDifferences(before, *after, e.desired) {
		if allocates && d.Field == "ip-address" {
			d.Want = dryrun.Allocated
		}
		fields = append(fields, dryrun.FieldOf(d))
	}
	if before == nil {
		return fields
	}
	return dryrun.WithMarker(fields, before.UserContext, after.UserContext)
}
