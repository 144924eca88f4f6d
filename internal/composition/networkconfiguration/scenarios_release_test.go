// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

func providerChange(fx *fixture) {
	nn := fx.network("net", "10.9.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:09:01"})
	fx.reserveAll(nc, map[string]string{"02:00:00:00:09:01": "10.9.0.5"})
	before := nc.Status.DeepCopy()

	fx.change(nc, func() { nc.Spec.Provider = vitistack.ProviderStatic })
	fx.untilGone(fx.childKey(nc, "02:00:00:00:09:01"))
	if err := fx.get(nc); err != nil {
		fx.Fatal(err)
	}
	fx.expectEqual("status", *before, nc.Status)

	fx.change(nc, func() { nc.Spec.Provider = " KEA"[1:] })
	fx.reserveAll(nc, map[string]string{"02:00:00:00:09:01": "10.9.0.5"})
	if !fx.allocation {
		return // an old CRD has no ipAllocation
	}
	fx.change(nn, func() { nn.Spec.IPAllocation = &vitistack.IPAllocation{Type: "static"} })
	fx.until(nc, "the removal to wait", removalsHeld)
	fx.change(nn, func() { nn.Annotations = map[string]string{v1alpha1.AnnotationKeyConfirmRemovals: "true"} })
	fx.untilGone(fx.childKey(nc, "02:00:00:00:09:01"))
}

// unknownDHCPServer mistypes a network's DHCP provider, which no other component would report.
func unknownDHCPServer(fx *fixture) {
	if !fx.allocation {
		return // an old CRD has no ipAllocation
	}
	nn := fx.network("net", "10.20.0.0/24")
	fx.change(nn, func() { nn.Spec.IPAllocation = &vitistack.IPAllocation{Type: "dhcp", Provider: "kae"} })
	nc := fx.machine("vm", []string{"02:00:00:00:14:01"})
	fx.awaitEvent(nc, string(reasonUnserved), "NetworkNamespace net names the unknown DHCP server kae")
	if err := fx.get(nc); err != nil {
		fx.Fatal(err)
	}
	fx.expectEqual("status", vitistack.NetworkConfigurationStatus{}, nc.Status)
	fx.change(nc, func() { nc.Spec.Provider = "kea" })
	fx.reserveAll(nc, map[string]string{"02:00:00:00:14:01": "10.20.0.5"})
}

// oldFinalizer deletes machines that carry kea-operator's finalizers. The controller must remove
// them even if another provider now serves the machine.
func oldFinalizer(fx *fixture) {
	fx.network("net", "10.16.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:10:01"}, finalizedByKeaOperator)
	fx.reserveAll(nc, map[string]string{"02:00:00:00:10:01": "10.16.0.5"})
	fx.expectEqual("finalizers", []string{vitistack.KeaOperatorFinalizer}, nc.Finalizers)
	fx.delete(nc)
	fx.untilGone(nc)
	fx.untilGone(fx.childKey(nc, "02:00:00:00:10:01"))
	for name, provider := range map[string]string{"oldest": "", "others": "static-ip-operator"} {
		nc := fx.machine(name, nil, finalizedByKeaOperator, func(nc *vitistack.NetworkConfiguration) {
			nc.Finalizers = append(nc.Finalizers, vitistack.OldKeaOperatorFinalizer)
			nc.Spec.Provider = provider
		})
		fx.delete(nc)
		fx.untilGone(nc)
	}
}

func finalizedByKeaOperator(nc *vitistack.NetworkConfiguration) {
	controllerutil.AddFinalizer(nc, vitistack.KeaOperatorFinalizer)
}

func deletion(fx *fixture) {
	fx.network("net", "10.17.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:11:01"})
	fx.reserveAll(nc, map[string]string{"02:00:00:00:11:01": "10.17.0.5"})
	child := fx.awaitChild(nc, "02:00:00:00:11:01")
	fx.hold(child)
	fx.delete(nc)
	fx.untilGone(nc) // does not wait for Kea
	fx.until(child, "its deletion", func(r *v1alpha1.KeaReservation) bool { return !r.DeletionTimestamp.IsZero() })

	// A new machine with the same name gets a new KeaReservation immediately.
	again := fx.machine("vm", []string{"02:00:00:00:11:01"})
	fx.eventually("another KeaReservation", func() error {
		all := &v1alpha1.KeaReservationList{}
		if err := fx.kube.List(fx.Context(), all, client.InNamespace(fx.namespace)); err != nil {
			return err
		}
		for i := range all.Items {
			if r := &all.Items[i]; expand.Controls(again, r) && r.Name != child.Name {
				return nil
			}
		}
		return fmt.Errorf("there are %d, none of them", len(all.Items))
	})
	fx.release(child)
}
