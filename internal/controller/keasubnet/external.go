// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"context"
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/subnet"
	"github.com/vitistack/provider-kea/internal/subnet/apply"
)

// connector creates the external client of a KeaSubnet.
type connector struct {
	openScope lifecycle.ScopeOpener
	recorder  event.Recorder
	subnets   *lifecycle.Lister[*v1alpha1.KeaSubnet]
}

// Connect returns a client for the Kea servers of the resource's ProviderConfig.
func (c *connector) Connect(ctx context.Context, mg *v1alpha1.KeaSubnet) (managed.TypedExternalClient[*v1alpha1.KeaSubnet], error) {
	if meta.WasDeleted(mg) && creationStateOf(mg) == lifecycle.NotCreated {
		return lifecycle.NothingToDelete[*v1alpha1.KeaSubnet](), nil
	}
	desired, err := desiredOf(mg)
	if err != nil {
		return nil, err
	}
	scope, err := c.openScope(ctx, mg)
	if err != nil {
		return nil, err
	}
	desired.Grant, desired.LastInherited = scope.Grant, mg.Status.AtProvider.InheritedFields
	for _, text := range mg.Status.AtProvider.OverlappingSubnets {
		if prefix, err := netip.ParsePrefix(text); err == nil {
			desired.LastOverlaps = append(desired.LastOverlaps, prefix)
		}
	}
	desired.IsGone = func(name string) bool {
		rivals := c.subnets.With(mirror.PrefixTopic(desired.Prefix))
		return !slices.ContainsFunc(rivals, func(s *v1alpha1.KeaSubnet) bool { return lifecycle.Name(s) == name })
	}
	return &external{scope: scope, desired: desired, recorder: c.recorder}, nil
}

// external manages one subnet in Kea during one reconcile.
type external struct {
	scope    lifecycle.Scope
	desired  subnet.Desired
	recorder event.Recorder
}

// Observe compares the subnet in Kea with the spec. A blocked subnet is reported as existing and up
// to date, with the reason in the Ready condition, unless only a retry can end its state.
func (e *external) Observe(ctx context.Context, mg *v1alpha1.KeaSubnet) (managed.ExternalObservation, error) {
	if meta.WasDeleted(mg) {
		return managed.ExternalObservation{ResourceExists: apply.Remains(ctx, e.scope.Servers, e.desired)}, nil
	}
	p, err := e.plan(ctx, mg)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	missing := p.Observed == nil && p.State == subnet.Pending
	if missing {
		if err := e.scope.CheckNew(); err != nil {
			return managed.ExternalObservation{}, err
		}
	}
	action := xpv2.ManagementActionUpdate
	if p.Observed == nil {
		action = xpv2.ManagementActionCreate
	}
	needsWrite := p.State == subnet.Pending || subnet.InfoOf(p.State).Retried
	// An empty list of policies gets here only if management policies are disabled.
	if needsWrite && (lifecycle.Allows(mg, action) || len(mg.GetManagementPolicies()) == 0) {
		// Create or Update sets the status.
		return managed.ExternalObservation{ResourceExists: p.Observed != nil, Diff: p.Difference()}, nil
	}
	e.setStatus(mg, p)
	return managed.ExternalObservation{ResourceExists: !missing, ResourceUpToDate: true}, nil
}

// Create adds the subnet to every server.
func (e *external) Create(ctx context.Context, mg *v1alpha1.KeaSubnet) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, e.ensure(ctx, mg)
}

// Update adopts or corrects the subnet, and adds it to the servers that lack it.
func (e *external) Update(ctx context.Context, mg *v1alpha1.KeaSubnet) (managed.ExternalUpdate, error) {
	return managed.ExternalUpdate{}, e.ensure(ctx, mg)
}

// Delete removes the subnet from every server. It fails while the subnet is in use.
func (e *external) Delete(ctx context.Context, mg *v1alpha1.KeaSubnet) (managed.ExternalDelete, error) {
	confirmed := isTrue(mg, v1alpha1.AnnotationKeyConfirmRemovals)
	return managed.ExternalDelete{}, apply.Release(ctx, e.scope.Servers, e.desired, confirmed)
}

// Disconnect closes the scope. The connections to Kea are shared and stay open.
func (e *external) Disconnect(context.Context) error {
	e.scope.Close()
	return nil
}

// plan reads the subnet from Kea, unless the resource may not use the prefix.
func (e *external) plan(ctx context.Context, mg *v1alpha1.KeaSubnet) (subnet.Plan, error) {
	if _, allowed := e.desired.Grant.Allows(e.desired.Prefix); !allowed {
		return subnet.Decide(nil, e.desired, ownership.Owner{}), nil
	}
	p, err := apply.Observe(ctx, e.scope.Servers, e.desired)
	if err == nil && !lifecycle.Allows(mg, xpv2.ManagementActionCreate) {
		apply.Forget(e.scope.Servers, e.desired) // Restoring the subnet after a restart would create it.
	}
	return p, err
}

// ensure writes the subnet and reads it back into the status, even if the write fails.
func (e *external) ensure(ctx context.Context, mg *v1alpha1.KeaSubnet) error {
	adopted, err := apply.Ensure(ctx, e.scope.Servers, e.desired)
	if adopted {
		e.recorder.Event(mg, lifecycle.Adopted(mg, "subnet"))
	}
	if p, readErr := apply.Observe(ctx, e.scope.Servers, e.desired); readErr == nil {
		e.setStatus(mg, p)
	}
	return err
}

func (e *external) setStatus(mg *v1alpha1.KeaSubnet, p subnet.Plan) {
	setStatus(mg, p, p.Observed != nil && apply.IsSaved(e.scope.Servers, p.ID))
}
