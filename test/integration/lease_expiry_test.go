// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestRenewedExpiryNeedsNoSnapshot covers a large server, whose snapshots are far apart.
func TestRenewedExpiryNeedsNoSnapshot(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider("--poll=1s")
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := c.newTestNetwork(t, family)
		config := n.newConfigRef()
		n.updateObject(config, func(c *v1alpha1.ClusterProviderConfig) { c.Spec.SnapshotInterval.Duration = time.Hour })
		n.awaitConditions(config, byFamily(family, isReady, isDHCP6Ready))
		leased := n.bootMachine(1)
		r := n.createResource(n.newMachineReservation("vm01", 1), isReady)

		// A command stands in for the renewals, and an edit of the status for the time until the published expiry.
		renewed := time.Now().Add(defaultLifetime + time.Hour).Truncate(time.Second)
		lease := byFamily(family, jsonObject{}, jsonObject{"duid": n.device6(1).DUID, "iaid": 1})
		lease["hw-address"] = n.mac(1)
		lease["ip-address"] = leased
		lease["expire"] = renewed.Unix()
		n.sendCommand(family.Name("lease4-update"), lease)
		soon := time.Now().Add(time.Second).UTC().Format(time.RFC3339)
		patch := fmt.Appendf(nil, `{"status": {"atProvider": {"lease": {"expires": %q}}}}`, soon)
		if err := n.client.Status().Patch(t.Context(), r, client.RawPatch(types.MergePatchType, patch)); err != nil {
			t.Fatal(err)
		}

		testenv.Eventually(t, "the renewed expiry", func(ctx context.Context) error {
			if err := n.client.Get(ctx, client.ObjectKeyFromObject(r), r); err != nil {
				return err
			}
			if got := keareservation.Parse(r).Status.Lease; got == nil || !got.Expires.Time.Equal(renewed) {
				return fmt.Errorf("the lease is %+v", got)
			}
			return nil
		})
	})
}
