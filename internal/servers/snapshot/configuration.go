// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// inspection is the result of reading Kea's configuration.
type inspection struct {
	// due is set from a start or reload of Kea until the configuration has been read.
	due bool
	// subnets is the state of the subnets when the configuration was read.
	subnets subnetsState
	// classes contains the result of classNames when the configuration was read.
	classes []string
	// configuration is nil if it could not be read, and err is the reason.
	configuration *kea.Configuration
	err           error
	// skipped means that the reservations in Kea's memory exceeded the limit of config-get.
	skipped bool
	// timeouts delays config-get after a timeout. Kea keeps building the answer, and serves no client meanwhile.
	timeouts Pacer
}

// limitErr returns err if the configuration exceeds a limit of the provider, and nil otherwise.
func (i *inspection) limitErr() error {
	_, tooLarge := errors.AsType[*kea.LimitError](i.err)
	if tooLarge || memory.IsExceeded(i.err) {
		return i.err
	}
	return nil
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

// classNames returns the client classes if a command can change them, and nil otherwise. It returns an error only if Kea
// does not answer.
func (r *Reader) classNames(ctx context.Context) ([]string, error) {
	if !r.Capabilities().ClassCommands {
		return nil, nil
	}
	names, err := r.client().ClassNames(ctx)
	if _, unreachable := errors.AsType[*kea.UnreachableError](err); unreachable {
		return nil, err
	}
	return names, nil
}

// inspect reads Kea's configuration after each start or reload, and when the subnets or the classes have changed.
// If the configuration cannot be read, package findings reports why.
func (r *Reader) inspect(ctx context.Context, draft *mirror.Snapshot) error {
	if r.substitute != nil {
		return nil
	}
	now, err := r.subnetsStateOf(ctx, draft.Subnets())
	if err != nil {
		return err
	}
	classes, err := r.classNames(ctx)
	if err != nil {
		return err
	}
	isUnchanged := now.equal(r.inspection.subnets) && slices.Equal(classes, r.inspection.classes)
	tooLarge := draft.BytesInKeaMemory() > kea.MaxConfiguration
	fitsAgain := r.inspection.skipped && !tooLarge
	if !r.inspection.due && !fitsAgain && isUnchanged {
		return nil
	}
	r.notify(r.mirror.OutdateLayouts(r.name))
	reloaded := r.inspection.due
	var c kea.Configuration
	if tooLarge {
		err = kea.ErrConfigurationTooLarge
	} else {
		c, err = r.configuration(ctx)
	}
	if _, unreachable := errors.AsType[*kea.UnreachableError](err); unreachable || ctx.Err() != nil {
		return err // The server is down. A later snapshot tries again.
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
	r.inspection.skipped = tooLarge
	r.inspection.subnets = now
	r.inspection.classes = classes
	r.inspection.configuration = nil
	r.inspection.err = KeepIfSameText(r.inspection.err, err)
	if err == nil {
		r.inspection.configuration = &c
	}
	r.addressesUnique.Store(c.AddressesUnique)
	r.hooks.ConfigurationChanged(r.inspection.configuration, reloaded)
	return nil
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

// errConfigurationTimedOut keeps a server Down, because a write without the configuration could harm a machine.
var errConfigurationTimedOut = &kea.UnreachableError{
	Reason: "config-get timed out: check whether Kea is hung or overloaded, raise spec.timeout, or move the reservations to a hosts-database",
}

// checkTimeouts returns an error while config-get must not be repeated.
func (i *inspection) checkTimeouts() error {
	if time.Now().Before(i.timeouts.Next()) {
		return errConfigurationTimedOut
	}
	return nil
}

func (r *Reader) configuration(ctx context.Context) (c kea.Configuration, err error) {
	if err := r.inspection.checkTimeouts(); err != nil {
		return c, err
	}
	began := time.Now()
	if o := r.options(); o.Once {
		withHosts := o.WithoutHooks && r.Lacks(kea.HookHostCmds)
		c, err = r.client().DetailedConfiguration(ctx, withHosts)
	} else {
		c, err = r.client().Configuration(ctx)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		r.inspection.timeouts.Record(time.Since(began))
		return c, errConfigurationTimedOut
	}
	r.inspection.timeouts = Pacer{}
	c.Globals.HasRejectClass = kea.IsAtLeast(r.Capabilities().Version, 3, 2)
	return c, err
}
