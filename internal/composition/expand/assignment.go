// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A Policy contains the provider settings that apply to all NetworkConfigurations.
type Policy struct {
	// AcceptedProviders lists the values of spec.provider that are treated like an empty field, in lower case.
	AcceptedProviders []string

	// Strict rejects NetworkConfigurations without spec.provider, and skips those of AcceptedProviders.
	Strict bool

	// StrictNetworks rejects NetworkNamespaces without spec.ipAllocation.
	StrictNetworks bool

	// Config is the default for NetworkNamespaces that name no provider configuration. Its
	// namespace is empty.
	Config connection.Ref

	Access lifecycle.AccessCheck
}

// A Target is the subnet and provider configuration in which a NetworkConfiguration's reservations
// belong.
type Target struct {
	Family  kea.Family
	Network string // name of the NetworkNamespace
	Prefix  string // as written in the NetworkNamespace's status
	Subnet  string // prefix with the host bits cleared
	Config  connection.Ref

	// Allocate means that devices get a free address instead of waiting for a lease.
	Allocate bool
}

// String names the target for messages.
func (p *Target) String() string {
	return fmt.Sprintf("%s with %s %s", p.Subnet, p.Config.Kind, p.Config.Name)
}

// An Assignment records whether the provider handles an attachment, and where its reservations
// belong.
type Assignment struct {
	// Ours is false if the provider ignores the attachment. Unserved is a warning for the
	// case that probably no other provider handles it either.
	Ours     bool
	Unserved string

	// Skipped gives the cause and the remedy if spec.provider keeps the provider from handling an
	// attachment that may use DHCP.
	Skipped string

	// Target is nil while it is unknown. In that case either Waiting describes a temporary state,
	// or Wrong describes a mistake that the user must correct.
	Target  *Target
	Waiting string
	Wrong   string

	// Guess is Attachment.Guess.
	Guess string

	// Ignored describes an invalid setting of the NetworkNamespace that does not prevent
	// reservations. Unlike Wrong, it does not put running machines into the terminal phase Error.
	Ignored string
}

// AssignmentOf returns the assignment of one of a NetworkConfiguration's attachments in a family.
func (p Policy) AssignmentOf(family kea.Family, nc *vitistack.NetworkConfiguration, a Attachment) Assignment {
	if p.SkipsProvider(nc) {
		return Assignment{Skipped: p.skippedMessage(nc, a.Network)}
	}
	nn := a.Network
	if nn == nil {
		return Assignment{Ours: true, Waiting: missingNetworkMessage(nc)}
	}
	if ours, unserved := servedByKea(nc, nn); !ours {
		return Assignment{Unserved: unserved}
	}

	s := Assignment{Ours: true, Guess: a.Guess}
	if p.Strict && ProviderOf(nc) == "" {
		// As in kea-operator, the user must correct this. Existing reservations are kept so that
		// enabling strict mode does not take addresses away from running machines.
		s.Wrong = "spec.provider is not set, but --strict-provider requires it: set spec.provider to kea"
		return s
	}
	var at network.NamespaceTarget
	at, s.Waiting, s.Wrong = network.Policy{Strict: p.StrictNetworks, Config: p.Config}.TargetIn(family, nn)
	if s.Waiting == "" && s.Wrong == "" {
		s.Target = &Target{
			Family:  family,
			Network: nn.Name,
			Prefix:  network.PrefixOf(family, nn),
			Subnet:  at.Prefix.String(),
			Config:  at.Config,
		}
	}
	if s.Target != nil && family == kea.DHCPv4 {
		s.Target.Allocate, s.Ignored = allocates(nn)
	}
	return s
}

// servedByKea reports whether Kea assigns a NetworkConfiguration's addresses, according to its
// NetworkNamespace and its own spec.provider. unserved is a warning if the NetworkNamespace names
// an unknown DHCP server.
func servedByKea(nc *vitistack.NetworkConfiguration, nn *vitistack.NetworkNamespace) (ours bool, unserved string) {
	ours, unknown := network.ServedByKea(nn, ProviderOf(nc))
	if unknown == "" {
		return ours, ""
	}
	return false, fmt.Sprintf("no reservation is created: NetworkNamespace %s names the unknown DHCP server %s in spec.ipAllocation.provider. "+
		"If Kea serves this network, set that field or this NetworkConfiguration's spec.provider to kea", nn.Name, unknown)
}

// NetworkNameOf returns spec.networkNamespaceName, trimmed and in lower case because Kubernetes
// names contain neither spaces nor capital letters.
func NetworkNameOf(nc *vitistack.NetworkConfiguration) string {
	return strings.ToLower(strings.TrimSpace(nc.Spec.NetworkNamespaceName))
}

// IsInside reports whether a prefix contains an address. It returns false if either is invalid.
func IsInside(address, prefix string) bool {
	a, errA := netip.ParseAddr(address)
	p, errP := netip.ParsePrefix(prefix)
	return errA == nil && errP == nil && p.Contains(a)
}

func missingNetworkMessage(nc *vitistack.NetworkConfiguration) string {
	if name := NetworkNameOf(nc); name != "" {
		return fmt.Sprintf("waiting for NetworkNamespace %s, which does not exist: create it or correct spec.networkNamespaceName", name)
	}
	return "waiting for a NetworkNamespace in namespace " + nc.Namespace
}

// ConfigFor returns the provider configuration of the first of the attachments that has a target,
// or the zero Ref while there is no target.
func (p Policy) ConfigFor(nc *vitistack.NetworkConfiguration, attachments ...Attachment) connection.Ref {
	for _, a := range attachments {
		for _, family := range []kea.Family{kea.DHCPv4, kea.DHCPv6} {
			if at := p.AssignmentOf(family, nc, a).Target; at != nil {
				return at.Config
			}
		}
	}
	return connection.Ref{}
}
