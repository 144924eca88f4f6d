// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

const (
	subnet6 = `subnet: "2001:db8:66::/64", `
	mac6    = `hwAddress: "52:54:00:66:00:01", `
	duid6   = `identifier: {type: duid, value: "00:03:00:01:52:54:00:66:00:01"}, `
)

// reservation6 returns a KeaReservation6 with the fields of forProvider in YAML.
func reservation6(t *testing.T, fields string) *unstructured.Unstructured {
	t.Helper()
	return fromYAML(t, v1alpha1.KeaReservation6Kind, "forProvider: {"+fields+"}")
}

func TestKeaReservation6(t *testing.T) {
	const (
		base       = subnet6 + mac6
		wantGlobal = "ipAddresses must be global or unique local IPv6 addresses"
	)
	for name, c := range map[string]check{
		"FromLease":   {object: base},
		"ByDUID":      {object: "subnetId: 1, " + duid6},
		"AnySpelling": {object: `subnet: "2001:DB8:66:0::1/64", ` + mac6 + `ipAddresses: ["2001:0DB8:66:0:0::00AB", "2001:db8:66::ac"]`},
		"UniqueLocal": {object: `subnet: "fd00::/64", ` + mac6 + `ipAddresses: ["fd00::1"]`},
		"Everything":  {object: base + `hostname: vm01, clientClasses: [a], optionData: [{code: 65535, space: dhcp6, csvFormat: false, data: "0a"}]`},
		"NoSubnet":    {object: mac6, want: "set exactly one of subnet"},
		"IPv4Subnet": {
			object: "subnet: 10.0.0.0/24, " + mac6 + `ipAddresses: ["2001:db8:66::1"]`,
			want:   "use a KeaReservation for IPv4",
		},
		"NoIdentifier":       {object: subnet6, want: "set exactly one of hwAddress"},
		"TwoIdentifiers":     {object: base + duid6, want: "set exactly one of hwAddress"},
		"ClientID":           {object: subnet6 + `identifier: {type: client-id, value: "01:02"}`, want: "Unsupported value"},
		"ShortDUID":          {object: subnet6 + `identifier: {type: duid, value: "01:02"}`, want: "at least 3 bytes"},
		"FlexIDNeedsAddress": {object: subnet6 + `identifier: {type: flex-id, value: "01:02:03"}`, want: "set ipAddresses"},
		"NoAddresses":        {object: base + "ipAddresses: []", want: "must not be empty"},
		"IPv4Address":        {object: base + `ipAddresses: ["2001:db8:66::1", 10.0.0.1]`, want: wantGlobal},
		"MappedAddress":      {object: base + `ipAddresses: ["::ffff:10.0.0.1"]`, want: wantGlobal},
		"PrefixLength": {
			object: base + `ipAddresses: ["2001:db8:66::1/64", "2001:db8:66::2"]`,
			want:   "ipAddresses must not have a prefix length",
		},
		"Zone":          {object: base + `ipAddresses: ["2001:db8:66::1%eth0"]`, want: wantGlobal},
		"Multicast":     {object: "subnetId: 1, " + mac6 + `ipAddresses: ["ff02::1"]`, want: wantGlobal},
		"Unspecified":   {object: "subnetId: 1, " + mac6 + `ipAddresses: ["::"]`, want: wantGlobal},
		"SecondOutside": {object: base + `ipAddresses: ["2001:db8:66::1", "2001:db8:67::1"]`, want: "must be inside the subnet"},
		"Duplicate":     {object: base + `ipAddresses: ["2001:db8:66::a", "2001:DB8:66:0::0A"]`, want: "lists an address twice"},
		"CodeTooHigh":   {object: base + "optionData: [{code: 65536}]", want: "65535"},
		"DHCPv4Space":   {object: base + "optionData: [{code: 6, space: dhcp4}]", want: "must be a DHCPv6 option space"},
	} {
		t.Run(name, func(t *testing.T) { try(t, reservation6(t, c.object), c) })
	}
}

func TestKeaReservation6Update(t *testing.T) {
	const addresses = `ipAddresses: ["2001:db8:66::10", "2001:db8:66::1:10"]`
	u := reservation6(t, subnet6+mac6+addresses)
	create(t, u)
	for name, c := range map[string]check{
		"OtherSpelling":  {object: `subnet: "2001:DB8:66:0::/64", hwAddress: "52-54-00-66-00-01"`},
		"OtherAddress":   {object: subnet6 + mac6 + `ipAddresses: ["2001:db8:66::11"]`},
		"Wider":          {object: `subnet: "2001:db8:66::/48", ` + mac6},
		"Narrower":       {object: `subnet: "2001:db8:66::/96", ` + mac6 + addresses},
		"LosesAnAddress": {object: `subnet: "2001:db8:66::/112", ` + mac6, want: "subnet can be changed only"},
		"OtherMAC":       {object: subnet6 + `hwAddress: "52:54:00:66:00:02"`, want: "create another KeaReservation6"},
		"MACToDUID":      {object: subnet6 + duid6, want: "cannot replace each other"},
	} {
		t.Run(name, func(t *testing.T) {
			changed := u.DeepCopy()
			setSpec(t, changed, "forProvider: {"+c.object+"}")
			checkResponse(t, kube.Update(t.Context(), changed, client.DryRunAll), c)
		})
	}
}
