// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/servers/audit"
)

// GenerationOf returns the generation of a stored resource, for the log of changes in Kea.
func GenerationOf(r Resource, past CommonPast) audit.Generation {
	replicated := r.GetCondition(v1alpha1.TypeReplicated)
	observed := r.GetObservedGeneration()
	if observed == 0 { // The status is from a release without the field.
		observed = replicated.ObservedGeneration
	}
	g := audit.Generation{Number: r.GetGeneration(), Progress: audit.Applied}
	switch {
	case meta.WasDeleted(r):
		// The deletion has incremented the generation, but has not changed the spec.
	case observed != g.Number, past.Denied:
		g.Progress = audit.New
	case past.Blocked, replicated.Status == corev1.ConditionUnknown: // See NotReplicated.
		g.Progress = audit.Blocked
	case !past.Existed:
		g.Progress = audit.New
	}
	return g
}
