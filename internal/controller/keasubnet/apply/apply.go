// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// executor applies a desired subnet to a set of servers.
type executor struct {
	set     *servers.Set
	desired decide.Desired
	// owner is the resource's ownership marker.
	owner ownership.Owner
	// changes are announced at the end, when all servers have the subnet.
	changes mirror.Changes
	journal journal
}

func newExecutor(set *servers.Set, desired decide.Desired) *executor {
	return &executor{set: set, desired: desired, owner: ownership.Owner{Cluster: set.Cluster, Resource: desired.Resource}}
}

// topic enqueues the resources that manage the subnet.
func (e *executor) topic() mirror.Topic { return mirror.ConfigTopic(e.desired.Prefix) }

// plan reads the servers and decides.
func (e *executor) plan(ctx context.Context, source listSource) ([]decide.View, decide.Plan, error) {
	views, err := e.views(ctx, source)
	if err != nil {
		return nil, decide.Plan{}, err
	}
	for i, v := range views {
		if v.Config != nil {
			e.set.Mirror.PutSubnetOwner(v.Server, *v.Config)
		}
		if views[i].Outside, err = e.readOutside(ctx, v, source); err != nil {
			return nil, decide.Plan{}, err
		}
	}
	e.desired.Refusals = e.refusals()
	e.recallMarker()
	p := decide.Decide(views, e.desired, e.owner)
	if !p.NeedsReservations {
		return views, p, nil
	}
	for i := range views {
		if views[i].Reservations, err = e.readReservations(ctx, views[i], p.ID, source); err != nil {
			return nil, decide.Plan{}, err
		}
	}
	return views, decide.Decide(views, e.desired, e.owner), nil
}

// Observe returns the state of a desired subnet. It returns an error if no server is available.
func Observe(ctx context.Context, set *servers.Set, desired decide.Desired) (decide.Plan, error) {
	e := newExecutor(set, desired)
	views, p, err := e.plan(ctx, fromMirror)
	if err == nil {
		e.keep(views, p)
	}
	return p, err
}

// attempts is the number of plans that one call of Apply executes: the spec and its two fallbacks.
const attempts = 3

// Result describes what Apply did. It is valid even after an error.
type Result struct {
	// Adopted is true if the resource took over an existing subnet.
	Adopted bool
	// Changes lists the settings that the adoption changed on each server.
	Changes []kea.Difference
}

// Apply writes the subnet to all available servers, one after the other. If a server refuses it,
// the servers before it are reverted. If the spec is blocked, Apply only restores the last observed
// subnet on servers that lost it, and returns a *servers.BlockedError.
func Apply(ctx context.Context, set *servers.Set, desired decide.Desired) (result Result, err error) {
	e := newExecutor(set, desired)
	if run := set.DryRun; run != nil {
		result.Adopted, err = e.simulate(ctx, run)
		return result, err
	}
	defer func() { e.notify() }()
	err = changeSubnets(set, func() (err error) {
		for range attempts {
			result, err = e.ensure(ctx)
			if !isInvalid(err) {
				break
			}
		}
		return err
	})
	return result, err
}

// ensure makes one plan and executes it.
func (e *executor) ensure(ctx context.Context) (result Result, _ error) {
	views, p, err := e.plan(ctx, fromKea)
	if err != nil {
		return result, err
	}
	if p.Foreign {
		e.recordForeign(views)
	}
	op := e.operation(p.Steps)
	changed, reverted, err := e.execute(ctx, p.Steps)
	e.logJournal(op, e.cause(op, p))
	// A write without a response may have set the marker, and a later reconcile cannot tell that it is new.
	mayHaveSetMarker := len(changed) > len(reverted) || servers.IsUnavailable(err)
	result.Adopted = op == servers.OperationAdopt && mayHaveSetMarker
	if result.Adopted {
		for _, s := range e.set.All() {
			if step, found := decide.NetStep(p.Steps, s.Name); found {
				result.Changes = append(result.Changes, decide.FieldDifferences(step)...)
			}
		}
		// The previous owner must report the takeover, or finish its deletion.
		e.changes.Merge(mirror.Changes{Topics: map[mirror.Topic]string{e.topic(): e.desired.Cause()}})
	}
	if err == nil {
		err = blocked(p)
	}
	return result, err
}

// blocked returns why a plan does not apply the spec, or nil if it does.
func blocked(p decide.Plan) error {
	if p.State == decide.Served || p.State == decide.Pending {
		return nil
	}
	return &servers.BlockedError{State: string(p.State), Message: kea.Printable(p.Message)}
}

// notify announces the changes. Reservations that wait for the subnet are enqueued only now, when
// all servers have it.
func (e *executor) notify() {
	if all := e.set.All(); len(all) > 0 {
		all[0].Notify(e.changes)
	}
}

// execute runs the steps in order. It returns the server of each step that succeeded, and of each
// of those steps that was reverted.
func (e *executor) execute(ctx context.Context, steps []decide.Step) (changed, reverted []string, _ error) {
	planned := slices.Clone(steps) // The log compares with the subnets as Kea returned them.
	for i, step := range steps {
		s := e.server(step.Server)
		if s == nil {
			continue // The server has just been removed from the provider configuration.
		}
		if kept, ok := keptSubnet(s, step.Want.ID); ok && step.Old != nil && decide.Same(*step.Old, kept.Config) {
			steps[i].Old = &kept.Config // A revert needs the content of opaque options.
		}
		cause := e.executeStep(ctx, s, step)
		e.journal.note(writeOf(step), cause)
		if cause == nil {
			changed = append(changed, s.Name)
			continue
		}
		err := fmt.Errorf("cannot write the subnet to server %s: %w", s.Name, cause)
		if servers.IsUnavailable(err) {
			s.EnqueueOnReturn(e.topic())
			return changed, reverted, err
		}
		attempted := steps[:i+1]
		if isInvalid(cause) {
			message := cause.Error() + kea.OptionAdvice(e.set.Family(), cause)
			e.set.Mirror.AddSubnetRefusal(s.Name, e.desired.Prefix, mirror.SubnetRefusal{Want: step.Want, Message: message})
			attempted = steps[:i]
		}
		for j, done := range slices.Backward(attempted) {
			if s := e.server(done.Server); s != nil {
				undoErr := e.undo(context.WithoutCancel(ctx), s, done)
				if undoErr == nil {
					e.journal.noteRollback(planned[j])
				}
				if undoErr == nil && j < i {
					reverted = append(reverted, s.Name)
				}
				err = errors.Join(err, undoErr)
			}
		}
		return changed, reverted, err
	}
	return changed, nil, nil
}

func (e *executor) server(name string) *servers.Server {
	for _, s := range e.set.All() {
		if s.Name == name {
			return s
		}
	}
	return nil
}

// executeStep writes one step to a server, and records the result.
func (e *executor) executeStep(ctx context.Context, s *servers.Server, step decide.Step) (err error) {
	wasOpen := step.Old != nil && !decide.IsClosed(*step.Old)
	opens := !wasOpen && !decide.IsClosed(step.Want)
	if opens && e.desired.Past.HadSubnet() {
		err = restoreWithLeases(ctx, s, []managedSubnet{{Config: step.Want, SharedNetwork: step.To}}, insideExclusively, func(subnets []managedSubnet) error {
			return e.writeStep(ctx, s, step, subnets[0].Config)
		})
	} else {
		err = e.writeStep(ctx, s, step, step.Want)
	}
	if err != nil {
		return err
	}
	if err := e.verifyNarrowing(ctx, s, step); err != nil {
		return err
	}
	e.record(s, step.Want, step.To)
	return nil
}

// writeStep writes a form of the step's subnet, and moves the subnet to the step's shared network.
func (e *executor) writeStep(ctx context.Context, s *servers.Server, step decide.Step, config kea.SubnetConfig) error {
	send := e.update
	if step.Old == nil {
		send = e.add
	}
	if err := send(ctx, s, config); err != nil {
		return err
	}
	done := writeOf(step)
	done.after = &managedSubnet{Config: config, SharedNetwork: step.From}
	e.journal.written = append(e.journal.written, done)
	if step.From != step.To && step.From != "" {
		if err := s.Client().RemoveFromSharedNetwork(ctx, step.From, step.Want.ID); err != nil && !errors.Is(err, kea.ErrNotFound) {
			return fmt.Errorf("cannot remove the subnet from shared network %s: %w", step.From, err)
		}
		done.after.SharedNetwork = ""
	}
	if step.From != step.To && step.To != "" {
		if err := s.Client().AddToSharedNetwork(ctx, step.To, step.Want.ID); err != nil {
			return fmt.Errorf("cannot add the subnet to shared network %s: %w", step.To, err)
		}
	}
	return nil
}

// add adds a subnet. While its lease database is unavailable, Kea executes the command but reports a
// failure, so add reads the subnet back after an error.
func (e *executor) add(ctx context.Context, s *servers.Server, want kea.SubnetConfig) error {
	err := s.Client().AddSubnet(ctx, want)
	if err == nil {
		return nil
	}
	has, readErr := s.Client().SubnetConfig(servers.WithReadBack(ctx, err), want.ID)
	if readErr != nil {
		return err
	}
	if decide.Same(has, want) {
		return nil
	}
	if e.hasOwnMarker(has) {
		return e.update(ctx, s, want) // The server's loop has just restored the previous form.
	}
	return err
}

// update replaces a subnet. Like add, it reads the subnet back after an error.
func (e *executor) update(ctx context.Context, s *servers.Server, want kea.SubnetConfig) error {
	err := s.Client().UpdateSubnet(ctx, want)
	if err == nil {
		return nil
	}
	has, readErr := s.Client().SubnetConfig(servers.WithReadBack(ctx, err), want.ID)
	if readErr == nil && decide.Same(has, want) {
		return nil
	}
	return err
}

// record remembers that a server has a subnet.
func (e *executor) record(s *servers.Server, has kea.SubnetConfig, network string) {
	keepWrittenSubnet(s, managedSubnet{Config: has, SharedNetwork: network})
	e.set.Mirror.PutSubnetOwner(s.Name, has)
	e.changes.Merge(e.set.Mirror.PutSubnet(s.Name, kea.Subnet{
		ID:            has.ID,
		Prefix:        has.Prefix.Masked(),
		SharedNetwork: network,
	}, e.desired.Cause()))
}

// recordForeign adds someone else's subnet to the mirror. Otherwise, the resource would retry the write until the
// next snapshot.
func (e *executor) recordForeign(views []decide.View) {
	for _, v := range views {
		if sub, found := decide.Find(v.Subnets, e.desired); found && v.Unavailable == nil {
			e.changes.Merge(e.set.Mirror.PutSubnet(v.Server, sub, e.desired.Cause()))
		}
	}
}

// undo reverts a step, which may have failed halfway or before it changed anything.
func (e *executor) undo(ctx context.Context, s *servers.Server, step decide.Step) error {
	revert := e.undoUpdate
	if step.Old == nil {
		revert = e.undoAdd
	}
	if err := revert(ctx, s, step); err != nil {
		return fmt.Errorf("cannot revert server %s: %w", s.Name, err)
	}
	return nil
}

func (e *executor) undoAdd(ctx context.Context, s *servers.Server, step decide.Step) error {
	has, err := s.Client().SubnetConfig(ctx, step.Want.ID)
	if err == nil && !e.hasOwnMarker(has) {
		return nil // Kea refused the addition because someone else had just added the subnet.
	}
	return e.remove(ctx, s, kea.Subnet{ID: step.Want.ID, Prefix: step.Want.Prefix.Masked()})
}

func (e *executor) undoUpdate(ctx context.Context, s *servers.Server, step decide.Step) error {
	previous := decide.Restorable(*step.Old, e.desired)
	if err := e.update(ctx, s, previous); err != nil {
		return err
	}
	if step.From != step.To {
		if step.To != "" {
			_ = s.Client().RemoveFromSharedNetwork(ctx, step.To, step.Want.ID) // The subnet may not have joined yet.
		}
		if step.From != "" {
			_ = s.Client().AddToSharedNetwork(ctx, step.From, step.Want.ID) // The subnet may not have left yet.
		}
	}
	e.record(s, previous, step.From)
	return nil
}

// remove deletes a subnet from a server.
func (e *executor) remove(ctx context.Context, s *servers.Server, sub kea.Subnet) error {
	forgetDeletedSubnet(s, sub.ID)
	err := s.Client().DeleteSubnet(ctx, sub.ID)
	if err != nil && !errors.Is(err, kea.ErrNotFound) {
		if _, rerr := s.Client().SubnetConfig(servers.WithReadBack(ctx, err), sub.ID); !errors.Is(rerr, kea.ErrNotFound) {
			return err
		}
	}
	e.changes.Merge(e.set.Mirror.RemoveSubnet(s.Name, sub, e.desired.Cause()))
	return nil
}
