// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestDelayedWatch deletes a NetworkNamespace and its NetworkConfigurations. The provider sees the garbage
// collector's changes to the generated resources before it sees the deletion of their owners. It must
// neither replace nor adopt the resources.
func TestDelayedWatch(t *testing.T) {
	t.Parallel()
	for _, cascade := range []string{"background", "orphan"} {
		t.Run(cascade, func(t *testing.T) {
			c := borrowCluster(t)
			proxy := c.startAPIProxy()
			c.startProvider()
			s := newSite(t, c)
			network := s.awaitKeaSubnet()
			generated := []client.Object{network, s.awaitReservationOf(vm1), s.awaitReservationOf(vm2)}

			created := proxy.creations.Load()
			proxy.delayed.Lock()
			deliver := sync.OnceFunc(proxy.delayed.Unlock)
			defer deliver()
			s.runShell("kubectl delete networkconfigurations,networknamespaces --all --cascade=" + cascade)
			if cascade == "background" {
				s.awaitBlockedDeletion(network.DeepCopy(), "2 active leases")
			}
			s.awaitSnapshots(3)
			expectEqual(t, "the number of replacements", proxy.creations.Load()-created, 0)
			for _, o := range generated {
				uid := o.GetUID()
				if err := s.client.Get(t.Context(), client.ObjectKeyFromObject(o), o); err != nil || o.GetUID() != uid {
					t.Errorf("%T %s was replaced: %v", o, o.GetName(), err)
				} else if cascade == "orphan" && (metav1.GetControllerOf(o) != nil || o.GetDeletionTimestamp() != nil) {
					t.Errorf("%T %s was adopted by its deleted owner", o, o.GetName())
				}
			}
			if t.Failed() {
				return
			}

			deliver()
			if cascade == "orphan" {
				s.awaitManagedSite()
				s.awaitSiteHosts(inMemory)
				return
			}
			s.deleteObject(s.awaitReservationOf(printer))
			s.awaitBlockedDeletion(network, "which has 2 active leases")
			s.expireLeases()
			s.awaitDeletion(network)
		})
	}
}
