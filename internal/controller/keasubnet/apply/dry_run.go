// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
)

// simulate is ensure for a dry run. It assumes that Kea accepts every step unchanged.
func (e *executor) simulate(ctx context.Context, run *dryrun.Run) (adopted bool, _ error) {
	_, p, err := e.plan(ctx, false)
	if err != nil {
		return false, err
	}
	w := &run.Write
	w.Adopts = e.operation(p.Steps) == servers.OperationAdopt
	for _, s := range e.set.All() {
		step, changes := decide.NetStep(p.Steps, s.Name)
		if !changes {
			continue
		}
		var fields []dryrun.Field
		for _, d := range decide.FieldDifferences(step) {
			fields = append(fields, dryrun.Field{Name: d.Field, Old: d.Observed, New: d.Want})
		}
		if step.Old != nil {
			w.Replaces, fields = true, dryrun.WithMarker(fields, step.Old.UserContext, step.Want.UserContext)
		}
		w.Add(s.Name, fields)
		run.PutSubnet(s.Name, step.Want)
		e.record(s, step.Want, step.To)
		e.set.Mirror.PutLayout(s.Name, step.Want.ID, plannedLayout(step.Want))
	}
	w.Changes = e.changes
	return w.Adopts, blocked(p)
}

// plannedLayout returns the layout that Kea would report after a write. A spec may omit the code and
// the space of an option, by which the layout recognizes the addresses of routers and servers.
func plannedLayout(c kea.SubnetConfig) kea.Layout {
	c.OptionData = slices.Clone(c.OptionData)
	for _, p := range c.Pools {
		c.OptionData = append(c.OptionData, p.OptionData...)
	}
	for i, o := range c.OptionData {
		if d, isStandard := o.Definition(nil); isStandard {
			c.OptionData[i].Code, c.OptionData[i].Space = d.Code, d.Space
		}
	}
	return c.Layout()
}
