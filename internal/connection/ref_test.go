// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

func TestRefOf(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason string
		in     *xpv2.ProviderConfigReference
		want   Ref
	}{
		"Cluster": {
			reason: "A ClusterProviderConfig has no namespace.",
			in:     &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: "a"},
			want:   Ref{Kind: "ClusterProviderConfig", Name: "a"},
		},
		"Namespaced": {
			reason: "A ProviderConfig is looked up in the namespace of the referring resource.",
			in:     &xpv2.ProviderConfigReference{Kind: v1alpha1.ProviderConfigKind, Name: "a"},
			want:   Ref{Kind: "ProviderConfig", Namespace: "ns", Name: "a"},
		},
		"None": {
			reason: "A missing reference defaults to the ClusterProviderConfig named default.",
			want:   Ref{Kind: "ClusterProviderConfig", Name: "default"},
		},
		"NoKind": {
			reason: "A missing kind defaults to ClusterProviderConfig.",
			in:     &xpv2.ProviderConfigReference{Name: "a"},
			want:   Ref{Kind: "ClusterProviderConfig", Name: "a"},
		},
		"NoName": {
			reason: "A missing name defaults to the name default.",
			in:     &xpv2.ProviderConfigReference{Kind: v1alpha1.ProviderConfigKind},
			want:   Ref{Kind: "ProviderConfig", Namespace: "ns", Name: "default"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mg := &v1alpha1.KeaReservation{}
			mg.Namespace = "ns"
			mg.Spec.ProviderConfigReference = tc.in
			if diff := cmp.Diff(tc.want, RefOf(mg)); diff != "" {
				t.Errorf("%s\n-want +got:\n%s", tc.reason, diff)
			}
		})
	}
	if got := (Ref{Kind: "ProviderConfig", Namespace: "ns", Name: "a"}).String(); got != `ProviderConfig "a"` {
		t.Errorf("messages call it %s", got)
	}
}

func TestParseRef(t *testing.T) {
	t.Parallel()
	const remedy = "use the format <Kind>/<name>, for example ClusterProviderConfig/default or ProviderConfig/default"
	cases := map[string]struct {
		reason string
		in     string
		want   Ref
		err    string
	}{
		"Cluster": {
			reason: "A ClusterProviderConfig reference is parsed.",
			in:     "ClusterProviderConfig/default",
			want:   Ref{Kind: "ClusterProviderConfig", Name: "default"},
		},
		"Namespaced": {
			reason: "A ProviderConfig reference is parsed without a namespace.",
			in:     "ProviderConfig/kea",
			want:   Ref{Kind: "ProviderConfig", Name: "kea"},
		},
		"Blanks": {
			reason: "Surrounding whitespace is ignored.",
			in:     " ProviderConfig/kea\n",
			want:   Ref{Kind: "ProviderConfig", Name: "kea"},
		},
		"Empty":     {reason: "An empty value is rejected and does not mean the default.", err: remedy},
		"NoKind":    {reason: "A name without a kind is rejected.", in: "default", err: remedy},
		"OtherKind": {reason: "A kind that is not a provider configuration is rejected.", in: "Secret/default", err: remedy},
		"NoName":    {reason: "A kind without a name is rejected.", in: "ProviderConfig/", err: remedy},
		"NotAName":  {reason: "A name that contains a slash is rejected.", in: "ProviderConfig/ns/kea", err: remedy},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := ParseRef(tc.in)
			if !hasText(err, tc.err) {
				t.Fatalf("%s\nerror %v, want %q", tc.reason, err, tc.err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want +got:\n%s", tc.reason, diff)
			}
		})
	}
}
