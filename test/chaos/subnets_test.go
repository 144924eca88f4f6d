// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A network is the number of a subnet that a KeaSubnet manages. The number determines the prefix
// and the ID.
type network int

// handMade lists the networks that are in the configuration file of every Kea, where a KeaSubnet
// can adopt them. All other networks exist only as KeaSubnets.
var handMade = []network{1, 2, 3}

func (n network) isHandMade() bool { return slices.Contains(handMade, n) }

func (n network) host(i int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(128 + n>>8), byte(n), byte(i)})
}

func (n network) prefix() netip.Prefix { return netip.PrefixFrom(n.host(0), 24) }

// networkOf returns the network of a prefix, if the prefix belongs to one.
func networkOf(prefix netip.Prefix) (network, bool) {
	if !prefix.Addr().Is4() {
		return 0, false
	}
	a := prefix.Addr().As4()
	n := network(int(a[1])-128)<<8 | network(a[2])
	return n, n > 0 && n.prefix() == prefix
}

// id returns the subnet ID in Kea's file, or the ID that the provider derives from the prefix.
func (n network) id() uint32 {
	if n.isHandMade() {
		return 100 + uint32(n)
	}
	return 10<<24 | (128<<8+uint32(n))<<8 | 128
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
	return testenv.Subnet{ID: int(n.id()), Prefix: n.prefix().String(), Extra: map[string]any{
		"option-data":    option("domain-name", "office.example"),
		"boot-file-name": "office.efi",
		"t1-percent":     0.25,
		"user-context":   map[string]any{"site": "office"},
		"pools": []any{map[string]any{
			"pool": fmt.Sprintf("%s-%s", n.host(poolStart), n.host(poolStart+5)), "option-data": option("time-servers", "10.0.0.37"),
		}},
	}}
}

// The host numbers of a network's router and of the first address of its pool.
const router, poolStart = 254, 200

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
			{Name: "routers", Data: n.host(router).String()},
			{Name: "domain-name-servers", Data: fmt.Sprintf("10.0.53.%d", 1+s.revision)},
		},
	}
	if s.refused {
		p.OptionData = append(p.OptionData, v1alpha1.OptionData{Name: "ntp-servers", Data: "time.example"})
	}
	return p
}

func (s *managedSubnet) resource() *v1alpha1.KeaSubnet {
	mg := &v1alpha1.KeaSubnet{ObjectMeta: meta(s.name)}
	mg.Spec.ForProvider, mg.Spec.ProviderConfigReference = s.parameters(), referenceTo(s.config)
	if s.network.isHandMade() {
		// A deleted subnet would return from Kea's file at the next restart.
		mg.Spec.ManagementPolicies = xpv2.ManagementPolicies{
			xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionLateInitialize,
		}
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
	return fx.createObject(newReservation(s.network.memberName(device), s.config, s.network.prefix().String(), byMAC(device), s.network.addressOf(device)))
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
	return edit(fx, s.resource(), func(mg *v1alpha1.KeaSubnet) { mg.Spec.ForProvider = s.parameters() })
}

// breakSubnet implements "subnet-refuse NETWORK". It adds an option that Kea refuses. It leaves a
// KeaSubnet alone that has not reported its subnet yet, because no last good state exists then.
func (fx *fixture) breakSubnet(s *managedSubnet, _ []string) error {
	return edit(fx, s.resource(), func(mg *v1alpha1.KeaSubnet) {
		s.refused = s.refused || mg.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
		mg.Spec.ForProvider = s.parameters()
	})
}

// renameSubnet implements "subnet-rename NETWORK NAME". Like a GitOps tool, it creates the new
// KeaSubnet and then deletes the old one. The new spec is one that Kea accepts.
func (fx *fixture) renameSubnet(s *managedSubnet, args []string) error {
	old := s.resource()
	s.name, s.refused = s.network.namespace()+"/"+args[0], false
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
		err = errors.Join(err, fx.delete(&v1alpha1.KeaReservation{ObjectMeta: meta(s.network.memberName(device))}))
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
	fx.onServers(s.config, func(ctx context.Context, k *server) {
		for _, device := range s.machines {
			if address := s.network.addressOf(device); s.deleted {
				_ = k.release(ctx, address)
			} else {
				_ = k.lease(ctx, s.network.id(), byMAC(device), address)
			}
		}
	})
}

// onServers calls do for each kea-dhcp4 server of a provider configuration, with a short timeout.
func (fx *fixture) onServers(config string, do func(context.Context, *server)) {
	for _, k := range fx.serversIn(kea.DHCPv4) {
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
		fx.onServers(s.config, func(ctx context.Context, k *server) {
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
		if o.Name == "routers" {
			config.OptionData[i].Data = n.host(router - 1).String()
		}
	}
	_ = c.UpdateSubnet(ctx, config)
}

// removeSubnet implements "subnet-remove NETWORK KEA". It deletes the subnet from Kea.
func removeSubnet(ctx context.Context, c *kea.Client, n network) { _ = c.DeleteSubnet(ctx, n.id()) }
