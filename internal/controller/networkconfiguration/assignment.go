// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	crds "github.com/vitistack/crds/pkg/v1alpha1"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/network"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// A policy contains the provider settings that apply to all NetworkConfigurations.
type policy struct {
	// strict rejects NetworkConfigurations without spec.provider.
	strict bool

	// strictNetworks rejects NetworkNamespaces without spec.ipAllocation.
	strictNetworks bool

	// config is the default for NetworkNamespaces that name no provider configuration. Its
	// namespace is empty.
	config connection.Ref
}

// A target is the subnet and provider configuration in which a NetworkConfiguration's reservations
// belong.
type target struct {
	network string // name of the NetworkNamespace
	prefix  string // as written in the NetworkNamespace's status
	subnet  string // prefix with the host bits cleared
	config  connection.Ref
}

// String names the target for messages.
func (p *target) String() string {
	return fmt.Sprintf("%s with %s %s", p.subnet, p.config.Kind, p.config.Name)
}

// An assignment records whether the provider handles a NetworkConfiguration, and where its
// reservations belong.
type assignment struct {
	// ours is false if the provider ignores the NetworkConfiguration. unserved is a warning for the
	// case that probably no other provider handles it either.
	ours     bool
	unserved string

	// target is nil while it is unknown. In that case either waiting describes a temporary state,
	// or wrong describes a mistake that the user must correct.
	target  *target
	waiting string
	wrong   string

	// guess explains which NetworkNamespace was chosen if the choice was ambiguous.
	guess string
}

// assignmentOf returns the assignment of a NetworkConfiguration whose namespace has the given
// NetworkNamespaces.
func (p policy) assignmentOf(nc *vitistack.NetworkConfiguration, networks []vitistack.NetworkNamespace) assignment {
	if servedByOther(nc) {
		return assignment{}
	}
	nn, guess := networkOf(nc, networks)
	if nn == nil {
		return assignment{ours: true, waiting: missing(nc)}
	}
	if ours, unserved := servedByKea(nc, nn); !ours {
		return assignment{unserved: unserved}
	}

	s := assignment{ours: true, guess: guess}
	if p.strict && providerOf(nc) == "" {
		// As in kea-operator, the user must correct this. Existing reservations are kept so that
		// enabling strict mode does not take addresses away from running machines.
		s.wrong = "spec.provider is not set, but --strict-provider requires it: set spec.provider to kea"
		return s
	}
	var at network.Target
	at, s.waiting, s.wrong = network.Policy{Strict: p.strictNetworks, Config: p.config}.TargetOf(nn)
	if s.waiting == "" && s.wrong == "" {
		s.target = &target{network: nn.Name, prefix: strings.TrimSpace(nn.Status.IPv4Prefix), subnet: at.Prefix.String(), config: at.Config}
	}
	return s
}

// providerOf returns a NetworkConfiguration's spec.provider. It is usually empty because
// kubevirt-operator never sets it.
func providerOf(nc *vitistack.NetworkConfiguration) string {
	return strings.TrimSpace(nc.Spec.Provider)
}

// servedByOther reports whether a NetworkConfiguration names a provider other than Kea.
func servedByOther(nc *vitistack.NetworkConfiguration) bool {
	provider := providerOf(nc)
	return provider != "" && !strings.EqualFold(provider, vitistack.ProviderKea)
}

// servedByKea reports whether Kea assigns a NetworkConfiguration's addresses, according to its
// NetworkNamespace and its own spec.provider. unserved is a warning if the NetworkNamespace names
// an unknown DHCP server.
func servedByKea(nc *vitistack.NetworkConfiguration, nn *vitistack.NetworkNamespace) (ours bool, unserved string) {
	ours, unknown := network.ServedByKea(nn, providerOf(nc))
	if unknown == "" {
		return ours, ""
	}
	return false, fmt.Sprintf("no reservation is created: NetworkNamespace %s names the unknown DHCP server %s in spec.ipAllocation.provider. "+
		"If Kea serves this network, set that field or this NetworkConfiguration's spec.provider to kea", nn.Name, unknown)
}

// networkNameOf returns spec.networkNamespaceName, trimmed and in lower case because Kubernetes
// names contain neither spaces nor capital letters.
func networkNameOf(nc *vitistack.NetworkConfiguration) string {
	return strings.ToLower(strings.TrimSpace(nc.Spec.NetworkNamespaceName))
}

// networkOf returns a NetworkConfiguration's NetworkNamespace, or nil if there is none, and a
// message if the choice was ambiguous.
//
// If spec.networkNamespaceName is empty, networkOf prefers, in this order: a network in which the
// machine already has an address, the network whose VLAN matches an interface name
// (kubevirt-operator names interfaces vlan<id>), and the oldest network.
func networkOf(nc *vitistack.NetworkConfiguration, networks []vitistack.NetworkNamespace) (*vitistack.NetworkNamespace, string) {
	if name := networkNameOf(nc); name != "" {
		nn, _ := oldestOf(networks, func(nn *vitistack.NetworkNamespace) bool { return nn.Name == name })
		return nn, ""
	}
	chosen, of := oldestOf(networks, func(nn *vitistack.NetworkNamespace) bool { return isCalledAfter(nc, nn) })
	if chosen == nil {
		chosen, of = oldestOf(networks, func(*vitistack.NetworkNamespace) bool { return true })
	}
	why := "the oldest"
	if has, _ := oldestOf(networks, func(nn *vitistack.NetworkNamespace) bool { return hasAddressIn(nc, nn) }); has != nil && !hasAddressIn(nc, chosen) {
		chosen, of, why = has, len(networks), "the one that contains the machine's address"
	}
	if of <= 1 {
		return chosen, ""
	}
	return chosen, fmt.Sprintf("namespace %s has several NetworkNamespaces: using %s, %s. Set spec.networkNamespaceName to choose one", nc.Namespace, why, chosen.Name)
}

// oldestOf returns the oldest network that satisfies meant, or nil, and the number of matches.
func oldestOf(networks []vitistack.NetworkNamespace, meant func(*vitistack.NetworkNamespace) bool) (oldest *vitistack.NetworkNamespace, of int) {
	for i := range networks {
		nn := &networks[i]
		if !meant(nn) {
			continue
		}
		of++
		if oldest == nil || lifecycle.Older(nn, oldest) {
			oldest = nn
		}
	}
	return oldest, of
}

// isCalledAfter reports whether one of a machine's interfaces is named after a network's VLAN.
func isCalledAfter(nc *vitistack.NetworkConfiguration, nn *vitistack.NetworkNamespace) bool {
	if nn.Status.VlanID == 0 {
		return false
	}
	name := fmt.Sprintf("vlan%d", nn.Status.VlanID)
	return slices.ContainsFunc(nc.Spec.NetworkInterfaces, func(in crds.NetworkConfigurationInterface) bool { return in.Name == name })
}

// hasAddressIn reports whether a machine's status shows an address in a network.
func hasAddressIn(nc *vitistack.NetworkConfiguration, nn *vitistack.NetworkNamespace) bool {
	return slices.ContainsFunc(nc.Status.NetworkInterfaces, func(in vitistack.NetworkConfigurationInterface) bool {
		return len(in.IPv4Addresses) > 0 && isInside(in.IPv4Addresses[0], strings.TrimSpace(nn.Status.IPv4Prefix))
	})
}

// isInside reports whether a prefix contains an address. It returns false if either is invalid.
func isInside(address, prefix string) bool {
	a, errA := netip.ParseAddr(address)
	p, errP := netip.ParsePrefix(prefix)
	return errA == nil && errP == nil && p.Contains(a)
}

func missing(nc *vitistack.NetworkConfiguration) string {
	if name := networkNameOf(nc); name != "" {
		return fmt.Sprintf("waiting for NetworkNamespace %s, which does not exist: create it or correct spec.networkNamespaceName", name)
	}
	return "waiting for a NetworkNamespace in namespace " + nc.Namespace
}
