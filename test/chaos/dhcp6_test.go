// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// subnet6 is the fixed subnet of every kea-dhcp6 server, with ID 1.
const subnet6 = "2001:db8:123::/64"

// fromLease is the argument of a step that asks for the leased address.
const fromLease = "lease"

// createReservation6 implements "reserve6 NAME CONFIG IDENTITY ADDRESSES". It creates a
// KeaReservation6. ADDRESSES is a list of numbers, or "lease".
func (fx *fixture) createReservation6(args []string) error {
	id, err := parseIdentity(args[2])
	if err != nil {
		return err
	}
	r := &reserved{family: kea.DHCPv6, config: args[1], id: id}
	if args[3] != fromLease {
		if r.addresses, err = parseNumbers(args[3]); err != nil {
			return err
		}
	}
	fx.fleet.reservations[args[0]] = r
	return fx.createObject(newReservation6(args[0], r.config, subnet6, id, expandedAddresses(r.addresses)...))
}

func newReservation6(name, config, prefix string, id identity, addresses ...string) *v1alpha1.KeaReservation6 {
	mg := &v1alpha1.KeaReservation6{ObjectMeta: meta(name)}
	mg.Spec.ProviderConfigReference = referenceTo(config)
	hwAddress, identifier := id.inSpec()
	mg.Spec.ForProvider = v1alpha1.KeaReservation6Parameters{
		Subnet:      prefix,
		HWAddress:   hwAddress,
		Identifier:  (*v1alpha1.Identifier6)(identifier),
		IPAddresses: addresses,
	}
	return mg
}

// expandedAddresses returns IPv6 addresses in uncompressed form, which differs from the form that Kea returns.
func expandedAddresses(numbers []int) (out []string) {
	for _, n := range numbers {
		out = append(out, address6Of(n).StringExpanded())
	}
	return out
}

// finishMoves gives a DHCPv4 lease to the devices that have only a DHCPv6 lease and whose provider
// configuration has no spec.dhcp6. Until such a device has its IPv4 address, the provider keeps its
// KeaReservation6 on the former servers, if there was time to pin the address before the move.
func (f fleet) finishMoves() {
	for name, m := range f.machines {
		namespace, _, _ := strings.Cut(name, "/")
		for _, d := range m.devices {
			if id, found := f.leased[kea.DHCPv6][d]; found && !slices.Contains(configs6, f.configs[namespace]) {
				f.leased[kea.DHCPv4][d] = id
			}
		}
	}
}

// checkDHCP6Outage kills all kea-dhcp6 servers, creates a machine in each namespace, and checks that
// IPv4 is unaffected. It then restarts the servers, and returns the violated checks.
func (fx *fixture) checkDHCP6Outage() string {
	for _, s := range fx.serversIn(kea.DHCPv6) {
		s.kill()
	}
	for i, namespace := range namespaces {
		device := strconv.Itoa(firstDevice - i) // No history uses these numbers.
		err := errors.Join(
			fx.lease(kea.DHCPv4, device),
			fx.lease(kea.DHCPv6, device),
			fx.createMachine([]string{namespace + "/vm" + device, device}),
		)
		if err != nil {
			return err.Error()
		}
	}
	if err := fx.settleLeases(kea.DHCPv4); err != nil {
		return err.Error()
	}
	if wrong := fx.await(kea.DHCPv4); wrong != "" {
		return "while kea-dhcp6 was down: " + wrong
	}
	if err := errors.Join(fx.endFaults(), fx.settleLeases(kea.DHCPv6)); err != nil {
		return err.Error()
	}
	if wrong := fx.await(families...); wrong != "" {
		return "after the restart of kea-dhcp6: " + wrong
	}
	return ""
}
