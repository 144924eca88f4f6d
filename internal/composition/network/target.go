// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
)

// AnnotationProviderConfig selects the provider configuration of a NetworkNamespace. Its value has
// the format <Kind>/<name>.
const AnnotationProviderConfig = v1alpha1.Group + "/provider-config"

// ServedByKea reports whether a NetworkNamespace gets its addresses from Kea, which is the default.
// provider is a NetworkConfiguration's spec.provider, or "". If it is kea, it overrides the
// network's DHCP provider. If the network uses a different DHCP provider, unknown is its name.
func ServedByKea(nn *vitistack.NetworkNamespace, provider string) (ours bool, unknown string) {
	a := nn.Spec.IPAllocation
	if a == nil {
		// VitiStack's conversion to v1alpha1 treats a manually provisioned network as static.
		by := nn.Spec.NetworkProvisioning
		return by == nil || !strings.EqualFold(by.Provider, vitistack.ProvisioningManual), ""
	}
	kind := strings.TrimSpace(a.Type)
	server := strings.TrimSpace(a.Provider)
	switch {
	case kind != "" && !strings.EqualFold(kind, vitistack.AllocationTypeDHCP):
		return false, ""
	case server == "" || strings.EqualFold(server, vitistack.ProviderKea) || strings.EqualFold(provider, vitistack.ProviderKea):
		return true, ""
	}
	return false, server
}

// A Policy contains the provider settings that apply to all NetworkNamespaces.
type Policy struct {
	// Strict rejects NetworkNamespaces without spec.ipAllocation.
	Strict bool

	// Config is the default for NetworkNamespaces without AnnotationProviderConfig. Its namespace
	// is empty.
	Config connection.Ref
}

// A NamespaceTarget is the provider configuration and the subnet that serve a NetworkNamespace.
type NamespaceTarget struct {
	Config connection.Ref
	Prefix netip.Prefix // without host bits
}

// PrefixOf returns a NetworkNamespace's prefix in a family, as written in its status.
func PrefixOf(family kea.Family, nn *vitistack.NetworkNamespace) string {
	if family == kea.DHCPv6 {
		return strings.TrimSpace(nn.Status.IPv6Prefix)
	}
	return strings.TrimSpace(nn.Status.IPv4Prefix)
}

// TargetIn returns the target of a NetworkNamespace that Kea serves. If the target cannot be
// determined, one of two messages is set: waiting for a temporary state, or wrong for a mistake
// that a user must correct.
func (p Policy) TargetIn(family kea.Family, nn *vitistack.NetworkNamespace) (at NamespaceTarget, waiting, wrong string) {
	if p.Strict && nn.Spec.IPAllocation == nil {
		return NamespaceTarget{}, "", fmt.Sprintf("NetworkNamespace %s has no spec.ipAllocation, and --strict-provider refuses to default to DHCP: "+
			"set its spec.ipAllocation.type to dhcp", nn.Name)
	}
	config, err := p.ConfigOf(nn)
	if err != nil {
		return NamespaceTarget{}, "", err.Error()
	}
	if phase := nn.Status.ProvisioningPhase; phase != "" && phase != vitistack.ProvisioningPhaseReady {
		return NamespaceTarget{}, fmt.Sprintf("waiting for NetworkNamespace %s to be provisioned: its status.provisioningPhase is %s", nn.Name, phase), ""
	}
	prefix := PrefixOf(family, nn)
	field := family.Name("status.ipv4Prefix")
	if prefix == "" {
		return NamespaceTarget{}, fmt.Sprintf("waiting for NetworkNamespace %s to get its %s", nn.Name, field), ""
	}
	parsed, err := netip.ParsePrefix(prefix)
	if err != nil || !family.Has(parsed.Addr()) || parsed.Addr().Is4In6() {
		example := "IPv4 prefix, for example 10.123.0.0/24"
		if family == kea.DHCPv6 {
			example = "IPv6 prefix, for example 2001:db8:123::/64"
		}
		return NamespaceTarget{}, "", fmt.Sprintf("%s of NetworkNamespace %s is %q: it must be an %s", field, nn.Name, prefix, example)
	}
	return NamespaceTarget{Config: config, Prefix: parsed.Masked()}, "", ""
}

// ConfigOf returns the provider configuration of a NetworkNamespace.
func (p Policy) ConfigOf(nn *vitistack.NetworkNamespace) (connection.Ref, error) {
	value, ok := nn.Annotations[AnnotationProviderConfig]
	if !ok {
		return p.Config.In(nn.Namespace), nil
	}
	ref, err := connection.ParseRef(value)
	if err != nil {
		return connection.Ref{}, fmt.Errorf("annotation %s of NetworkNamespace %s is %q: %w", AnnotationProviderConfig, nn.Name, value, err)
	}
	return ref.In(nn.Namespace), nil
}
