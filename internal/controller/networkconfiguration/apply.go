// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/gate"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// Labels of a KeaReservation that was made for a NetworkConfiguration. A name
// that is too long for a label's value is shortened, see labelValue.
const (
	labelNetworkConfiguration = v1alpha1.Group + "/network-configuration"
	labelNetworkNamespace     = v1alpha1.Group + "/network-namespace"
)

// hashLength is in hexadecimal digits: 64 bits are enough for the names of a cluster.
const hashLength = 16

// moreLength is in hexadecimal digits: a device has few KeaReservations.
const moreLength = 8

// A device is a network interface with its hardware address in canonical form.
type device struct {
	name string // of the interface, for messages
	mac  kea.Identifier
	err  error // why mac is empty; nil if the interface names none
}

// devicesOf returns a device for each interface, in their order.
func devicesOf(nc *vitistack.NetworkConfiguration) []device {
	out := make([]device, len(nc.Spec.NetworkInterfaces))
	for i := range nc.Spec.NetworkInterfaces {
		in := &nc.Spec.NetworkInterfaces[i]
		out[i].name = in.Name
		out[i].mac, out[i].err = macOf(in)
	}
	return out
}

// macsOf returns the hardware addresses that a NetworkConfiguration names, each
// once.
func macsOf(nc *vitistack.NetworkConfiguration) []kea.Identifier {
	var out []kea.Identifier
	for i := range nc.Spec.NetworkInterfaces {
		mac, err := macOf(&nc.Spec.NetworkInterfaces[i])
		if err == nil && !mac.IsZero() && !slices.Contains(out, mac) {
			out = append(out, mac)
		}
	}
	return out
}

// noneYet is the address that virtualisation reports until an interface has one.
const noneYet = "00:00:00:00:00:00"

// macOf returns the hardware address of an interface; "" if it has none yet.
func macOf(in *crds.NetworkConfigurationInterface) (kea.Identifier, error) {
	if strings.TrimSpace(in.MacAddress) == "" {
		return kea.Identifier{}, nil
	}
	mac, err := kea.ParseHWAddress(in.MacAddress)
	switch {
	case err != nil:
		return kea.Identifier{}, err
	case mac == kea.HWAddress(noneYet):
		return kea.Identifier{}, nil
	case mac.IsGroup():
		return kea.Identifier{}, fmt.Errorf("cannot use %s: it is the address of a group of devices, and no device has it", mac)
	}
	return mac, nil
}

// reservationName returns the name of a device's KeaReservation. It is the same in
// every reconcile, so that one that is not in the cache yet is not created twice.
func reservationName(nc string, mac kea.Identifier) string {
	suffix := "-" + strings.ReplaceAll(mac.String(), ":", "")
	return shortened(nc, validation.DNS1123SubdomainMaxLength-len(suffix)) + suffix
}

// macIn returns the hardware address in a name that reservationName may have returned; not ok if
// there is none.
func macIn(name string) (mac kea.Identifier, ok bool) {
	digits := name[strings.LastIndexByte(name, '-')+1:]
	raw, err := hex.DecodeString(digits)
	if err != nil {
		return kea.Identifier{}, false
	}
	mac, err = kea.ParseHWAddress(net.HardwareAddr(raw).String())
	return mac, err == nil
}

// newName returns the name for a device's next KeaReservation: that of reservationName, unless it is taken by
// one in another place, or by one that is being deleted or belongs to an earlier NetworkConfiguration of this
// name, which Kubernetes deletes.
func newName(s *situation, mac kea.Identifier) string {
	first := reservationName(s.nc.Name, mac)
	taken := map[string]types.UID{}
	for _, r := range s.owned {
		if hwAddressOf(r) == mac {
			taken[r.Name] = r.UID
		}
	}
	if observed := s.named[first]; observed != nil && (meta.WasDeleted(observed) || isNamesake(s.nc, observed)) {
		taken[first] = observed.UID
	}
	if taken[first] == "" {
		return first
	}
	// It is the same until there is one more, so that one that is not in the cache yet is not created twice.
	sum := sha256.Sum256(fmt.Append(nil, taken))
	return shortened(first, validation.DNS1123SubdomainMaxLength-1-moreLength) + "-" + hex.EncodeToString(sum[:])[:moreLength]
}

// labelValue returns an object's name as a label's value.
func labelValue(name string) string {
	return shortened(name, validation.LabelValueMaxLength)
}

// shortened returns a name of at most limit bytes, which differs for different names.
func shortened(name string, limit int) string {
	if len(name) <= limit {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	hash := hex.EncodeToString(sum[:])[:hashLength]
	// Neither a name nor a label's value may have a dot before a dash.
	return strings.TrimRight(name[:limit-1-hashLength], "-.") + "-" + hash
}

func labelsOf(nc *vitistack.NetworkConfiguration, at *target) map[string]string {
	return map[string]string{
		labelNetworkConfiguration: labelValue(nc.Name),
		labelNetworkNamespace:     labelValue(at.network),
	}
}

// applyConfiguration returns a KeaReservation for server-side apply. It sets
// neither ipAddress nor anything else that is not this controller's, so that the
// address that is pinned later stays.
func applyConfiguration(nc *vitistack.NetworkConfiguration, at *target, mac kea.Identifier, name string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{
		"spec": map[string]any{
			"providerConfigRef": map[string]any{"kind": at.config.Kind, "name": at.config.Name},
			"forProvider":       map[string]any{"subnet": at.subnet, "hwAddress": mac.String()},
		},
	}}
	u.SetGroupVersionKind(v1alpha1.KeaReservationGroupVersionKind)
	u.SetNamespace(nc.Namespace)
	u.SetName(name)
	u.SetLabels(labelsOf(nc, at))
	// Set here, crossplane-runtime need not write it in a request of its own.
	u.SetAnnotations(map[string]string{meta.AnnotationKeyExternalName: mac.String()})
	u.SetOwnerReferences([]metav1.OwnerReference{controllerRef(nc)})
	return u
}

// controllerRef returns a KeaReservation's reference to its NetworkConfiguration.
// It does not block the owner's deletion: a machine's deletion does not wait for
// Kea.
func controllerRef(nc *vitistack.NetworkConfiguration) metav1.OwnerReference {
	ref := *metav1.NewControllerRef(nc, vitistack.NetworkConfigurationGroupVersionKind)
	ref.BlockOwnerDeletion = new(false)
	return ref
}

// fieldOwner owns the fields that this controller applies to KeaReservations.
const fieldOwner = "provider-kea-networkconfiguration"

// applyPlan applies and deletes the KeaReservations of a plan. If one fails the
// others are still done: the devices of a NetworkConfiguration do not depend on
// each other.
func (r *reconciler) applyPlan(ctx context.Context, nc *vitistack.NetworkConfiguration, p plan) (failures, error) {
	failed := failures{}
	var errs []error
	for _, observed := range p.remove {
		errs = append(errs, r.remove(ctx, observed.KeaReservation))
	}
	for _, a := range p.apply {
		if err := r.apply(ctx, nc, p.assignment.target, a); err != nil {
			failed[a.mac] = err
			errs = append(errs, err)
		}
	}
	return failed, errors.Join(errs...)
}

func (r *reconciler) apply(ctx context.Context, nc *vitistack.NetworkConfiguration, at *target, a application) error {
	err := r.send(ctx, applyConfiguration(nc, at, a.mac, a.name), a.isNew)
	switch {
	case kerrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return nil // the NetworkConfiguration goes next
	case a.isNew && kerrors.IsAlreadyExists(err):
		// The cache does not have it yet, and enqueues the NetworkConfiguration when it does. It may be
		// another client's, which is not to be changed.
		return nil
	case err != nil:
		return fmt.Errorf("cannot apply KeaReservation %s: %w", a.name, err)
	}
	r.log.Debug("Applied KeaReservation", "namespace", nc.Namespace, "name", a.name, "networkConfiguration", nc.Name)
	return nil
}

// send sends a KeaReservation. A new one is created, which costs the API server less than to apply it,
// with crossplane-runtime's finalizer, which would be a write of its own. It does not become a part of
// what is applied: that would add it to one that is about to go. A later apply has the same field
// manager, and sets the same fields but for the finalizer.
func (r *reconciler) send(ctx context.Context, u *unstructured.Unstructured, isNew bool) error {
	if isNew {
		u.SetFinalizers([]string{managed.FinalizerName})
		if err := r.addExpectedAddress(ctx, u); err != nil {
			return err
		}
		return r.kube.Create(ctx, u, client.FieldOwner(fieldOwner))
	}
	return r.kube.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(fieldOwner), client.ForceOwnership)
}

// addExpectedAddress adds the address of the device's lease to a new KeaReservation, if it is known, and the annotation
// that precedes a create. Otherwise both would be a write of their own before the address is reserved.
func (r *reconciler) addExpectedAddress(ctx context.Context, u *unstructured.Unstructured) error {
	mg := &v1alpha1.KeaReservation{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, mg); err != nil {
		return fmt.Errorf("cannot convert a KeaReservation: %w", err)
	}
	address := r.expected(ctx, mg)
	if !address.IsValid() {
		return nil
	}
	meta.SetExternalCreatePending(u, r.now())
	meta.AddAnnotations(u, map[string]string{v1alpha1.AnnotationKeyExpectedAddress: address.String()})
	return unstructured.SetNestedField(u.Object, address.String(), "spec", "forProvider", "ipAddress")
}

func (r *reconciler) remove(ctx context.Context, observed *v1alpha1.KeaReservation) error {
	// Only as it was read: another may have its name by now, or it is the one of several that has got
	// the address since.
	err := r.kube.Delete(ctx, observed, client.Preconditions{UID: new(observed.UID), ResourceVersion: new(observed.ResourceVersion)})
	switch {
	case kerrors.IsNotFound(err):
		return nil
	case kerrors.IsForbidden(err):
		// Crossplane lets no provider delete its own resources.
		return fmt.Errorf("cannot delete KeaReservation %s: %s: %w", observed.Name, gate.ApplyClusterRole, err)
	case err != nil:
		return fmt.Errorf("cannot delete KeaReservation %s: %w", observed.Name, err)
	}
	r.log.Debug("Deleted KeaReservation", "namespace", observed.Namespace, "name", observed.Name)
	return nil
}
