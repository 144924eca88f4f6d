// SPDX-License-Identifier: Apache-2.0

package targets

import (
	"regexp"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestCRDOrder checks that kubectl deletes the CRD of ClusterProviderConfig before the CRDs of managed resources.
// gate.Gate.CheckConfigCRDs relies on this order.
func TestCRDOrder(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	sh := newCluster(t)
	crdName := regexp.MustCompile(`\w+\.kea\.crossplane\.io`)
	for _, manifests := range []string{
		"-f package/crds",
		"-f charts/provider-kea/crds",
		"-f cluster/standalone/crds.yaml",
		"-k cluster/standalone",
		"-k cluster/confined",
		"-k cluster/sharded",
	} {
		deleted := sh.succeeds(t, "kubectl delete --dry-run=client "+manifests)
		if first := crdName.FindString(deleted); first != "clusterproviderconfigs.kea.crossplane.io" {
			t.Errorf("kubectl delete %s begins with the CRD %q, want the CRD of ClusterProviderConfig", manifests, first)
		}
	}
}
