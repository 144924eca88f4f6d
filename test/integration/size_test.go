// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// newLargeOptions returns n options of 4 KiB each, which both daemons accept.
func newLargeOptions(n int) (out []v1alpha1.OptionData) {
	for i := range int32(n) {
		out = append(out, v1alpha1.OptionData{Code: new(1 + i), Space: "large", CSVFormat: new(false), Data: strings.Repeat("AB", 2048)})
	}
	return out
}

// awaitOptionCount waits until the object in Kea has n options.
func awaitOptionCount(s *lifecycleFixture, n int) {
	s.t.Helper()
	testenv.Eventually(s.t, fmt.Sprintf("%d options in Kea", n), func(ctx context.Context) error {
		o, err := s.kind.read(ctx, s.keaClient)
		if err == nil && len(o.options) != n {
			err = fmt.Errorf("there are %d", len(o.options))
		}
		return err
	})
}

// forEachKind runs a parallel subtest for each kind of resource.
func forEachKind(t *testing.T, run func(*testing.T, lifecycleKind)) {
	t.Helper()
	for _, kind := range lifecycleKinds {
		if kind.variant != "" {
			continue
		}
		t.Run(kind.name, func(t *testing.T) {
			kind.skipRepetition(t)
			t.Parallel()
			run(t, kind)
		})
	}
}

const sizeRefusal = "KiB in Kea, but the limit is"

// TestOversizedSpec checks that the provider and provider plan refuse to create an object above the size limit,
// and that an object cannot grow beyond the limit.
func TestOversizedSpec(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, kind lifecycleKind) {
		s := newLifecycleFixture(t, &shared.environment, kind)
		r := s.createResource("large", withOptions(newLargeOptions(64)...))
		s.awaitConditions(r, isNotReady(v1alpha1.ReasonRefused, sizeRefusal))
		s.expectKeaState(keaState{})

		r.GetObjectKind().SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind(kind.name))
		manifest, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		config := "--provider-config=ClusterProviderConfig/" + s.namespace
		report := runPlan(t, 1, string(manifest), "-f", "-", config, newKubeconfigFlag(t, shared.plane))
		expectEqual(t, "the reason in the plan", report.Entries[0].Reason, string(v1alpha1.ReasonRefused))
		expectContains(t, "the plan", report.Entries[0].Message, sizeRefusal)

		s.updateResource(r, withOptions(newLargeOptions(2)...))
		s.awaitConditions(r, isReady, isSynced)
		s.updateResource(r, withOptions(newLargeOptions(64)...))
		s.awaitConditions(r, isNotReady(v1alpha1.ReasonRefused, sizeRefusal))
		s.kea.Restart(t)
		awaitOptionCount(s, 2)
	})
}

// TestOversizedObjectInKea checks that an object of 256 KiB that Kea already has can be adopted, restored,
// shrunk and deleted, but cannot grow.
func TestOversizedObjectInKea(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, kind lifecycleKind) {
		s := newLifecycleFixture(t, &shared.environment, kind)
		options := newLargeOptions(64)
		s.setKeaObject(keaObject{bootFile: firstFile, options: convert.Each(options, convert.OptionOf)})
		s.awaitSnapshots(2)
		r := s.createReadyResource("large", withOptions(options...), withExternalName)
		s.expectKeaState(ownedBy(r, firstFile))

		s.kea.Restart(t)
		awaitOptionCount(s, 64)

		s.updateResource(r, withOptions(options[:62]...))
		awaitOptionCount(s, 62)
		s.updateResource(r, withOptions(options[:63]...))
		s.awaitConditions(r, isNotReady(v1alpha1.ReasonRefused, sizeRefusal))

		s.deleteObjectAndWait(r)
		s.expectKeaState(keaState{})
	})
}

// TestOversizedObjectInStatus checks that an object above the size limit is restored from its status if Kea and
// the provider restart together.
func TestOversizedObjectInStatus(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	type restored struct {
		suite    *lifecycleFixture
		resource lifecycle.Resource
		options  int
	}
	var all []restored
	for _, kind := range lifecycleKinds {
		if kind.sharesCode() {
			continue
		}
		options := newLargeOptions(map[string]int{v1alpha1.KeaReservationKind: 15, v1alpha1.KeaSubnetKind: 64}[kind.name])
		s := newLifecycleFixture(t, c.environment, kind)
		s.setKeaObject(keaObject{bootFile: firstFile, options: convert.Each(options, convert.OptionOf)})
		s.awaitSnapshots(2)
		all = append(all, restored{s, s.createReadyResource("large", withExternalName, withOptions(options...)), len(options)})
	}
	c.provider.stop()
	for _, one := range all {
		one.suite.kea.Restart(t)
	}
	c.startProvider()
	for _, one := range all {
		awaitOptionCount(one.suite, one.options)
		one.suite.awaitRequestedReconcile(one.resource)
		one.suite.awaitConditions(one.resource, isReady, isSynced)
	}
}

// TestOversizedPage checks that a server stays usable if 1,000 of its reservations exceed the limit of a page.
func TestOversizedPage(t *testing.T) {
	t.Parallel()
	const hosts = 300
	k := testenv.StartKea(t, testenv.KeaOptions{})
	fx := shared.newFixture(t, k)
	fx.connectToKea(k, "", "")
	options := convert.Each(newLargeOptions(15), convert.OptionOf)
	for n := range hosts {
		fx.createHost(kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(macOf(n)), OptionData: options})
	}
	fx.createObject(fx.newConfig())
	fx.awaitConfigReady()
	status := fx.getFieldJSON(v1alpha1.ClusterProviderConfigKind, fx.namespace, "status", "servers")
	expectContains(t, "the server's status", status, fmt.Sprintf(`"reservations":%d`, hosts))
	fx.createReadyReservation(fx.newStaticReservation("vm01", "10.123.0.50"))
}
