// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"github.com/vitistack/provider-kea/apis/v1alpha1"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// allocation follows two machines while the annotation is added, misspelled and removed.
func allocation(fx *fixture) {
	const earlyMAC, lateMAC = "02:00:00:00:41:01", "02:00:00:00:41:02"
	allocates := func(r *v1alpha1.KeaReservation) bool { return r.Spec.ForProvider.Allocate != nil }
	nn := fx.network("net", "10.41.0.0/24")
	set := func(value string) {
		fx.change(nn, func() { nn.Annotations = map[string]string{v1alpha1.AnnotationKeyAllocate: value} })
	}
	early := fx.machine("early", []string{earlyMAC})
	earlyChild := fx.awaitChild(early, earlyMAC)
	fx.setUnready(earlyChild, v1alpha1.ReasonAwaitingLease, "no lease")

	set("true")
	fx.until(earlyChild, "allocation for the waiting machine", allocates)
	fx.reserve(earlyChild, "10.41.0.5")
	fx.awaitPhase(early, vitistack.PhaseReady)
	fx.expectEqual("interfaces without a lease", []vitistack.NetworkConfigurationInterface{
		fx.reserved("eth0", earlyMAC, "10.41.0.5", "10.41.0.0/24"),
	}, early.Status.NetworkInterfaces)

	late := fx.machine("late", []string{lateMAC})
	lateChild := fx.awaitChild(late, lateMAC)
	fx.expectEqual("allocate of a new KeaReservation", &v1alpha1.Allocation{}, lateChild.Spec.ForProvider.Allocate)
	fx.expectEqual("generation of a new KeaReservation", int64(1), lateChild.Generation)
	fx.setUnready(lateChild, v1alpha1.ReasonAwaitingServer, "kea2 is unreachable")
	fx.awaitPhase(late, vitistack.PhaseReconciling, lateChild.Name+" to allocate an address: kea2 is unreachable")
	fx.setUnready(lateChild, v1alpha1.ReasonNoFreeAddress, "all 1 usable addresses are in use")
	fx.awaitPhase(late, vitistack.PhaseReconciling, "to allocate an address: all 1 usable addresses are in use")

	set("yes")
	fx.awaitPhase(early, vitistack.PhaseReady, `kea.crossplane.io/allocate of NetworkNamespace net is "yes"`)
	fx.awaitEvent(early, string(reasonMisconfigured), `is "yes"`)

	fx.change(nn, func() { nn.Annotations = nil })
	fx.until(lateChild, "the end of allocation", func(r *v1alpha1.KeaReservation) bool { return !allocates(r) })
	fx.until(early, "the end of the warning", func(nc *vitistack.NetworkConfiguration) bool {
		return nc.Status.Message == "reserved in Kea: 1 of 1"
	})
	fx.expectEqual("address", "10.41.0.5", fx.awaitChild(early, earlyMAC).Spec.ForProvider.IPAddress)
}

// allocationAfterMove gives an allocating network another prefix. The machine gets no allocation until the user
// deletes its old KeaReservation.
func allocationAfterMove(fx *fixture) {
	const mac = "02:00:00:00:42:01"
	nn := fx.network("net", "10.42.0.0/24")
	fx.change(nn, func() { nn.Annotations = map[string]string{v1alpha1.AnnotationKeyAllocate: "true"} })
	nc := fx.machine("vm", []string{mac})
	fx.reserveAll(nc, map[string]string{mac: "10.42.0.5"})
	old := fx.awaitChild(nc, mac)

	fx.setPrefix(nn, "10.43.0.0/24")
	next := fx.awaitMovedChild(nc, mac, At("10.43.0.0/24"))
	fx.setUnready(next, v1alpha1.ReasonNoLeaseToPin, "the pools admit only known clients")
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "while KeaReservation "+old.Name+" is in use in 10.42.0.0/24", "Revert the change")
	fx.expectEqual("allocate during the move", (*v1alpha1.Allocation)(nil), next.Spec.ForProvider.Allocate)
	fx.expectSameChild(nc, old, fx.reserved("eth0", mac, "10.42.0.5", "10.42.0.0/24"))

	fx.delete(old)
	fx.until(next, "allocation", func(r *v1alpha1.KeaReservation) bool { return r.Spec.ForProvider.Allocate != nil })
}
