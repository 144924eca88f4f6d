// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	crds "github.com/vitistack/crds/pkg/v1alpha1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// TestSharedMAC computes the status of a machine whose two interfaces have one hardware address, which is
// reserved in net20. Each case runs with both orders of the interfaces.
func TestSharedMAC(t *testing.T) {
	t.Parallel()
	const (
		prefix4, prefix6 = "10.20.0.0/24", "2001:db8:20::/64"

		reserved = "[10.20.0.5] 10.20.0.0/24 10.20.0.1 [10.0.0.53] true [2001:db8:20::5] 2001:db8:20::/64"
		kept     = "[10.20.0.5] 10.20.0.0/24 10.20.0.1 [10.0.0.53] false [2001:db8:20::5] 2001:db8:20::/64"
		nothing  = "[]   [] false [] "
		oneOfTwo = "Ready reserved in Kea: 1 of 2; vlan30 gets no reservation, because " + MAC1 + " also belongs to an interface outside VLAN 30"
	)
	net20 := Network("net20", prefix4, 0, VLAN(20), DualStack(prefix6))
	net30 := Network("net30", "10.30.0.0/24", 1, VLAN(30), DualStack("2001:db8:30::/64"))
	unnumbered := Network("net20", prefix4, 0, DualStack(prefix6))
	type networks = []vitistack.NetworkNamespace
	both := networks{net20, net30}
	vlans := [2]string{"vlan20", "vlan30"}

	for name, tc := range map[string]struct {
		names, vlanFields [2]string
		networks          networks
		networkName       string
		// shown is the number of interfaces, counted from the first, whose previous status has the addresses.
		shown int
		// childless means that the KeaReservations do not exist.
		childless bool

		want    [2]string
		message string
	}{
		"TwoVLANs":        {names: vlans, networks: both, want: [2]string{reserved, nothing}, message: oneOfTwo},
		"BothShownBefore": {names: vlans, networks: both, shown: 2, want: [2]string{reserved, nothing}, message: oneOfTwo},
		"UnknownVLAN":     {names: vlans, networks: networks{net20}, want: [2]string{reserved, nothing}, message: oneOfTwo},
		"NamedNetwork": {
			names:       vlans,
			networks:    both,
			networkName: "net20",
			want:        [2]string{reserved, nothing},
			message:     "remove spec.networkNamespaceName",
		},
		"VLANField": {
			names:      [2]string{"a", "b"},
			vlanFields: [2]string{"20", "30"},
			networks:   both,
			want:       [2]string{reserved, nothing},
			message:    "b gets no reservation",
		},
		"DottedNames": {
			names:    [2]string{"eth0.20", "eth0.30"},
			networks: both,
			want:     [2]string{reserved, nothing},
			message:  "eth0.30 gets no reservation",
		},
		"Untagged": {
			names:    [2]string{"eth0", "vlan30"},
			networks: networks{unnumbered, net30},
			shown:    2,
			want:     [2]string{reserved, nothing},
			message:  "vlan30 gets no reservation",
		},
		"Bond": {
			names:    [2]string{"bond0", "eth0"},
			networks: networks{net20},
			want:     [2]string{reserved, reserved},
			message:  "Ready reserved in Kea: 2 of 2",
		},
		"Bridge": {
			names:    [2]string{"br0", "vlan20"},
			networks: both,
			want:     [2]string{reserved, reserved},
			message:  "Ready reserved in Kea: 2 of 2",
		},
		"NoEvidence": {
			names:    vlans,
			networks: networks{unnumbered},
			want:     [2]string{reserved, reserved},
			message:  "Ready reserved in Kea: 2 of 2",
		},
		"Recreating": {
			names:     vlans,
			networks:  both,
			shown:     1,
			childless: true,
			want:      [2]string{kept, nothing},
			message:   "vlan30 gets no reservation",
		},
		"RecreatingUpgrade": {
			names:     vlans,
			networks:  both,
			shown:     2,
			childless: true,
			want:      [2]string{kept, nothing},
			message:   "vlan30 gets no reservation",
		},
		"NetworkMissing": {names: vlans, shown: 1, want: [2]string{reserved, nothing}, message: "waiting for a NetworkNamespace"},
		"Moving": {
			names:    vlans,
			networks: networks{net30},
			shown:    1,
			want:     [2]string{reserved, nothing},
			message:  "Reconciling",
		},
	} {
		for _, order := range [][2]int{{0, 1}, {1, 0}} {
			t.Run(fmt.Sprint(name, order), func(t *testing.T) {
				nc := Machine("vm", nil, InNetwork(tc.networkName))
				for _, i := range order {
					in := crds.NetworkConfigurationInterface{Name: tc.names[i], Vlan: tc.vlanFields[i], MacAddress: MAC1}
					nc.Spec.NetworkInterfaces = append(nc.Spec.NetworkInterfaces, in)
					if i < tc.shown {
						in.IPv4Addresses = []string{"10.20.0.5"}
						in.IPv4Subnet = prefix4
						in.IPv6Addresses = []string{"2001:db8:20::5"}
						in.IPv6Subnet = prefix6
						in.IPv4Gateway = "10.20.0.1"
						in.DNS = []string{"10.0.0.53"}
					}
					nc.Status.NetworkInterfaces = append(nc.Status.NetworkInterfaces, vitistack.NetworkConfigurationInterface{NetworkConfigurationInterface: in})
				}
				ipv4 := &expand.Situation{Machine: nc, Networks: tc.networks}
				ipv6 := &expand.Situation{
					Machine:  nc,
					Networks: tc.networks,
					IPv6:     &expand.IPv6Situation{IPv4: ipv4, Subnet: expand.SubnetFound},
				}
				if !tc.childless {
					ipv4.Owned = []expand.Child{Reservation(nc, At(prefix4), MAC1, WithAddress, withSubnetOptions)}
					ipv6.Owned = []expand.Child{Reservation6(nc, At(prefix6), MAC1, "", WithAddress)}
				}

				status := statusOf(planned(ipv4, nil), "", Epoch)
				addIPv6(&status, planned(ipv6, nil), Epoch)

				for i, want := range tc.want {
					in := status.NetworkInterfaces[slices.Index(order[:], i)]
					got := fmt.Sprintf("%v %s %s %v %t %v %s",
						in.IPv4Addresses, in.IPv4Subnet, in.IPv4Gateway, in.DNS, in.DHCPReserved, in.IPv6Addresses, in.IPv6Subnet)
					if got != want {
						t.Errorf("%s: got %q, want %q", in.Name, got, want)
					}
				}
				if got := status.Phase + " " + status.Message; !strings.Contains(got, tc.message) {
					t.Errorf("got %q, want %q", got, tc.message)
				}
			})
		}
	}
}

func withSubnetOptions(r *v1alpha1.KeaReservation) {
	r.Status.AtProvider.Gateway = "10.20.0.1"
	r.Status.AtProvider.DNSServers = []string{"10.0.0.53"}
}
