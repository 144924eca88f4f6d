// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestPoolClassSurvivesRestartApart limits an imported pool to known clients in Kea's files. Both servers of the pair stop,
// and the primary starts alone, beside a backup server that keeps running.
func TestPoolClassSurvivesRestartApart(t *testing.T) {
	t.Parallel()
	fx := shared.newFixture(t, &testenv.Kea{})
	var servers []testNetwork
	var options []testenv.KeaOptions
	for range 3 {
		d, o := newDaemon(fx, kea.DHCPv4)
		n := testNetwork{d, 1}
		o.Subnets = []testenv.Subnet{n.newFileSubnet(n.newHandMadeHost(reservedMachine, 10))}
		servers = append(servers, n)
		options = append(options, o)
	}
	var listed []v1alpha1.Server
	for i, k := range testenv.StartKeaPairWithBackup(t, options[0], options[1], options[2]) {
		servers[i].kea = k
		servers[i].connectToKea(k, "", "")
		listed = append(listed, v1alpha1.Server{Name: fmt.Sprint("kea", i+1), URL: k.URL})
	}
	primary := servers[0]
	pair := servers[:2]
	primary.createConfig(listed...)
	subnet := primary.createResource(named(primary.newNetworkSubnet("subnet", poolField(primary.pool()))), readyOnAllServers...)

	for _, server := range pair {
		server.kea.Stop()
		server.kea.EditConfig(t, func(o *testenv.KeaOptions) {
			o.Subnets[0].Extra["pools"] = []jsonObject{{"pool": server.pool(), "client-classes": []string{"KNOWN"}}}
		})
	}
	for _, server := range pair {
		server.kea.Start(t)
		var marked kea.SubnetConfig
		testenv.Eventually(t, "the ownership marker", func(ctx context.Context) (err error) {
			if marked, err = server.keaClient.SubnetConfig(ctx, uint32(server.id)); err != nil {
				return err
			}
			return errorIf(len(marked.UserContext) == 0, "the subnet has no marker")
		})
		expectEqual(t, "the classes of the pool", strings.Join(marked.Pools[0].ClientClasses, " "), "KNOWN")
	}
	primary.awaitRequestedReconcile(subnet)
	primary.awaitConditions(subnet, readyOnAllServers...)
	expectEqual(t, "the address of the known machine", primary.getOffer(reservedMachine).Address, primary.address(10))
	testenv.Eventually(t, "an unknown machine to find no pool", func(context.Context) error {
		logged := len(primary.kea.Log())
		if offered, err := primary.tryGetOffer(dynamicMachine); err == nil {
			t.Fatalf("the unknown machine is offered %s", offered.Address)
		}
		// kea-dhcp4 sends no answer then, so only its log tells a closed pool from a lost message.
		return errorIf(!strings.Contains(primary.kea.Log()[logged:], "ALLOC_FAIL_NO_POOLS"), "Kea has not logged the failed allocation")
	})
}
