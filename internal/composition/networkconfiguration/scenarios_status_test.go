// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"errors"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

func messagesPassedUp(fx *fixture) {
	fx.network("net", "10.13.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:0d:01"})
	fx.reserveAll(nc, map[string]string{"02:00:00:00:0d:01": "10.13.0.5"})
	child := fx.awaitChild(nc, "02:00:00:00:0d:01")
	for reason, message := range map[xpv2.ConditionReason]string{
		v1alpha1.ReasonAddressConflict:    "10.13.0.5 belongs to another host",
		v1alpha1.ReasonAddressNotInSubnet: "10.13.0.5 is not inside 10.13.0.0/25",
	} {
		fx.setUnready(child, reason, message)
		fx.awaitPhase(nc, vitistack.PhaseReconciling, message)
		fx.expectEqual("interfaces", []vitistack.NetworkConfigurationInterface{
			fx.pending("eth0", "02:00:00:00:0d:01", "10.13.0.0/24"),
		}, nc.Status.NetworkInterfaces)
	}

	// A temporary error does not clear the last reported address.
	fx.reserve(child, "10.13.0.5")
	fx.awaitPhase(nc, vitistack.PhaseReady)
	fx.change(child, func() {
		child.SetConditions(xpv2.Creating(), xpv2.ReconcileError(errors.New("connection refused")))
	})
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "see its Synced condition")
	want := fx.pending("eth0", "02:00:00:00:0d:01", "10.13.0.0/24")
	want.IPv4Addresses = []string{"10.13.0.5"}
	fx.expectEqual("interfaces", []vitistack.NetworkConfigurationInterface{want}, nc.Status.NetworkInterfaces)
}

// lossThatPasses checks that the last known addresses are kept while Kea briefly has no subnets or
// ignores the reservation, and are cleared when the machine has no address.
func lossThatPasses(fx *fixture) {
	const mac = "02:00:00:00:13:01"
	fx.network("net", "10.19.0.0/24")
	nc := fx.machine("vm", []string{mac})
	fx.reserveAll(nc, map[string]string{mac: "10.19.0.5"})
	child := fx.awaitChild(nc, mac)
	kept := fx.pending("eth0", mac, "10.19.0.0/24")
	kept.IPv4Addresses = []string{"10.19.0.5"}
	for reason, message := range map[xpv2.ConditionReason]string{
		v1alpha1.ReasonSubnetNotFound: "Kea has no subnet 10.19.0.0/24",
		v1alpha1.ReasonIgnoredByKea:   "reservations-in-subnet is false",
	} {
		fx.reserve(child, "10.19.0.5")
		fx.awaitPhase(nc, vitistack.PhaseReady)
		fx.change(child, func() { Unready(reason, message)(child) })
		fx.awaitPhase(nc, vitistack.PhaseReconciling, message)
		fx.expectEqual("interfaces", []vitistack.NetworkConfigurationInterface{kept}, nc.Status.NetworkInterfaces)
	}

	fx.change(child, func() { Unready(v1alpha1.ReasonOpaqueOption, "option 43 would be erased")(child) })
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "reserved in Kea: 1 of 1", "option 43 would be erased")
	fx.expectEqual("interfaces", []vitistack.NetworkConfigurationInterface{
		fx.reserved("eth0", mac, "10.19.0.5", "10.19.0.0/24"),
	}, nc.Status.NetworkInterfaces)

	fx.setUnready(child, v1alpha1.ReasonAwaitingLease, "no lease")
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "is waiting for a DHCP lease")
	fx.expectEqual("interfaces", []vitistack.NetworkConfigurationInterface{
		fx.pending("eth0", mac, "10.19.0.0/24"),
	}, nc.Status.NetworkInterfaces)
}

// quiet checks that reconciles without changes write nothing, even if the CRD prunes status fields.
func quiet(fx *fixture) {
	nn := fx.network("net", "10.14.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:0e:01"})
	fx.reserveAll(nc, map[string]string{"02:00:00:00:0e:01": "10.14.0.5"})
	child := fx.awaitChild(nc, "02:00:00:00:0e:01")
	version := nc.ResourceVersion
	writes := fx.writes.in(fx.namespace).Load()

	// A missing label is restored, which shows that a reconcile has run and that the previous
	// reconcile has finished.
	const passes = 3
	for range passes {
		fx.change(nn, func() { nn.SetLabels(map[string]string{"pass": child.ResourceVersion}) })
		fx.change(child, func() { delete(child.Labels, expand.LabelNetworkNamespace) })
		fx.until(child, "the label", func(r *v1alpha1.KeaReservation) bool { return r.Labels[expand.LabelNetworkNamespace] == "net" })
	}
	if err := fx.get(nc); err != nil {
		fx.Fatal(err)
	}
	fx.expectEqual("the NetworkConfiguration's version", version, nc.ResourceVersion)
	fx.expectEqual("the pinned address", "10.14.0.5", child.Spec.ForProvider.IPAddress)
	fx.expectEqual("finalizers, which are not applied", []string{managed.FinalizerName}, child.Finalizers)
	fx.expectEqual("writes", int64(passes), fx.writes.in(fx.namespace).Load()-writes)
}

// othersStatus checks that another controller's condition is preserved.
func othersStatus(fx *fixture) {
	nn := fx.network("net", "")
	nc := fx.machine("vm", []string{"02:00:00:00:0f:01"})
	fx.awaitPhase(nc, vitistack.PhaseReconciling)
	other := metav1.Condition{
		Type:               "Attached",
		Status:             metav1.ConditionTrue,
		Reason:             "Other",
		Message:            "another controller's",
		LastTransitionTime: metav1.Now().Rfc3339Copy(),
	}
	fx.change(nc, func() { nc.Status.Conditions = append(nc.Status.Conditions, other) })
	fx.setPrefix(nn, "10.15.0.0/24")
	fx.reserveAll(nc, map[string]string{"02:00:00:00:0f:01": "10.15.0.5"})
	fx.expectEqual("the other condition", other, nc.Status.Conditions[1])
}

// awaitEvent waits until an object has an event.
func (fx *fixture) awaitEvent(o client.Object, reason, text string) {
	fx.Helper()
	fx.eventually("event "+reason, func() error {
		l := &corev1.EventList{}
		if err := fx.kube.List(fx.Context(), l, client.InNamespace(o.GetNamespace())); err != nil {
			return err
		}
		for _, e := range l.Items {
			if e.InvolvedObject.UID == o.GetUID() && e.Reason == reason && strings.Contains(e.Message, text) {
				return nil
			}
		}
		return errors.New("there is none yet")
	})
}
