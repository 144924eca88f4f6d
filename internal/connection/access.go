// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// UnrestrictedAccess describes a ClusterProviderConfig without spec.access. This default suits a cluster
// with one team, so the finding is not a warning.
var UnrestrictedAccess = findings.Finding{
	Severity: findings.Info,
	Message: "spec.access is not set, so anyone who may create a KeaSubnet or KeaReservation can adopt and change " +
		"any subnet or reservation, such as the DNS servers of a hand-made subnet",
	Remedy: "before you grant a team access, set spec.access as described in docs/tenants.md",
}

// GrantOf returns the rights that spec.access gives a namespace with the given labels. If counts is
// not nil, only the entries that it accepts apply. An empty list allows everything.
func GrantOf(access []v1alpha1.Access, namespace map[string]string, counts func(v1alpha1.Access) bool) ownership.Grant {
	g := ownership.Grant{Limited: len(access) > 0}
	for i := range access {
		rule := ruleOf(&access[i])
		applies := counts == nil || counts(access[i])
		if applies && selects(access[i].Namespaces, namespace) {
			g.Rules = append(g.Rules, rule)
		} else {
			g.Others = append(g.Others, rule.Prefixes...)
			if rule.Prefixes == nil {
				g.OthersUnlimited = true
			}
		}
	}
	return g
}

// selects reports whether a selector matches a namespace. An invalid selector matches nothing.
func selects(s *v1alpha1.NamespaceSelector, namespace map[string]string) bool {
	if s == nil {
		return true
	}
	l := &metav1.LabelSelector{MatchLabels: s.MatchLabels}
	for _, e := range s.MatchExpressions {
		l.MatchExpressions = append(l.MatchExpressions, metav1.LabelSelectorRequirement(e))
	}
	selector, err := metav1.LabelSelectorAsSelector(l)
	return err == nil && selector.Matches(labels.Set(namespace))
}

// ruleOf returns the rule of an entry. An invalid prefix allows nothing.
func ruleOf(a *v1alpha1.Access) ownership.Rule {
	r := ownership.Rule{Takeover: ownership.TakeUnmarked}
	r.Reach.Interfaces = a.Interfaces
	r.Reach.SharedNetworks = a.SharedNetworks
	r.Reach.Identifiers = a.Identifiers
	for _, text := range a.Relays {
		if relay, err := netip.ParseAddr(text); err == nil {
			r.Reach.Relays = append(r.Reach.Relays, relay)
		}
	}
	switch a.Adopt {
	case v1alpha1.TakeoverNever:
		r.Takeover = ownership.TakeNothing
	case v1alpha1.TakeoverAny:
		r.Takeover = ownership.TakeAny
	case v1alpha1.TakeoverUnmarked:
	}
	if a.Subnets != nil {
		r.Prefixes = []netip.Prefix{}
	}
	for _, s := range a.Subnets {
		if p, err := netip.ParsePrefix(s); err == nil {
			r.Prefixes = append(r.Prefixes, p.Masked())
		}
	}
	return r
}
