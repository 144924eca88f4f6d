// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"encoding/json"
	"maps"
	"net/netip"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// An item is a resource to plan, in the form in which the API server would store it.
type item struct {
	resource lifecycle.Resource
	entry    *Entry
	// claims describes the resource's object in Kea after its last reconcile.
	claims claims
	// addresses are the addresses that a reservation has or asks for.
	addresses []netip.Addr
	// refusal is the message of the stored Refused condition, which a reconcile overwrites.
	refusal string
	// reconciles counts how often the resource has been reconciled.
	reconciles int
	queued     bool
}

func newItem(r lifecycle.Resource, source *manifest.Source) *item {
	key := manifest.KeyOf(r)
	ref := Reference{Kind: key.Kind, Namespace: key.Namespace, Name: key.Name, Source: source}
	if c := metav1.GetControllerOfNoCopy(r); c != nil {
		ref.Controller = printable(c.Kind + " " + c.Name)
	}
	return &item{resource: r, entry: &Entry{Reference: ref}, refusal: storedRefusal(r)}
}

// asCreated fills in the metadata that the API server sets on a new resource.
func asCreated(r lifecycle.Resource, now time.Time) {
	r.SetCreationTimestamp(metav1.NewTime(now))
	r.SetGeneration(1)
}

// asApplied turns a manifest into the result of applying it to a stored resource. Like kubectl
// apply, it keeps what the provider has added: the status, annotations and the address.
func asApplied(r, stored lifecycle.Resource) {
	var sameSpec bool
	switch r := r.(type) {
	case *v1alpha1.KeaReservation:
		s := stored.(*v1alpha1.KeaReservation)
		if r.Spec.ForProvider.IPAddress == "" {
			r.Spec.ForProvider.IPAddress = s.Spec.ForProvider.IPAddress
		}
		r.Status, sameSpec = s.Status, equality.Semantic.DeepEqual(r.Spec, s.Spec) && managesSameLists(r, s)
	case *v1alpha1.KeaReservation6:
		s := stored.(*v1alpha1.KeaReservation6)
		if r.Spec.ForProvider.IPAddresses == nil {
			r.Spec.ForProvider.IPAddresses = s.Spec.ForProvider.IPAddresses
		}
		r.Status, sameSpec = s.Status, equality.Semantic.DeepEqual(r.Spec, s.Spec) && managesSameLists(r, s)
	case *v1alpha1.KeaSubnet:
		s := stored.(*v1alpha1.KeaSubnet)
		r.Status, sameSpec = s.Status, equality.Semantic.DeepEqual(r.Spec, s.Spec)
	}
	r.SetGeneration(stored.GetGeneration())
	if !sameSpec {
		r.SetGeneration(stored.GetGeneration() + 1)
	}
	r.SetUID(stored.GetUID())
	r.SetCreationTimestamp(stored.GetCreationTimestamp())
	r.SetDeletionTimestamp(stored.GetDeletionTimestamp())
	r.SetAnnotations(mergedAnnotations(r.GetAnnotations(), stored.GetAnnotations()))
}

// managesSameLists distinguishes an empty list of classes, which is managed, from no list. DeepEqual
// ignores that difference.
func managesSameLists(a, b lifecycle.Resource) bool {
	return (convert.SpecOf(a).ClientClasses == nil) == (convert.SpecOf(b).ClientClasses == nil)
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
