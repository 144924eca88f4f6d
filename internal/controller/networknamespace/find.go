// SPDX-License-Identifier: Apache-2.0

package networknamespace

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/network"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// A NetworkNamespace requests a KeaSubnet by setting annotationSubnet to subnetManaged.
const (
	annotationSubnet = v1alpha1.Group + "/subnet"
	subnetManaged    = "managed"
)

// A policy has the provider's settings for all NetworkNamespaces.
type policy struct {
	network.Policy

	// all creates a KeaSubnet for every NetworkNamespace, with or without the annotation.
	all bool
}

// targetOf returns the target of a NetworkNamespace that needs a KeaSubnet. It returns nil if none
// is needed or the target is not known yet. wrong describes a mistake that the user has to correct.
func (p policy) targetOf(nn *vitistack.NetworkNamespace) (at *network.Target, wrong string) {
	value, annotated := nn.Annotations[annotationSubnet]
	switch {
	case annotated && !strings.EqualFold(strings.TrimSpace(value), subnetManaged):
		return nil, fmt.Sprintf("annotation %s is %q: set it to %s, or remove it", annotationSubnet, value, subnetManaged)
	case !annotated && !p.all, meta.WasDeleted(nn):
		return nil, ""
	}
	if ours, _ := network.ServedByKea(nn, ""); !ours {
		if annotated {
			wrong = fmt.Sprintf("annotation %s has no effect, because the spec of this NetworkNamespace does not select Kea", annotationSubnet)
		}
		return nil, wrong
	}
	found, waiting, wrong := p.TargetOf(nn)
	if waiting != "" || wrong != "" {
		return nil, wrong
	}
	return &found, ""
}

// find returns the network's KeaSubnet, which may need widening, or nil. others are overlapping
// KeaSubnets, which block creation because Kea would serve the network's devices from them. find
// considers only KeaSubnets of the same provider configuration. It ignores a KeaSubnet that
// spec.access denies, unless the NetworkNamespace controls it, because any tenant can create such a
// KeaSubnet.
func find(nn *vitistack.NetworkNamespace, at network.Target, all []*v1alpha1.KeaSubnet) (observed *v1alpha1.KeaSubnet, others []*v1alpha1.KeaSubnet) {
	for _, s := range all {
		prefix := prefixOf(s.Spec.ForProvider.Subnet)
		switch {
		case !prefix.Overlaps(at.Prefix), connection.RefOf(s) != at.Config, isDenied(s) && !controls(nn, s):
		case prefix == at.Prefix:
			return s, nil // Several NetworkNamespaces may share a network.
		default:
			others = append(others, s)
		}
	}
	if len(others) == 1 && controls(nn, others[0]) && !meta.WasDeleted(others[0]) && at.Prefix.Bits() < prefixOf(others[0].Spec.ForProvider.Subnet).Bits() {
		return others[0], nil
	}
	return nil, others
}

// prefixOf parses a prefix and clears its host bits. For invalid text it returns the zero Prefix,
// which overlaps with nothing.
func prefixOf(text string) netip.Prefix {
	p, err := netip.ParsePrefix(strings.TrimSpace(text))
	if err != nil {
		return netip.Prefix{}
	}
	return p.Masked()
}

// isDenied reports whether spec.access denies the KeaSubnet's namespace this subnet.
func isDenied(s *v1alpha1.KeaSubnet) bool {
	return s.GetCondition(xpv2.TypeReady).Reason == v1alpha1.ReasonNotAllowed
}

// controls reports whether a NetworkNamespace controls a KeaSubnet. A reference from another namespace is forged.
func controls(nn *vitistack.NetworkNamespace, s *v1alpha1.KeaSubnet) bool {
	return metav1.IsControlledBy(s, nn) && s.Namespace == nn.Namespace
}
