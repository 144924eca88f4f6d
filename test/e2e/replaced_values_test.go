// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// adoptedObjects adopts two subnets and a reservation, and omits their boot files.
const adoptedObjects = storedConfig + `---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet
metadata: {name: unchanged, annotations: {crossplane.io/external-name: 10.71.0.0/24}}
spec: {forProvider: {subnet: 10.71.0.0/24}}
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet
metadata: {name: edited, annotations: {crossplane.io/external-name: 10.72.0.0/24}}
spec: {forProvider: {subnet: 10.72.0.0/24}}
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata: {name: edited, annotations: {crossplane.io/external-name: "00:02:12:34:71:04"}}
spec: {forProvider: {subnet: 10.71.0.0/24, hwAddress: "00:02:12:34:71:04", ipAddress: 10.71.0.10}}
`

// TestReplacedValuesAcrossVersions upgrades and rolls back while edits have replaced hand-made values. The edited subnet
// is only in Kea's memory.
func TestReplacedValuesAcrossVersions(t *testing.T) {
	t.Parallel()
	for _, commit := range []string{withReplacedOnlyInMarker, previousRelease} {
		t.Run(commit, func(t *testing.T) { upgradeReplacedValues(t, commit) })
	}
}

func upgradeReplacedValues(t *testing.T, commit string) {
	c := newUpgradeCluster(t, commit)
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{Subnets: []testenv.Subnet{{
		ID:           71,
		Prefix:       "10.71.0.0/24",
		Reservations: []map[string]any{{"hw-address": "00:02:12:34:71:04", "ip-address": "10.71.0.10", "boot-file-name": "hand-made.0"}},
	}}}
	relay.Configure(0, &options)
	w := &world{kea: testenv.StartKea(t, options)}
	addSubnetInMemory(t, w.kea)
	awaitBootFiles := func(when, want string) {
		t.Helper()
		for _, link := range []string{"10.71.0.0", "10.72.0.0"} {
			testenv.Eventually(t, fmt.Sprintf("the boot file %s in %s %s", want, link, when), func(context.Context) error {
				offer, err := relay.Offer("00:02:12:34:71:04", netip.MustParseAddr(link), time.Second)
				if err == nil && offer.BootFile != want {
					err = fmt.Errorf("the offer has %q", offer.BootFile)
				}
				return err
			})
		}
	}
	setBootFiles := func(value, token string) {
		t.Helper()
		for _, resource := range []string{"keasubnets/edited", "keareservations/edited"} {
			c.kubectl("", "patch", resource, "--type=merge", `--patch={"spec": {"forProvider": {"bootFileName": `+value+`}}}`)
		}
		c.reconcileAll(token)
	}

	stop := runProvider(t, c.released, c.kubeconfig)
	c.kubectl(strings.Replace(adoptedObjects, "URL4", w.kea.URL, 1), "apply", "-f", "-")
	c.await("condition=Ready")
	setBootFiles(`"edited.0"`, "edited")
	c.reconcileAll("settled")
	stop()
	before := c.statuses()
	logged := len(w.kea.Log())

	c.upgradeCRDs()
	stop = runProvider(t, c.current, c.kubeconfig)
	c.reconcileAll("upgraded")
	changed := map[string]bool{}
	for name, status := range c.statuses() {
		changed[name] = status != before[name]
	}
	// Each subnet gets status.atProvider.appliedFields.
	want := map[string]bool{"KeaSubnet/edited": true, "KeaSubnet/unchanged": true, "KeaReservation/edited": false}
	if diff := cmp.Diff(want, changed); diff != "" {
		t.Errorf("whether the upgrade changes a status: -want, +got:\n%s", diff)
	}
	if writes := w.writes(logged); len(writes) > 0 {
		t.Errorf("the upgrade changes Kea:\n%s", strings.Join(writes, "\n"))
	}

	start := func(program, token string) {
		t.Helper()
		stop = runProvider(t, program, c.kubeconfig)
		c.reconcileAll(token)
		awaitBootFiles("when "+token, "edited.0")
	}
	stop()
	start(c.released, "rolled-back")
	stop()
	start(c.current, "upgraded-again")
	stop()
	w.kea.Restart(t)
	start(c.current, "restarted")
	setBootFiles("null", "reverted")
	awaitBootFiles("after the revert", "hand-made.0")

	setBootFiles(`"edited.0"`, "edited-again")
	stop()
	w.kea.Restart(t)
	start(c.released, "restarted-and-rolled-back")
}

func addSubnetInMemory(t *testing.T, k *testenv.Kea) {
	t.Helper()
	client, err := kea.NewClient(kea.Config{URL: k.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	pool := kea.Pool{First: netip.MustParseAddr("10.72.0.100"), Last: netip.MustParseAddr("10.72.0.200")}
	subnet := kea.SubnetConfig{
		ID:           72,
		Prefix:       netip.MustParsePrefix("10.72.0.0/24"),
		Pools:        []kea.PoolConfig{{Range: pool}},
		BootFileName: "hand-made.0",
	}
	if err := client.AddSubnet(t.Context(), subnet); err != nil {
		t.Fatal(err)
	}
}

// statuses returns the observation and the conditions of each managed resource, by kind and name.
func (c upgradeCluster) statuses() map[string]string {
	c.t.Helper()
	const columns = `{range .items[*]}{.kind}/{.metadata.name} {.status.atProvider} {.status.conditions}{"\n"}{end}`
	out := map[string]string{}
	for line := range strings.Lines(c.kubectl("", "get", "managed", "--output=jsonpath="+columns)) {
		name, status, _ := strings.Cut(strings.TrimSpace(line), " ")
		out[name] = status
	}
	return out
}
