// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"slices"
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// SetWarnings sets the Warning condition to a kind's messages, followed by the warnings that apply to
// every kind. Without a warning, the condition is absent rather than False, so that a healthy resource
// needs no status write for it.
func SetWarnings(r Resource, reason xpv2.ConditionReason, messages []string) {
	if r.GetWriteConnectionSecretToReference() != nil {
		if len(messages) == 0 {
			reason = v1alpha1.ReasonNoConnectionDetails
		}
		messages = append(slices.Clip(messages), "this kind has no connection details, so no Secret is written: remove spec.writeConnectionSecretToRef")
	}
	if len(messages) == 0 {
		RemoveCondition(r, v1alpha1.TypeWarning)
		return
	}
	r.SetConditions(xpv2.Condition{
		Type:               v1alpha1.TypeWarning,
		Status:             corev1.ConditionTrue,
		LastTransitionTime: metav1.Now(),
		ObservedGeneration: r.GetGeneration(),
		Reason:             reason,
		Message:            kea.Printable(strings.Join(messages, "; ")),
	})
}

// Unavailable returns a Ready=False condition. It sanitizes and truncates the message, which can
// contain text from Kea.
func Unavailable(reason, message string) xpv2.Condition {
	c := xpv2.Unavailable()
	c.Reason = xpv2.ConditionReason(reason)
	return c.WithMessage(kea.Printable(message))
}

// Replicated returns the condition that reports whether the object is up to date on every server. outdated
// describes each server on which it is not.
func Replicated(outdated []string) xpv2.Condition {
	c := xpv2.Condition{
		Type:               v1alpha1.TypeReplicated,
		Status:             corev1.ConditionTrue,
		LastTransitionTime: metav1.Now(),
		Reason:             v1alpha1.ReasonOnEveryServer,
	}
	if len(outdated) == 0 {
		return c
	}
	c.Status = corev1.ConditionFalse
	c.Reason = v1alpha1.ReasonServersMissing
	return c.WithMessage(kea.Printable("missing or out of date on " + strings.Join(outdated, "; ")))
}

// NotReplicated returns the Replicated condition of a resource whose spec cannot be applied.
func NotReplicated() xpv2.Condition {
	return xpv2.Condition{
		Type:               v1alpha1.TypeReplicated,
		Status:             corev1.ConditionUnknown,
		LastTransitionTime: metav1.Now(),
		Reason:             v1alpha1.ReasonNotReserved,
	}
}

// SetConditions sets conditions for the current generation of a resource.
func SetConditions(r Resource, conditions ...xpv2.Condition) {
	for _, c := range conditions {
		r.SetConditions(c.WithObservedGeneration(r.GetGeneration()))
	}
}

// RemoveCondition removes a condition if the resource has it.
func RemoveCondition(r Resource, t xpv2.ConditionType) {
	status := ConditionsOf(r)
	status.Conditions = slices.DeleteFunc(status.Conditions, func(c xpv2.Condition) bool { return c.Type == t })
}
