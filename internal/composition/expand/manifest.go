// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"cmp"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kea"
)

// Labels on a KeaReservation that was created for a NetworkConfiguration. Names that are too long
// for a label value are shortened by LabelValue.
const (
	LabelNetworkConfiguration = v1alpha1.Group + "/network-configuration"
	LabelNetworkNamespace     = keasubnet.LabelNetworkNamespace
)

// LabelsOf returns the labels of the KeaReservations that a NetworkConfiguration has in a target.
func LabelsOf(nc *vitistack.NetworkConfiguration, at *Target) map[string]string {
	return map[string]string{
		LabelNetworkConfiguration: LabelValue(nc.Name),
		LabelNetworkNamespace:     LabelValue(at.Network),
	}
}

// Manifest returns the object to create, or to send with server-side apply. It contains only the
// fields that the NetworkConfiguration controller owns. In particular it omits the address, so that
// an address that is pinned later is preserved. Only a new object contains allocate, which changes
// through an AllocationChange, the immutable identifier, and any initial addresses.
func (a Application) Manifest(nc *vitistack.NetworkConfiguration, at *Target) *unstructured.Unstructured {
	// Setting the external name here saves crossplane-runtime a separate write.
	annotations := map[string]string{meta.AnnotationKeyExternalName: cmp.Or(a.ExternalName, a.Identifier.ExternalName())}
	forProvider := map[string]any{"subnet": at.Subnet}
	if a.Identifier.Type == kea.TypeHWAddress {
		forProvider["hwAddress"] = a.MAC.String()
	} else if a.IsNew {
		forProvider["identifier"] = map[string]any{"type": a.Identifier.Type.String(), "value": a.Identifier.Bytes()}
		annotations[AnnotationMACAddress] = a.MAC.String()
	}
	if a.Allocate {
		forProvider["allocate"] = map[string]any{}
		annotations[annotationAllocateFromNetwork] = "true"
	}
	u := &unstructured.Unstructured{Object: map[string]any{
		"spec": map[string]any{
			"providerConfigRef": map[string]any{"kind": at.Config.Kind, "name": at.Config.Name},
			"forProvider":       forProvider,
		},
	}}
	if len(a.Addresses) > 0 {
		_ = unstructured.SetNestedStringSlice(forProvider, a.Addresses, "ipAddresses") // A top-level field cannot fail.
		annotations[keareservation.AnnotationInitialAddresses] = "true"
	}
	u.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind(KindOf(at.Family)))
	u.SetNamespace(nc.Namespace)
	u.SetName(a.Name)
	u.SetLabels(LabelsOf(nc, at))
	u.SetAnnotations(annotations)
	u.SetOwnerReferences([]metav1.OwnerReference{ControllerRef(nc)})
	return u
}

// ControllerRef returns the owner reference from a KeaReservation to its NetworkConfiguration. The
// reference does not block deletion of the owner, so deleting a machine never waits for Kea.
func ControllerRef(nc *vitistack.NetworkConfiguration) metav1.OwnerReference {
	ref := *metav1.NewControllerRef(nc, vitistack.NetworkConfigurationGroupVersionKind)
	ref.BlockOwnerDeletion = new(false)
	return ref
}

// Applied returns the resource as the API server stores it after Manifest is sent, apart from its defaults. stored is
// the existing resource, unless the application is new.
func (a Application) Applied(nc *vitistack.NetworkConfiguration, at *Target, stored Child) (Child, error) {
	if a.IsNew {
		r := NewChild(at.Family)
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(a.Manifest(nc, at).Object, r); err != nil {
			return nil, fmt.Errorf("cannot convert %s %s: %w", KindOf(at.Family), a.Name, err)
		}
		return r, nil
	}
	r := stored.DeepCopyObject().(Child)
	r.SetOwnerReferences([]metav1.OwnerReference{ControllerRef(nc)})
	if AddressesOf(r).Subnet != at.Subnet {
		setSubnet(r, at.Subnet)
		r.SetGeneration(r.GetGeneration() + 1)
	}
	return r, nil
}
