// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// unmanagedSettings names the settings of a subnet that select its clients or their addresses and boot
// parameters, and that a subnet created from the desired state alone would lack. Fields have the
// names that they have in the spec.
func (s *situation) unmanagedSettings(config kea.SubnetConfig) []string {
	d := s.desired
	var names []string
	if d.ID == 0 && s.id != IDOf(d.Prefix) {
		names = append(names, fmt.Sprintf("subnetId %d", s.id))
	}
	for _, f := range []struct {
		field, member string
		isSet         bool
	}{
		{"pools", fieldPools, len(config.Pools) > 0},
		{"relay", "relay", len(config.RelayAddresses) > 0},
		{"interface", "interface", config.Interface != ""},
		{"clientClasses", fieldClientClasses, len(config.ClientClasses) > 0},
		{"evaluateAdditionalClasses", fieldAdditionalClasses, len(config.AdditionalClasses) > 0},
		{"nextServer", "next-server", config.NextServer != ""},
		{"serverHostname", "server-hostname", config.ServerHostname != ""},
		{"bootFileName", "boot-file-name", config.BootFileName != ""},
		{"interface-id", "interface-id", config.InterfaceID != ""},
		{"pd-pools", "pd-pools", len(config.PrefixPools()) > 0},
	} {
		if f.isSet && !slices.Contains(d.Manages, f.member) {
			names = append(names, f.field)
		}
	}
	if d.SharedNetwork == nil && s.network != "" {
		names = append(names, "sharedNetworkName")
	}
	for _, o := range option.Unnamed(config.OptionData, d.Want.OptionData) {
		names = append(names, kea.OptionName(o))
	}
	return names
}

// checkSettingsKnown finds a lost subnet whose resource has lost its status too, as in a restore from a
// backup. Creating the subnet from the spec could give its clients no pool and no router.
func checkSettingsKnown(s *situation) *finding {
	if s.desired.Past.SettingsInKea == "" || s.desired.ObserveOnly {
		return nil
	}
	settingsAreKnown := s.desired.Past.HadSubnet() || s.firstWithSubnet() != nil
	if settingsAreKnown {
		return nil
	}
	if name := UnreadServer(s.views); name != "" {
		return &finding{AwaitingServer, fmt.Sprintf("server %s may already have the subnet, but cannot be read or has just started without subnets: "+
			"wait one minute; then check that the server runs, and that the provider configuration has its URL; "+
			"if the server is dead, let its high-availability partner take over; if it has no partner and will not return, remove it from the provider configuration", name)}
	}
	return &finding{SettingsUnknown, fmt.Sprintf("no server has the subnet, and neither the spec nor the status contains these settings (%s)",
		s.desired.Past.SettingsInKea)}
}
