// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"bytes"
	"encoding/json"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// An item is a resource to plan, in the form in which the API server would store it.
type item struct {
	kind     lifecycle.Kind
	resource lifecycle.Resource
	entry    *Entry
	// object describes the resource's object in Kea after its last reconcile.
	object lifecycle.Object
	// refusal is the message of the stored Refused condition, which a reconcile overwrites.
	refusal string
	// overridesFile is set if any reconcile had dryrun.Write.OverridesFile.
	overridesFile bool
	// reconciles counts how often the resource has been reconciled.
	reconciles int
	queued     bool
}

func (o Options) newItem(r lifecycle.Resource, source *manifest.Source) *item {
	key := manifest.KeyOf(r)
	ref := Reference{Kind: key.Kind, Namespace: key.Namespace, Name: key.Name, Source: source}
	if c := metav1.GetControllerOfNoCopy(r); c != nil {
		ref.Controller = kea.Printable(c.Kind + " " + c.Name)
	}
	return &item{kind: o.Kinds.Of(r), resource: r, entry: &Entry{Reference: ref}, refusal: storedRefusal(r)}
}

// asCreated fills in the metadata that the API server sets on a new resource.
func asCreated(r lifecycle.Resource, now time.Time) {
	r.SetCreationTimestamp(metav1.NewTime(now))
	r.SetGeneration(1)
}

// asDeleted returns a copy of a resource with the metadata that the API server sets on deletion.
func asDeleted(r lifecycle.Resource, now time.Time) lifecycle.Resource {
	out := r.DeepCopyObject().(lifecycle.Resource)
	out.SetDeletionTimestamp(new(metav1.NewTime(now)))
	out.SetGeneration(r.GetGeneration() + 1)
	return out
}

// A lateInitializer is a kind whose controller sets fields of the spec.
type lateInitializer interface {
	// KeepLateInitialized copies those fields from the stored resource to a manifest that omits them.
	KeepLateInitialized(manifest, stored lifecycle.Resource)
}

// asApplied turns a manifest into the result of applying it to a stored resource. Like kubectl
// apply, it keeps what the provider has added: the status, annotations and the address.
func asApplied(k lifecycle.Kind, r, stored lifecycle.Resource) {
	if l, ok := k.(lateInitializer); ok {
		l.KeepLateInitialized(r, stored)
	}
	lifecycle.ShareStatus(r, stored)
	r.SetGeneration(stored.GetGeneration())
	if !sameSpec(r, stored) {
		r.SetGeneration(stored.GetGeneration() + 1)
	}
	r.SetUID(stored.GetUID())
	r.SetCreationTimestamp(stored.GetCreationTimestamp())
	r.SetDeletionTimestamp(stored.GetDeletionTimestamp())
	r.SetAnnotations(mergedAnnotations(r.GetAnnotations(), stored.GetAnnotations()))
}

// sameSpec compares the specs as JSON, as the API server does. An empty list of classes, which is
// managed, then differs from no list.
func sameSpec(a, b lifecycle.Resource) bool {
	x, _ := json.Marshal(lifecycle.SpecOf(a)) // An API type can always be encoded.
	y, _ := json.Marshal(lifecycle.SpecOf(b))
	return bytes.Equal(x, y)
}

// mergedAnnotations returns the stored annotations with those of a manifest applied. An annotation
// is removed if the previous manifest had it and the new one does not.
func mergedAnnotations(wanted, stored map[string]string) map[string]string {
	var previous metav1.PartialObjectMetadata
	_ = json.Unmarshal([]byte(stored[corev1.LastAppliedConfigAnnotation]), &previous) // The annotation is optional.
	out := map[string]string{}
	for key, value := range stored {
		if _, applied := previous.Annotations[key]; !applied && key != corev1.LastAppliedConfigAnnotation {
			out[key] = value
		}
	}
	maps.Copy(out, wanted)
	return out
}
