// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// ordered returns two fixtures with a network each. If two machines are created in the same second,
// the machine of the first fixture counts as older.
func ordered(fx *fixture, prefix string) (older, younger *fixture) {
	other := newFixture(fx.T, fx.kube)
	other.allocation = fx.allocation
	other.writes = fx.writes
	fx.network("net", prefix)
	other.network("net", prefix)
	if other.namespace < fx.namespace {
		return other, fx
	}
	return fx, other
}

// olderAddsMAC adds a running machine's hardware address to an older machine.
func olderAddsMAC(fx *fixture) {
	const mac = "02:00:00:00:17:01"
	a, b := ordered(fx, "10.23.0.0/24")
	older := a.machine("older", []string{"02:00:00:00:17:02"})
	a.reserveAll(older, map[string]string{"02:00:00:00:17:02": "10.23.0.6"})
	running := b.machine("running", []string{mac})
	b.reserveAll(running, map[string]string{mac: "10.23.0.5"})
	child := b.awaitChild(running, mac)

	a.change(older, func() { older.Spec.NetworkInterfaces = Interfaces("02:00:00:00:17:02", mac) })
	a.awaitPhase(older, vitistack.PhaseReconciling, mac+" belongs to NetworkConfiguration "+b.namespace+"/running, which has it reserved")
	b.awaitPhase(running, vitistack.PhaseReady)
	b.expectSameChild(running, child, b.reserved("eth0", mac, "10.23.0.5", "10.23.0.0/24"))

	// The older machine gets the hardware address once the running machine is deleted.
	b.delete(running)
	b.untilGone(running)
	a.reserveAll(older, map[string]string{mac: "10.23.0.5"})
}

// forgedOwner creates KeaReservations with a forged owner reference to another namespace.
func forgedOwner(fx *fixture) {
	const mac1, mac2, mac3 = "02:00:00:00:18:01", "02:00:00:00:18:02", "02:00:00:00:18:03"
	tenant := newFixture(fx.T, fx.kube)
	fx.network("net", "10.24.0.0/24")
	running := fx.machine("running", []string{mac1})
	fx.reserveAll(running, map[string]string{mac1: "10.24.0.5"})
	child := fx.awaitChild(running, mac1)

	forge := func(name, mac string, ref metav1.OwnerReference) *v1alpha1.KeaReservation {
		r := &v1alpha1.KeaReservation{ObjectMeta: tenant.meta(name)}
		r.OwnerReferences = []metav1.OwnerReference{ref}
		r.Finalizers = []string{holdFinalizer} // Otherwise the garbage collector deletes the KeaReservation.
		r.Spec.ForProvider = v1alpha1.KeaReservationParameters{Subnet: "10.24.0.0/24", HWAddress: mac}
		tenant.create(r)
		return r
	}
	owner := expand.ControllerRef(running)
	invented := expand.ControllerRef(running)
	invented.Name = "invented"
	invented.UID = "00000000-0000-0000-0000-000000000001"
	for name, f := range map[string]*v1alpha1.KeaReservation{
		"takes":      forge("takes", mac1, invented),
		"blocks":     forge("blocks", mac2, invented),
		"blocks-too": forge("blocks-too", mac3, owner),
	} {
		if name == "blocks" {
			tenant.delete(f)
		}
		defer tenant.release(f)
	}
	fx.change(running, func() { running.Spec.NetworkInterfaces = Interfaces(mac1, mac2, mac3) })
	fx.reserveAll(running, map[string]string{mac2: "10.24.0.6", mac3: "10.24.0.7"})
	fx.expectEqual("the first KeaReservation", child.UID, fx.awaitChild(running, mac1).UID)
}
