// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	machinesPerNetwork = 20
	// retransmission is how long a booting machine waits for an answer (RFC 2131, section 4.1).
	retransmission = 4 * time.Second
)

// BenchmarkFleet measures a site whose reservations are in Kea's memory and configuration files.
func BenchmarkFleet(b *testing.B) {
	measure(b, func(b *testing.B, n int) *report {
		b.Helper()
		return measureSite(b, n, "Pair with ConfigWrite", v1alpha1.HostStorageMemory)
	})
}

// BenchmarkDatabase measures a site whose reservations are in one PostgreSQL database.
func BenchmarkDatabase(b *testing.B) {
	measure(b, func(b *testing.B, n int) *report {
		b.Helper()
		return measureSite(b, n, "Pair with a shared PostgreSQL", v1alpha1.HostStorageDatabase)
	})
}

// measureSite runs all steps on a new site. With -previous, another build of the provider then gets its own site.
func measureSite(b *testing.B, n int, section string, storage v1alpha1.HostStorage) *report {
	b.Helper()
	began := time.Now()
	r := &report{section: section, machines: n}
	ok := b.Run("current", func(b *testing.B) { newSite(b, n, storage).run(r) })
	if ok && *previousFlag != "" {
		previous := &report{}
		ok = b.Run("previous", func(b *testing.B) {
			s := newSite(b, n, storage)
			s.program = *previousFlag
			s.run(previous)
		})
		r.rows = append(r.rows, ofPreviousBuild(previous.rows)...)
	}
	if !ok {
		b.FailNow()
	}
	r.took = time.Since(began)
	return r
}

// A site is the setup that the manual recommends: a hot-standby pair that persists its subnets and reservations.
// Each network has its own namespace and a generated subnet, and its machines get their leases by DHCP.
type site struct {
	*world

	fleet, networks int
	storage         v1alpha1.HostStorage
	// leased maps each booted machine to its address.
	leased sync.Map
}

// newSite starts everything except the provider.
func newSite(b *testing.B, fleet int, storage v1alpha1.HostStorage) *site {
	b.Helper()
	s := &site{
		world:    newWorldWithoutKea(b, *delayFlag),
		fleet:    fleet,
		networks: (fleet + machinesPerNetwork - 1) / machinesPerNetwork,
		storage:  storage,
	}
	s.namespaceOf = func(machine int) string { return namespaceOfNetwork(s.networkOf(machine)) }
	s.relay = testenv.NewRelay(b, 2)
	primary := testenv.KeaOptions{Subnets: []testenv.Subnet{probeSubnet()}}
	if s.usesDatabase() {
		primary.Postgres = testenv.StartPostgres(b)
	}
	standby := primary
	s.relay.Configure(0, &primary)
	s.relay.Configure(1, &standby)
	s.speed = speedFor(fleet)
	s.speed.shortenRenewals(&primary)
	s.speed.shortenRenewals(&standby)
	pair := testenv.StartKeaPair(b, testenv.HotStandby, primary, standby)
	s.kea = pair[0]
	s.standby = pair[1]

	config := providerConfig(configName, s.delayed(s.kea.URL))
	config.Spec.Servers = append(config.Spec.Servers, v1alpha1.Server{Name: "kea2", URL: s.delayed(s.standby.URL)})
	config.Spec.Hosts = v1alpha1.Hosts{Storage: storage, Shared: s.usesDatabase(), Persist: v1alpha1.HostPersistenceConfigWrite}
	// The machines renew only in the last step, and a large run outlasts the default lifetime.
	config.Spec.SubnetTemplate.ValidLifetime = &metav1.Duration{Duration: 24 * time.Hour}
	s.create(config)
	return s
}

func (s *site) usesDatabase() bool { return s.storage == v1alpha1.HostStorageDatabase }

// run runs every step once.
func (s *site) run(r *report) {
	s.b.Helper()
	r.about = s.about()
	fmt.Fprintln(os.Stdout, r.about)
	s.startProvider()
	r.step("networks", s.createNetworks())
	r.step("creation", s.massCreation())
	r.step("waiting", s.waiting())
	if !s.usesDatabase() {
		r.step("saving", s.saving())
	}
	r.step("start-up", s.startUp())
	if !s.usesDatabase() {
		r.step("restore", s.restoreLostFile())
	}
	r.step("day", s.day())
}

// networkOf fills one network after the other with the fleet, and spreads later machines over all networks.
func (s *site) networkOf(machine int) int {
	if machine < s.fleet {
		return machine / machinesPerNetwork
	}
	return machine % s.networks
}

func namespaceOfNetwork(network int) string { return fmt.Sprintf("team%04d", network) }

func prefixOfNetwork(network int) netip.Prefix {
	return netip.MustParsePrefix(fmt.Sprintf("10.%d.%d.0/24", network>>8, network&255))
}

// createManagedNetwork creates a network whose subnet the provider generates.
func (s *site) createManagedNetwork(ctx context.Context, network int) error {
	metadata := metav1.ObjectMeta{
		Namespace:   namespaceOfNetwork(network),
		Name:        nameOf(network),
		Annotations: map[string]string{expand.AnnotationSubnet: expand.SubnetManaged},
	}
	return s.createNetwork(ctx, metadata, prefixOfNetwork(network).String())
}

// boot obtains a machine's lease by DHCP.
func (s *site) boot(ctx context.Context, machine int) error {
	router := prefixOfNetwork(s.networkOf(machine)).Addr().Next()
	for {
		address, err := s.relay.Lease(macOf(machine), router, retransmission)
		if !errors.Is(err, testenv.ErrNoAnswer) || ctx.Err() != nil {
			s.leased.Store(machine, address)
			return err
		}
	}
}

func (s *site) mustBoot(machine int) {
	s.b.Helper()
	if err := s.boot(s.b.Context(), machine); err != nil {
		s.b.Fatalf("cannot boot %s: %v", nameOf(machine), err)
	}
}
