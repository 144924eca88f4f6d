// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

// ProviderOf returns a NetworkConfiguration's spec.provider in lower case. It is usually empty because
// kubevirt-operator never sets it.
func ProviderOf(nc *vitistack.NetworkConfiguration) string {
	return strings.ToLower(strings.TrimSpace(nc.Spec.Provider))
}

// SkipsProvider reports whether a NetworkConfiguration is skipped because of its spec.provider.
func (p Policy) SkipsProvider(nc *vitistack.NetworkConfiguration) bool {
	if provider := ProviderOf(nc); provider == "" || provider == vitistack.ProviderKea {
		return false
	}
	return p.Strict || !p.acceptsProvider(nc)
}

func (p Policy) acceptsProvider(nc *vitistack.NetworkConfiguration) bool {
	return slices.Contains(p.AcceptedProviders, ProviderOf(nc))
}

// SkipCause explains why the provider does not handle a NetworkConfiguration, or returns "". networks are
// the NetworkNamespaces in its namespace.
func (p Policy) SkipCause(nc *vitistack.NetworkConfiguration, networks []vitistack.NetworkNamespace) string {
	// If Kea serves any attachment, it serves the first.
	a := p.AssignmentOf(kea.DHCPv4, nc, AttachmentsOf(nc, networks)[0])
	switch {
	case a.Ours:
		return ""
	case a.Skipped != "":
		return a.Skipped
	case p.SkipsProvider(nc):
		return fmt.Sprintf("spec.provider is %q, and the addresses are static", ProviderOf(nc))
	}
	return "Kea does not serve the NetworkNamespace, according to its spec.ipAllocation"
}

// skippedMessage returns Assignment.Skipped, or "" for a machine with static addresses. nn may be nil.
func (p Policy) skippedMessage(nc *vitistack.NetworkConfiguration, nn *vitistack.NetworkNamespace) string {
	provider := ProviderOf(nc)
	if provider == vitistack.ProviderStatic {
		return ""
	}
	message := fmt.Sprintf("spec.provider is %q. If Kea assigns the addresses, set spec.provider to kea", provider)
	if nn != nil {
		switch usesKea, otherServer := network.ServedByKea(nn, ""); {
		case otherServer != "":
			return message // Only kea overrides the network's DHCP server.
		case !usesKea:
			return ""
		}
	}
	if p.Strict {
		return message + ", as --strict-provider requires"
	}
	// The remedy names the current values, because their machines would otherwise lose their reservations.
	return fmt.Sprintf("%s, or add the value to the provider's --accepted-providers (Helm: acceptedProviders), which is now %q",
		message, strings.Join(p.AcceptedProviders, ","))
}
