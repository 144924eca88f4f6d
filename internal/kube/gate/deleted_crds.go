// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"fmt"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/kube"
)

// An Installation describes the current CRD with a name.
type Installation struct {
	// Deleted means that the CRD is terminating or missing.
	Deleted bool
	Created time.Time
}

// Predates reports whether the CRD has existed without interruption since a time. Kubernetes records times in
// seconds, and the CRD predates the second of its creation.
func (i Installation) Predates(t time.Time) bool {
	return !i.Deleted && !t.Before(i.Created)
}

// InstallationOf asks the API server about a CRD. Watches are not ordered with each other, so the deletion of a
// resource can reach the provider before the earlier deletion of a CRD.
func (g *Gate) InstallationOf(ctx context.Context, crd schema.GroupResource) (Installation, error) {
	// The API server's cache is recent enough, because it also triggers the deletion of a CRD's resources.
	kind := extv1.SchemeGroupVersion.WithKind("CustomResourceDefinition")
	stored, found, err := kube.ReadMetadata(ctx, g.clients.apiServer, kind, client.ObjectKey{Name: crd.String()})
	if err != nil {
		return Installation{}, fmt.Errorf("cannot check whether CustomResourceDefinition %s was deleted: %w", crd, err)
	}
	if !found {
		return Installation{Deleted: true}, nil
	}
	return Installation{Deleted: stored.DeletionTimestamp != nil, Created: stored.CreationTimestamp.Time}, nil
}

// IsTerminating reports whether the gate has seen that a CRD is being deleted. Call it only after a part that
// requires the CRD has started.
func (g *Gate) IsTerminating(crd CRD) bool {
	installed := g.crds.installed(crd)
	return installed != nil && installed.DeletionTimestamp != nil
}

// OnTerminating calls a function each time that IsTerminating becomes true. It blocks until ctx is canceled.
func (g *Gate) OnTerminating(ctx context.Context, crd CRD, notify func()) {
	wasTerminating := false
	for ctx.Err() == nil {
		changed := g.changes()
		isTerminating := g.IsTerminating(crd)
		if isTerminating && !wasTerminating {
			notify()
		}
		wasTerminating = isTerminating
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
}

// ownerCRDs contains the CRDs of the kinds for which the provider generates resources. Discovery cannot map a kind
// to a CRD that was deleted.
var ownerCRDs = map[schema.GroupKind]schema.GroupResource{
	{Group: "vitistack.io", Kind: "NetworkConfiguration"}: {Group: "vitistack.io", Resource: "networkconfigurations"},
	{Group: "vitistack.io", Kind: "NetworkNamespace"}:     {Group: "vitistack.io", Resource: "networknamespaces"},
}

// CRDOfOwner returns the CRD of an owner, or false if the provider generates no resources for the owner's kind.
func CRDOfOwner(owner *metav1.OwnerReference) (schema.GroupResource, bool) {
	if owner == nil {
		return schema.GroupResource{}, false
	}
	crd, found := ownerCRDs[schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind()]
	return crd, found
}
