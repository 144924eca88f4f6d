// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

func duplicate(fx *fixture) {
	const mac = "02:00:00:00:0a:01"
	fx.network("net", "10.10.0.0/24")
	other := newFixture(fx.T, fx.kube)
	other.allocation = fx.allocation
	other.writes = fx.writes
	other.network("net", "10.10.0.0/24")

	// For machines created in the same second, the namespace name breaks the tie.
	a := fx
	b := other
	if other.namespace < fx.namespace {
		a = other
		b = fx
	}
	first := a.machine("vm", []string{mac})
	a.reserveAll(first, map[string]string{mac: "10.10.0.5"})
	second := b.machine("vm", []string{strings.ToUpper(mac), "02:00:00:00:0a:02"})
	b.awaitPhase(second, vitistack.PhaseReconciling, mac+" belongs to NetworkConfiguration "+a.namespace+"/vm")
	b.reserve(b.awaitChild(second, "02:00:00:00:0a:02"), "10.10.0.6")
	b.awaitPhase(second, vitistack.PhaseReconciling, "reserved in Kea: 1 of 2", mac+" belongs to")
	b.awaitEvent(second, string(reasonDuplicate), a.namespace+"/vm")

	// After the first machine is deleted, the second gets a KeaReservation, which waits while the
	// reservation in Kea still carries the first machine's ownership marker.
	child := a.awaitChild(first, mac)
	a.hold(child)
	a.delete(first)
	a.untilGone(first)
	next := b.awaitChild(second, mac)
	b.setUnready(next, v1alpha1.ReasonOwnedByAnother, "it is marked as KeaReservation "+a.namespace+"/"+child.Name)
	b.awaitPhase(second, vitistack.PhaseReconciling, "it is marked as KeaReservation "+a.namespace+"/"+child.Name)
	a.release(child)
	b.reserveAll(second, map[string]string{mac: "10.10.0.5"})
}

func foreignChild(fx *fixture) {
	fx.network("net", "10.11.0.0/24")
	foreign := &v1alpha1.KeaReservation{ObjectMeta: fx.meta("vm-020000000b01")}
	foreign.Spec.ForProvider = v1alpha1.KeaReservationParameters{Subnet: "10.11.0.0/24", HWAddress: "02:00:00:00:0b:99"}
	fx.create(foreign)
	nc := fx.machine("vm", []string{"02:00:00:00:0b:01"})
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "KeaReservation vm-020000000b01 is not controlled by this NetworkConfiguration")
	version := foreign.ResourceVersion
	if err := fx.get(foreign); err != nil {
		fx.Fatal(err)
	}
	fx.expectEqual("the foreign KeaReservation's version", version, foreign.ResourceVersion)
	fx.delete(foreign)
	fx.reserveAll(nc, map[string]string{"02:00:00:00:0b:01": "10.11.0.5"})
}

func orphanAdopted(fx *fixture) {
	fx.network("net", "10.12.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:0c:01"})
	fx.reserveAll(nc, map[string]string{"02:00:00:00:0c:01": "10.12.0.5"})
	if err := fx.kube.Delete(fx.Context(), nc, client.PropagationPolicy(metav1.DeletePropagationOrphan)); err != nil {
		fx.Fatal(err)
	}
	fx.untilGone(nc)
	child := fx.awaitChild(nc, "02:00:00:00:0c:01")
	again := fx.machine("vm", []string{"02:00:00:00:0c:01"})
	fx.awaitPhase(again, vitistack.PhaseReady)
	fx.until(child, "the adoption", func(r *v1alpha1.KeaReservation) bool { return expand.Controls(again, r) })
	fx.expectEqual("the pinned address", "10.12.0.5", child.Spec.ForProvider.IPAddress)
}
