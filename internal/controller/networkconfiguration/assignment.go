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

// A policy has the provider's settings for all NetworkConfigurations.
type policy struct {
	// strict refuses NetworkConfigurations without a provider.
	strict bool

	// strictNetworks refuses NetworkNamespaces without ipAllocation.
	strictNetworks bool

	// config is used if a NetworkNamespace names none. It has no namespace.
	config connection.Ref
}

// A target is where the reservations of a NetworkConfiguration go.
type target struct {
	network string // name of the NetworkNamespace
	prefix  string // as the NetworkNamespace has it
	subnet  string // the same without host bits
	config  connection.Ref
}

// String names the target for messages.
func (p *target) String() string {
	return fmt.Sprintf("%s with %s %s", p.subnet, p.config.Kind, p.config.Name)
}

// An assignment records whether the provider handles a NetworkConfiguration, and where its
// reservations belong.
type assignment struct {
	// ours is false for one that the provider does not touch. unserved then says why most likely no one
	// does, if so.
	ours     bool
	unserved string

	// place is nil while it is not known, and then either waiting or wrong says
	// why: waiting names a state that will pass, wrong a mistake that a user has to correct.
	target  *target
	waiting string
	wrong   string

	// guess says how the NetworkNamespace was chosen, if it was not clear.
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
		// As with kea-operator, that is an error for a user to correct. What was reserved before stays: strictness that is
		// switched on must not take their addresses from machines that run.
		s.wrong = "spec.provider is not set, and --strict-provider refuses to default to kea: set spec.provider to kea"
		return s
	}
	var at network.Target
	at, s.waiting, s.wrong = network.Policy{Strict: p.strictNetworks, Config: p.config}.TargetOf(nn)
	if s.waiting == "" && s.wrong == "" {
		s.target = &target{network: nn.Name, prefix: strings.TrimSpace(nn.Status.IPv4Prefix), subnet: at.Prefix.String(), config: at.Config}
	}
	return s
}

// providerOf returns a NetworkConfiguration's own provider. Most often there is none, as
// kubevirt-operator never sets one.
func providerOf(nc *vitistack.NetworkConfiguration) string {
	return strings.TrimSpace(nc.Spec.Provider)
}

// servedByOther reports whether a NetworkConfiguration names another provider than
// Kea.
func servedByOther(nc *vitistack.NetworkConfiguration) bool {
	provider := providerOf(nc)
	return provider != "" && !strings.EqualFold(provider, vitistack.ProviderKea)
}

// servedByKea reports whether a NetworkConfiguration's addresses come from Kea, by its NetworkNamespace. Which DHCP server it
// is the NetworkConfiguration may say, too. unserved says that the NetworkNamespace names an unknown one.
func servedByKea(nc *vitistack.NetworkConfiguration, nn *vitistack.NetworkNamespace) (ours bool, unserved string) {
	ours, unknown := network.ServedByKea(nn, providerOf(nc))
	if unknown == "" {
		return ours, ""
	}
	return false, fmt.Sprintf("no reservation is made: NetworkNamespace %s has the DHCP server %s in spec.ipAllocation.provider; "+
		"if Kea serves it, write kea there, or into spec.provider here", nn.Name, unknown)
}

// networkNameOf returns the NetworkNamespace that a NetworkConfiguration names; "" if it names none. Names of Kubernetes
// have neither blanks nor capital letters.
func networkNameOf(nc *vitistack.NetworkConfiguration) string {
	return strings.ToLower(strings.TrimSpace(nc.Spec.NetworkNamespaceName))
}

// networkOf returns a NetworkConfiguration's NetworkNamespace, or nil if there is none, and how it was
// chosen if that was not clear.
//
// One that names none belongs to the network that its interfaces are called after: kubevirt-operator calls
// them vlan<id>. Else it belongs to the oldest one. Whatever these are, it stays where it has an address.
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
		chosen, of, why = has, len(networks), "the one that it has an address of"
	}
	if of <= 1 {
		return chosen, ""
	}
	return chosen, fmt.Sprintf("spec.networkNamespaceName names none of the NetworkNamespaces in namespace %s: taking %s, %s", nc.Namespace, why, chosen.Name)
}

// oldestOf returns the oldest network of those that are meant, nil if there is none, and how many there are.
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

// isCalledAfter reports whether an interface of a machine has the name of a network's VLAN.
func isCalledAfter(nc *vitistack.NetworkConfiguration, nn *vitistack.NetworkNamespace) bool {
	if nn.Status.VlanID == 0 {
		return false
	}
	name := fmt.Sprintf("vlan%d", nn.Status.VlanID)
	return slices.ContainsFunc(nc.Spec.NetworkInterfaces, func(in crds.NetworkConfigurationInterface) bool { return in.Name == name })
}

// hasAddressIn reports whether a machine has an address of a network, by its status.
func hasAddressIn(nc *vitistack.NetworkConfiguration, nn *vitistack.NetworkNamespace) bool {
	return slices.ContainsFunc(nc.Status.NetworkInterfaces, func(in vitistack.NetworkConfigurationInterface) bool {
		return len(in.IPv4Addresses) > 0 && isInside(in.IPv4Addresses[0], strings.TrimSpace(nn.Status.IPv4Prefix))
	})
}

// isInside reports whether an address is inside a prefix; false if one of them cannot be read.
func isInside(address, prefix string) bool {
	a, errA := netip.ParseAddr(address)
	p, errP := netip.ParsePrefix(prefix)
	return errA == nil && errP == nil && p.Contains(a)
}

func missing(nc *vitistack.NetworkConfiguration) string {
	if name := networkNameOf(nc); name != "" {
		return fmt.Sprintf("waiting for NetworkNamespace %s, which spec.networkNamespaceName names", name)
	}
	return "waiting for a NetworkNamespace in namespace " + nc.Namespace
}
