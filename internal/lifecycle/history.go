// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// CreationState records how far creation has progressed, according to the stored object.
type CreationState int

// Creation states, in order of progress.
const (
	// NotCreated means that the resource has no object in Kea.
	NotCreated CreationState = iota
	// MaybeCreated means that the object may exist, although no write is known to have started.
	MaybeCreated
	// CreationStarted means that the external-create-pending annotation has been saved.
	CreationStarted
	// Created means that the object existed when it was last observed.
	Created
)

// restoreTime is the minimum time between creating a resource and restoring it from a backup.
const restoreTime = 10 * time.Minute

// IsRestored reports whether a resource was restored from a backup, in which case its
// external-create-pending annotation is older than the resource.
func IsRestored(r metav1.Object) bool {
	begun := meta.GetExternalCreatePending(r)
	return !begun.IsZero() && r.GetCreationTimestamp().Sub(begun) >= restoreTime
}

// HistoryOf returns the history of a resource in the given creation state.
func HistoryOf(r metav1.Object, state CreationState) ownership.History {
	// A resource from a backup has the external-create-pending annotation of its original.
	copied := state == CreationStarted && meta.GetExternalCreatePending(r).Before(r.GetCreationTimestamp().Time)
	h := ownership.History{New: state < CreationStarted || copied}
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
