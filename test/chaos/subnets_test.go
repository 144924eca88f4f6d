// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"

	xpmeta "github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A network is the number of a subnet that a KeaSubnet or KeaSubnet6 manages. The number determines
// the family, the prefix and the ID. In this package, "KeaSubnet" and a network's "KeaReservation"
// mean the kinds of the network's family.
type network int

// ipv6 is the bit that is set in the numbers of IPv6 networks.
const ipv6 network = 1 << 16

func (n network) family() kea.Family { return kea.FamilyOf(n.host(0)) }

// byFamily returns the value for the network's family.
func byFamily[T any](n network, v4, v6 T) T {
	if n&ipv6 != 0 {
		return v6
	}
	return v4
}

// handMade lists the networks that are in the configuration file of every Kea of their family, where a
// KeaSubnet can adopt them. All other networks exist only as KeaSubnets.
var handMade = []network{1, 2, 3, ipv6 + 1, ipv6 + 2}

func (n network) isHandMade() bool { return slices.Contains(handMade, n) }

func (n network) host(i int) netip.Addr {
	return byFamily(n, netip.AddrFrom4([4]byte{10, byte(128 + n>>8), byte(n), byte(i)}),
		netip.AddrFrom16([16]byte{0x20, 0x01, 0x0d, 0xb8, 0xff, 0xff, byte(n >> 8), byte(n), 15: byte(i)}))
}

func (n network) prefix() netip.Prefix { return netip.PrefixFrom(n.host(0), byFamily(n, 24, 64)) }

// networkOf returns the network of a prefix, if the prefix belongs to one.
func networkOf(prefix netip.Prefix) (network, bool) {
	a := prefix.Addr().AsSlice()
	n := network(int(a[1])-128)<<8 | network(a[2])
	if prefix.Addr().Is6() {
		n = ipv6 | network(a[6])<<8 | network(a[7])
	}
	return n, n > 0 && n.prefix() == prefix
}

// id returns the subnet ID in Kea's file, or the ID that the provider derives from the prefix.
func (n network) id() uint32 {
	if n.isHandMade() {
		return 100 + uint32(n)
	}
	return byFamily(n, 10<<24|(128<<8+uint32(n))<<8|128, decide.IDOf(n.prefix()))
}

// addressOf returns the address of a device. The addresses of one round's devices all differ.
func (n network) addressOf(device int) netip.Addr { return n.host(1 + device%numbersPerRound) }

// namespace returns the namespace of the network's resources. Each network needs its own, because
// the CRD of vitistack/crds does not let a machine choose between NetworkNamespaces.
func (n network) namespace() string { return fmt.Sprintf("net%d", n) }

// name returns the initial name of the network's KeaSubnet, which is also its NetworkNamespace's name.
func (n network) name() string { return n.namespace() + "/net" }

// memberName returns the name of a device's NetworkConfiguration or KeaReservation.
func (n network) memberName(device int) string { return fmt.Sprintf("%s/vm%d", n.namespace(), device) }

// inFile returns a hand-made subnet. Its settings are at every level that a write could erase.
func (n network) inFile() testenv.Subnet {
	option := func(name, data string) []any { return []any{map[string]any{"name": name, "data": data}} }
	pdPools := []any{map[string]any{"prefix": fmt.Sprintf("2001:db8:a%03x::", byte(n)), "prefix-len": 48, "delegated-len": 56}}
	return testenv.Subnet{
		ID:     int(n.id()),
		Prefix: n.prefix().String(),
		Extra: map[string]any{
			"option-data":  option(byFamily(n, "domain-name", "domain-search"), "office.example"),
			"t1-percent":   0.25,
			"user-context": map[string]any{"site": "office"},
			"pools": []any{map[string]any{
				"pool":        fmt.Sprintf("%s-%s", n.host(poolStart), n.host(poolStart+5)),
				"option-data": option(byFamily(n, "time-servers", "nis-servers"), n.host(37).String()),
			}},
			byFamily(n, "boot-file-name", "pd-pools"): byFamily[any](n, "office.efi", pdPools),
		},
	}
}

// The host numbers of a network's router and of the first address of its pool.
const router, poolStart = 254, 200

// routerOption returns the name of the option with the router's address. DHCPv6 has no routers option.
func (n network) routerOption() string { return byFamily(n, "routers", "sip-server-addr") }

// revisions is the number of different specs that a KeaSubnet can have.
const revisions = 40

// managedSubnet is the desired state of a network.
type managedSubnet struct {
	network      network
	name, config string // of the KeaSubnet and of its provider configuration
	// revision determines the end of the pool and the DNS server.
	revision int
	// refused means that the spec also contains an option that Kea refuses.
	refused bool
	// machines and reservations list devices. Only the machines' devices have leases.
	machines, reservations []int
	// deleted means that the resources were deleted, and that the leases must end.
	deleted bool
}

func (s *managedSubnet) parameters() v1alpha1.KeaSubnetParameters {
	n := s.network
	p := v1alpha1.KeaSubnetParameters{
		Subnet: n.prefix().String(),
		Pools:  []v1alpha1.SubnetPool{{First: n.host(poolStart).String(), Last: n.host(poolStart + 10 + s.revision).String()}},
		OptionData: []v1alpha1.OptionData{
			{Name: n.routerOption(), Data: n.host(router).String()},
			{
				Name: byFamily(n, "domain-name-servers", "dns-servers"),
				Data: fmt.Sprintf(byFamily(n, "10.0.53.%d", "2001:db8:53::%d"), 1+s.revision),
			},
		},
	}
	if s.refused {
		p.OptionData = append(p.OptionData, v1alpha1.OptionData{Name: byFamily(n, "ntp-servers", "sntp-servers"), Data: "time.example"})
	}
	return p
}

// setParameters sets spec.forProvider of a KeaSubnet or KeaSubnet6.
func (s *managedSubnet) setParameters(mg resource.ModernManaged) {
	p := s.parameters()
	switch mg := mg.(type) {
	case *v1alpha1.KeaSubnet:
		mg.Spec.ForProvider = p
	case *v1alpha1.KeaSubnet6:
		mg.Spec.ForProvider = v1alpha1.KeaSubnet6Parameters{
			Subnet:     p.Subnet,
			Pools:      []v1alpha1.SubnetPool6{{Pool: p.Pools[0].First + "-" + p.Pools[0].Last}},
			OptionData: convert.Each(p.OptionData, convert.ToOption6),
		}
	}
}

func (s *managedSubnet) resource() resource.ModernManaged {
	mg := byFamily[resource.ModernManaged](s.network,
		&v1alpha1.KeaSubnet{ObjectMeta: meta(s.name)},
		&v1alpha1.KeaSubnet6{ObjectMeta: meta(s.name)})
	s.setParameters(mg)
	mg.SetProviderConfigReference(referenceTo(s.config))
	if s.network.isHandMade() {
		xpmeta.SetExternalName(mg, s.network.prefix().String())
		// A deleted subnet would return from Kea's file at the next restart.
		mg.SetManagementPolicies(xpv2.ManagementPolicies{
			xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionLateInitialize,
		})
	}
	return mg
}

// createSubnet implements "subnet NETWORK CONFIG". It creates a KeaSubnet and a NetworkNamespace.
func (fx *fixture) createSubnet(args []string) error {
	number, err := strconv.Atoi(args[0])
	if err != nil {
		return err
	}
	n := network(number)
	s := &managedSubnet{network: n, name: n.name(), config: args[1]}
	fx.fleet.subnets[n] = s
	return errors.Join(
		fx.createObject(&corev1.Namespace{ObjectMeta: meta("/" + n.namespace())}),
		fx.createObject(s.resource()),
		fx.createNetworkNamespace(n.name(), s.config, n.prefix().String()),
	)
}

// onSubnet returns the function of a verb whose first argument is a network. The function does
// nothing if the network's creation was dropped from the history.
func onSubnet(do func(fx *fixture, s *managedSubnet, args []string) error) func(*fixture, []string) error {
	return func(fx *fixture, args []string) error {
		n, err := strconv.Atoi(args[0])
		if s := fx.fleet.subnets[network(n)]; err == nil && s != nil {
			return do(fx, s, args[1:])
		}
		return err
	}
}

// addMachine implements "subnet-machine NETWORK DEVICE". It creates a NetworkConfiguration, whose
// device gets a lease from the servers that have the subnet.
func (fx *fixture) addMachine(s *managedSubnet, args []string) error {
	device, err := strconv.Atoi(args[0])
	if err != nil {
		return err
	}
	s.machines = append(s.machines, device)
	defer fx.syncLeases(s)
	return fx.createObject(newMachine(s.network.memberName(device), []int{device}))
}

// addReservation implements "subnet-reserve NETWORK DEVICE". It creates a KeaReservation.
func (fx *fixture) addReservation(s *managedSubnet, args []string) error {
	device, err := strconv.Atoi(args[0])
	if err != nil {
		return err
	}
	s.reservations = append(s.reservations, device)
	return fx.createObject(s.reservation(device))
}

func (s *managedSubnet) reservation(device int) resource.Managed {
	name := s.network.memberName(device)
	prefix := s.network.prefix().String()
	address := s.network.addressOf(device)
	return byFamily[resource.Managed](s.network,
		newReservation(name, s.config, prefix, byMAC(device), address),
		newReservation6(name, s.config, prefix, byMAC(device), address.String()))
}

// editSubnet implements "subnet-edit NETWORK REVISION". It changes the pool and an option, and
// removes the option that Kea refuses.
func (fx *fixture) editSubnet(s *managedSubnet, args []string) (err error) {
	if s.revision, err = strconv.Atoi(args[0]); err != nil {
		return err
	}
	return fx.correctSubnet(s)
}

// correctSubnet writes a spec that Kea accepts.
func (fx *fixture) correctSubnet(s *managedSubnet) error {
	s.refused = false
	return fx.edit(s.resource(), s.setParameters)
}

// breakSubnet implements "subnet-refuse NETWORK". It adds an option that Kea refuses. It skips a
// KeaSubnet that is not Ready yet, because such a KeaSubnet has no last good state.
func (fx *fixture) breakSubnet(s *managedSubnet, _ []string) error {
	return fx.edit(s.resource(), func(mg resource.ModernManaged) {
		if mg.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue {
			s.refused = true
		}
		s.setParameters(mg)
	})
}

// renameSubnet implements "subnet-rename NETWORK NAME". Like a GitOps tool, it creates the new
// KeaSubnet and then deletes the old one. The new spec is one that Kea accepts.
func (fx *fixture) renameSubnet(s *managedSubnet, args []string) error {
	old := s.resource()
	s.name = s.network.namespace() + "/" + args[0]
	s.refused = false
	return errors.Join(fx.createObject(s.resource()), fx.delete(old))
}

// deleteSubnet implements "subnet-delete NETWORK". It deletes the KeaSubnet first, which must then
// wait for its machines, reservations and leases.
func (fx *fixture) deleteSubnet(s *managedSubnet, _ []string) error {
	s.deleted = true
	err := fx.delete(s.resource())
	for _, device := range s.machines {
		err = errors.Join(err, fx.delete(&vitistack.NetworkConfiguration{ObjectMeta: meta(s.network.memberName(device))}))
	}
	for _, device := range s.reservations {
		err = errors.Join(err, fx.delete(s.reservation(device)))
	}
	fx.syncLeases(s)
	return err
}

// deleteNetworkNamespaces deletes the NetworkNamespaces of all networks, and forgets the networks.
func (fx *fixture) deleteNetworkNamespaces() (err error) {
	for n := range fx.fleet.subnets {
		err = errors.Join(err, fx.delete(&crds.NetworkNamespace{ObjectMeta: meta(n.name())}))
	}
	clear(fx.fleet.subnets)
	return err
}

// syncLeases adds the leases of a subnet's machines, or deletes them if the subnet is deleted. It
// skips a server that is unavailable or lacks the subnet, so await calls it repeatedly.
func (fx *fixture) syncLeases(s *managedSubnet) {
	fx.onServers(s.network.family(), s.config, func(ctx context.Context, k *server) {
		for _, device := range s.machines {
			if address := s.network.addressOf(device); s.deleted {
				_ = k.release(ctx, address)
			} else {
				_ = k.lease(ctx, s.network.id(), byMAC(device), address)
			}
		}
	})
}

// onServers calls do for each server of a family in a provider configuration, with a short timeout.
func (fx *fixture) onServers(family kea.Family, config string, do func(context.Context, *server)) {
	for _, k := range fx.serversIn(family) {
		if k.config == config {
			ctx, cancel := context.WithTimeout(fx.t.Context(), requestTimeout)
			do(ctx, k)
			cancel()
		}
	}
}

// inKea returns the function of a verb with the arguments NETWORK KEA, with which an administrator
// changes a subnet directly in Kea. The change is skipped if the server is unavailable.
func inKea(do func(context.Context, *kea.Client, network)) func(*fixture, []string) error {
	return onSubnet(func(fx *fixture, s *managedSubnet, args []string) error {
		fx.onServers(s.network.family(), s.config, func(ctx context.Context, k *server) {
			if k.name == args[0] {
				do(ctx, k.client, s.network)
			}
		})
		return nil
	})
}

// driftSubnet implements "subnet-drift NETWORK KEA". It changes the router and shrinks the pool.
func driftSubnet(ctx context.Context, c *kea.Client, n network) {
	config, err := c.SubnetConfig(ctx, n.id())
	if err != nil {
		return
	}
	for i := range config.Pools {
		config.Pools[i].Range.Last = n.host(poolStart + 1)
	}
	for i, o := range config.OptionData {
		if o.Name == n.routerOption() {
			config.OptionData[i].Data = n.host(router - 1).String()
		}
	}
	_ = c.UpdateSubnet(ctx, config)
}

// removeSubnet implements "subnet-remove NETWORK KEA". It deletes the subnet from Kea.
func removeSubnet(ctx context.Context, c *kea.Client, n network) { _ = c.DeleteSubnet(ctx, n.id()) }
