// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/insomniacslk/dhcp/dhcpv6"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// This file lets one test case run for both IP families.

var families = []kea.Family{kea.DHCPv4, kea.DHCPv6}

// runForEachFamily runs a parallel subtest for each family.
func runForEachFamily(t *testing.T, test func(*testing.T, kea.Family)) {
	for _, family := range families {
		t.Run(family.Daemon(), func(t *testing.T) {
			t.Parallel()
			test(t, family)
		})
	}
}

// byFamily returns the value for a family.
func byFamily[T any](family kea.Family, dhcp4, dhcp6 T) T {
	if family == kea.DHCPv6 {
		return dhcp6
	}
	return dhcp4
}

// A daemon is a fixture for kea-dhcp4 or kea-dhcp6, with the relay of its family.
type daemon struct {
	*fixture

	relay  *testenv.Relay
	relay6 *relay6.Relay
}

// newDaemon returns a daemon in the fixture's namespace, and the options of a Kea that serves its relay. The
// caller starts that Kea.
func newDaemon(fx *fixture, family kea.Family) (*daemon, testenv.KeaOptions) {
	d := &daemon{fixture: new(*fx)}
	d.family = family
	o := testenv.KeaOptions{Extra: jsonObject{}}
	if family == kea.DHCPv6 {
		d.relay6 = relay6.New(fx.t, &o)
	} else {
		d.relay = testenv.NewRelay(fx.t, 1)
		d.relay.Configure(0, &o)
	}
	return d, o
}

// A testNetwork is a numbered prefix of a daemon, with its own numbered machines.
type testNetwork struct {
	*daemon

	id int
}

// newTestNetwork starts a Kea of a family, and creates a provider configuration for it in a new namespace.
// configure may change Kea's options, which contain the network as a hand-made subnet.
func (env *environment) newTestNetwork(t *testing.T, family kea.Family, configure ...func(testNetwork, *testenv.KeaOptions)) testNetwork {
	t.Helper()
	d, options := newDaemon(env.newFixture(t, &testenv.Kea{}), family)
	n := testNetwork{d, 1}
	options.Subnets = []testenv.Subnet{n.newFileSubnet()}
	for _, change := range configure {
		change(n, &options)
	}
	d.kea = testenv.StartKea(t, options)
	d.createConfig(v1alpha1.Server{Name: "kea1", URL: d.kea.URL})
	return n
}

// createConfig creates the provider configuration for servers of the daemon's family.
func (d *daemon) createConfig(servers ...v1alpha1.Server) {
	d.t.Helper()
	config := d.newConfig()
	config.Spec.Servers = servers
	if d.family == kea.DHCPv6 {
		config.Spec.DHCP6 = &v1alpha1.DHCP6{Servers: servers}
		config.Spec.Servers = []v1alpha1.Server{{Name: "kea1", URL: testenv.StartKea(d.t, testenv.KeaOptions{}).URL}}
	}
	d.createObject(config)
}

// inSubtest returns a copy of the network that reports failures to a subtest.
func (n testNetwork) inSubtest(t *testing.T) testNetwork {
	n.daemon = new(*n.daemon)
	n.fixture = n.newSubtestFixture(t)
	return n
}

func (n testNetwork) address(host int) string {
	return fmt.Sprintf(byFamily(n.family, "10.%d.0.%d", "2001:db8:%d::%d"), n.id, host)
}

func (n testNetwork) prefix() string {
	return addr(n.address(0)).String() + byFamily(n.family, "/24", "/64")
}

func (n testNetwork) widerPrefix() string {
	return addr(n.address(0)).String() + byFamily(n.family, "/23", "/63")
}

func (n testNetwork) mac(machine int) string {
	return fmt.Sprintf("00:02:12:35:%02x:%02x", n.id, machine)
}

func (n testNetwork) pool() string { return n.address(100) + " - " + n.address(110) }

// dnsOption returns the option for a DNS server in the network, which is valid in Kea and in a spec.
func (n testNetwork) dnsOption(host int) jsonObject {
	return jsonObject{"name": byFamily(n.family, "domain-name-servers", "dns-servers"), "data": n.address(host)}
}

// newFileSubnet returns the network as a hand-made subnet, whose settings differ from the subnet template.
func (n testNetwork) newFileSubnet(hosts ...jsonObject) testenv.Subnet {
	settings := byFamily(n.family,
		jsonObject{
			"option-data":    []jsonObject{n.dnsOption(53), {"name": "routers", "data": n.address(254)}},
			"boot-file-name": "site.efi",
		},
		jsonObject{
			"option-data": []jsonObject{n.dnsOption(53), {"name": "bootfile-url", "data": "tftp://boot.example.com/site.efi"}},
		})
	return testenv.Subnet{ID: n.id, Prefix: n.prefix(), Pools: []string{n.pool()}, Reservations: hosts, Extra: settings}
}

// newHandMadeHost returns a host in Kea's format. The host has its own DNS server.
func (n testNetwork) newHandMadeHost(machine, host int) jsonObject {
	h := byFamily(n.family, jsonObject{"ip-address": n.address(host)}, jsonObject{"ip-addresses": []string{n.address(host)}})
	h["hw-address"] = n.mac(machine)
	h["option-data"] = []jsonObject{n.dnsOption(54)}
	return h
}

// createHandMadeHost adds a host to Kea's memory.
func (n testNetwork) createHandMadeHost(machine, host int) {
	n.t.Helper()
	h := n.newHandMadeHost(machine, host)
	h["subnet-id"] = n.id
	n.sendCommand("reservation-add", jsonObject{"reservation": h, "operation-target": inMemory})
}

// createHandMadeSubnet adds the result of newFileSubnet to Kea's memory.
func (n testNetwork) createHandMadeSubnet() {
	n.t.Helper()
	s := n.newFileSubnet().Extra
	s["id"] = n.id
	s["subnet"] = n.prefix()
	s["pools"] = []jsonObject{{"pool": n.pool()}}
	n.sendCommand(n.family.Name("subnet4-add"), jsonObject{n.family.Name("subnet4"): []jsonObject{s}})
}

// createVLAN creates the network's NetworkNamespace, whose name and VLAN contain the network's number.
func (n testNetwork) createVLAN() *crds.NetworkNamespace {
	n.t.Helper()
	nn := n.newNetworkNamespace(fmt.Sprint("net", n.id))
	n.createObject(nn)
	nn.Status.VlanID = n.id
	nn.Status.IPv6Prefix = byFamily(n.family, "", n.prefix())
	n.updateNetworkStatus(nn, byFamily(n.family, n.prefix(), ""))
	return nn
}

// addressField returns the field of spec.forProvider that reserves an address.
func (n testNetwork) addressField(host int) jsonObject {
	return byFamily(n.family, jsonObject{"ipAddress": n.address(host)}, jsonObject{"ipAddresses": []string{n.address(host)}})
}

// newMachineReservation returns a machine's KeaReservation or KeaReservation6 with more fields in spec.forProvider.
func (n testNetwork) newMachineReservation(name string, machine int, fields ...jsonObject) lifecycle.Resource {
	r := byFamily[lifecycle.Resource](n.family, &v1alpha1.KeaReservation{}, &v1alpha1.KeaReservation6{})
	return n.fillResource(r, name, jsonObject{"subnet": n.prefix(), "hwAddress": n.mac(machine)}, fields)
}

// newNetworkSubnet returns the network's KeaSubnet or KeaSubnet6 with more fields in spec.forProvider.
func (n testNetwork) newNetworkSubnet(name string, fields ...jsonObject) lifecycle.Resource {
	r := byFamily[lifecycle.Resource](n.family, &v1alpha1.KeaSubnet{}, &v1alpha1.KeaSubnet6{})
	return n.fillResource(r, name, jsonObject{"subnet": n.prefix()}, fields)
}

func (n testNetwork) fillResource(r lifecycle.Resource, name string, forProvider jsonObject, fields []jsonObject) lifecycle.Resource {
	for _, f := range fields {
		maps.Copy(forProvider, f)
	}
	if err := json.Unmarshal(n.encodeSpec(forProvider), r); err != nil {
		n.t.Fatal(err)
	}
	r.SetNamespace(n.namespace)
	r.SetName(fmt.Sprintf("net%d-%s", n.id, name))
	r.SetProviderConfigReference(&xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: n.namespace})
	return r
}

func (n testNetwork) encodeSpec(forProvider jsonObject) []byte {
	text, err := json.Marshal(jsonObject{"spec": jsonObject{"forProvider": forProvider}})
	if err != nil {
		n.t.Fatal(err)
	}
	return text
}

// encodeManifest returns a resource as a manifest for provider plan.
func (n testNetwork) encodeManifest(r lifecycle.Resource) string {
	r.GetObjectKind().SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind(lifecycle.KindName(r)))
	manifest, err := json.Marshal(r)
	if err != nil {
		n.t.Fatal(err)
	}
	return string(manifest)
}

// createResource creates a resource, and waits for the conditions.
func (n testNetwork) createResource(r lifecycle.Resource, want ...condition) lifecycle.Resource {
	n.t.Helper()
	n.createObject(r)
	n.awaitConditions(r, want...)
	return r
}

// updateFields merges fields into spec.forProvider. A nil value removes its field.
func (n testNetwork) updateFields(r lifecycle.Resource, fields jsonObject) lifecycle.Resource {
	n.t.Helper()
	if err := n.client.Patch(n.t.Context(), r, client.RawPatch(types.MergePatchType, n.encodeSpec(fields))); err != nil {
		n.t.Fatal(err)
	}
	return r
}

// clientID returns the DHCPv4 client ID that a machine sends.
func (n testNetwork) clientID(machine int) testenv.DHCPOption {
	hw, _ := net.ParseMAC(n.mac(machine))
	return testenv.DHCPOption{Code: 61, Data: append([]byte{1}, hw...)}
}

func (n testNetwork) device6(machine int) relay6.Device {
	return relay6.Device{DUID: relay6.LinkLayerDUID(n.mac(machine)), IAID: 1}
}

// bootMachine waits until a machine gets a lease, and returns the address.
func (n testNetwork) bootMachine(machine int) string {
	n.t.Helper()
	return n.bootMachineOnLink(machine, addr(n.address(0)))
}

// bootMachineOnLink is bootMachine behind a relay that has the given address.
func (n testNetwork) bootMachineOnLink(machine int, link netip.Addr) string {
	n.t.Helper()
	var leased fmt.Stringer
	testenv.Eventually(n.t, "a lease for "+n.mac(machine), func(context.Context) (err error) {
		if n.family == kea.DHCPv6 {
			leased, err = n.relay6.Lease(n.device6(machine), link, time.Second)
		} else {
			leased, err = n.relay.Lease(n.mac(machine), link, time.Second, n.clientID(machine))
		}
		return err
	})
	return leased.String()
}

// An offer contains the values that Kea offers a machine.
type offer struct{ Address, Router, DNSServer, BootFile string }

// getOffer waits until Kea answers a machine. The machine takes no lease.
func (n testNetwork) getOffer(machine int) (got offer) {
	n.t.Helper()
	testenv.Eventually(n.t, "an offer for "+n.mac(machine), func(context.Context) (err error) {
		got, err = n.tryGetOffer(machine)
		return err
	})
	return got
}

func (n testNetwork) tryGetOffer(machine int) (offer, error) { return n.tryGetVendorOffer(machine, "") }

// tryGetVendorOffer is tryGetOffer for a machine that sends a vendor class, unless the class is empty.
func (n testNetwork) tryGetVendorOffer(machine int, vendorClass string) (offer, error) {
	if n.family == kea.DHCPv6 {
		return n.tryGetOffer6(machine, vendorClass)
	}
	sends := []testenv.DHCPOption{n.clientID(machine)}
	if vendorClass != "" {
		sends = append(sends, testenv.DHCPOption{Code: 60, Data: []byte(vendorClass)})
	}
	const routers, dnsServers = 3, 6 // Kea sends both options without a request.
	answer, err := n.relay.Discover(n.mac(machine), addr(n.address(0)), time.Second, sends...)
	return offer{
		Address:   answer.Address.String(),
		Router:    net.IP(answer.Options[routers]).String(),
		DNSServer: net.IP(answer.Options[dnsServers]).String(),
		BootFile:  answer.BootFile,
	}, err
}

func (n testNetwork) tryGetOffer6(machine int, vendorClass string) (offer, error) {
	sends := []dhcpv6.Option{dhcpv6.OptRequestedOption(dhcpv6.OptionDNSRecursiveNameServer, dhcpv6.OptionBootfileURL)}
	if vendorClass != "" {
		const exampleEnterprise = 32473 // RFC 5612
		sends = append(sends, &dhcpv6.OptVendorClass{EnterpriseNumber: exampleEnterprise, Data: [][]byte{[]byte(vendorClass)}})
	}
	answer, err := n.relay6.Solicit(n.device6(machine), addr(n.address(0)), time.Second, sends...)
	if err != nil {
		return offer{}, err
	}
	ia := answer.Options.OneIANA()
	if ia == nil || ia.Options.OneAddress() == nil {
		return offer{}, relay6.ErrNoAddress
	}
	return offer{
		Address:   ia.Options.OneAddress().IPv6Addr.String(),
		DNSServer: fmt.Sprint(answer.Options.DNS()),
		BootFile:  answer.Options.BootFileURL(),
	}, nil
}
