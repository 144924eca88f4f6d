// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// BlockedError reports that a subnet cannot be written as things are in Kea. Nothing was written to any server.
type BlockedError struct {
	State   subnet.State
	Message string
}

// Error returns the message.
func (e *BlockedError) Error() string { return e.Message }

// executor applies a desired subnet to a set of servers.
type executor struct {
	set     *servers.Set
	desired subnet.Desired
	// owner is the one that the subnet is marked with.
	owner ownership.Owner
	// changes are notified at the end, when all servers have the subnet.
	changes mirror.Changes
}

func newExecutor(set *servers.Set, desired subnet.Desired) *executor {
	return &executor{set: set, desired: desired, owner: ownership.Owner{Cluster: set.Cluster, Resource: desired.Resource}}
}

// topic is notified when the subnet is to be looked at again.
func (e *executor) topic() mirror.Topic { return mirror.ConfigTopic(e.desired.Prefix) }

// Observe returns the state of a desired subnet. It returns an error if no server can be asked.
func Observe(ctx context.Context, set *servers.Set, desired subnet.Desired) (subnet.Plan, error) {
	e := newExecutor(set, desired)
	views, err := e.views(ctx, false)
	if err != nil {
		return subnet.Plan{}, err
	}
	p := subnet.Decide(views, desired, e.owner)
	for _, on := range p.Servers {
		// An unavailable server gets the subnet when it returns, before it is asked for anything
		// else: its partner may serve by then.
		if s := e.server(on.Name); s != nil && (on.State == subnet.ServerServed || on.State == subnet.ServerUnknown && p.State == subnet.Served) {
			keepSubnet(s, managedSubnet{Config: on.Want, SharedNetwork: p.SharedNetwork}, false)
		}
	}
	return p, nil
}

// Ensure makes the subnet as wanted on all servers that can be asked, one after the other. If one refuses, those before it are
// put back. The error is a *BlockedError if something is in the way. Even after an error, adopted
// reports whether the resource took over an existing subnet.
func Ensure(ctx context.Context, set *servers.Set, desired subnet.Desired) (adopted bool, err error) {
	e := newExecutor(set, desired)
	defer func() { e.notify() }()
	err = changeSubnets(set, func() error {
		views, err := e.views(ctx, true)
		if err != nil {
			return err
		}
		p := subnet.Decide(views, desired, e.owner)
		if p.State != subnet.Served && p.State != subnet.Pending {
			return &BlockedError{State: p.State, Message: kea.Printable(p.Message, kea.MaxMessage)}
		}
		op := e.operation(p.Steps)
		changed, reverted, err := e.execute(ctx, p.Steps)
		e.logChange(op, changed)
		e.logChange(servers.OperationRollBack, reverted)
		adopted = op == servers.OperationAdopt && len(changed) > len(reverted)
		return err
	})
	return adopted, err
}

// notify passes on what has changed. Reservations that wait for the subnet hear of it when all servers have it.
func (e *executor) notify() {
	if all := e.set.All(); len(all) > 0 {
		all[0].Notify(e.changes)
	}
}

// execute takes the steps, in order. It returns the server of each step that succeeded, and of each
// of those steps that was reverted.
func (e *executor) execute(ctx context.Context, steps []subnet.Step) (changed, reverted []string, _ error) {
	for i, step := range steps {
		s := e.server(step.Server)
		if s == nil {
			continue // It has just been taken out of the configuration.
		}
		if kept, ok := keptSubnet(s, step.Want.ID); ok && step.Old != nil && subnet.Same(*step.Old, kept.Config) {
			steps[i].Old = &kept.Config // To put it back, also the content of options that Kea does not return is needed.
		}
		err := e.take(ctx, s, step)
		if err == nil {
			changed = append(changed, s.Name)
			continue
		}
		err = fmt.Errorf("cannot write the subnet to server %s: %w", s.Name, err)
		if servers.IsUnavailable(err) {
			s.EnqueueOnReturn(e.topic())
			return changed, reverted, err
		}
		for j, done := range slices.Backward(steps[:i+1]) {
			if s := e.server(done.Server); s != nil {
				undoErr := e.undo(context.WithoutCancel(ctx), s, done)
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

// take takes a step.
func (e *executor) take(ctx context.Context, s *servers.Server, step subnet.Step) error {
	if err := e.write(ctx, s, step.Old != nil, step.Want); err != nil {
		return err
	}
	if step.From != step.To && step.From != "" {
		if err := s.Client().RemoveFromSharedNetwork(ctx, step.From, step.Want.ID); err != nil && !errors.Is(err, kea.ErrNotFound) {
			return fmt.Errorf("cannot take it out of shared network %s: %w", step.From, err)
		}
	}
	if step.From != step.To && step.To != "" {
		if err := s.Client().AddToSharedNetwork(ctx, step.To, step.Want.ID); err != nil {
			return fmt.Errorf("cannot put it into shared network %s: %w", step.To, err)
		}
	}
	e.record(s, step.Want, step.To)
	return nil
}

// write adds or replaces a subnet. While its lease database is unavailable, Kea executes the
// command but reports a failure, so write reads the subnet back after an error.
func (e *executor) write(ctx context.Context, s *servers.Server, replaces bool, want kea.SubnetConfig) error {
	write := s.Client().AddSubnet
	if replaces {
		write = s.Client().UpdateSubnet
	}
	err := write(ctx, want)
	if err == nil {
		return nil
	}
	has, rerr := s.Client().SubnetConfig(servers.WithReadBack(ctx, err), want.ID)
	switch {
	case rerr == nil && subnet.Same(has, want):
		return nil
	case rerr == nil && !replaces && e.isOwn(has):
		return e.write(ctx, s, true, want) // The server's loop has just restored it as it was.
	}
	return err //nolint:wrapcheck // The caller names the server.
}

// record remembers that a server has a subnet.
func (e *executor) record(s *servers.Server, has kea.SubnetConfig, network string) {
	keepSubnet(s, managedSubnet{Config: has, SharedNetwork: network}, true)
	e.changes.Merge(e.set.Mirror.PutSubnet(s.Name, kea.Subnet{ID: has.ID, Prefix: has.Prefix.Masked(), SharedNetwork: network}, false, e.desired.Cause()))
}

// undo puts a server back to what it had before a step, which may not have been taken.
func (e *executor) undo(ctx context.Context, s *servers.Server, step subnet.Step) error {
	var err error
	if step.Old == nil {
		if has, rerr := s.Client().SubnetConfig(ctx, step.Want.ID); rerr == nil && !e.isOwn(has) {
			return nil // Somebody else has just added it, which is why the resource's was refused.
		}
		err = e.remove(ctx, s, kea.Subnet{ID: step.Want.ID, Prefix: step.Want.Prefix})
	} else if err = e.write(ctx, s, true, *step.Old); err == nil {
		if step.From != step.To {
			if step.To != "" {
				_ = s.Client().RemoveFromSharedNetwork(ctx, step.To, step.Want.ID) // It may not be there yet.
			}
			if step.From != "" {
				_ = s.Client().AddToSharedNetwork(ctx, step.From, step.Want.ID) // It may still be there.
			}
		}
		e.record(s, *step.Old, step.From)
	}
	if err != nil {
		return fmt.Errorf("cannot put server %s back to what it had: %w", s.Name, err)
	}
	return nil
}

// remove deletes a subnet from a server.
func (e *executor) remove(ctx context.Context, s *servers.Server, sub kea.Subnet) error {
	forgetSubnet(s, sub.ID, true)
	err := s.Client().DeleteSubnet(ctx, sub.ID)
	if err != nil && !errors.Is(err, kea.ErrNotFound) {
		if _, rerr := s.Client().SubnetConfig(servers.WithReadBack(ctx, err), sub.ID); !errors.Is(rerr, kea.ErrNotFound) {
			return err //nolint:wrapcheck // The caller names the server.
		}
	}
	e.changes.Merge(e.set.Mirror.PutSubnet(s.Name, sub, true, e.desired.Cause()))
	return nil
}
