// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestRemovalAfterReload changes a subnet's spec before the provider has noticed that a reload has erased the subnet.
// The resource then rebuilds the subnet from its status, which does not record the managed fields.
func TestRemovalAfterReload(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		site := shared.newTestNetwork(t, family)
		site.connectToKea(site.kea, "", "")
		// With this interval, the server's loop does not restore the subnet first.
		site.updateObject(site.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.SnapshotInterval.Duration = time.Hour })
		site.awaitConfigReady()

		n := testNetwork{site.daemon, 2}
		timeServer := func(host int) []jsonObject {
			return []jsonObject{{"name": byFamily(family, "ntp-servers", "sntp-servers"), "data": n.address(host)}}
		}
		pool := jsonObject{"pool": n.pool(), "optionData": timeServer(72)}
		r := n.createResource(n.newNetworkSubnet("subnet", jsonObject{
			"subnetId":      n.id,
			"validLifetime": "4321s",
			"optionData":    append(timeServer(71), n.dnsOption(53)),
			"pools":         []jsonObject{pool},
		}), isReady, isSynced)

		n.sendCommand("config-reload", nil)
		delete(pool, "optionData")
		forKnownClients := n.dnsOption(54)
		forKnownClients["clientClasses"] = []string{"KNOWN"}
		n.updateFields(r, jsonObject{"validLifetime": nil, "optionData": []jsonObject{forKnownClients}, "pools": []jsonObject{pool}})
		n.awaitConditions(r, isReady, isSynced)

		inKea := string(n.sendCommand(fmt.Sprintf("subnet%d-get", byFamily(family, 4, 6)), jsonObject{"id": n.id}))
		expectContains(t, "the subnet in Kea", inKea, n.address(54))
		for _, removed := range []string{`"valid-lifetime": 4321`, n.address(53), n.address(71), n.address(72)} {
			if strings.Contains(inKea, removed) {
				t.Errorf("the subnet in Kea still has %s: %s", removed, inKea)
			}
		}
	})
}

// TestRemovalWithoutMarker covers the limit of TestRemovalAfterReload, and its remedy. A pause drops the provider's copy
// of the marker, as a restart of the provider does.
func TestRemovalWithoutMarker(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	timeServer := []v1alpha1.OptionData{{Name: "ntp-servers", Data: "10.64.3.71"}}
	r := fx.createSubnet("web", subnetParams{OptionData: timeServer})
	fx.awaitConditions(r, isReady, isSynced)
	setOptions := func(options []v1alpha1.OptionData) {
		fx.updateObject(r, func(r *v1alpha1.KeaSubnet) { r.Spec.ForProvider.OptionData = options })
	}

	const forget = true
	resume := pauseSubnetIf(fx, r, forget)
	fx.sendCommand("config-reload", nil)
	setOptions(nil)
	resume()
	fx.awaitConditions(r, isReady, isSynced)
	expectEqual(t, "the number of options without the marker", len(fx.getSubnetInKea(r).OptionData), 1)

	for _, options := range [][]v1alpha1.OptionData{timeServer, nil} {
		setOptions(options)
		fx.awaitConditions(r, isReady, isSynced)
	}
	expectEqual(t, "the number of options after the remedy", len(fx.getSubnetInKea(r).OptionData), 0)
}
