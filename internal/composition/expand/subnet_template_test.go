// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"net/netip"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// byDefault returns the values that the default template gives a network.
func byDefault(subnet, first, last, router string) v1alpha1.KeaSubnetParameters {
	return v1alpha1.KeaSubnetParameters{
		Subnet:                    subnet,
		ValidLifetime:             &metav1.Duration{Duration: 4000 * time.Second},
		Pools:                     []v1alpha1.SubnetPool{{First: first, Last: last}},
		EvaluateAdditionalClasses: []string{"ipxeclients", "biosclients", "ueficlients"},
		OptionData:                []v1alpha1.OptionData{{Name: "routers", Data: router}},
	}
}

func TestValuesOf(t *testing.T) {
	dns := v1alpha1.OptionData{Name: "domain-name-servers", Data: "10.0.0.2"}
	cases := map[string]struct {
		reason   string
		template v1alpha1.SubnetTemplate
		of       string
		want     v1alpha1.KeaSubnetParameters
		err      string
	}{
		"Default": {
			reason: "The default template produces the same subnet as kea-operator.",
			of:     "10.64.3.0/24",
			want:   byDefault("10.64.3.0/24", "10.64.3.4", "10.64.3.254", "10.64.3.1"),
		},
		"Large": {
			reason: "The default pool extends to the last usable address of a large network.",
			of:     "10.64.0.0/16",
			want:   byDefault("10.64.0.0/16", "10.64.0.4", "10.64.255.254", "10.64.0.1"),
		},
		"Small": {
			reason: "A /29 is the smallest network that fits the default pool.",
			of:     "10.64.3.8/29",
			want:   byDefault("10.64.3.8/29", "10.64.3.12", "10.64.3.14", "10.64.3.9"),
		},
		"KeaOperatorClasses": {
			reason:   "kea-operator's default list is reordered even if it is spelled out.",
			of:       "10.64.3.0/24",
			template: v1alpha1.SubnetTemplate{EvaluateAdditionalClasses: []string{"biosclients", "ueficlients", "ipxeclients"}},
			want:     byDefault("10.64.3.0/24", "10.64.3.4", "10.64.3.254", "10.64.3.1"),
		},
		"Everything": {
			reason: "Each field of the template overrides a default.",
			of:     "10.64.3.0/24",
			template: v1alpha1.SubnetTemplate{
				ValidLifetime:             &metav1.Duration{Duration: time.Hour},
				Pool:                      &v1alpha1.PoolTemplate{First: 100, Last: 200},
				Router:                    new(int32(-2)),
				EvaluateAdditionalClasses: []string{"pxe", "ipxeclients"},
				OptionData:                []v1alpha1.OptionData{dns},
				MatchClientID:             new(false),
			},
			want: v1alpha1.KeaSubnetParameters{
				Subnet:                    "10.64.3.0/24",
				ValidLifetime:             &metav1.Duration{Duration: time.Hour},
				Pools:                     []v1alpha1.SubnetPool{{First: "10.64.3.100", Last: "10.64.3.200"}},
				EvaluateAdditionalClasses: []string{"pxe", "ipxeclients"},
				OptionData:                []v1alpha1.OptionData{{Name: "routers", Data: "10.64.3.254"}, dns},
				MatchClientID:             new(false),
			},
		},
		"None": {
			reason:   "An empty class list and router offset 0 disable the defaults.",
			of:       "10.64.3.0/24",
			template: v1alpha1.SubnetTemplate{Router: new(int32(0)), EvaluateAdditionalClasses: []string{}},
			want: v1alpha1.KeaSubnetParameters{
				Subnet:                    "10.64.3.0/24",
				ValidLifetime:             &metav1.Duration{Duration: 4000 * time.Second},
				Pools:                     []v1alpha1.SubnetPool{{First: "10.64.3.4", Last: "10.64.3.254"}},
				EvaluateAdditionalClasses: []string{},
			},
		},
		"TooSmall": {
			reason: "A /30 is too small for the default pool, as with kea-operator.",
			of:     "10.64.3.8/30",
			err: "10.64.3.8/30 is too small for spec.subnetTemplate.pool {first: 4, last: -2}: " +
				"change the template in the ClusterProviderConfig, or create a KeaSubnet for this network",
		},
		"Reversed": {
			reason:   "A pool whose first offset is after its last offset is rejected.",
			of:       "10.64.3.0/24",
			template: v1alpha1.SubnetTemplate{Pool: &v1alpha1.PoolTemplate{First: 200, Last: 100}},
			err: "10.64.3.0/24 is too small for spec.subnetTemplate.pool {first: 200, last: 100}: " +
				"change the template in the ClusterProviderConfig, or create a KeaSubnet for this network",
		},
		"RouterOutside": {
			reason:   "A router offset outside the subnet is rejected.",
			of:       "10.64.3.0/24",
			template: v1alpha1.SubnetTemplate{Router: new(int32(256))},
			err:      "10.64.3.0/24 has no address at offset 256 for spec.subnetTemplate.router: change the template in the ClusterProviderConfig, or create a KeaSubnet for this network",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := valuesOf(tc.template, netip.MustParsePrefix(tc.of), netip.Addr{})
			text := ""
			if err != nil {
				text = err.Error()
			}
			if diff := cmp.Diff(tc.want, got); diff != "" || text != tc.err {
				t.Errorf("%s\nerror: %s\n-want, +got:\n%s", tc.reason, text, diff)
			}
		})
	}
}

func TestWiden(t *testing.T) {
	edited := byDefault("10.64.2.0/24", "10.64.2.100", "10.64.2.200", "10.64.2.1")
	wider := edited
	wider.Subnet = "10.64.2.0/23"
	other := byDefault("10.64.3.0/24", "10.64.3.4", "10.64.3.254", "10.64.3.1")
	below := other
	below.Subnet = "10.64.2.0/23"
	classesOnPool := func(s v1alpha1.KeaSubnetParameters) v1alpha1.KeaSubnetParameters {
		s.Pools[0].EvaluateAdditionalClasses = []string{"biosclients", "ueficlients", "ipxeclients"}
		s.EvaluateAdditionalClasses = nil
		return s
	}
	cases := map[string]struct {
		reason   string
		observed v1alpha1.KeaSubnetParameters
		want     v1alpha1.KeaSubnetParameters
	}{
		"Pool": {
			reason:   "The template's pool grows with the subnet.",
			observed: byDefault("10.64.2.0/24", "10.64.2.4", "10.64.2.254", "10.64.2.1"),
			want:     byDefault("10.64.2.0/23", "10.64.2.4", "10.64.3.254", "10.64.2.1"),
		},
		"ClassesOnPool": {
			reason:   "The pool of a KeaSubnet from an earlier release grows and keeps its classes.",
			observed: classesOnPool(byDefault("10.64.2.0/24", "10.64.2.4", "10.64.2.254", "10.64.2.1")),
			want:     classesOnPool(byDefault("10.64.2.0/23", "10.64.2.4", "10.64.3.254", "10.64.2.1")),
		},
		"Edited": {reason: "A pool that a user has set is not changed.", observed: edited, want: wider},
		"Router": {reason: "The pool does not grow if it would include the router's address, 10.64.3.1.", observed: other, want: below},
		"Adopted": {
			reason:   "Widening an adopted KeaSubnet changes only its prefix.",
			observed: v1alpha1.KeaSubnetParameters{Subnet: "10.64.2.0/24"},
			want:     v1alpha1.KeaSubnetParameters{Subnet: "10.64.2.0/23"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := *tc.observed.DeepCopy()
			widen(&got, netip.MustParsePrefix("10.64.2.0/23"), v1alpha1.SubnetTemplate{}, netip.Addr{}, nil)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
