// SPDX-License-Identifier: Apache-2.0

package compose

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// Labels on a KeaReservation that was created for a NetworkConfiguration. Names that are too long
// for a label value are shortened by LabelValue.
const (
	LabelNetworkConfiguration = v1alpha1.Group + "/network-configuration"
	LabelNetworkNamespace     = v1alpha1.Group + "/network-namespace"
)

// LabelsOf returns the labels of the KeaReservations that a NetworkConfiguration has in a target.
func LabelsOf(nc *vitistack.NetworkConfiguration, at *Target) map[string]string {
	return map[string]string{
		LabelNetworkConfiguration: LabelValue(nc.Name),
		LabelNetworkNamespace:     LabelValue(at.Network),
	}
}

// ApplyConfiguration returns a KeaReservation for server-side apply. It contains only the fields
// that the NetworkConfiguration controller owns. In particular it omits ipAddress, so that an address that is pinned
// later is preserved.
func ApplyConfiguration(nc *vitistack.NetworkConfiguration, at *Target, mac kea.Identifier, name string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{
		"spec": map[string]any{
			"providerConfigRef": map[string]any{"kind": at.Config.Kind, "name": at.Config.Name},
			"forProvider":       map[string]any{"subnet": at.Subnet, "hwAddress": mac.String()},
		},
	}}
	u.SetGroupVersionKind(v1alpha1.KeaReservationGroupVersionKind)
	u.SetNamespace(nc.Namespace)
	u.SetName(name)
	u.SetLabels(LabelsOf(nc, at))
	// Setting the external name here saves crossplane-runtime a separate write.
	u.SetAnnotations(map[string]string{meta.AnnotationKeyExternalName: mac.String()})
	u.SetOwnerReferences([]metav1.OwnerReference{ControllerRef(nc)})
	return u
}

// Manifest returns the object to create or apply. Only a new KeaReservation contains allocate;
// later changes of that field are AllocationChanges.
func (a Application) Manifest(nc *vitistack.NetworkConfiguration, at *Target) *unstructured.Unstructured {
	u := ApplyConfiguration(nc, at, a.MAC, a.Name)
	if a.Allocate {
		_ = unstructured.SetNestedMap(u.Object, map[string]any{}, "spec", "forProvider", "allocate") // forProvider is a map.
		meta.AddAnnotations(u, map[string]string{annotationAllocateFromNetwork: "true"})
	}
	return u
}

// ControllerRef returns the owner reference from a KeaReservation to its NetworkConfiguration. The
// reference does not block deletion of the owner, so deleting a machine never waits for Kea.
func ControllerRef(nc *vitistack.NetworkConfiguration) metav1.OwnerReference {
	ref := *metav1.NewControllerRef(nc, vitistack.NetworkConfigurationGroupVersionKind)
	ref.BlockOwnerDeletion = new(false)
	return ref
}
