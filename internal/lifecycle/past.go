// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// CommonPast is the part of a resource's past that all kinds have. Each kind derives it from the stored object.
type CommonPast struct {
	// Management is status.atProvider.management. For a status of version 0.6 or earlier, it is Managed if
	// the conditions prove that, and otherwise empty.
	Management v1alpha1.Management
	// Existed means that Kea had the object at the last observation.
	Existed bool
	// WriteStarted means that a write to Kea is known to have started for the resource.
	WriteStarted bool
	// Blocked means that the last observation found an obstacle that the provider cannot remove. Denied means
	// that spec.access was that obstacle.
	Blocked, Denied bool
	// Waiting means that the obstacle is only a lease, a subnet or a server that is still missing.
	Waiting bool
	// AlreadyExists means that the obstacle is an unmarked object that the resource has not asked to adopt.
	AlreadyExists bool
}

// IsNew reports whether the resource is not known to have observed or written an object.
func (p CommonPast) IsNew() bool { return !p.Existed && !p.WriteStarted }

// NeverAllowed reports whether spec.access has kept the resource from having an object in Kea.
func (p CommonPast) NeverAllowed() bool { return p.Denied && !p.Existed }

// WasPaused reports whether crossplane-runtime skipped the last reconcile because the resource was paused.
func WasPaused(r Resource) bool {
	return r.GetCondition(xpv2.TypeSynced).Reason == xpv2.ReasonReconcilePaused
}

// IsUnobserved reports whether Ready is missing, or only explains why Kea could not be read. Every observation
// sets Replicated.
func IsUnobserved(r resource.Conditioned) bool {
	if r.GetCondition(v1alpha1.TypeReplicated).Reason != "" {
		return false
	}
	reason := r.GetCondition(xpv2.TypeReady).Reason
	return reason == "" || reason == xpv2.ReasonReconcileError || connection.IsReason(reason)
}

// ObservedReady returns the Ready condition, or the zero value if the resource was never observed.
func ObservedReady(r resource.Conditioned) xpv2.Condition {
	if IsUnobserved(r) {
		return xpv2.Condition{}
	}
	return r.GetCondition(xpv2.TypeReady)
}

// SpecChanged reports whether the spec has changed since the last observation. The management policies are
// part of the spec, so the status may then describe an object that the resource has only observed.
func SpecChanged(r Resource) bool {
	generation := r.GetGeneration()
	if meta.WasDeleted(r) {
		generation-- // The API server increments the generation when it sets the deletion timestamp.
	}
	return r.GetCondition(v1alpha1.TypeReplicated).ObservedGeneration < generation
}

// restoreTime is the minimum time between creating a resource and restoring it from a backup.
const restoreTime = 10 * time.Minute

// IsRestored reports whether a resource was restored from a backup, in which case its
// external-create-pending annotation is older than the resource.
func IsRestored(r metav1.Object) bool {
	begun := meta.GetExternalCreatePending(r)
	return !begun.IsZero() && r.GetCreationTimestamp().Sub(begun) >= restoreTime
}

// HistoryOf returns the history of a resource's fields.
func HistoryOf(r metav1.Object, past CommonPast) ownership.History {
	// A resource from a backup has the external-create-pending annotation of its original.
	copied := !past.Existed && meta.GetExternalCreatePending(r).Before(r.GetCreationTimestamp().Time)
	h := ownership.History{New: past.IsNew() || copied}
	if list, annotated := r.GetAnnotations()[v1alpha1.AnnotationKeyRetainedFields]; list != "" {
		h.Retained = strings.Split(list, ",")
	} else if annotated {
		h.New = false // See AssumeOwnMarker.
	}
	return h
}

// AssumeOwnMarker gives a resource without a status the history of the resource that wrote the marker.
func AssumeOwnMarker(r metav1.Object) {
	meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyRetainedFields: ""})
}

// SetRetained records History.Retained. Call it in Observe, so that the finalizer's patch saves the
// list before a write replaces the marker that it came from.
func SetRetained(r metav1.Object, fields []string) {
	if len(fields) == 0 {
		meta.RemoveAnnotations(r, v1alpha1.AnnotationKeyRetainedFields)
		return
	}
	meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyRetainedFields: strings.Join(fields, ",")})
}
