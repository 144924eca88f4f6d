// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"slices"
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// newConfiguredFixture creates a fixture whose provider configuration has labels. The fixture keeps the
// cluster's current provider, even if another provider is started later.
func (c *cluster) newConfiguredFixture(t *testing.T, labels map[string]string) *fixture {
	t.Helper()
	fx := new(*c.environment).newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.connectToKea(fx.kea, "", "")
	config := fx.newConfig()
	config.Labels = labels
	fx.createObject(config)
	fx.awaitConfigReady()
	return fx
}

// countCommandsTo counts the commands that a provider has sent to the Kea of a fixture.
func (p *provider) countCommandsTo(t *testing.T, fx *fixture) int {
	t.Helper()
	all, err := p.getCommandCounts(t.Context(), fx.namespace)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for _, sent := range all {
		n += sent
	}
	return n
}

// TestShards runs two providers on one API server. One serves the configurations with shard=a, and the other
// serves the rest. Each provider leads its shard, contacts only its own servers, and takes over a
// configuration whose label changes.
func TestShards(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider("--provider-config-selector=shard=a")
	a := c.newConfiguredFixture(t, map[string]string{"shard": "a"})
	c.startProvider("--provider-config-selector=shard notin (a)")
	rest := c.newConfiguredFixture(t, nil)
	for _, fx := range []*fixture{a, rest} {
		r := fx.newNumberedReservation(1)
		fx.createObject(r)
		fx.awaitConditions(r, isReady, isSynced)
		fx.awaitHost(macOf(1), "10.123.0.1")
	}
	expectEqual(t, "commands to the Kea of a by the rest", rest.provider.countCommandsTo(t, a), 0)
	expectEqual(t, "commands to the Kea of the rest by a", a.provider.countCommandsTo(t, rest), 0)

	k, err := kubernetes.NewForConfig(c.plane.Config)
	if err != nil {
		t.Fatal(err)
	}
	l, err := k.CoordinationV1().Leases("default").List(t.Context(), metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	leaders := slices.DeleteFunc(l.Items, func(l coordinationv1.Lease) bool {
		return !strings.HasPrefix(l.Name, "crossplane-leader-election-provider-kea-") || *l.Spec.HolderIdentity == ""
	})
	expectEqual(t, "how many Leases of shards have a holder", len(leaders), 2)

	a.updateObject(a.newConfig(), func(pc *v1alpha1.ClusterProviderConfig) { pc.Labels = map[string]string{"shard": "b"} })
	moved := *a
	moved.environment = rest.environment
	moved.awaitSnapshots(2)
	before := a.provider.countCommandsTo(t, a)
	r := a.newNumberedReservation(2)
	a.createObject(r)
	a.awaitConditions(r, isReady, isSynced)
	a.awaitHost(macOf(2), "10.123.0.2")
	moved.awaitSnapshots(2)
	expectEqual(t, "commands of the provider that does not serve the configuration any more", a.provider.countCommandsTo(t, a)-before, 0)
}
