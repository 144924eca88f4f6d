// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// withGateway returns a manually provisioned NetworkNamespace in its v1alpha2 form.
func withGateway(gateway string) *vitistack.NetworkNamespace {
	nn := networkNamed("net", "", "")
	nn.Spec.NetworkProvisioning = &vitistack.NetworkProvisioning{
		Provider: vitistack.ProvisioningManual,
		Manual:   &vitistack.ManualProvisioning{IPv4Gateway: gateway},
	}
	return nn
}

// withConversionData returns a NetworkNamespace as the conversion to v1alpha1 returns it.
func withConversionData(data string) *vitistack.NetworkNamespace {
	nn := networkNamed("net", "", "")
	nn.Annotations = map[string]string{vitistack.AnnotationConversionData: data}
	return nn
}

// layoutOf formats the options and pools of a KeaSubnet.
func layoutOf(r lifecycle.Resource) string {
	spec := r.(*v1alpha1.KeaSubnet).Spec.ForProvider
	var parts []string
	for _, o := range spec.OptionData {
		parts = append(parts, o.Name+"="+o.Data)
	}
	for _, p := range spec.Pools {
		parts = append(parts, p.First+"-"+p.Last)
	}
	return strings.ReplaceAll(strings.Join(parts, " "), "10.20.", "")
}

func TestNewSubnetWithGateway(t *testing.T) {
	const (
		conversionData = `{"networkProvisioning":{"value":{"provider":%q,"manual":{"ipv4CIDR":"10.20.0.0/24","ipv4Gateway":"10.20.0.254"}}}}`
		fromTemplate   = "routers=0.1 0.4-0.254"
	)
	routersByCode := v1alpha1.SubnetTemplate{
		Router: new(int32(0)),
		OptionData: []v1alpha1.OptionData{
			{Code: new(int32(3)), Data: "10.20.0.9"},
			{Name: "domain-name", Data: "lab"},
		},
	}
	cases := map[string]struct {
		nn        *vitistack.NetworkNamespace
		template  v1alpha1.SubnetTemplate
		want, err string
	}{
		"NoGateway":        {nn: withGateway(""), want: fromTemplate},
		"BelowPool":        {nn: withGateway("10.20.0.2"), want: "routers=0.2 0.4-0.254"},
		"FirstOfPool":      {nn: withGateway("10.20.0.4"), want: "routers=0.4 0.5-0.254"},
		"MiddleOfPool":     {nn: withGateway("10.20.0.100"), want: "routers=0.100 0.4-0.99 0.101-0.254"},
		"LastOfPool":       {nn: withGateway(" 10.20.0.254 "), want: "routers=0.254 0.4-0.253"},
		"V1alpha1":         {nn: withConversionData(fmt.Sprintf(conversionData, "manual")), want: "routers=0.254 0.4-0.253"},
		"OtherProvisioner": {nn: withConversionData(fmt.Sprintf(conversionData, "nam")), want: fromTemplate},
		"NoProvisioning":   {nn: withConversionData(`{"networkProvisioning":{"value":null}}`), want: fromTemplate},
		"TemplateRouterInPool": {
			nn:       withGateway(""),
			template: v1alpha1.SubnetTemplate{Router: new(int32(-2))},
			want:     "routers=0.254 0.4-0.253",
		},
		"TemplateRouterUnused": {
			nn:       withGateway("10.20.0.2"),
			template: v1alpha1.SubnetTemplate{Router: new(int32(256))},
			want:     "routers=0.2 0.4-0.254",
		},
		"TemplateOptionInPool": {nn: withGateway(""), template: routersByCode, want: "=0.9 domain-name=lab 0.4-0.8 0.10-0.254"},
		"TemplateOptionUnused": {nn: withGateway("10.20.0.2"), template: routersByCode, want: "routers=0.2 domain-name=lab 0.4-0.254"},
		"TemplateOptionInBytes": {
			nn:       withGateway(""),
			template: v1alpha1.SubnetTemplate{Router: new(int32(0)), OptionData: []v1alpha1.OptionData{{Name: "routers", Data: "a:14:0:9", CSVFormat: new(false)}}},
			want:     "routers=a:14:0:9 0.4-0.8 0.10-0.254",
		},

		"WholePool": {
			nn:       withGateway("10.20.0.9"),
			template: v1alpha1.SubnetTemplate{Pool: &v1alpha1.PoolTemplate{First: 9, Last: 9}},
			err:      "too small",
		},
		"Invalid": {
			nn:  withGateway("10.20.0.254/24"),
			err: "which is not an IPv4 address: set it to the router's address in 10.20.0.0/24",
		},
		"IPv6":              {nn: withGateway("::ffff:10.20.0.254"), err: "not an IPv4 address"},
		"Outside":           {nn: withGateway("10.20.1.1"), err: "outside the network"},
		"NetworkAddress":    {nn: withGateway("10.20.0.0"), err: "the network address"},
		"BroadcastAddress":  {nn: withGateway("10.20.0.255"), err: "the broadcast address"},
		"InvalidAnnotation": {nn: withConversionData("{"), err: "correct or remove the annotation"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s, err := NewSubnet(tc.nn, "net", target("10.20.0.0/24"), SubnetTemplates{IPv4: tc.template})
			if tc.err != "" {
				if err == nil || !strings.Contains(err.Error(), tc.err) {
					t.Errorf("got the error %v, want %q", err, tc.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if got := layoutOf(s); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

func TestUpdatedSubnetWithGateway(t *testing.T) {
	cases := map[string]struct {
		// before and after are the gateways at the creation and at the update.
		before, after string
		from, to      string
		want          string
	}{
		"Widened":          {"10.20.0.254", "10.20.0.254", "10.20.0.0/24", "10.20.0.0/23", "routers=0.254 0.4-0.253 0.255-1.254"},
		"WidenedDownwards": {"10.20.1.100", "10.20.1.100", "10.20.1.0/24", "10.20.0.0/23", "routers=1.100 0.4-1.99 1.101-1.254"},
		"GatewayAdded":     {"", "10.20.0.254", "10.20.0.0/24", "10.20.0.0/23", "routers=0.1 0.4-0.253 0.255-1.254"},
		"GatewayMoved":     {"10.20.0.254", "10.20.1.254", "10.20.0.0/24", "10.20.0.0/23", "routers=0.254 0.4-0.253 0.255-1.253"},
		"GatewayRemoved":   {"10.20.0.254", "", "10.20.0.0/24", "10.20.0.0/23", "routers=0.254 0.4-0.253 0.255-1.254"},
		"NotWidened":       {"", "10.20.0.254", "10.20.0.0/24", "10.20.0.0/24", "routers=0.1 0.4-0.254"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s, err := NewSubnet(withGateway(tc.before), "net", target(tc.from), SubnetTemplates{})
			if err != nil {
				t.Fatal(err)
			}
			if updated := UpdatedSubnet(withGateway(tc.after), s, target(tc.to), SubnetTemplates{}, nil); updated != nil {
				s = updated
			}
			if got := layoutOf(s); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

func TestGatewayWarning(t *testing.T) {
	const prefix = "10.20.0.0/24"
	generated := subnetOf(nil, "net", prefix)
	generated.Spec.ForProvider.OptionData = []v1alpha1.OptionData{{Name: "routers", Data: "10.20.0.1"}}
	adopted := subnetOf(nil, "net", prefix)
	adopted.Status.AtProvider.OptionData = []v1alpha1.OptionObservation{{
		Name:  "routers",
		Code:  new(int32(3)),
		Space: "dhcp4",
		Data:  "10.20.0.1",
	}}
	shared := generated.DeepCopy()
	shared.Namespace = "elsewhere"
	cases := map[string]struct {
		gateway  string
		existing lifecycle.Resource
		want     string
	}{
		"NoGateway":     {existing: generated},
		"SameRouter":    {gateway: "10.20.0.1", existing: generated},
		"UnknownRouter": {gateway: "10.20.0.254", existing: subnetOf(nil, "net", prefix)},
		"IPv6":          {gateway: "invalid", existing: &v1alpha1.KeaSubnet6{}},
		"OtherRouter":   {gateway: "10.20.0.254", existing: generated, want: "KeaSubnet net has the router 10.20.0.1"},
		"Adopted":       {gateway: "10.20.0.254", existing: adopted, want: "exclude 10.20.0.254 from its pools"},
		"Shared":        {gateway: "10.20.0.254", existing: shared, want: "a KeaSubnet of another namespace, which has another router"},
		"Invalid":       {gateway: "invalid", existing: generated, want: "not an IPv4 address"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := GatewayWarning(withGateway(tc.gateway), tc.existing, PrefixOf(prefix))
			if !strings.Contains(got, tc.want) || (got == "") != (tc.want == "") {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}
