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
	status := fieldOf(r, "Status").FieldByName("ConditionedStatus").Addr().Interface().(*xpv2.ConditionedStatus)
	if len(messages) == 0 {
		status.Conditions = slices.DeleteFunc(status.Conditions, func(c xpv2.Condition) bool { return c.Type == v1alpha1.TypeWarning })
		return
	}
	status.SetConditions(xpv2.Condition{
		Type: v1alpha1.TypeWarning, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now(), ObservedGeneration: r.GetGeneration(),
		Reason: reason, Message: kea.Printable(strings.Join(messages, "; "), kea.MaxMessage),
	})
}
