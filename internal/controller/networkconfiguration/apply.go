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

// Labels on a KeaReservation that was created for a NetworkConfiguration. Names that are too long
// for a label value are shortened by labelValue.
const (
	labelNetworkConfiguration = v1alpha1.Group + "/network-configuration"
	labelNetworkNamespace     = v1alpha1.Group + "/network-namespace"
)

// hashLength is the number of hexadecimal digits in the hash of a shortened name. 64 bits are
// enough to keep the names in a cluster distinct.
const hashLength = 16

// moreLength is the number of hexadecimal digits in the suffix that newName adds. It can be short
// because a device has few KeaReservations.
const moreLength = 8

// A device is a network interface with its hardware address in canonical form.
type device struct {
	name string // the interface name, for messages
	mac  kea.Identifier
	err  error // set if the interface's hardware address is invalid
}

// devicesOf returns one device per interface, in spec order.
func devicesOf(nc *vitistack.NetworkConfiguration) []device {
	out := make([]device, len(nc.Spec.NetworkInterfaces))
	for i := range nc.Spec.NetworkInterfaces {
		in := &nc.Spec.NetworkInterfaces[i]
		out[i].name = in.Name
		out[i].mac, out[i].err = macOf(in)
	}
	return out
}

// macsOf returns the valid hardware addresses of a NetworkConfiguration, without duplicates.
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

// noneYet is the placeholder that hypervisors report until an interface has a hardware address.
const noneYet = "00:00:00:00:00:00"

// macOf returns the hardware address of an interface, or the zero value if it has none yet.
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
		return kea.Identifier{}, fmt.Errorf("cannot use %s: it is a multicast or broadcast address. Set macAddress to the interface's unicast MAC address, whose first byte is even", mac)
	}
	return mac, nil
}

// reservationName returns the name of a device's KeaReservation. The name is deterministic so that
// a KeaReservation that has not reached the cache yet is not created twice.
func reservationName(nc string, mac kea.Identifier) string {
	suffix := "-" + strings.ReplaceAll(mac.String(), ":", "")
	return shortened(nc, validation.DNS1123SubdomainMaxLength-len(suffix)) + suffix
}

// macIn extracts the hardware address from a name in the format of reservationName.
func macIn(name string) (mac kea.Identifier, ok bool) {
	digits := name[strings.LastIndexByte(name, '-')+1:]
	raw, err := hex.DecodeString(digits)
	if err != nil {
		return kea.Identifier{}, false
	}
	mac, err = kea.ParseHWAddress(net.HardwareAddr(raw).String())
	return mac, err == nil
}

// newName returns the name for a device's next KeaReservation. This is normally reservationName. A
// suffix is added if that name is taken by a KeaReservation that is in another target, is being
// deleted, or belongs to an earlier NetworkConfiguration of the same name (and so awaits garbage
// collection).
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
	// The suffix changes only when the set of taken names does, so a KeaReservation that has not
	// reached the cache yet is not created twice.
	sum := sha256.Sum256(fmt.Append(nil, taken))
	return shortened(first, validation.DNS1123SubdomainMaxLength-1-moreLength) + "-" + hex.EncodeToString(sum[:])[:moreLength]
}

// labelValue shortens an object name to fit in a label value.
func labelValue(name string) string {
	return shortened(name, validation.LabelValueMaxLength)
}

// shortened truncates a name to limit bytes, adding a hash so that distinct names stay distinct.
func shortened(name string, limit int) string {
	if len(name) <= limit {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	hash := hex.EncodeToString(sum[:])[:hashLength]
	// A dot followed by a dash is not valid in an object name.
	return strings.TrimRight(name[:limit-1-hashLength], "-.") + "-" + hash
}

func labelsOf(nc *vitistack.NetworkConfiguration, at *target) map[string]string {
	return map[string]string{
		labelNetworkConfiguration: labelValue(nc.Name),
		labelNetworkNamespace:     labelValue(at.network),
	}
}

// applyConfiguration returns a KeaReservation for server-side apply. It contains only the fields
// that this controller owns. In particular it omits ipAddress, so that an address that is pinned
// later is preserved.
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
	// Setting the external name here saves crossplane-runtime a separate write.
	u.SetAnnotations(map[string]string{meta.AnnotationKeyExternalName: mac.String()})
	u.SetOwnerReferences([]metav1.OwnerReference{controllerRef(nc)})
	return u
}

// controllerRef returns the owner reference from a KeaReservation to its NetworkConfiguration. The
// reference does not block deletion of the owner, so deleting a machine never waits for Kea.
func controllerRef(nc *vitistack.NetworkConfiguration) metav1.OwnerReference {
	ref := *metav1.NewControllerRef(nc, vitistack.NetworkConfigurationGroupVersionKind)
	ref.BlockOwnerDeletion = new(false)
	return ref
}

// fieldOwner is this controller's field manager name.
const fieldOwner = "provider-kea-networkconfiguration"

// applyPlan applies and deletes the KeaReservations of a plan. It continues after a failure because
// the devices of a NetworkConfiguration are independent.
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
		return nil // The NetworkConfiguration is about to be deleted too.
	case a.isNew && kerrors.IsAlreadyExists(err):
		// The cache is stale and will enqueue the NetworkConfiguration when it catches up. The
		// existing KeaReservation may belong to another client, so it must not be modified.
		return nil
	case err != nil:
		return fmt.Errorf("cannot apply KeaReservation %s: %w", a.name, err)
	}
	r.log.Debug("Applied KeaReservation", "namespace", nc.Namespace, "name", a.name, "networkConfiguration", nc.Name)
	return nil
}

// send creates or applies a KeaReservation. A new one is created rather than applied, which is
// cheaper for the API server, and already carries crossplane-runtime's finalizer, which saves a
// write. Later applies use the same field manager and fields but omit the finalizer, because they
// could otherwise put it back on an object that is being deleted.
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

// addExpectedAddress pins a new KeaReservation to the device's leased address, if that is known,
// and sets the external-create-pending annotation. Otherwise each would need a separate write
// before the address could be reserved.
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
	// The preconditions make the delete fail if the name now belongs to another object, or if this
	// duplicate has acquired the address since it was read.
	err := r.kube.Delete(ctx, observed, client.Preconditions{UID: new(observed.UID), ResourceVersion: new(observed.ResourceVersion)})
	switch {
	case kerrors.IsNotFound(err):
		return nil
	case kerrors.IsForbidden(err):
		// The roles that Crossplane generates do not let a provider delete its own resources.
		return fmt.Errorf("cannot delete KeaReservation %s: %s: %w", observed.Name, gate.ApplyClusterRole, err)
	case err != nil:
		return fmt.Errorf("cannot delete KeaReservation %s: %w", observed.Name, err)
	}
	r.log.Debug("Deleted KeaReservation", "namespace", observed.Namespace, "name", observed.Name)
	return nil
}
