// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"net/netip"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/ownership"
)

func TestGrantOf(t *testing.T) {
	web := &v1alpha1.NamespaceSelector{MatchLabels: map[string]string{"team": "web"}}
	entry := func(s *v1alpha1.NamespaceSelector, adopt v1alpha1.Takeover, subnets ...string) v1alpha1.Access {
		return v1alpha1.Access{Namespaces: s, Adopt: adopt, Subnets: subnets}
	}
	type want struct {
		take    ownership.Takeover
		allowed bool
	}
	cases := map[string]struct {
		reason string
		access []v1alpha1.Access
		labels map[string]string
		want   want
	}{
		"LeftOut": {reason: "Without access everything is allowed.", want: want{ownership.TakeAny, true}},
		"Empty": {
			reason: "An empty access list allows everything, like an omitted list.",
			access: []v1alpha1.Access{},
			want:   want{ownership.TakeAny, true},
		},
		"Default": {
			reason: "An entry without adopt allows adopting unmarked objects.",
			access: []v1alpha1.Access{{}},
			want:   want{ownership.TakeUnmarked, true},
		},
		"Labels": {
			reason: "A namespace with the labels is allowed.",
			access: []v1alpha1.Access{entry(web, "Any")},
			labels: map[string]string{"team": "web", "x": "y"},
			want:   want{ownership.TakeAny, true},
		},
		"NoLabels": {reason: "A namespace without labels does not match a label selector.", access: []v1alpha1.Access{entry(web, "Any")}},
		"OtherLabel": {
			reason: "A namespace with another label value does not match the selector.",
			access: []v1alpha1.Access{entry(web, "Any")},
			labels: map[string]string{"team": "db"},
		},
		"All": {
			reason: "An empty selector matches all namespaces.",
			access: []v1alpha1.Access{entry(&v1alpha1.NamespaceSelector{}, "Never")},
			want:   want{ownership.TakeNothing, true},
		},
		"Expression": {
			reason: "A namespace that satisfies matchExpressions is allowed.",
			labels: map[string]string{"team": "db"},
			want:   want{ownership.TakeUnmarked, true},
			access: []v1alpha1.Access{entry(&v1alpha1.NamespaceSelector{MatchExpressions: []v1alpha1.NamespaceExpression{{
				Key:      "team",
				Operator: metav1.LabelSelectorOpIn,
				Values:   []string{"web", "db"},
			}}}, "Unmarked")},
		},
		"Unreadable": {
			reason: "An invalid selector matches no namespace.",
			access: []v1alpha1.Access{entry(&v1alpha1.NamespaceSelector{MatchExpressions: []v1alpha1.NamespaceExpression{{Key: "team", Operator: "Is"}}}, "Any")},
		},
		"Subnet": {
			reason: "A subnet inside a listed prefix is allowed.",
			access: []v1alpha1.Access{entry(nil, "Never", "10.0.0.0/8")},
			want:   want{ownership.TakeNothing, true},
		},
		"OtherSubnet": {
			reason: "A subnet outside the listed prefixes is not allowed.",
			access: []v1alpha1.Access{entry(nil, "Any", "10.65.0.0/16")},
		},
		"NoSubnet":  {reason: "An invalid prefix allows no subnet.", access: []v1alpha1.Access{entry(nil, "Any", "x")}},
		"EmptyList": {reason: "An empty subnets list allows no subnet.", access: []v1alpha1.Access{{Subnets: []string{}}}},
		"Several": {
			reason: "The most permissive entry that matches the namespace and the subnet applies.",
			access: []v1alpha1.Access{entry(nil, "Never"), entry(web, "Any"), entry(nil, "Unmarked", "10.64.0.0/16")},
			want:   want{ownership.TakeUnmarked, true},
		},
	}
	subnet := netip.MustParsePrefix("10.64.0.0/24")
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			take, allowed := GrantOf(tc.access, tc.labels, nil).Allows(subnet)
			if got := (want{take, allowed}); got != tc.want {
				t.Errorf("%s\nGrantOf(...): %+v, want %+v", tc.reason, got, tc.want)
			}
		})
	}
}
