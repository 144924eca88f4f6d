// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

func errTooManyToInspect(limit int) error {
	return fmt.Errorf("config-get is skipped because Kea has more than %d reservations in memory, and would pause DHCP to list them", limit)
}

var errTooLargeToInspect = fmt.Errorf("config-get is skipped because Kea has more than %d MiB of reservations in memory, and would pause DHCP to list them",
	kea.MaxConfiguration>>20)

// checkInspectable returns the reason why config-get must not be sent, or nil.
func (r *Reader) checkInspectable(draft *mirror.Snapshot) error {
	if limit := r.options().ConfigurationLimit; draft.Count(kea.TargetMemory) > limit {
		return errTooManyToInspect(limit)
	}
	if draft.BytesInKeaMemory() > kea.MaxConfiguration {
		return errTooLargeToInspect
	}
	return nil
}

// inspection is the result of reading Kea's configuration.
type inspection struct {
	// due is set from a start or reload of Kea until the configuration has been read.
	due bool
	// subnets is the state of the subnets when the configuration was read.
	subnets subnetsState
	// configuration is nil if it could not be read, and err is the reason.
	configuration *kea.Configuration
	err           error
}

// subnetsState is compared between snapshots to detect that Kea's subnets have changed.
type subnetsState struct {
	list []kea.Subnet
	// changed is the result of SubnetsChanged, or "" if Kea does not report it.
	changed string
}

func (s subnetsState) equal(o subnetsState) bool {
	return s.changed == o.changed && slices.Equal(s.list, o.list)
}

// subnetsStateOf returns the state of the listed subnets. It returns an error only if Kea does not
// answer.
func (r *Reader) subnetsStateOf(ctx context.Context, list []kea.Subnet) (subnetsState, error) {
	if len(list) == 0 {
		return subnetsState{}, nil
	}
	changed, err := r.client().SubnetsChanged(ctx, list[0].ID)
	if _, unreachable := errors.AsType[*kea.UnreachableError](err); !unreachable {
		err = nil
	}
	return subnetsState{list, changed}, err
}

// inspect reads Kea's configuration after each start or reload, and when the subnets have changed.
// If the configuration cannot be read, the server gets a warning. If a subnet changes while Kea has
// too many reservations in memory, the previous configuration is kept.
func (r *Reader) inspect(ctx context.Context, draft *mirror.Snapshot) error {
	if r.substitute != nil {
		return nil
	}
	now, err := r.subnetsStateOf(ctx, draft.Subnets())
	if err != nil {
		return err
	}
	if !r.inspection.due && now.equal(r.inspection.subnets) {
		return nil
	}
	r.notify(r.mirror.OutdateLayouts(r.name))
	reloaded := r.inspection.due
	var c kea.Configuration
	err = r.checkInspectable(draft)
	tooManyHosts := err != nil
	if tooManyHosts && !reloaded && r.inspection.configuration != nil {
		r.inspection.subnets = now
		r.inspection.configuration = withSubnets(*r.inspection.configuration, now.list)
		r.hooks.ConfigurationChanged(nil, reloaded)
		return nil
	}
	if !tooManyHosts {
		c, err = r.configuration(ctx)
	}
	if _, unreachable := errors.AsType[*kea.UnreachableError](err); unreachable || ctx.Err() != nil {
		return err // The server is down. The next snapshot tries again.
	}
	if errors.Is(err, kea.ErrOtherDaemon) {
		return err // Probe misses this if the account sees only some commands in list-commands.
	}
	_, malformed := errors.AsType[*kea.MalformedError](err)
	temporary := malformed || memory.IsExceeded(err) // A malformed answer was cut off.
	if temporary && !r.inspection.due {
		return nil // Keep the previous configuration until the next snapshot.
	}
	r.inspection.due = temporary
	r.inspection.subnets = now
	r.inspection.configuration = nil
	r.inspection.err = KeepIfSameText(r.inspection.err, err)
	if err == nil {
		r.inspection.configuration = &c
	}
	r.addressesUnique.Store(c.AddressesUnique)
	r.hooks.ConfigurationChanged(r.inspection.configuration, reloaded)
	return nil
}

// withSubnets returns a copy of c without the subnets that are no longer listed with the same
// prefix.
func withSubnets(c kea.Configuration, list []kea.Subnet) *kea.Configuration {
	known := c.Subnets
	c.Subnets = make(map[uint32]kea.SubnetPolicy, len(list))
	for _, sub := range list {
		if p, ok := known[sub.ID]; ok && p.Prefix.Masked() == sub.Prefix {
			c.Subnets[sub.ID] = p
		}
	}
	return &c
}

// ReadConfiguration reads the configuration unless a Read has got that far. The
// configuration of a server can be checked although the server is unusable. Result contains the configuration or the error.
func (r *Reader) ReadConfiguration(ctx context.Context) {
	if r.inspection.configuration != nil || r.inspection.err != nil {
		return
	}
	c, err := r.configuration(ctx)
	r.inspection.err = err
	if err == nil {
		r.inspection.configuration = &c
	}
}

func (r *Reader) configuration(ctx context.Context) (c kea.Configuration, err error) {
	if o := r.options(); o.Once {
		withHosts := o.WithoutHooks && r.Lacks(kea.HookHostCmds)
		c, err = r.client().DetailedConfiguration(ctx, withHosts)
	} else {
		c, err = r.client().Configuration(ctx)
	}
	c.Globals.HasRejectClass = kea.IsAtLeast(r.Capabilities().Version, 3, 2)
	return c, err
}
