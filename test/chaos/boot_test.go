// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The machines in this file boot from the network. They get their leases by DHCP exchanges, so Kea
// chooses their addresses and applies its lease cache.

const (
	// bootPrefix is their subnet, which is in the file of every kea-dhcp4 server.
	bootPrefix   = "10.124.0.0/24"
	bootSubnetID = 2
	// bootOffset separates their device numbers from all others.
	bootOffset = 1 << 16
	// annotationSystemAddress tells watchBooted which address a NetworkConfiguration may publish.
	annotationSystemAddress = "chaos.example.org/system-address"
)

func bootSubnet() testenv.Subnet {
	return testenv.Subnet{ID: bootSubnetID, Prefix: bootPrefix, Pools: []string{"10.124.0.10-10.124.0.250"}}
}

// bootNamespace returns the namespace of the machines that boot from a provider configuration's servers.
func bootNamespace(config string) string { return "boot-" + config }

// A bootedMachine has a running operating system with a lease.
type bootedMachine struct {
	config string
	device int
	// address is the address of the operating system. The firmware leases another address.
	address netip.Addr
	// registered means that the machine has a NetworkConfiguration.
	registered bool
}

func (m *bootedMachine) name() string {
	return fmt.Sprintf("%s/vm%d", bootNamespace(m.config), m.device)
}

// firmwareID returns the client-id that iPXE sends: type 1 and the MAC address.
func (m *bootedMachine) firmwareID() string { return identity{kea.TypeClientID, m.device}.clientID() }

// systemID returns the client-id that systemd-networkd sends: type 255, an IAID and a DUID.
func (m *bootedMachine) systemID() string { return identity{kea.TypeDUID, m.device}.clientID() }

// registered returns the booted machines that have a NetworkConfiguration.
func (f fleet) registered() (out []*bootedMachine) {
	for _, m := range f.booted {
		if m.registered {
			out = append(out, m)
		}
	}
	return out
}

// boots adds machines that boot from the network. Each machine is registered before or after its first
// reboot, and may reboot again later.
func (p *planner) boots(of shape) {
	device := of.first + bootOffset
	for at := of.start; at < of.length; at += p.about(of.boot) {
		device++
		name := strconv.Itoa(device)
		p.add(at, "boot", p.pick(configs), name)
		later := []string{"register", "reboot", "reboot"}
		p.rand.Shuffle(len(later), func(i, j int) { later[i], later[j] = later[j], later[i] })
		next := at
		for _, verb := range later {
			next += time.Second + p.within(4*time.Second) // Kea records whole seconds.
			p.add(min(next, of.length), verb, name)
		}
	}
}

// boot implements "boot CONFIG DEVICE". The operating system of a new machine obtains a lease. The
// machine is dropped unless all servers store the lease, because Kea itself could reassign the address.
func (fx *fixture) boot(args []string) error {
	device, err := strconv.Atoi(args[1])
	if err != nil {
		return err
	}
	m := &bootedMachine{config: args[0], device: device}
	m.address, err = fx.exchange(m, m.systemID())
	if err == nil && fx.isLeasedOnAllServers(m) {
		fx.fleet.booted[device] = m
	}
	return nil
}

func (fx *fixture) isLeasedOnAllServers(m *bootedMachine) bool {
	all := true
	fx.onServers(kea.DHCPv4, m.config, func(ctx context.Context, s *server) {
		l, err := s.client.LeaseOfAddress(ctx, m.address)
		if err != nil || l.ClientID != m.systemID() {
			all = false
		}
	})
	return all
}

// exchange obtains a lease for a machine that sends a client-id.
func (fx *fixture) exchange(m *bootedMachine, clientID string) (netip.Addr, error) {
	const optionClientID = 61
	data, err := hex.DecodeString(strings.ReplaceAll(clientID, ":", ""))
	if err != nil {
		return netip.Addr{}, err
	}
	link := netip.MustParsePrefix(bootPrefix).Addr()
	return fx.relays[m.config].Lease(macOf(m.device), link, requestTimeout, testenv.DHCPOption{Code: optionClientID, Data: data})
}

// onBooted returns the function of a verb whose argument is a device. The function does nothing if the
// machine has not booted.
func onBooted(do func(*fixture, *bootedMachine) error) func(*fixture, []string) error {
	return func(fx *fixture, args []string) error {
		device, err := strconv.Atoi(args[0])
		if m := fx.fleet.booted[device]; err == nil && m != nil {
			return do(fx, m)
		}
		return err
	}
}

// register implements "register DEVICE". It creates the NetworkConfiguration of a booted machine.
func (fx *fixture) register(m *bootedMachine) error {
	m.registered = true
	nc := newMachine(m.name(), []int{m.device})
	nc.Annotations = map[string]string{annotationSystemAddress: m.address.String()}
	return fx.createObject(nc)
}

// reboot implements "reboot DEVICE". The firmware obtains a lease, and then the operating system does.
// A fault may prevent either exchange. The operating system then keeps its unexpired lease.
func (fx *fixture) reboot(m *bootedMachine) error {
	firmware, _ := fx.exchange(m, m.firmwareID())
	system, err := fx.exchange(m, m.systemID())
	if err != nil {
		system = m.address
	}
	return m.checkReboot(firmware, system)
}

// rebootAll reboots every booted machine, and retries each exchange until it succeeds.
func (fx *fixture) rebootAll() error {
	for _, m := range fx.fleet.booted {
		var addresses [2]netip.Addr
		for i, clientID := range []string{m.firmwareID(), m.systemID()} {
			err := fx.try(func(context.Context) (err error) {
				addresses[i], err = fx.exchange(m, clientID)
				return err
			})
			if err != nil {
				return fmt.Errorf("%s gets no lease with the client-id %s: %w", m.name(), clientID, err)
			}
		}
		if err := m.checkReboot(addresses[0], addresses[1]); err != nil {
			return err
		}
	}
	return nil
}

// checkReboot returns an error if the firmware got the operating system's address, or if the
// operating system's address changed.
func (m *bootedMachine) checkReboot(firmware, system netip.Addr) error {
	if firmware == m.address {
		return fmt.Errorf("the firmware of %s got %s, which is leased to the operating system", m.name(), firmware)
	}
	if system != m.address {
		return fmt.Errorf("%s had %s, and got %s after a reboot", m.name(), m.address, system)
	}
	return nil
}

// watchBooted lists the NetworkConfigurations until ctx ends, and returns an error for the first booted
// machine that published an address other than its operating system's.
func (fx *fixture) watchBooted(ctx context.Context) error {
	return firstViolation(ctx, func() (first error) {
		all := &vitistack.NetworkConfigurationList{}
		// The API server may be unavailable.
		if fx.client.List(ctx, all) == nil {
			for i := range all.Items {
				first = cmp.Or(first, checkPublished(&all.Items[i]))
			}
		}
		return first
	})
}

func checkPublished(nc *vitistack.NetworkConfiguration) error {
	want, isBooted := nc.Annotations[annotationSystemAddress]
	if !isBooted {
		return nil
	}
	for _, s := range nc.Status.NetworkInterfaces {
		if len(s.IPv4Addresses) > 0 && !slices.Equal(s.IPv4Addresses, []string{want}) {
			return fmt.Errorf("%s published %s while its operating system had %s", nameOf(nc), s.IPv4Addresses, want)
		}
	}
	return nil
}

// deleteBooted deletes the NetworkConfigurations of all booted machines, and forgets the machines.
func (fx *fixture) deleteBooted() (err error) {
	for _, m := range fx.fleet.registered() {
		err = errors.Join(err, fx.delete(&vitistack.NetworkConfiguration{ObjectMeta: meta(m.name())}))
	}
	clear(fx.fleet.booted)
	return err
}

// clearBootLeases deletes all leases in bootPrefix, including those of dropped machines.
func (fx *fixture) clearBootLeases(ctx context.Context) error {
	for _, s := range fx.serversIn(kea.DHCPv4) {
		leases, err := s.client.LeasesIn(ctx, bootSubnetID)
		for _, l := range leases {
			err = errors.Join(err, s.release(ctx, l.IPAddress))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
