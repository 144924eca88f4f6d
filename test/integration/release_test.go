// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	reservation "github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// Values for the parameter expireLease of withRelease.
const (
	expireLeases = true
	keepLeases   = false
)

// withRelease sets spec.release. A resource in any namespace protects the leases of its device, so each
// test of expireLease uses its own MAC addresses.

func withRelease(delay time.Duration, expireLease bool) func(*v1alpha1.ClusterProviderConfig) {
	return func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Release = v1alpha1.Release{Delay: metav1.Duration{Duration: delay}, ExpireLease: expireLease}
	}
}

// poolOfThree has the addresses 100 to 102.
func poolOfThree() testenv.KeaOptions {
	return testenv.KeaOptions{
		Subnets: []testenv.Subnet{{ID: 1, Prefix: subnet, Pools: []string{addressOf(100) + " - " + addressOf(102)}}},
	}
}

// Values for the parameter held of awaitHold.
const (
	withHold    = true
	withoutHold = false
)

// awaitHold waits until Kea has the reservation of the n-th machine, with or without a hold.
func awaitHold(fx *fixture, n int, held bool) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("a reservation of %s with hold=%t", macOf(n), held), func(ctx context.Context) error {
		r, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, 1, kea.HWAddress(macOf(n)))
		if err == nil && reservation.IsHeld(&r) != held {
			err = fmt.Errorf("its user-context is %v", r.UserContext)
		}
		return err
	})
}

func awaitHostReleased(t testing.TB, keaClient *kea.Client, subnetID uint32, n int) {
	t.Helper()
	testenv.Eventually(t, "the release of "+macOf(n), func(ctx context.Context) error {
		_, err := keaClient.Reservation(ctx, kea.TargetMemory, subnetID, kea.HWAddress(macOf(n)))
		if errors.Is(err, kea.ErrNotFound) {
			return nil
		}
		return errors.Join(err, errors.New("Kea still has the reservation"))
	})
}

func isLeased(t testing.TB, keaClient *kea.Client, address string) bool {
	t.Helper()
	l, err := keaClient.LeaseOfAddress(t.Context(), addr(address))
	if err != nil && !errors.Is(err, kea.ErrNotFound) {
		t.Fatal(err)
	}
	return err == nil && l.Active(time.Now())
}

// A prune that is undone within the delay changes no machine's address, even if Kea and the provider
// restart meanwhile, one after the other.
func TestUndoPrune(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	s := c.newRelayedSite(testenv.KeaOptions{})
	relay := s.relay
	config := s.newConfig()
	withRelease(time.Hour, expireLeases)(config)
	s.createObject(config)

	running := awaitLease(t, relay, macOf(1))
	off := awaitLease(t, relay, macOf(2))
	specs := []reservationParams{{}, {BootFileName: new("own.efi")}, {Allocate: &v1alpha1.Allocation{}}}
	var rs []*v1alpha1.KeaReservation
	for i, p := range specs {
		rs = append(rs, s.createReservation(i+1, p))
	}
	before := s.awaitDistinctAddresses(rs...)
	s.sendCommand("lease4-del", jsonObject{"ip-address": off})
	for _, r := range rs {
		s.deleteObjectAndWait(r)
	}
	if err := relay.Renew(macOf(1), addr(running), testenv.Patience); err != nil {
		t.Errorf("the renewal during the delay: %v", err)
	}
	c.provider.stop()
	c.startProvider()
	s.awaitSnapshots(2)
	s.kea.RestartWithoutLeases(t)
	s.awaitOffer(macOf(2), off, "own.efi")

	for i, p := range specs {
		p.HWAddress = macOf(i + 1)
		name := []string{"vm1", "renamed", "vm3"}[i]
		r := s.newReservation(name, p)
		s.createObject(r)
		s.awaitAddress(r, before[rs[i].Name])
		awaitHold(s.fixture, i+1, withoutHold)
		expectEqual(t, "the lease of "+name, awaitLease(t, relay, p.HWAddress), before[rs[i].Name])
	}
}

// A successor that is created while Kea is down inherits the held address, although Kea returns without the hold.
func TestSuccessorDuringOutage(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	s := newRelayedSite(t, testenv.KeaOptions{}, withRelease(time.Hour, expireLeases))
	const address = "10.123.0.50"
	deleted := s.createReservation(1, reservationParams{IPAddress: address})
	s.awaitAddress(deleted, address)
	s.deleteObjectAndWait(deleted)

	s.kea.Stop()
	s.awaitConditions(s.newConfig(), condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse})
	successor := s.newReservation("renamed", reservationParams{HWAddress: macOf(1)})
	s.createObject(successor)
	s.awaitConditions(successor, isNotSynced("kea1"))
	s.kea.Start(t)
	s.awaitAddress(successor, address)
	awaitHold(s.fixture, 1, withoutHold)
}

// A restart loads the file's version of an adopted reservation, which has no hold and another address.
func TestHoldOfReservationFromFile(t *testing.T) {
	t.Parallel()
	o := subnetWithID(1)
	o.Subnets[0].Reservations = []map[string]any{{"hw-address": macOf(1), "ip-address": addressOf(40), "boot-file-name": "file.pxe"}}
	s := newRelayedSite(t, o, withRelease(time.Hour, keepLeases))
	r := s.adoptReservation(1, reservationParams{})
	s.awaitAddress(r, addressOf(40))
	s.updateObject(r, withAddress(addressOf(50)))
	s.awaitAddress(r, addressOf(50))
	s.deleteObjectAndWait(r)

	s.kea.Restart(t)
	awaitHold(s.fixture, 1, withHold)
	s.awaitOffer(macOf(1), addressOf(50), "file.pxe")
	s.awaitAddress(s.createReservation(1, reservationParams{}), addressOf(50))
}

// With confirm-removals, deleting the CRD deletes every reservation. That can be undone like a prune.
func TestUndoCRDDeletion(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	c := newCluster(t, append([]string{reservationCRD}, configCRDs...)...)
	c.grantPermissions("provider-kea", clusterRole(t).Rules...)
	c.startProvider()
	s := c.newRelayedSite(testenv.KeaOptions{})
	config := s.newConfig()
	withRelease(time.Hour, expireLeases)(config)
	confirmRemovals(config)
	s.createObject(config)
	address := awaitLease(t, s.relay, macOf(1))
	s.awaitAddress(s.createReservation(1, reservationParams{}), address)

	c.uninstallCRD(reservationCRD)
	awaitHold(s.fixture, 1, withHold)
	if err := s.relay.Renew(macOf(1), addr(address), testenv.Patience); err != nil {
		t.Errorf("the renewal during the delay: %v", err)
	}
	s.sendCommand("lease4-del", jsonObject{"ip-address": address})

	c.installCRDs(reservationCRD)
	s.awaitAddress(s.createReservation(1, reservationParams{}), address)
	awaitHold(s.fixture, 1, withoutHold)
	expectEqual(t, "the lease after the undo", awaitLease(t, s.relay, macOf(1)), address)
}

// A provider that is killed during a release leaves the rest of it to its successor.
func TestProviderDiesDuringRelease(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	s := c.newRelayedSite(poolOfThree())
	proxy := newInterceptor(t, s.kea)
	config := s.newConfig()
	withRelease(time.Second, expireLeases)(config)
	config.Spec.Servers[0].URL = proxy.URL
	s.createObject(config)

	for i, command := range []string{"lease4-update", "reservation-del"} {
		n := i + 1
		address := awaitLease(t, s.relay, macOf(n))
		r := s.createReservation(n, reservationParams{})
		s.awaitAddress(r, address)
		running := c.provider
		killed := make(chan struct{})
		proxy.runBefore(command, macOf(n), func() bool {
			running.kill()
			close(killed)
			return false
		})
		s.deleteObject(r)
		testenv.Eventually(t, command, func(context.Context) error {
			select {
			case <-killed:
				return nil
			default:
				return errors.New("the provider has not sent the command")
			}
		})
		c.startProvider()
		awaitHostReleased(t, s.keaClient, 1, n)
		expectEqual(t, "the lease is active after a death before "+command, isLeased(t, s.keaClient, address), false)
	}
}

// A held reservation is deleted on time, and only then do the leases of a machine that is gone end.
func TestReleaseOnTime(t *testing.T) {
	t.Parallel()
	s := newRelayedSite(t, poolOfThree(), withRelease(15*time.Second, expireLeases))
	gone := awaitLease(t, s.relay, macOf(1011))
	renewing := awaitLease(t, s.relay, macOf(1012))
	stranger := awaitLease(t, s.relay, macOf(1019))
	rs := []*v1alpha1.KeaReservation{
		s.createReservation(1011, reservationParams{}),
		s.createReservation(1012, reservationParams{}),
		s.createReservation(1013, reservationParams{IPAddress: stranger}),
	}
	s.awaitDistinctAddresses(rs...)
	s.backdateLease(macOf(1012), renewing)
	s.deleteObjectAndWait(rs[1])
	hold, _ := ownership.HoldOf(s.getHost(macOf(1012)).UserContext)
	testenv.Eventually(t, "a renewal after the deletion", func(ctx context.Context) error {
		renewed := s.relay.Renew(macOf(1012), addr(renewing), time.Second)
		l, err := s.keaClient.LeaseOfAddress(ctx, addr(renewing))
		if err == nil && !l.CLTT.After(hold.Since) {
			err = errors.New("the lease is not newer")
		}
		return errors.Join(renewed, err)
	})
	s.deleteObjectAndWait(rs[0])
	s.deleteObjectAndWait(rs[2])
	for n := 1011; n <= 1013; n++ {
		awaitHostReleased(t, s.keaClient, 1, n)
	}
	if time.Now().Before(hold.Until) {
		t.Errorf("the reservation was deleted before %s", hold.Until)
	}
	expectEqual(t, "the renewed lease is active", isLeased(t, s.keaClient, renewing), true)
	expectEqual(t, "the other client's lease is active", isLeased(t, s.keaClient, stranger), true)
	expectEqual(t, "the next machine's lease", awaitLease(t, s.relay, macOf(1014)), gone)
}

func TestMachinesPassThroughPool(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		delay       time.Duration
		first, last int
	}{"NoDelay": {0, 1101, 1110}, "Delay": {time.Hour, 1201, 1205}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newRelayedSite(t, poolOfThree(), withRelease(tc.delay, expireLeases))
			for n := tc.first; n <= tc.last; n++ {
				r := s.createReservation(n, reservationParams{})
				s.awaitAddress(r, awaitLease(t, s.relay, macOf(n)))
				s.deleteObjectAndWait(r)
			}
		})
	}
}

func TestHeldAddressIsWanted(t *testing.T) {
	t.Parallel()
	s := newRelayedSite(t, poolOfThree(), withRelease(time.Hour, expireLeases))
	address := awaitLease(t, s.relay, macOf(1021))
	old := s.createReservation(1021, reservationParams{})
	s.awaitAddress(old, address)
	s.deleteObjectAndWait(old)

	t.Log("Another namespace gets neither the address nor the device.")
	other := relayedSite{s.newFixture(t, s.kea), s.relay}
	for n, want := range map[int]xpv2.ConditionReason{1021: v1alpha1.ReasonOwnedByAnother, 1022: v1alpha1.ReasonAddressConflict} {
		r := other.newReservation(fmt.Sprintf("vm%d", n), reservationParams{HWAddress: macOf(n), IPAddress: address})
		r.Spec.ProviderConfigReference.Name = s.namespace
		other.createObject(r)
		other.awaitConditions(r, syncedButNotReady(want, "is released at 20")...)
		other.deleteObjectAndWait(r)
	}
	awaitHold(s.fixture, 1021, withHold)

	t.Log("A new network card in the same namespace gets the address at once.")
	s.awaitConditions(s.createReservation(1023, reservationParams{IPAddress: address}), isReady)
	s.awaitOffer(macOf(1023), address, "")

	t.Log("The remedy for another namespace works: the adopt annotation takes a held reservation over.")
	s.deleteObjectAndWait(s.createReadyReservation(s.newReservation("vm1024", reservationParams{HWAddress: macOf(1024), IPAddress: addressOf(24)})))
	r := other.newReservation("vm1024", reservationParams{HWAddress: macOf(1024)})
	r.Spec.ProviderConfigReference.Name = s.namespace
	other.createObject(r)
	other.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonOwnedByAnother, "wait until then; to take over")...)
	other.updateObject(r, func(r *v1alpha1.KeaReservation) {
		r.SetAnnotations(map[string]string{v1alpha1.AnnotationKeyAdopt: "true"})
	})
	other.awaitAddress(r, addressOf(24))
	awaitHold(s.fixture, 1024, withoutHold)
}

func TestEarlyReleaseKeepsLeaseOfNamedDevice(t *testing.T) {
	t.Parallel()
	elsewhere := testenv.Subnet{ID: 2, Prefix: "10.124.0.0/24"}
	s := newRelayedSite(t, testenv.KeaOptions{Subnets: []testenv.Subnet{testenv.DefaultSubnet(), elsewhere}}, withRelease(time.Hour, expireLeases))
	address := awaitLease(t, s.relay, macOf(1025))
	s.deleteObjectAndWait(s.createReadyReservation(s.newReservation("old", reservationParams{HWAddress: macOf(1025), IPAddress: address})))
	s.createReadyReservation(s.newReservation("moved", reservationParams{Subnet: elsewhere.Prefix, HWAddress: macOf(1025), IPAddress: "10.124.0.25"}))

	s.awaitConditions(s.createReservation(1026, reservationParams{IPAddress: address}), isReady)
	expectEqual(t, "the lease of the moved device is active", isLeased(t, s.keaClient, address), true)
}

func TestFullRangeReleasesOldest(t *testing.T) {
	t.Parallel()
	s := newRelayedSite(t, testenv.KeaOptions{}, withRelease(time.Hour, keepLeases))
	from := new(allocateBetween(10, 11))
	first := s.createReservation(1, reservationParams{Allocate: from})
	second := s.createReservation(2, reservationParams{Allocate: from})
	before := s.awaitDistinctAddresses(first, second)
	s.deleteObjectAndWait(second)
	s.awaitSnapshots(2) // The marker records whole seconds.
	s.deleteObjectAndWait(first)
	s.awaitAddress(s.createReservation(3, reservationParams{Allocate: from}), before["vm2"])
	s.awaitOffer(macOf(3), before["vm2"], "")
	awaitHold(s.fixture, 1, withHold)

	t.Log("Without expireLease, a leased address is not free, and the message says until when.")
	expectEqual(t, "the lease", awaitLease(t, s.relay, macOf(1)), before["vm1"])
	s.awaitSnapshots(2)
	s.awaitConditions(s.createReservation(4, reservationParams{Allocate: from}), syncedButNotReady(v1alpha1.ReasonNoFreeAddress, "")...)
	awaitHold(s.fixture, 1, withHold)
	s.awaitConditions(
		s.createReservation(5, reservationParams{IPAddress: before["vm1"]}),
		isReady,
		leaseConfirmed(corev1.ConditionUnknown, v1alpha1.ReasonAddressInUse, "ends at 20"),
	)
}

// A deletion that the provider sees before the NetworkConfigurations still ends the lease.
func TestLeaseEndsAfterStart(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	proxy := c.startAPIProxy()
	c.startProvider()
	s := c.newRelayedSite(testenv.KeaOptions{Subnets: []testenv.Subnet{{ID: 1, Prefix: subnet, Pools: []string{addressOf(100) + "/32"}}}})
	config := s.newConfig()
	withRelease(0, expireLeases)(config)
	s.createObject(config)
	leased := awaitLease(t, s.relay, macOf(1))
	r := s.createReservation(1, reservationParams{})
	s.awaitConditions(r, isReady)
	c.provider.stop()
	s.deleteObject(r)

	proxy.delayed.Lock()
	deliver := sync.OnceFunc(proxy.delayed.Unlock)
	defer deliver()
	c.startProvider()
	s.awaitConditions(s.createReservation(2, reservationParams{IPAddress: addressOf(50)}), isReady)
	s.awaitSnapshots(1)
	if err := s.client.Get(t.Context(), client.ObjectKeyFromObject(r), r); err != nil {
		t.Fatalf("the deletion did not wait for the NetworkConfigurations: %v", err)
	}
	deliver()
	s.awaitDeletion(r)
	s.awaitLogLine("Changed Kea", `"operation":"end-lease"`, `"address":"`+addressOf(100)+`"`, `"cause":"deletion"`)
	expectEqual(t, "the next machine's address", awaitLease(t, s.relay, macOf(3)), leased)
}

// expireLease touches no lease of a machine that remains, or of a reservation that the resource did not own.
func TestLeasesThatStay(t *testing.T) {
	t.Parallel()
	s := newRelayedSite(t, testenv.KeaOptions{}, withRelease(0, expireLeases))
	leases := map[int]string{}
	for n := 1031; n <= 1033; n++ {
		leases[n] = awaitLease(t, s.relay, macOf(n))
	}

	old := s.createReservation(1031, reservationParams{})
	s.awaitConditions(old, isReady)
	renamed := s.newReservation("renamed", reservationParams{HWAddress: macOf(1031)})
	s.createObject(renamed)
	s.awaitConditions(renamed, syncedButNotReady(v1alpha1.ReasonOwnedByAnother, "")...)
	s.deleteObjectAndWait(old)
	s.awaitConditions(renamed, isReady)

	s.createHost(kea.Reservation{Identifier: kea.HWAddress(macOf(1032)), IPAddress: addr(leases[1032])})
	neverOwner := s.createReservation(1032, reservationParams{IPAddress: addressOf(12)})
	s.awaitConditions(neverOwner, syncedButNotReady(v1alpha1.ReasonAddressDiffers, "")...)
	s.deleteObjectAndWait(neverOwner)

	s.createNetworkNamespace(subnet)
	nc := s.newNetworkConfiguration("machine", macOf(1033))
	s.createObject(nc)
	s.awaitHost(macOf(1033), leases[1033])
	s.updateObject(nc, func(nc *vitistack.NetworkConfiguration) { nc.Spec.Provider = vitistack.ProviderStatic })
	awaitHostReleased(t, s.keaClient, 1, 1033)

	for n, address := range leases {
		expectEqual(t, "the lease of "+macOf(n)+" is active", isLeased(t, s.keaClient, address), true)
	}
}

// A resource that spec.access refuses does not protect the lease of the device that it names.
func TestRefusedResourceKeepsNoLease(t *testing.T) {
	t.Parallel()
	const machine = 1034
	s := newRelayedSite(t, testenv.KeaOptions{}, withRelease(0, expireLeases))
	s.updateAccess(s.newAccessEntry())
	leased := awaitLease(t, s.relay, macOf(machine))
	r := s.createReservation(machine, reservationParams{})
	s.awaitConditions(r, isReady)

	stranger := s.newSubtestFixture(t)
	stranger.createNamespace()
	refused := s.newReservation("stranger", reservationParams{HWAddress: macOf(machine)})
	refused.Namespace = stranger.namespace
	s.createObject(refused)
	s.awaitConditions(refused, syncedButNotReady(v1alpha1.ReasonNotAllowed, "")...)

	s.deleteObjectAndWait(r)
	testenv.Eventually(t, "the lease to end", func(context.Context) error { // An ended lease lasts for one second.
		return errorIf(isLeased(t, s.keaClient, leased), "the lease is active")
	})
}

// A server that is down when the delay ends releases the reservation and the lease when it returns.
func TestReleaseOnReturningServer(t *testing.T) {
	t.Parallel()
	p := newPair(t, &shared.environment)
	p.updateObject(p.newConfigRef(), withRelease(15*time.Second, expireLeases))
	for _, m := range []*member{p.kea1, p.kea2} {
		(&fixture{t: t, kea: m.Kea}).sendCommand("lease4-add", jsonObject{
			"ip-address": addressOf(100),
			"hw-address": macOf(1041),
			"subnet-id":  m.subnetID,
			"valid-lft":  3600,
		})
	}
	p.awaitSnapshots(2)
	r := p.createReadyReservation(p.newReservation("vm1", reservationParams{HWAddress: macOf(1041)}))
	p.deleteObjectAndWait(r)
	awaitHold(p.fixture, 1041, withHold)
	p.kea2.Hang(t)
	awaitHostReleased(t, p.kea1.keaClient, 1, 1041)
	p.kea2.Resume(t)
	awaitHostReleased(t, p.kea2.keaClient, 7, 1041)
	for _, m := range []*member{p.kea1, p.kea2} {
		if l, err := m.keaClient.LeaseOfAddress(t.Context(), addr(addressOf(100))); err != nil || l.Active(time.Now()) {
			t.Errorf("%s has the lease %+v, %v; want an ended lease", m.name, l, err)
		}
	}
}

// With a shared hosts-database, expireLease does not make a deletion wait for a server that is down.
func TestExpireLeaseSkipsServerThatIsDown(t *testing.T) {
	t.Parallel()
	first := subnetWithID(1)
	first.Postgres = createDatabase(t)
	p := newPairInMode(t, &shared.environment, testenv.HotStandby, first, first)
	p.updateObject(p.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
		withRelease(0, expireLeases)(c)
		c.Spec.Hosts.Shared = true
	})
	(&fixture{t: t, kea: p.kea2.Kea}).createLease(macOf(1042), addressOf(100))
	p.awaitSnapshots(2)
	r := p.createReadyReservation(p.newReservation("vm1", reservationParams{HWAddress: macOf(1042)}))
	p.kea1.Kill()
	p.deleteObjectAndWait(r)
	expectEqual(t, "the rows in the database", first.Postgres.Exec(t, "SELECT count(*) FROM hosts"), "0")
	testenv.Eventually(t, "the lease to end", func(context.Context) error {
		if isLeased(t, p.kea2.keaClient, addressOf(100)) {
			return errors.New("the lease is active")
		}
		return nil
	})
}

// A server that is down during a deletion returns without its reservations, but with its leases.
func TestReleaseOfLostReservation(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		delay            time.Duration
		restartsProvider bool
	}{"Hold": {time.Hour, false}, "ExpireLease": {0, false}, "HoldFromStatus": {time.Hour, true}, "ExpireLeaseFromStatus": {0, true}} {
		t.Run(name, func(t *testing.T) {
			if name != "Hold" {
				testenv.SkipUnlessAllTests(t)
			}
			c := borrowCluster(t)
			c.startProvider()
			s := c.newRelayedSite(testenv.KeaOptions{})
			config := s.newConfig()
			withRelease(tc.delay, expireLeases)(config)
			s.createObject(config)
			address := awaitLease(t, s.relay, macOf(1))
			r := s.createReservation(1, reservationParams{BootFileName: new("own.efi")})
			s.awaitAddress(r, address)
			s.kea.Stop()
			s.deleteObject(r)
			s.awaitConditions(r, isNotSynced("kea1"))
			if tc.restartsProvider {
				c.provider.stop()
				c.startProvider()
			}
			s.kea.Start(t)
			s.awaitDeletion(r)
			if tc.delay == 0 {
				s.expectNoHost(1)
				// An ended lease lasts for a second after its last renewal.
				testenv.Eventually(t, "the lease to end", func(context.Context) error {
					if isLeased(t, s.keaClient, address) {
						return errors.New("the lease is active")
					}
					return nil
				})
				return
			}
			expectEqual(t, "the lease is active", isLeased(t, s.keaClient, address), true)
			awaitHold(s.fixture, 1, withHold)
			s.awaitOffer(macOf(1), address, "own.efi")
		})
	}
}

// In DHCPv6, even an expired lease would keep a replaced network card from getting the old address.
func TestReplacedCardInDHCPv6(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	fx.updateObject(fx.newConfigRef(), withRelease(time.Hour, expireLeases))
	fx.awaitSnapshots(2)
	old := &dualStackMachine{mac: macOf(1051), duid: "00:03:00:01:" + macOf(1051)}
	replaced := &dualStackMachine{mac: macOf(1052), duid: "00:03:00:01:" + macOf(1052)}
	address := fx.requestLease6(old)
	r := fx.createReadyReservation6(fx.newReservation6("old", old.mac, address.String()))
	fx.deleteObjectAndWait(r)
	fx.createReadyReservation6(fx.newReservation6("replaced", replaced.mac, address.String()))
	expectEqual(t, "the new card's lease", fx.requestLease6(replaced), address)
}
