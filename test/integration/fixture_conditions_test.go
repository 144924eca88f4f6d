// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file describes the conditions that tests expect, and waits for them.

// A condition describes an expected condition. An empty Reason matches any reason.
type condition struct {
	Type    xpv2.ConditionType
	Status  corev1.ConditionStatus
	Reason  xpv2.ConditionReason
	Message string // a substring of the message
}

// String omits the parts that match anything.
func (want condition) String() string {
	text := fmt.Sprintf("%s=%s", want.Type, want.Status)
	if want.Reason != "" {
		text += fmt.Sprintf(" (%s)", want.Reason)
	}
	if want.Message != "" {
		text += fmt.Sprintf(" containing %q", want.Message)
	}
	return text
}

// matches reports whether an actual condition has the expected status, reason and message.
func (want condition) matches(got xpv2.Condition) bool {
	if want.Reason != "" && got.Reason != want.Reason {
		return false
	}
	return got.Status == want.Status && strings.Contains(got.Message, want.Message)
}

// A conditionedObject is a resource with Crossplane's conditions.
type conditionedObject interface {
	client.Object
	GetCondition(ct xpv2.ConditionType) xpv2.Condition
}

var (
	isReady   = condition{Type: xpv2.TypeReady, Status: corev1.ConditionTrue}
	isSynced  = condition{Type: xpv2.TypeSynced, Status: corev1.ConditionTrue}
	isHealthy = condition{Type: v1alpha1.TypeHealthy, Status: corev1.ConditionTrue}
)

var isPersisted = condition{Type: v1alpha1.TypePersisted, Status: corev1.ConditionTrue}

var isDHCP6Ready = condition{Type: v1alpha1.TypeDHCP6Ready, Status: corev1.ConditionTrue}

// readyOnAllServers are the conditions of a resource that every server has.
var readyOnAllServers = []condition{isReady, isSynced, {Type: v1alpha1.TypeReplicated, Status: corev1.ConditionTrue}}

// syncedButNotReady returns the conditions of a resource that waits or is blocked without an error:
// Synced=True and Ready=False.
func syncedButNotReady(reason xpv2.ConditionReason, message string) []condition {
	return []condition{isSynced, {Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: reason, Message: message}}
}

// isNotReady expects Ready=False, regardless of Synced.
func isNotReady(reason xpv2.ConditionReason, message string) condition {
	return condition{xpv2.TypeReady, corev1.ConditionFalse, reason, message}
}

// isNotSynced expects Synced=False, as for a resource whose Kea is unreachable.
func isNotSynced(message string) condition {
	return condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: message}
}

// isUnhealthy expects Healthy=False with the reason ServersNotServing.
func isUnhealthy(message string) condition {
	return condition{v1alpha1.TypeHealthy, corev1.ConditionFalse, v1alpha1.ReasonServersNotServing, message}
}

// dhcp6NotReady expects DHCP6Ready=False.
func dhcp6NotReady(reason xpv2.ConditionReason, message string) condition {
	return condition{Type: v1alpha1.TypeDHCP6Ready, Status: corev1.ConditionFalse, Reason: reason, Message: message}
}

// leaseConfirmed expects the condition LeaseConfirmed.
func leaseConfirmed(status corev1.ConditionStatus, reason xpv2.ConditionReason, message string) condition {
	return condition{Type: v1alpha1.TypeLeaseConfirmed, Status: status, Reason: reason, Message: message}
}

// hasWarning expects Warning=True.
func hasWarning(reason xpv2.ConditionReason, message string) condition {
	return condition{Type: v1alpha1.TypeWarning, Status: corev1.ConditionTrue, Reason: reason, Message: message}
}

// awaitConditions waits until an object has the expected conditions for its current generation.
func (fx *fixture) awaitConditions(o conditionedObject, want ...condition) {
	fx.t.Helper()
	var last error
	testenv.Eventually(fx.t, fmt.Sprintf("%s to have %s", o.GetName(), want), func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return errors.Join(last, err)
		}
		last = compareConditions(o, want)
		return last
	})
}

// awaitReason waits for a reason of the Ready condition, regardless of its status.
func (fx *fixture) awaitReason(o conditionedObject, reason xpv2.ConditionReason) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("%s to report %s", o.GetName(), reason), func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return err
		}
		return errorIf(o.GetCondition(xpv2.TypeReady).Reason != reason, formatConditions(o))
	})
}

// hasConditions returns a check of conditions for awaitEachReservation.
func hasConditions(want ...condition) func(*v1alpha1.KeaReservation) error {
	return func(r *v1alpha1.KeaReservation) error { return compareConditions(r, want) }
}

// expectNoWarning fails the test if the resource has a Warning condition.
func expectNoWarning(t *testing.T, o conditionedObject) {
	t.Helper()
	if c := o.GetCondition(v1alpha1.TypeWarning); c.Reason != "" {
		t.Errorf("%s has the warning %s: %s", o.GetName(), c.Reason, c.Message)
	}
}

// compareConditions returns an error for each condition that is unexpected or belongs to an earlier
// generation.
func compareConditions(o conditionedObject, want []condition) error {
	var errs []error
	for _, w := range want {
		c := o.GetCondition(w.Type)
		if !w.matches(c) || c.ObservedGeneration != o.GetGeneration() {
			errs = append(errs, fmt.Errorf("%s is %s %s %q, observed at generation %d of %d",
				w.Type, c.Status, c.Reason, c.Message, c.ObservedGeneration, o.GetGeneration()))
		}
	}
	return errors.Join(errs...)
}

// formatConditions formats the Ready and Synced conditions without their times and generations.
func formatConditions(o conditionedObject) string {
	var b strings.Builder
	for _, ct := range []xpv2.ConditionType{xpv2.TypeReady, xpv2.TypeSynced} {
		if c := o.GetCondition(ct); c.Reason != "" {
			fmt.Fprintf(&b, "  %T %s=%s %s: %s\n", o, ct, c.Status, c.Reason, c.Message)
		}
	}
	return b.String()
}
