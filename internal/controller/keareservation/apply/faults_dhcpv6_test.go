// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"net/netip"
	"strings"

	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// toDHCPv6 translates the steps and the results of a script.
var toDHCPv6 = strings.NewReplacer(
	"10.64.0.0/16", "2001:db8:64::/64", "10.65.0.0/16", "2001:db8:65::/64",
	"10.64.0.", "2001:db8:64::", "10.65.0.", "2001:db8:65::", "10.66.0.", "2001:db8:66::",
	"option=6:10.0.0.2", "option=23:2001:db8::2", "option 6=10.0.0.2", "option 23=2001:db8::2", "boot=x", "class=x",
)

// translate returns the lines of a script in the setup's family.
func (s setup) translate(lines ...string) []string {
	if !s.dhcpv6 {
		return lines
	}
	var out []string
	for _, line := range lines {
		line = strings.ReplaceAll(line, "REMEDY", conflictRemedies[s.store])
		out = append(out, toDHCPv6.Replace(line))
	}
	return out
}

// useDHCPv6 makes the fixture start kea-dhcp6 servers.
func (fx *fixture) useDHCPv6() {
	fx.family = kea.DHCPv6
	fx.kind = keareservation.V6
	fx.options.DHCPv6 = true
	fx.options.Subnets = []keatest.SubnetConfig{keatest.SubnetWithPool(1, fx.prefix().String())}
}

// prefix returns the prefix of subnet 1.
func (fx *fixture) prefix() netip.Prefix {
	return netip.MustParsePrefix(setup{dhcpv6: fx.family == kea.DHCPv6}.translate("10.64.0.0/16")[0])
}

// inDHCPv6 returns the counterpart of a foreign reservation, or false if kea-dhcp6 does not support
// its identifier.
func inDHCPv6(h kea.Reservation) (kea.Reservation, bool) {
	if h.IPAddress.IsValid() {
		h.IPAddress = netip.MustParseAddr(toDHCPv6.Replace(h.IPAddress.String()))
	}
	if len(h.OptionData) > 0 {
		h.OptionData = []kea.OptionData{{Code: 94, Space: "dhcp6", Data: "0102", CSVFormat: new(false)}}
	}
	return h, h.Identifier.Type != kea.TypeClientID && h.Identifier.Type != kea.TypeCircuitID
}

func onOneDHCPv6Server(s setup) bool { return s.dhcpv6 && s.servers() == 1 }

const conflict51 = ": 10.64.0.51 is reserved for " + mac3 + ": REMEDY"

// conflictRemedies contains the text for REMEDY, which depends on the store of the other reservation.
var conflictRemedies = map[kea.OperationTarget]string{
	kea.TargetDatabase: "choose another address in spec.forProvider.ipAddresses, or remove that reservation",
	kea.TargetMemory: "that reservation has no owner, and probably comes from Kea's configuration file: " +
		"choose another address in spec.forProvider.ipAddresses; if the reservation is obsolete, remove it from the file, " +
		"and delete the reservation on server " + decide.ServerLabel(kea.DHCPv6, "kea1") + ": " +
		kea.DeleteReservationCommand(kea.DHCPv6, kea.TargetMemory, &kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(mac3)}).Shell(),
}

// dhcpv6Scripts cover the behavior that only kea-dhcp6 has.
var dhcpv6Scripts = []script{
	{
		name:      "RefusedAdd",
		what:      "DHCPv6 only: another client reserves the second address just before the add.",
		on:        onOneDHCPv6Server,
		act:       []string{"meanwhile reservation-add kea keep STORE " + mac3 + " 10.64.0.51", "want vm01 " + mac + " 10.64.0.50 10.64.0.51"},
		hosts:     []string{mac3 + " 10.64.0.51"},
		resources: []string{"vm01 AddressConflict" + conflict51},
	},
	{
		name:   "RefusedUpdate",
		what:   "DHCPv6 only: another client reserves a new address just before the update of a host with a delegated prefix.",
		on:     onOneDHCPv6Server,
		file:   []string{mac + " 10.64.0.50 10.64.0.60 prefix=2001:db8:9000::/56"},
		before: []string{"want vm01 " + mac + " 10.64.0.50 10.64.0.60 adopt", "kea save"},
		// If the lookup before an update fails, the provider deletes and adds the host instead.
		act:       []string{"meanwhile reservation-update|reservation-del kea keep STORE " + mac3 + " 10.64.0.51", "want vm01 " + mac + " 10.64.0.50 10.64.0.51 adopt"},
		hosts:     []string{mac + " 10.64.0.50 10.64.0.60 2001:db8:9000::/56 owner ns/vm01", mac3 + " 10.64.0.51"},
		resources: []string{"vm01 AddressConflict 10.64.0.50" + conflict51},
	},
	{
		name:   "DeleteWithPrefix",
		what:   "DHCPv6 only: the resource of an adopted host with a delegated prefix is deleted.",
		on:     func(s setup) bool { return s.dhcpv6 },
		file:   []string{mac + " 10.64.0.50 hostname=router site=oslo prefix=2001:db8:9000::/56"},
		before: []string{"want vm01 " + mac + " 10.64.0.50 adopt"},
		act:    []string{"delete vm01"},
		hosts:  []string{mac + " 2001:db8:9000::/56 router site oslo"},
	},
}
