// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// fieldGateway has no counterpart for IPv6, where routers announce themselves (RFC 4861).
const fieldGateway = "spec.networkProvisioning.manual.ipv4Gateway"

// gatewayOf returns the gateway that a NetworkNamespace specifies, or the zero Addr if it specifies
// none. It returns an error if the clients in the prefix cannot use that gateway.
func gatewayOf(nn *vitistack.NetworkNamespace, prefix netip.Prefix) (netip.Addr, error) {
	text, err := nn.ManualGateway()
	if text == "" || err != nil {
		return netip.Addr{}, err
	}
	gateway, err := netip.ParseAddr(text)
	var problem string
	switch {
	case err != nil || !gateway.Is4():
		problem = "not an IPv4 address"
	case !prefix.Contains(gateway):
		problem = "outside the network"
	case gateway == prefix.Addr():
		problem = "the network address"
	case gateway == kea.LastAddress(prefix):
		problem = "the broadcast address"
	default:
		return gateway, nil
	}
	return netip.Addr{}, fmt.Errorf("%s is %q, which is %s: set it to the router's address in %s, or remove it",
		fieldGateway, text, problem, prefix)
}

// GatewayWarning returns a message if a network's existing KeaSubnet does not use the gateway that the
// NetworkNamespace specifies, and "" otherwise. The provider does not change the router of an existing
// KeaSubnet, whose settings belong to the user.
func GatewayWarning(nn *vitistack.NetworkNamespace, existing lifecycle.Resource, prefix netip.Prefix) string {
	s, isIPv4 := existing.(*v1alpha1.KeaSubnet)
	if !isIPv4 || meta.WasDeleted(s) {
		return ""
	}
	gateway, err := gatewayOf(nn, prefix)
	if err != nil {
		return err.Error()
	}
	if !gateway.IsValid() {
		return ""
	}
	routers := routersIn(s.Spec.ForProvider.OptionData)
	if len(routers) == 0 {
		routers = kea.RoutingOf(convert.Each(s.Status.AtProvider.OptionData, convert.OptionFromStatus)).Routers()
	}
	// A subnet without the option may inherit the right router from Kea's configuration.
	if len(routers) == 0 || slices.Contains(routers, gateway) {
		return ""
	}
	if s.Namespace != nn.Namespace {
		// The message must not disclose another tenant's settings.
		return fmt.Sprintf("%s is %s, but this network shares a KeaSubnet of another namespace, which has another router: "+
			"correct the gateway, or ask the administrator to change that KeaSubnet", fieldGateway, gateway)
	}
	return fmt.Sprintf("%s is %s, but KeaSubnet %s has the router %s: correct the gateway, "+
		"or set the option routers in that KeaSubnet and exclude %[2]s from its pools", fieldGateway, gateway, s.Name, routers[0])
}

// optionRouters and codeRouters identify the option that lists a subnet's routers (RFC 2132, section 3.5).
const (
	optionRouters = "routers"
	codeRouters   = 3
)

func isRouters(o v1alpha1.OptionData) bool {
	if o.Space != "" && o.Space != kea.DHCPv4.Space() {
		return false
	}
	return o.Name == optionRouters || ptr.Deref(o.Code, 0) == codeRouters
}

// routersIn returns the addresses in the routers options of a spec.
func routersIn(options []v1alpha1.OptionData) []netip.Addr {
	return kea.RoutingOf(convert.Each(options, convert.OptionOf)).Routers()
}
