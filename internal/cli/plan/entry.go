// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/runner"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
)

// unmarkedAdoption is the warning for an adopted object that gets no ownership marker.
const unmarkedAdoption = "the resource adopts the object without a write, so deleting the resource deletes the object from Kea"

// A reconciled is the result of one reconcile in the dry run.
type reconciled struct {
	// resource has the predicted status.
	resource lifecycle.Resource
	object   lifecycle.Object
	// observed means that the status shows an object in Kea.
	observed bool
	write    dryrun.Write
	outcome  runner.Outcome
	err      error
}

// entry translates the result of a reconcile for the report.
func (r reconciled) entry(ref Reference) Entry {
	e := Entry{Reference: ref, Object: kea.Printable(r.object.String())}
	_, invalid := errors.AsType[*runner.SpecError](r.err)
	_, blocked := errors.AsType[*servers.BlockedError](r.err) // The Ready condition shows the reason.
	switch {
	case errors.Is(r.err, runner.ErrPaused):
		e.Action = Skipped
		e.Reason = string(xpv2.ReasonReconcilePaused)
		e.Message = "the annotation crossplane.io/paused or an empty spec.managementPolicies pauses the resource"
	case invalid:
		e.Action = Blocked
		e.Reason = string(xpv2.ReasonReconcileError)
		e.Message = kea.Printable(r.err.Error())
	case r.err != nil && !blocked:
		e.Action = Unknown
		e.Message = kea.Printable(r.err.Error())
	default:
		r.addWrite(&e)
		r.addReadiness(&e)
		r.addWarnings(&e)
	}
	return e
}

// update adds the result of another reconcile. The writes of earlier reconciles remain part of the plan.
func (e *Entry) update(next Entry) {
	if len(e.Servers) > 0 {
		if e.Action != Blocked && next.Action != Blocked && next.Action != Unknown {
			next.Action = e.Action
			next.Warnings = e.Warnings
		}
		next.Changes = append(e.Changes, next.Changes...)
		next.Servers = slices.Compact(slices.Sorted(slices.Values(append(e.Servers, next.Servers...))))
		if next.Action == Unchanged || next.Action == Waiting {
			next.Action = Change
		}
	}
	*e = next
}

func (r reconciled) addWrite(e *Entry) {
	switch w := r.write; {
	case len(w.Servers) == 0:
		e.Action = Unchanged
	case w.Adopts:
		e.Action = Adopt
	case w.Replaces:
		e.Action = Change
	default:
		e.Action = Create
	}
	e.Servers = r.write.Servers
	e.Changes = r.write.Fields
	for i := range e.Changes {
		f := &e.Changes[i]
		f.Name = kea.Printable(f.Name)
		f.Old = kea.Printable(f.Old)
		f.New = kea.Printable(f.New)
	}
}

// addReadiness adds why the resource would not be Ready, or the remark of a Ready resource.
func (r reconciled) addReadiness(e *Entry) {
	ready := r.resource.GetCondition(xpv2.TypeReady)
	observes := lifecycle.ObserveOnly(r.resource) && ready.Reason != v1alpha1.ReasonNotAllowed
	lacksAddress := ready.Reason == v1alpha1.ReasonAwaitingLease || ready.Reason == v1alpha1.ReasonNoLeaseToPin
	switch {
	case ready.Status == corev1.ConditionTrue:
		if ready.Message != "" {
			e.Warnings = append(e.Warnings, ready.Message)
		}
	case ready.Reason == v1alpha1.ReasonIgnoredByKea:
		e.Warnings = append(e.Warnings, string(ready.Reason)+": "+ready.Message)
	case observes && r.observed:
		if !lacksAddress { // An observed reservation needs no address.
			e.Warnings = append(e.Warnings, string(ready.Reason)+": "+ready.Message)
		}
	case observes && ready.Reason != v1alpha1.ReasonSubnetNotFound:
		e.Action = Blocked
		e.Reason = string(xpv2.ReasonUnavailable)
		e.Message = "Kea does not have this object, and spec.managementPolicies does not allow Create"
	case ready.Reason == v1alpha1.ReasonAwaitingLease:
		e.Reason = string(ready.Reason)
		e.Message = ready.Message
		if e.Action == Unchanged {
			e.Action = Waiting
		}
	default:
		e.Action = Blocked
		e.Reason = string(ready.Reason)
		e.Message = ready.Message
		if ready.Reason == xpv2.ReasonUnavailable && !lifecycle.Allows(r.resource, xpv2.ManagementActionAll) {
			e.Message += fmt.Sprintf("; spec.managementPolicies is %v", r.resource.GetManagementPolicies())
		}
	}
}

func (r reconciled) addWarnings(e *Entry) {
	if c := r.resource.GetCondition(v1alpha1.TypeWarning); c.Status == corev1.ConditionTrue {
		reportedByReady := slices.Contains(e.Warnings, string(v1alpha1.ReasonIgnoredByKea)+": "+c.Message)
		if !reportedByReady {
			e.Warnings = append(e.Warnings, c.Message)
		}
	}
	for _, text := range slices.Concat(r.write.Warnings, r.outcome.Warnings) {
		if !slices.Contains(e.Warnings, kea.Printable(text)) { // The Warning condition also reports lost options.
			e.Warnings = append(e.Warnings, kea.Printable(text))
		}
	}
	if r.outcome.Adopted && e.Action == Unchanged {
		e.Warnings = append(e.Warnings, unmarkedAdoption)
	}
	// A lease matters to the plan only if the write is about to compete with it.
	lease := r.resource.GetCondition(v1alpha1.TypeLeaseConfirmed)
	competing := []xpv2.ConditionReason{
		v1alpha1.ReasonAddressInUse,
		v1alpha1.ReasonAddressDeclined,
		v1alpha1.ReasonOtherLease,
		v1alpha1.ReasonTwoLeases,
	}
	if len(e.Servers) == 0 || !slices.Contains(competing, lease.Reason) {
		return
	}
	isReported := slices.ContainsFunc(e.Warnings, func(warning string) bool { return strings.Contains(lease.Message, warning) })
	if !isReported {
		e.Warnings = append(e.Warnings, lease.Message)
	}
}
