// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// pooledClusters is the number of clusters that tests take turns to use. Starting a control plane costs
// more CPU time than most tests do.
const pooledClusters = 3

var (
	// borrowers has an element for each test that uses a cluster of the pool.
	borrowers    = make(chan struct{}, pooledClusters)
	idleClusters = make(chan *cluster, pooledClusters)
)

// borrowCluster waits for an empty cluster with all CRDs and permissions, in which no provider runs.
func borrowCluster(t *testing.T) *cluster {
	t.Helper()
	borrowers <- struct{}{}
	t.Cleanup(func() { <-borrowers })
	var pooled *cluster
	select {
	case pooled = <-idleClusters:
	default:
		pooled = startCluster(t, allCRDs...)
		pooled.grantPermissions("provider-kea", clusterRole(t).Rules...)
		pooled.grantPermissions("activated-kinds", rbacv1.PolicyRule{
			APIGroups: []string{v1alpha1.Group},
			Verbs:     crossplaneVerbs,
			Resources: []string{
				"keasubnets", "keasubnets/status", "keasubnet6s", "keasubnet6s/status", "keareservation6s", "keareservation6s/status",
			},
		})
	}
	c := &cluster{environment: &environment{client: pooled.client}, t: t, plane: pooled.plane, kubeconfig: pooled.kubeconfig}
	t.Cleanup(func() {
		c.deleteAllObjects()
		idleClusters <- pooled
	})
	return c
}

func stopIdleClusters() {
	close(idleClusters)
	for c := range idleClusters {
		c.stop()
	}
}

// deleteAllObjects deletes the cluster's resources and Leases while no provider runs, and so leaves Kea unchanged.
func (c *cluster) deleteAllObjects() {
	c.t.Helper()
	ctx := context.Background()
	err := c.client.DeleteAllOf(ctx, &coordinationv1.Lease{}, client.InNamespace("default"))
	kinds := append(namespacedKinds(), v1alpha1.ClusterProviderConfigGroupVersionKind)
	if err := errors.Join(err, c.forceDeleteObjects(ctx, metav1.NamespaceAll, kinds)); err != nil {
		c.t.Errorf("cannot empty the cluster: %v", err)
	}
}
