// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// ErrPaused is returned for a resource that the provider does not reconcile.
var ErrPaused = errors.New("reconciliation is paused")

// SpecError reports that the reconciler rejects a resource before it reads Kea.
type SpecError struct{ Err error }

// Error returns the text of the error.
func (e *SpecError) Error() string { return e.Err.Error() }

// An Outcome is the result of ReconcileOnce, in addition to the resource's status.
type Outcome struct {
	// Adopted is true if the resource took over an object in Kea.
	Adopted bool
	// Warnings are the messages of the warning events.
	Warnings []string
}

// ReconcileOnce calls a kind's external client in the same order as the managed reconciler, but
// without an API server: the results stay in mg. It writes to Kea unless
// the set has a DryRun. policiesEnabled is Options.ManagementPolicies.
func ReconcileOnce(ctx context.Context, k lifecycle.ControllerKind, all lifecycle.Finder, mg lifecycle.Resource, set *servers.Set, grant ownership.Grant, policiesEnabled bool) (out Outcome, _ error) {
	if isPaused(mg, policiesEnabled) {
		return out, ErrPaused
	}
	policy := policyOf(mg, policiesEnabled)
	if policy.Validate() != nil { // Its message lists the policies in random order.
		return out, &SpecError{unsupportedPolicies(mg.GetManagementPolicies(), policiesEnabled)}
	}
	if err := lifecycle.SetExternalName(k, mg); err != nil && !meta.WasDeleted(mg) {
		return out, &SpecError{err}
	}
	scope := lifecycle.Scope{
		Servers:     set,
		Grant:       grant,
		CheckNew:    func() error { return nil },
		Admits:      func(lifecycle.Resource) bool { return true },
		MayUse:      func(lifecycle.Resource, netip.Prefix) bool { return true },
		MayTakeOver: func(lifecycle.Resource, netip.Prefix) bool { return true },
	}
	open := func(context.Context, lifecycle.Resource) (lifecycle.Scope, error) { return scope, nil }
	sets := connection.SetsOf(connection.RefOf(mg), set)
	external, err := k.Connect(ctx, lifecycle.Env{Sets: sets, All: all, OpenScope: open, Recorder: outcomeRecorder{&out}}, mg)
	if err != nil {
		return out, &SpecError{err}
	}
	o, err := external.Observe(ctx, mg)
	if err == nil {
		switch creates, updates := nextWrite(o, policy); {
		case meta.WasDeleted(mg):
			if o.ResourceExists && policy.ShouldDelete() {
				_, err = external.Delete(ctx, mg)
			}
		case creates:
			_, err = external.Create(ctx, mg)
		case updates:
			_, err = external.Update(ctx, mg)
		}
	}
	return out, errors.Join(err, external.Disconnect(ctx))
}

// resolvers caches the few combinations of management policies, because each new resolver allocates
// a table of all supported combinations.
var resolvers sync.Map

func policyOf(r lifecycle.Resource, enabled bool) managed.ManagementPoliciesChecker {
	// Without order and duplicates, the CRD allows only a few keys.
	sorted := slices.Sorted(slices.Values(r.GetManagementPolicies()))
	key := fmt.Sprint(enabled, slices.Compact(sorted))
	policy, cached := resolvers.Load(key)
	if !cached {
		policy, _ = resolvers.LoadOrStore(key, managed.NewManagementPoliciesResolver(enabled, r.GetManagementPolicies()))
	}
	return policy.(managed.ManagementPoliciesChecker)
}

// isPaused reports whether the managed reconciler treats a resource as paused.
func isPaused(r lifecycle.Resource, policiesEnabled bool) bool {
	return meta.IsPaused(r) || policyOf(r, policiesEnabled).IsPaused()
}

func unsupportedPolicies(policies xpv2.ManagementPolicies, enabled bool) error {
	if !enabled {
		return fmt.Errorf("spec.managementPolicies is %v, but management policies are disabled: remove the field, or set --enable-management-policies", policies)
	}
	return fmt.Errorf(`crossplane-runtime does not support spec.managementPolicies %v: use another combination, such as ["*"] or ["Observe"]`, policies)
}

// outcomeRecorder collects the events of one reconcile.
type outcomeRecorder struct{ *Outcome }

// Event implements event.Recorder.
func (r outcomeRecorder) Event(_ runtime.Object, e event.Event) {
	if e.Reason == lifecycle.ReasonAdopted {
		r.Adopted = true
	} else if e.Type == event.TypeWarning {
		r.Warnings = append(r.Warnings, e.Message)
	}
}

// WithAnnotations implements event.Recorder.
func (r outcomeRecorder) WithAnnotations(...string) event.Recorder { return r }
