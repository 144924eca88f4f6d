// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"fmt"
	"math/big"
	"net/netip"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// Defaults of kea-operator for new subnets.
const (
	keaOperatorLifetime = 4000 * time.Second
	keaOperatorRouter   = 1
)

var (
	keaOperatorPool    = v1alpha1.PoolTemplate{First: 4, Last: -2}
	keaOperatorClasses = []string{"biosclients", "ueficlients", "ipxeclients"}
)

// defaultPool6 leaves the lowest addresses to routers and servers.
var defaultPool6 = v1alpha1.PoolTemplate{First: 0x1000, Last: 0xffff}

// SubnetTemplates are the templates of a provider configuration.
type SubnetTemplates struct {
	IPv4 v1alpha1.SubnetTemplate
	// IPv6 is nil if no KeaSubnet6 is to be created, because the router decides whether clients use DHCPv6.
	IPv6 *v1alpha1.SubnetTemplate6
}

// TemplatesOf returns the templates in the spec of a provider configuration.
func TemplatesOf(spec v1alpha1.ClusterProviderConfigSpec) SubnetTemplates {
	out := SubnetTemplates{IPv4: spec.SubnetTemplate}
	if spec.DHCP6 != nil {
		out.IPv6 = spec.DHCP6.SubnetTemplate
	}
	return out
}

// Cover reports whether the subnets of a family are to be created.
func (t SubnetTemplates) Cover(family kea.Family) bool { return family == kea.DHCPv4 || t.IPv6 != nil }

// defaultClasses are kea-operator's classes with iPXE first. iPXE also matches the architecture
// tests of the other two, and Kea takes the boot file from the first class that matches.
var defaultClasses = []string{"ipxeclients", "biosclients", "ueficlients"}

// valuesOf applies a template to a network. It returns an error if the pool or the router lies
// outside the network.
func valuesOf(t v1alpha1.SubnetTemplate, of netip.Prefix) (v1alpha1.KeaSubnetParameters, error) {
	pool := ptr.Deref(t.Pool, keaOperatorPool)
	first, last := addressIn(of, pool.First), addressIn(of, pool.Last)
	if !first.IsValid() || last.Less(first) {
		return v1alpha1.KeaSubnetParameters{}, fmt.Errorf("%s is too small for spec.subnetTemplate.pool {first: %d, last: %d}: "+
			"change the template in the ClusterProviderConfig, or create a KeaSubnet for this network", of, pool.First, pool.Last)
	}
	classes := t.EvaluateAdditionalClasses
	if classes == nil || slices.Equal(classes, keaOperatorClasses) { // Settings copied from kea-operator may spell out its default.
		classes = defaultClasses
	}
	out := v1alpha1.KeaSubnetParameters{
		Subnet:        of.String(),
		ValidLifetime: ptr.To(ptr.Deref(t.ValidLifetime, metav1.Duration{Duration: keaOperatorLifetime})),
		Pools:         []v1alpha1.SubnetPool{{First: first.String(), Last: last.String()}},
		// The classes of a pool would not apply to reserved addresses outside that pool.
		EvaluateAdditionalClasses: slices.Clone(classes),
		MatchClientID:             t.MatchClientID,
	}
	if n := ptr.Deref(t.Router, keaOperatorRouter); n != 0 {
		router := addressIn(of, n)
		if !router.IsValid() {
			return v1alpha1.KeaSubnetParameters{}, fmt.Errorf("%s has no address at offset %d for spec.subnetTemplate.router: "+
				"change the template in the ClusterProviderConfig, or create a KeaSubnet for this network", of, n)
		}
		out.OptionData = append(out.OptionData, v1alpha1.OptionData{Name: "routers", Data: router.String()})
	}
	out.OptionData = append(out.OptionData, t.OptionData...)
	return out, nil
}

// valuesOf6 is valuesOf for IPv6.
func valuesOf6(t v1alpha1.SubnetTemplate6, of netip.Prefix) (v1alpha1.KeaSubnet6Parameters, error) {
	pool := ptr.Deref(t.Pool, defaultPool6)
	first, last := addressIn(of, pool.First), addressIn(of, pool.Last)
	if !first.IsValid() || last.Less(first) {
		return v1alpha1.KeaSubnet6Parameters{}, fmt.Errorf("%s has no addresses for spec.dhcp6.subnetTemplate.pool {first: %d, last: %d}: "+
			"change the template in the provider configuration, or create a KeaSubnet6 for this network", of, pool.First, pool.Last)
	}
	return v1alpha1.KeaSubnet6Parameters{
		Subnet: of.String(), Pools: []v1alpha1.SubnetPool6{{Pool: kea.Pool{First: first, Last: last}.String()}},
		ValidLifetime: t.ValidLifetime, PreferredLifetime: t.PreferredLifetime, OptionData: slices.Clone(t.OptionData),
	}, nil
}

// addressIn returns the address at a template's offset, or the zero Addr if the offset lies outside
// the network.
func addressIn(of netip.Prefix, n int32) netip.Addr {
	from, distance := of.Masked().Addr(), int64(n)
	if n < 0 {
		from, distance = kea.LastAddress(of), distance+1
	}
	if a := kea.Offset(from, big.NewInt(distance)); of.Contains(a) {
		return a
	}
	return netip.Addr{}
}

// widen sets a wider prefix in a KeaSubnet. The pool grows with the prefix only if it still is the
// template's pool and the template keeps the router's address. Otherwise the new pool could contain
// the router, and leasing that address would take the network down.
func widen(s *v1alpha1.KeaSubnetParameters, to netip.Prefix, t v1alpha1.SubnetTemplate) {
	before, errBefore := valuesOf(t, PrefixOf(s.Subnet))
	after, err := valuesOf(t, to)
	s.Subnet = to.String()
	if errBefore != nil || err != nil || len(s.Pools) != 1 {
		return
	}
	// KeaSubnets from earlier releases have the classes on the pool.
	classes := s.Pools[0].EvaluateAdditionalClasses
	before.Pools[0].EvaluateAdditionalClasses, after.Pools[0].EvaluateAdditionalClasses = classes, classes
	if equality.Semantic.DeepEqual(s.Pools, before.Pools) && equality.Semantic.DeepEqual(before.OptionData, after.OptionData) {
		s.Pools = after.Pools
	}
}
