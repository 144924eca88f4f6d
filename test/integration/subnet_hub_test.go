// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestHubWithTwoBranches adopts the subnet of the first branch, and creates two subnets for the second. Each server
// gets all subnets with their names.
func TestHubWithTwoBranches(t *testing.T) {
	t.Parallel()
	fx := shared.newFixture(t, &testenv.Kea{})
	var daemons []*daemon
	var options []testenv.KeaOptions
	for range 3 {
		d, o := newDaemon(fx, kea.DHCPv4)
		inFile := testNetwork{d, 1}.newFileSubnet()
		inFile.Extra["user-context"] = jsonObject{"ha-server-name": "branch1"}
		o.Subnets = []testenv.Subnet{inFile}
		daemons = append(daemons, d)
		options = append(options, o)
	}
	hub, branches := testenv.StartKeaHub(t, options[0], options[1:]...)
	config := fx.newConfig()
	config.Spec.Servers = nil
	for i, k := range append([]*testenv.Kea{hub}, branches...) {
		daemons[i].kea = k
		daemons[i].connectToKea(k, "", "")
		config.Spec.Servers = append(config.Spec.Servers, v1alpha1.Server{Name: fmt.Sprint("kea", i+1), URL: k.URL})
	}
	fx.createObject(config)

	branchOf := []int{1, 2, 2}
	var subnets []*v1alpha1.KeaSubnet
	for i, branch := range branchOf {
		n := testNetwork{daemons[branch], i + 1}
		fields := jsonObject{"subnetId": n.id, "haServerName": fmt.Sprint("branch", branch)}
		subnet := n.createResource(named(n.newNetworkSubnet(fmt.Sprint("subnet", n.id), poolField(n.pool()), fields)), readyOnAllServers...)
		subnets = append(subnets, subnet.(*v1alpha1.KeaSubnet))
		expectEqual(t, "the lease from the subnet's branch", n.bootMachine(dynamicMachine), n.address(100))
	}
	for i, subnet := range subnets {
		fx.awaitRequestedReconcile(subnet)
		fx.awaitConditions(subnet, readyOnAllServers...)
		expectNoWarning(t, subnet)
		for _, d := range daemons {
			inKea, err := d.keaClient.SubnetConfig(t.Context(), uint32(i+1))
			if err != nil {
				t.Fatal(err)
			}
			expectEqual(t, "the name on "+d.kea.URL, fmt.Sprint(inKea.UserContext[kea.MemberHAServer]), fmt.Sprint("branch", branchOf[i]))
		}
	}
	fx.awaitConditions(config, isHealthy)
}
