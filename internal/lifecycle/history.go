// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// HistoryOf returns the history of a resource in the given creation state.
func HistoryOf(r Resource, state CreationState) ownership.History {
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
func AssumeOwnMarker(r Resource) {
	meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyRetainedFields: ""})
}

// SetRetained records History.Retained. Call it in Observe, so that the finalizer's patch saves the
// list before a write replaces the marker that it came from.
func SetRetained(r Resource, fields []string) {
	if len(fields) == 0 {
		meta.RemoveAnnotations(r, v1alpha1.AnnotationKeyRetainedFields)
		return
	}
	meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyRetainedFields: strings.Join(fields, ",")})
}
