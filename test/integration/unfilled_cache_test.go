// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestAlertForUnfilledCache withholds the list of KeaReservations. The alert must end when the list arrives,
// although the list is empty and the next periodic count is an hour away.
func TestAlertForUnfilledCache(t *testing.T) {
	t.Parallel()
	const alert = `ALERTS{alertname="KeaProviderAbsent"}`
	c := borrowCluster(t)
	list := c.startAPIProxy().holdList("keareservations")
	c.startProvider("--poll-state-metric=1h")
	fx := c.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.createObject(fx.newConfig())
	prometheus := startPrometheus(t, c.provider.getMetrics)

	// The offset excludes the evaluations before the first scrape.
	prometheus.awaitData(t, "%s and on () provider_kea_config_up offset 3s", alert)
	list.release()
	prometheus.awaitData(t, "provider_kea_config_up unless on () %s", alert)
}

// TestUnfilledCacheOfUnusedKind withholds the list of KeaSubnet6s. The provider must still apply the KEA_* variables,
// and count orphans.
func TestUnfilledCacheOfUnusedKind(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	c := borrowCluster(t)
	fx := c.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	system := &corev1.Namespace{}
	if err := c.client.Get(t.Context(), client.ObjectKey{Name: metav1.NamespaceSystem}, system); err != nil {
		t.Fatal(err)
	}
	marker := jsonObject{"crossplane": jsonObject{"cluster": system.UID, "resource": "dhcp/deleted"}}
	fx.createHostFromJSON(inMemory, mac, addressOf(11), jsonObject{"user-context": marker})

	defer c.startAPIProxy().holdList("keasubnet6s").release()
	c.env = []string{"KEA_URL=" + fx.kea.URL}
	c.startProvider()

	testenv.Eventually(t, "the default configuration to count the orphan", func(ctx context.Context) error {
		config := &v1alpha1.ClusterProviderConfig{}
		if err := c.client.Get(ctx, client.ObjectKey{Name: "default"}, config); err != nil {
			return err
		}
		return errorIf(config.Status.Orphans != 1, fmt.Sprint("the count is ", config.Status.Orphans))
	})
}
