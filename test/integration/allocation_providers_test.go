// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestAllocationWithOwnProvider contains the cases that need a second provider or kill a provider.
// They share one cluster.
func TestAllocationWithOwnProvider(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	t.Run("TwoProviders", func(t *testing.T) { testTwoProviders(t, &shared.environment, c.environment) })
	t.Run("KeaRestartsEmpty", func(t *testing.T) { testKeaRestartsEmpty(t, c) })
	t.Run("KilledAfterAdd", func(t *testing.T) { testKilledAfterAdd(t, c) })
}

// Two providers write through two Kea servers to one database. Both servers accept overlapping adds
// of one address, but only one device keeps the address.
func testTwoProviders(t *testing.T, first, second *environment) {
	db := createDatabase(t)
	var sites [2]*fixture
	for i, env := range []*environment{first, second} {
		fx := env.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{Postgres: db}))
		fx.createObject(fx.newConfig())
		fx.awaitConfigReady()
		defer watchAddresses(fx)()
		sites[i] = fx
	}
	// published contains the hardware address of each address that a resource has published.
	published := map[string]string{}
	for i, allocates := range [][2]bool{{true, true}, {true, false}, {false, false}} {
		contested := 10 + i
		db.OverlapNextAdds(t)
		var rivals [2]*v1alpha1.KeaReservation
		for j, fx := range sites {
			rivals[j] = fx.createAllocatingReservation(2*i+j, allocateBetween(contested, contested), func(r *v1alpha1.KeaReservation) {
				if !allocates[j] {
					r.Spec.ForProvider.Allocate = nil
					r.Spec.ForProvider.IPAddress = addressOf(contested)
				}
			})
		}
		published[addressOf(contested)] = awaitOneWinner(t, sites, rivals).Spec.ForProvider.HWAddress
	}

	// The range has exactly one address for each machine, so the providers compete for the last ones.
	var fleets [2][]*v1alpha1.KeaReservation
	for n := 100; n < 120; n++ {
		fleets[n%2] = append(fleets[n%2], sites[n%2].createAllocatingReservation(n, allocateBetween(100, 119)))
	}
	for i, fx := range sites {
		addresses := fx.awaitDistinctAddresses(fleets[i]...)
		for _, r := range fleets[i] {
			published[addresses[r.Name]] = r.Spec.ForProvider.HWAddress
		}
	}
	expectEqual(t, "the number of different addresses", len(published), 23)
	expectEqual(t, "the number of rows in the database", db.Exec(t, "SELECT count(*) FROM hosts"), "23")
	sites[0].connectToKea(sites[0].kea, "", "")
	for ip, hw := range published {
		hosts, err := sites[0].keaClient.ReservationsByAddress(t.Context(), kea.TargetDatabase, 1, addr(ip))
		if err != nil || len(hosts) != 1 || hosts[0].Identifier != kea.HWAddress(hw) {
			t.Errorf("the reservations of %s are %v (error: %v), want only %s", ip, hosts, err, hw)
		}
	}
}

// awaitOneWinner waits until one of two resources is Ready and the other reports that the address is
// taken. It returns the resource that is Ready.
func awaitOneWinner(t *testing.T, sites [2]*fixture, rivals [2]*v1alpha1.KeaReservation) (winner *v1alpha1.KeaReservation) {
	t.Helper()
	testenv.Eventually(t, "one winner", func(ctx context.Context) error {
		for i, r := range rivals {
			if err := sites[i].client.Get(ctx, client.ObjectKeyFromObject(r), r); err != nil {
				return err
			}
		}
		for i, loser := range rivals {
			reason := v1alpha1.ReasonAddressConflict
			if loser.Spec.ForProvider.Allocate != nil {
				reason = v1alpha1.ReasonNoFreeAddress
			}
			winner = rivals[1-i]
			hasWon := compareConditions(winner, []condition{isReady}) == nil
			hasLost := compareConditions(loser, syncedButNotReady(reason, "")) == nil
			if hasWon && hasLost && loser.Status.AtProvider.IPAddress == "" {
				return nil
			}
		}
		return fmt.Errorf("the conditions are:\n%s%s", formatConditions(rivals[0]), formatConditions(rivals[1]))
	})
	return winner
}

// Kea loses its subnet and its reservations while no provider runs, and new resources arrive. Every
// old resource keeps its address, even if it is paused or has the address only in its status.
func testKeaRestartsEmpty(t *testing.T, c *cluster) {
	const prefix = "10.64.3.0/24"
	fx := c.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.connectToKea(fx.kea, "", "")
	fx.createObject(fx.newConfig())
	network := fx.newSubnet("net", subnetParams{Pools: []v1alpha1.SubnetPool{{First: "10.64.3.10", Last: "10.64.3.12"}}})
	fx.createObject(network)
	defer watchAddresses(fx)()
	old := []*v1alpha1.KeaReservation{
		fx.createAllocatingReservation(1, allocateFromPools, inSubnet(prefix)),
		fx.createAllocatingReservation(2, allocateFromPools, inSubnet(prefix)),
		fx.createAllocatingReservation(3, allocateFromPools, inSubnet(prefix), withoutLateInitialize),
	}
	isPausedLater := old[1]
	statusOnly := old[2]
	fx.awaitDistinctAddresses(old[:2]...)
	fx.awaitConditions(statusOnly, isReady, isSynced)
	expectEqual(t, "spec.forProvider.ipAddress without LateInitialize", statusOnly.Spec.ForProvider.IPAddress, "")
	fx.updateObject(isPausedLater, pauseReservation)
	fx.awaitConditions(isPausedLater, isPaused)

	c.provider.kill()
	fx.kea.Restart(t)
	// The subnet returns only after the reservations have reported that it is missing.
	fx.updateObject(network, func(n *v1alpha1.KeaSubnet) {
		n.Spec.ForProvider.Pools[0].Last = "10.64.3.13"
		n.SetManagementPolicies(observeOnly)
	})
	newcomer := fx.createAllocatingReservation(4, allocateFromPools, inSubnet(prefix))
	c.startProvider()
	fx.awaitConditions(newcomer, syncedButNotReady(v1alpha1.ReasonSubnetNotFound, "")...)
	fx.awaitRequestedReconciles(statusOnly)
	fx.updateObject(network, func(n *v1alpha1.KeaSubnet) {
		n.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionAll})
	})
	fx.awaitAddress(newcomer, "10.64.3.13")
	fx.awaitConditions(fx.createAllocatingReservation(5, allocateFromPools, inSubnet(prefix)), syncedButNotReady(v1alpha1.ReasonNoFreeAddress, "4 reserved")...)
	expectEqual(t, "the restored address", awaitHostOf(fx, derivedSubnetID, statusOnly), statusOnly.Status.AtProvider.IPAddress)
}

// awaitHostOf waits until Kea's memory has the reservation of a resource, and returns its address.
func awaitHostOf(fx *fixture, subnetID uint32, r *v1alpha1.KeaReservation) string {
	fx.t.Helper()
	var host kea.Reservation
	testenv.Eventually(fx.t, "the reservation of "+r.Name, func(ctx context.Context) (err error) {
		host, err = fx.keaClient.Reservation(ctx, kea.TargetMemory, subnetID, kea.HWAddress(r.Spec.ForProvider.HWAddress))
		return err
	})
	return host.IPAddress.String()
}

// The provider is killed between an add and its read-back. The next provider keeps the address,
// unless another device has it too.
func testKilledAfterAdd(t *testing.T, c *cluster) {
	fx := c.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{HostsUnique: new(false)}))
	fx.connectToKea(fx.kea, "", "")
	killed := make(chan struct{})
	proxy := &commandFilter{refuses: func(command string) bool {
		if command == "reservation-get" {
			select {
			case <-killed:
			case <-t.Context().Done():
			}
		}
		return false
	}}
	config := fx.newConfig()
	config.Spec.Timeout.Duration = time.Minute
	proxy.startProxy(t)(config)
	fx.createObject(config)
	defer watchAddresses(fx)()
	alone := fx.createAllocatingReservation(1, allocateBetween(10, 19))
	contested := fx.createAllocatingReservation(2, allocateBetween(20, 21))
	kept := awaitHostOf(fx, 1, alone)
	duplicate := awaitHostOf(fx, 1, contested)
	c.provider.kill()
	close(killed)
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(otherMAC), IPAddress: addr(duplicate)})

	c.startProvider()
	fx.awaitAddress(alone, kept)
	remaining := map[string]string{addressOf(20): addressOf(21), addressOf(21): addressOf(20)}[duplicate]
	fx.awaitAddress(contested, remaining)
	fx.awaitHost(macOf(1), kept)
	fx.awaitHost(macOf(2), remaining)
	fx.awaitHost(otherMAC, duplicate)
}

// watchAddresses fails the test if the address in the status of a KeaReservation is changed or
// removed before the returned function is called.
func watchAddresses(fx *fixture) (stop func()) {
	fx.t.Helper()
	published := map[string]string{}
	end := fx.watchViolations(&v1alpha1.KeaReservationList{}, func(r *v1alpha1.KeaReservation) error {
		before := published[r.Name]
		now := r.Status.AtProvider.IPAddress
		published[r.Name] = now
		if before != "" && now != before {
			return fmt.Errorf("the address changed from %s to %q:\n%s", before, now, formatConditions(r))
		}
		return nil
	})
	return func() {
		fx.t.Helper()
		for _, change := range end() {
			fx.t.Error(change)
		}
	}
}
