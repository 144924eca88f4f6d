// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// simulate is ensure for a dry run. It assumes that Kea accepts every step unchanged.
func (e *executor) simulate(ctx context.Context, run *dryrun.Run) (adopted bool, _ error) {
	_, p, err := e.plan(ctx, fromMirror)
	if err != nil {
		return false, err
	}
	w := &run.Write
	w.Adopts = e.operation(p.Steps) == servers.OperationAdopt
	displaced := map[netip.Addr]bool{}
	reassigned := map[netip.Addr]bool{}
	for _, s := range e.set.All() {
		step, changes := decide.NetStep(p.Steps, s.Name)
		if !changes {
			continue
		}
		var fields []dryrun.Field
		for _, d := range decide.FieldDifferences(step) {
			fields = append(fields, dryrun.FieldOf(d))
		}
		if step.Old != nil {
			w.Replaces = true
			fields = dryrun.WithMarker(fields, step.Old.UserContext, step.Want.UserContext)
			if _, marked := ownership.MarkOf(step.Old.UserContext); !marked && !s.Persists() {
				w.OverridesFile = true
			}
			for _, a := range e.dynamicLeases(step) {
				switch {
				case !inPools(step.Want.Pools, a):
					displaced[a] = true
				case step.Reassigns(a):
					reassigned[a] = true
				}
			}
		}
		w.Add(s.Name, fields)
		run.PutSubnet(s.Name, step.Want)
		e.record(s, step.Want, step.To)
		e.set.Mirror.PutLayout(s.Name, step.Want.ID, plannedLayout(step.Want))
	}
	if len(displaced) > 0 {
		w.Warnings = append(w.Warnings, fmt.Sprintf("%s must move to another address, because the pools no longer contain the leased address: "+
			"keep the addresses in a pool, or reserve them", findings.Count(len(displaced), "client")))
	}
	if len(reassigned) > 0 {
		w.Warnings = append(w.Warnings, fmt.Sprintf("%s may have to move to another address, because the leased address may now belong to another load-balancing server: "+
			"reserve the addresses that must not change", findings.Count(len(reassigned), "client")))
	}
	for _, on := range p.LeftOut {
		w.Warnings = append(w.Warnings, on.Name+": "+on.Message)
	}
	w.Changes = e.changes
	return w.Adopts, blocked(p)
}

// dynamicLeases returns the leased addresses in the pools before a step, unless they are reserved.
func (e *executor) dynamicLeases(step decide.Step) (out []netip.Addr) {
	if !step.ChangesPools() {
		return nil
	}
	content := e.set.Mirror.Content(step.Server, step.Old.ID, time.Now())
	reserved := map[netip.Addr]bool{}
	for _, h := range content.Hosts {
		for _, a := range h.Addresses {
			reserved[a] = true
		}
	}
	for _, l := range content.Leases {
		if inPools(step.Old.Pools, l.IPAddress) && !reserved[l.IPAddress] {
			out = append(out, l.IPAddress)
		}
	}
	return out
}

func inPools(pools []kea.PoolConfig, a netip.Addr) bool {
	return slices.ContainsFunc(pools, func(p kea.PoolConfig) bool { return p.Range.Contains(a) })
}

// simulateDeletion is Delete for a dry run. It returns a *servers.BlockedError for a subnet that is in use.
func (e *executor) simulateDeletion(ctx context.Context, w *dryrun.Write, confirmed bool) error {
	own, _, _, err := e.owned(ctx)
	if err != nil {
		return err
	}
	left := e.knownLeftovers(own)
	if inUse, ok := errors.AsType[*InUseError](left.check(e.desired.Prefix, e.owner, confirmed)); ok {
		return &servers.BlockedError{Message: inUse.obstacle + ": keep the manifest until the subnet is empty"}
	}
	for _, o := range own {
		w.Add(o.server.Name, nil)
		e.set.Mirror.RemoveSubnet(o.server.Name, o.subnet, "")
	}
	return nil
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
			c.OptionData[i].Code = d.Code
			c.OptionData[i].Space = d.Space
		}
	}
	return c.Layout()
}
