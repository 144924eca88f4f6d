// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"errors"
	"slices"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// ErrNoDHCP6 is the reason why a provider configuration without spec.dhcp6 has no set of kea-dhcp6
// servers.
var ErrNoDHCP6 = errors.New("spec.dhcp6 is not set: list the kea-dhcp6 servers in spec.dhcp6.servers of the provider configuration")

// Families contains the Sets of each DHCP version. The two Sets share only the memory budget, so an
// outage of one daemon cannot affect the other daemon's resources.
type Families struct {
	DHCP4, DHCP6 *Sets
}

// A Kind is a kind of managed resource that uses the servers of one family.
type Kind struct {
	Name              string
	Family            kea.Family
	NewRestartHandler servers.NewRestartHandler
}

// NewFamilies returns empty Sets for both DHCP versions. The servers restore the objects of the kinds in
// the given order.
func NewFamilies(kinds ...Kind) Families {
	f := Families{DHCP4: NewSets(), DHCP6: NewSets()}
	f.DHCP6.family = kea.DHCPv6
	f.DHCP6.budget = f.DHCP4.budget
	for _, k := range kinds {
		f.Of(k.Family).kinds = append(f.Of(k.Family).kinds, k)
	}
	return f
}

// Of returns the Sets of a DHCP version.
func (f Families) Of(family kea.Family) *Sets {
	if family == kea.DHCPv6 {
		return f.DHCP6
	}
	return f.DHCP4
}

// Wait blocks until the sets of both versions have stopped. See Sets.Wait.
func (f Families) Wait() {
	f.DHCP4.Wait()
	f.DHCP6.Wait()
}

// SpecOf returns the settings for the servers of one DHCP version, as a spec without a dhcp6 field.
// It returns nil if the provider configuration has no servers of that version. The result shares
// memory with spec.
func SpecOf(family kea.Family, spec *v1alpha1.ProviderConfigSpec) *v1alpha1.ProviderConfigSpec {
	out := *spec
	out.DHCP6 = nil
	if family == kea.DHCPv4 {
		return &out
	}
	if spec.DHCP6 == nil {
		return nil
	}
	// DHCP4Only stays false: a row in kea-dhcp6's hosts-database may always serve kea-dhcp4 too.
	hosts := spec.DHCP6.Hosts
	out.Servers = spec.DHCP6.Servers
	out.Hosts = v1alpha1.Hosts{Storage: hosts.Storage, Shared: hosts.Shared, Persist: hosts.Persist}
	return &out
}

// allServers returns the servers of both DHCP versions.
func allServers(spec *v1alpha1.ProviderConfigSpec) []v1alpha1.Server {
	if spec.DHCP6 == nil {
		return spec.Servers
	}
	return slices.Concat(spec.Servers, spec.DHCP6.Servers)
}
