// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// normalizedSpecs lists specs that Kea stores in a different spelling.
var normalizedSpecs = map[string]reservationParams{
	"hex":       {OptionData: []v1alpha1.OptionData{{Code: new(int32(222)), Data: "0xcafe", CSVFormat: new(false)}}},
	"domains":   {OptionData: []v1alpha1.OptionData{{Name: "domain-search", Data: "A.Example.COM,b.example.com"}}},
	"number":    {OptionData: []v1alpha1.OptionData{{Name: "default-ip-ttl", Data: "064"}}},
	"hostname":  {Hostname: new("VM01.Example.COM.")},
	"classes":   {ClientClasses: []string{"b", "a"}},
	"empty":     {Hostname: new(""), NextServer: new(""), ClientClasses: []string{}, OptionData: []v1alpha1.OptionData{}},
	"not-ascii": {BootFileName: new("é.pxe"), ServerHostname: new("bücher")},
}

// errorLogLine matches an error in Kea's log.
var errorLogLine = regexp.MustCompile(`(?m)^.* (ERROR|FATAL) +\[.*$`)

// TestProviderRestart checks that a restarted provider writes neither to Kea nor to the resources, even if
// Kea has normalized a value. The provider must also apply the changes that were made while it was stopped.
// Kea must log no error.
func TestProviderRestart(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	names := slices.Sorted(maps.Keys(normalizedSpecs))
	fixtures := map[string]*fixture{}
	fleets := map[string][]*v1alpha1.KeaReservation{}
	for target, o := range map[string]testenv.KeaOptions{inMemory: {}, inDatabase: {Postgres: createDatabase(t)}} {
		fx := c.newFixture(t, testenv.StartKea(t, o))
		fx.connectToKea(fx.kea, "", "")
		fx.createObject(fx.newConfig())
		for i, name := range names {
			p := normalizedSpecs[name]
			p.HWAddress = macOf(10 + i)
			p.IPAddress = fmt.Sprintf("10.123.0.%d", 10+i)
			fleets[target] = append(fleets[target], fx.createReadyReservation(fx.newReservation(name, p)))
		}
		fixtures[target] = fx
	}
	before := map[string]map[string]string{}
	for target, fx := range fixtures {
		before[target] = getRestartInvariants(fx, fleets[target], target)
	}

	c.provider.stop()
	c.startProvider()
	for target, fx := range fixtures {
		fx.awaitRequestedReconciles(fleets[target]...)
		if diff := cmp.Diff(before[target], getRestartInvariants(fx, fleets[target], target)); diff != "" {
			t.Errorf("what is in %s and in the API server, -before, +after the restart:\n%s", target, diff)
		}
		expectEqual(t, "what the started provider wrote to "+target, fx.countHostWrites(), 0)
	}

	c.provider.stop()
	for target, fx := range fixtures {
		fx.updateObject(fleets[target][0], withAddress("10.123.0.99"))
		fx.sendCommand("reservation-del", jsonObject{
			"subnet-id":        1,
			"identifier-type":  "hw-address",
			"identifier":       macOf(11),
			"operation-target": target,
		})
	}
	c.startProvider()
	for target, fx := range fixtures {
		for hw, ip := range map[string]string{macOf(10): "10.123.0.99", macOf(11): "10.123.0.11"} {
			fx.awaitHostJSON(target, hw, ip+" for "+hw, func(h jsonObject) error {
				if h["ip-address"] != ip {
					return fmt.Errorf("%s has %v", target, h)
				}
				return nil
			})
		}
		if errs := errorLogLine.FindAllString(fx.kea.Log(), -1); len(errs) > 0 {
			t.Errorf("the log of the Kea with hosts in %s has %d errors, the first: %s", target, len(errs), errs[0])
		}
	}
}

// getRestartInvariants returns the state that a provider restart must not change: the spec, status and host
// of each KeaReservation, by name.
func getRestartInvariants(fx *fixture, rs []*v1alpha1.KeaReservation, target string) map[string]string {
	fx.t.Helper()
	out := map[string]string{}
	for _, r := range rs {
		host, err := fx.getHostJSON(fx.t.Context(), target, r.Spec.ForProvider.HWAddress)
		if err := errors.Join(err, fx.client.Get(fx.t.Context(), client.ObjectKeyFromObject(r), r)); err != nil {
			fx.t.Fatal(err)
		}
		r.Status.LastHandledReconcileAt = ""
		b, err := json.Marshal([]any{r.Spec, r.Status})
		if err != nil {
			fx.t.Fatal(err)
		}
		out[r.Name] = string(b) + host
	}
	return out
}
