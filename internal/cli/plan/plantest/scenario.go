// SPDX-License-Identifier: Apache-2.0

// Package plantest generates random scenarios, and checks that the provider did what a plan predicted.
// It works with both keatest and the real Kea.
package plantest

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Options configure a scenario.
type Options struct {
	Seed uint64
	// Cluster is the UID in the resources' own markers.
	Cluster   string
	Namespace string
	// Config is the name of the ClusterProviderConfig.
	Config string
	// Contested lets several resources ask for the same address, device or prefix. The result then
	// depends on the order of the reconciles.
	Contested bool
}

// A Scenario is the content of Kea, and the resources to apply to it.
type Scenario struct {
	Subnets   []kea.SubnetConfig
	Hosts     []kea.Reservation
	Leases    []kea.Lease
	Resources []lifecycle.Resource

	options Options
	random  *rand.Rand
}

const (
	subnetCount    = 4
	hostsPerSubnet = 8
)

// New returns the scenario of a seed.
func New(o Options) *Scenario {
	s := &Scenario{options: o, random: rand.New(rand.NewPCG(o.Seed, 0))} //nolint:gosec // The seed must reproduce the scenario.
	for i := range subnetCount {
		exists := i == 0 || s.chance(60)
		s.addSubnet(i, exists)
		claims := s.random.Perm(hostsPerSubnet + 4)
		for j := range hostsPerSubnet {
			s.addHost(i, j, claims[j], exists)
		}
	}
	s.random.Shuffle(len(s.Resources), func(i, j int) { s.Resources[i], s.Resources[j] = s.Resources[j], s.Resources[i] })
	return s
}

func (s *Scenario) chance(percent int) bool { return s.random.IntN(100) < percent }

func (s *Scenario) oneOf[T any](values ...T) T { return values[s.random.IntN(len(values))] }

func address(subnet, host int) netip.Addr {
	return netip.MustParseAddr(fmt.Sprintf("10.77.%d.%d", subnet, host))
}

// marker returns a user-context without an owner, or with the named resource or a stranger as owner.
func (s *Scenario) marker(name string, manages ...string) map[string]any {
	own := ownership.Owner{Cluster: s.options.Cluster, Resource: s.options.Namespace + "/" + name}
	owner := s.oneOf(own, own, own, ownership.Owner{}, ownership.Owner{}, ownership.Owner{Cluster: "another", Resource: "far/away"},
		ownership.Owner{Cluster: own.Cluster, Resource: "elsewhere/" + name})
	if owner.Cluster == "" {
		return nil
	}
	return ownership.WithMark(nil, owner, manages[:s.random.IntN(len(manages)+1)])
}

func (s *Scenario) addResource(r lifecycle.Resource, name, externalName string) {
	const (
		observe = xpv2.ManagementActionObserve
		create  = xpv2.ManagementActionCreate
		update  = xpv2.ManagementActionUpdate
	)
	r.SetNamespace(s.options.Namespace)
	r.SetName(name)
	r.SetProviderConfigReference(&xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: s.options.Config})
	r.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionAll})
	switch {
	case s.chance(20):
		r.SetManagementPolicies(s.oneOf(xpv2.ManagementPolicies{observe}, xpv2.ManagementPolicies{observe, create}, xpv2.ManagementPolicies{observe, update}))
	case s.chance(20):
		r.SetAnnotations(map[string]string{v1alpha1.AnnotationKeyAdopt: "true"})
	case s.chance(5):
		r.SetAnnotations(map[string]string{"crossplane.io/paused": "true"})
	}
	if s.chance(50) {
		meta.SetExternalName(r, externalName)
	}
	s.Resources = append(s.Resources, r)
}

func (s *Scenario) addSubnet(i int, exists bool) {
	name := fmt.Sprint("net", i)
	prefix := netip.PrefixFrom(address(i, 0), 24)
	if exists {
		s.Subnets = append(s.Subnets, kea.SubnetConfig{
			ID:          uint32(100 + i), //nolint:gosec // i is small.
			Prefix:      prefix,
			UserContext: s.marker(name, "renew-timer"),
			RenewTimer:  new(uint32(600)),
			Pools:       []kea.PoolConfig{{Range: kea.Pool{First: address(i, 100), Last: address(i, 150)}}},
			OptionData:  []kea.OptionData{{Name: "routers", Data: address(i, 1).String()}},
		})
	}
	if !s.chance(80) {
		return
	}
	r := &v1alpha1.KeaSubnet{TypeMeta: typeMeta(v1alpha1.KeaSubnetKind)}
	p := &r.Spec.ForProvider
	p.Subnet = prefix.String()
	if s.chance(50) {
		p.Pools = []v1alpha1.SubnetPool{{First: address(i, 100).String(), Last: address(i, s.oneOf(150, 199)).String()}}
	}
	if s.chance(50) {
		p.OptionData = []v1alpha1.OptionData{{Name: "routers", Data: address(i, s.oneOf(1, 254)).String()}}
	}
	if s.chance(50) {
		p.RenewTimer = &metav1.Duration{Duration: s.oneOf(10*time.Minute, 15*time.Minute)}
	}
	s.addResource(r, name, p.Subnet)
	if s.options.Contested && s.chance(25) {
		rival := &v1alpha1.KeaSubnet{TypeMeta: r.TypeMeta}
		rival.Spec.ForProvider.Subnet = netip.PrefixFrom(prefix.Addr(), s.oneOf(24, 25)).String()
		s.addResource(rival, name+"-rival", p.Subnet)
	}
}

// device returns the identifier of a machine's reservation, and the client-id of its lease.
func (s *Scenario) device(mac kea.Identifier) (device kea.Identifier, clientID string) {
	switch s.random.IntN(8) {
	case 0:
		clientID = "01:" + mac.Value
		device, _ = kea.ParseIdentifier("client-id", clientID)
	case 1:
		duid := "00:03:00:01:" + mac.Value
		clientID = "ff:00:00:00:01:" + duid // RFC 4361
		device, _ = kea.ParseIdentifier("duid", duid)
	case 2:
		device, _ = kea.ParseIdentifier("circuit-id", mac.Value)
	default:
		device = mac
	}
	return device, clientID
}

// addHost adds the j-th device of a subnet. claim selects the address that the device may ask for,
// which another device may have in Kea.
func (s *Scenario) addHost(i, j, claim int, subnetExists bool) {
	name := fmt.Sprintf("host%d-%d", i, j)
	mac := kea.HWAddress(fmt.Sprintf("02:77:00:00:%02x:%02x", i, j))
	device, clientID := s.device(mac)
	subnetID := uint32(100 + i) //nolint:gosec // i is small.
	reserved := subnetExists && s.chance(60)
	if reserved {
		s.Hosts = append(s.Hosts, kea.Reservation{
			SubnetID:     subnetID,
			Identifier:   device,
			IPAddress:    address(i, 10+j),
			Hostname:     s.oneOf("", "old", "same"),
			BootFileName: s.oneOf("", "pxelinux.0"),
			UserContext:  s.marker(name, "hostname", "boot-file-name"),
		})
	}
	if subnetExists && s.chance(40) {
		s.Leases = append(s.Leases, kea.Lease{
			SubnetID:      subnetID,
			HWAddress:     mac,
			ClientID:      clientID,
			IPAddress:     address(i, 100+j),
			CLTT:          time.Now(),
			ValidLifetime: time.Hour,
		})
	}
	if !s.chance(85) {
		return
	}
	if s.options.Contested {
		claim = s.random.IntN(hostsPerSubnet + 4)
	}
	r := &v1alpha1.KeaReservation{TypeMeta: typeMeta(v1alpha1.KeaReservationKind)}
	p := &r.Spec.ForProvider
	p.Subnet = netip.PrefixFrom(address(i, 0), 24).String()
	p.HWAddress, p.Identifier = keareservation.FormatDevice(device)
	switch {
	case s.chance(50):
		p.IPAddress = address(i, 10+claim).String()
	case reserved && s.chance(50):
		p.IPAddress = address(i, 10+j).String()
	}
	if s.chance(40) || device.Type == kea.TypeCircuitID { // Kea cannot find a lease by its circuit-id.
		only := address(i, 10+claim).String()
		p.Allocate = s.oneOf(&v1alpha1.Allocation{}, &v1alpha1.Allocation{First: only, Last: only})
	}
	p.Hostname = s.oneOf(nil, new("same"), new("new"))
	p.ClientClasses = s.oneOf(nil, nil, []string{"pxe", "lab"})
	if s.chance(25) {
		p.OptionData = []v1alpha1.OptionData{{Name: "domain-name", Data: "example.com"}}
	}
	rival := r.DeepCopy()
	s.addResource(r, name, device.ExternalName())
	if s.options.Contested && s.chance(10) {
		s.addResource(rival, name+"-rival", device.ExternalName())
	}
}

func typeMeta(kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: v1alpha1.SchemeGroupVersion.String(), Kind: kind}
}

// Fill adds the subnets and reservations to Kea. The caller adds the leases.
func (s *Scenario) Fill(tb testing.TB, c *kea.Client, store kea.OperationTarget) {
	tb.Helper()
	for _, subnet := range s.Subnets {
		if err := c.AddSubnet(tb.Context(), subnet); err != nil {
			tb.Fatal(err)
		}
	}
	for _, host := range s.Hosts {
		if err := c.AddReservation(tb.Context(), store, host); err != nil {
			tb.Fatal(err)
		}
	}
}

// Manifests returns the resources as a stream of JSON objects.
func (s *Scenario) Manifests(tb testing.TB) (out []byte) {
	tb.Helper()
	for _, r := range s.Resources {
		text, err := json.Marshal(r)
		if err != nil {
			tb.Fatal(err)
		}
		out = append(append(out, text...), '\n')
	}
	return out
}
