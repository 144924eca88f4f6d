// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

var configurations = flag.Int("configurations", 300, "number of provider configurations in TestManyConfigurations")

// TestManyConfigurations restarts a Kea that many provider configurations reach under two names. Each
// configuration must restore its reservation, and Kea must stay far below its limit of file descriptors.
// The test is not parallel, because its load could make a provider lose its Lease.
func TestManyConfigurations(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	testenv.SkipRepetition(t) // TestBudgetIncludesIdleConnections checks the limit with the same number of clients.
	const prefix, restarts, maxDescriptors = "10.123.0.0/16", 5, 500
	c := borrowCluster(t)
	c.startProvider()
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{Subnets: []testenv.Subnet{{ID: 1, Prefix: prefix}}, MaxFiles: 1024}
	relay.Configure(0, &options)
	fx := &fixture{environment: c.environment, t: t, kea: testenv.StartKea(t, options), namespace: "default"}
	fx.connectToKea(fx.kea, "", "")
	peak := watchDescriptors(fx.kea)
	defer func() {
		got := peak()
		t.Logf("with %d configurations, Kea had up to %d file descriptors", *configurations, got)
		if got == 0 || got >= maxDescriptors {
			t.Errorf("want between 0 and %d file descriptors", maxDescriptors)
		}
	}()

	all := make([]*v1alpha1.KeaReservation, *configurations)
	for i := range all {
		config := fx.newConfig()
		config.Name = fmt.Sprint("team", i)
		// These are the defaults.
		config.Spec.SnapshotInterval.Duration = 30 * time.Second
		config.Spec.Timeout.Duration = 10 * time.Second
		if i%2 == 1 {
			config.Spec.Servers[0].URL = strings.Replace(fx.kea.URL, "127.0.0.1", "localhost", 1)
		}
		fx.createObject(config)
		all[i] = fx.newReservation(config.Name, reservationParams{
			Subnet:    prefix,
			HWAddress: macOf(i),
			IPAddress: fmt.Sprintf("10.123.%d.%d", i/200, 1+i%200),
		})
		all[i].Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: config.Name}
		fx.createObject(all[i])
	}
	fx.awaitEachReservation("Ready", all, hasConditions(isReady, isSynced))
	for i := range restarts {
		fx.kea.Restart(t)
		testenv.Eventually(t, "the restore", func(ctx context.Context) error {
			if fx.kea.Ended() {
				t.Fatalf("Kea has exited:\n%s", tail(fx.kea.Log(), 5))
			}
			hosts, err := fx.keaClient.ReservationsIn(ctx, 1)
			return errors.Join(err, errorIf(len(hosts) < len(all), fmt.Sprintf("Kea has %d reservations", len(hosts))))
		})
		machine := all[i%len(all)].Spec.ForProvider
		expectEqual(t, "the leased address", awaitLeaseIn(t, relay, machine.HWAddress, "10.123.0.1"), addr(machine.IPAddress))
	}
}

// watchDescriptors samples Kea's file descriptors, also during its restarts, until peak is called.
func watchDescriptors(k *testenv.Kea) (peak func() int) {
	result := make(chan int)
	go func() {
		highest := 0
		tick := time.Tick(10 * time.Millisecond)
		for {
			files, _ := filepath.Glob(filepath.Join(k.Dir, "*.pid"))
			for _, file := range files {
				pid, _ := os.ReadFile(file) // Both reads fail while Kea restarts.
				open, _ := os.ReadDir(filepath.Join("/proc", strings.TrimSpace(string(pid)), "fd"))
				highest = max(highest, len(open))
			}
			select {
			case result <- highest:
				return
			case <-tick:
			}
		}
	}()
	return func() int { return <-result }
}
