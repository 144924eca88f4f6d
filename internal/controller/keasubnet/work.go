// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/subnet"
	"github.com/vitistack/provider-kea/internal/subnet/apply"
)

// work is what one reconcile does about one KeaSubnet.
type work struct {
	scope   lifecycle.Scope
	mg      *v1alpha1.KeaSubnet
	desired subnet.Desired
}

// open is for lifecycle.Kind.
func open(mg *v1alpha1.KeaSubnet, scope lifecycle.Scope, all *lifecycle.Lister[*v1alpha1.KeaSubnet]) (lifecycle.Work, error) {
	desired, err := desiredOf(mg)
	if err != nil {
		return nil, err
	}
	desired.Grant = scope.Grant
	desired.IsGone = func(resource string) bool {
		return !slices.ContainsFunc(all.With(mirror.PrefixTopic(desired.Prefix)), func(s *v1alpha1.KeaSubnet) bool { return lifecycle.Name(s) == resource })
	}
	if !meta.WasDeleted(mg) {
		meta.SetExternalName(mg, desired.Prefix.String())
	}
	return &work{scope, mg, desired}, nil
}

// Observe implements lifecycle.Work.
func (w *work) Observe(ctx context.Context) (lifecycle.Observation, error) {
	var p subnet.Plan
	if _, allowed := w.desired.Grant.Allows(w.desired.Prefix); !allowed {
		p = subnet.Decide(nil, w.desired, ownership.Owner{})
	} else {
		var err error
		if p, err = apply.Observe(ctx, w.scope.Servers, w.desired); err != nil {
			return lifecycle.Observation{}, err //nolint:wrapcheck // The shell does.
		}
		if !lifecycle.Allows(w.mg, xpv2.ManagementActionCreate) {
			apply.Forget(w.scope.Servers, w.desired) // To restore it is to create it.
		}
	}
	there := p.Observed != nil
	if !there && p.State == subnet.Pending {
		if err := w.scope.CheckNew(); err != nil {
			return lifecycle.Observation{}, err
		}
	}
	out := lifecycle.Observation{Absent: !there && p.State == subnet.Pending, Denied: p.State == subnet.NotAllowed && !there, Difference: p.Difference()}
	needed := xpv2.ManagementActionUpdate
	if p.State == subnet.Pending || subnet.InfoOf(p.State).Retried {
		out.Step = lifecycle.Update
		if !there {
			out.Step, needed = lifecycle.Create, xpv2.ManagementActionCreate
		}
	}
	if out.Step == lifecycle.Nothing || !lifecycle.Allows(w.mg, needed) {
		setStatus(w.mg, p, w.isSaved(p)) // It is set after the step otherwise.
	}
	return out, nil
}

// isSaved reports whether Kea keeps the subnet over a restart.
func (w *work) isSaved(p subnet.Plan) bool {
	return p.Observed != nil && apply.IsSaved(w.scope.Servers, p.ID)
}

// Apply implements lifecycle.Work.
func (w *work) Apply(ctx context.Context) (lifecycle.Applied, error) {
	err := apply.Ensure(ctx, w.scope.Servers, w.desired)
	if p, oerr := apply.Observe(ctx, w.scope.Servers, w.desired); oerr == nil {
		setStatus(w.mg, p, w.isSaved(p))
	}
	return lifecycle.Applied{}, err //nolint:wrapcheck // The shell does.
}

// Release implements lifecycle.Work.
func (w *work) Release(ctx context.Context) (lifecycle.Released, error) {
	removed, err := apply.Release(ctx, w.scope.Servers, w.desired, isTrue(w.mg, v1alpha1.AnnotationKeyConfirmRemovals))
	if removed {
		return lifecycle.Removed, err //nolint:wrapcheck // The shell does.
	}
	return lifecycle.Absent, err //nolint:wrapcheck // The shell does.
}
