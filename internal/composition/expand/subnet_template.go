// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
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

// addressIn returns the address at a template's offset, or the zero Addr if the offset lies outside
// the network.
func addressIn(of netip.Prefix, n int32) netip.Addr {
	offset, size := int64(n), int64(1)<<(of.Addr().BitLen()-of.Bits())
	if offset < 0 {
		offset += size
	}
	if offset < 0 || offset >= size {
		return netip.Addr{}
	}
	network := of.Masked().Addr().As4()
	var out [4]byte
	binary.BigEndian.PutUint32(out[:], binary.BigEndian.Uint32(network[:])+uint32(offset)) //nolint:gosec // It is less than size.
	return netip.AddrFrom4(out)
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
