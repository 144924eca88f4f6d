// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// lacks is what the provider says that it lacks without the ClusterRole.
const lacks = "Missing permissions: get, list, watch namespaces; list, watch, patch networkconfigurations.vitistack.io; " +
	"patch networkconfigurations.vitistack.io/status; list, watch networknamespaces.vitistack.io; delete keareservations.kea.crossplane.io: " +
	"apply the ClusterRole provider-kea of cluster/rbac, and bind it to the provider's ServiceAccount"

// TestStart: the provider starts before its CRDs, its ClusterRole and VitiStack's permissions are
// there, says what it lacks, and goes on when it comes. It goes on, too, when a CRD is gone for a while.
// Its pod is one that Crossplane makes: with a leader election, and nothing to write to.
func TestStart(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start()
	fx := c.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.look(fx.kea, "", "")
	const comesWithPackage = " is missing: with Crossplane, check that the package is installed; without Crossplane, apply package/crds"
	c.awaitLog("Not serving ClusterProviderConfigs: CustomResourceDefinition clusterproviderconfigs.kea.crossplane.io" + comesWithPackage)
	c.install(packaged...)
	config := fx.config()
	fx.create(config)
	const noPermission = "cannot get the namespace kube-system, whose UID identifies this cluster in ownership markers: apply the ClusterRole provider-kea of cluster/rbac"
	fx.await(config, is{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: v1alpha1.ReasonNoPermission, Message: noPermission})
	c.awaitLog("Not serving KeaReservations: CustomResourceDefinition keareservations.kea.crossplane.io is missing: with Crossplane, activate it in a ManagedResourceActivationPolicy")
	c.awaitEvent(lacks)

	c.install(keaReservations)
	r := fx.static("vm01", "10.123.0.50")
	fx.create(r)
	fx.await(r, is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: noPermission})
	fx.lease(other, "10.123.0.110")
	fx.networkNamespace(subnet)
	nc := fx.networkConfiguration("vm02", other)
	fx.create(nc)

	c.allow("provider-kea", rulesBeforeDHCP6(t)...)
	fx.await(config, isReady)
	fx.await(r, isReady, isSynced)
	fx.awaitPhase(nc, vitistack.PhaseReady)
	fx.awaitInKea(mac, "10.123.0.50")
	fx.awaitInKea(other, "10.123.0.110")

	c.checkDHCP6AfterUpgrade(fx)
	c.checkOldUsages()

	// The CRD goes, and all KeaReservations with it.
	c.uninstall(keaReservations)
	fx.awaitEmpty()
	c.install(keaReservations)
	fx.created(fx.static("vm01", "10.123.0.50"))
	fx.awaitInKea(other, "10.123.0.110")

	// A provider that starts while the CRD goes lets it go.
	c.provider.stop()
	crd := &extv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.KeaReservationGroupResource.String()}}
	fx.delete(crd)
	c.start()
	fx.awaitGone(crd)
	fx.awaitEmpty()
}

// awaitEvent waits for a warning about the provider's revision.
func (c *cluster) awaitEvent(message string) {
	c.t.Helper()
	l := &corev1.EventList{}
	testenv.Eventually(c.t, "an event", func(ctx context.Context) error {
		err := c.client.List(ctx, l, client.InNamespace(metav1.NamespaceDefault), client.MatchingFields{"involvedObject.uid": revisionUID})
		if err == nil && len(l.Items) == 0 {
			err = errors.New("there is none")
		}
		return err
	})
	e := l.Items[0]
	if e.Message != message || e.Type != corev1.EventTypeWarning || e.InvolvedObject.Name != revisionName || e.InvolvedObject.Kind != "ProviderRevision" {
		c.t.Errorf("the event is %+v", e)
	}
}
