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

// annotationSubnet, on a NetworkNamespace, asks for a KeaSubnet if it is subnetManaged.
const (
	annotationSubnet = v1alpha1.Group + "/subnet"
	subnetManaged    = "managed"
)

// A policy has the provider's settings for all NetworkNamespaces.
type policy struct {
	network.Policy

	// all NetworkNamespaces get a KeaSubnet, and not only those with the annotation.
	all bool
}

// targetOf returns the target of a NetworkNamespace that is to have a KeaSubnet; nil if it is not, or if the target is not
// known. wrong is a mistake that a user has to correct.
func (p policy) targetOf(nn *vitistack.NetworkNamespace) (at *network.Target, wrong string) {
	value, annotated := nn.Annotations[annotationSubnet]
	switch {
	case annotated && !strings.EqualFold(strings.TrimSpace(value), subnetManaged):
		return nil, fmt.Sprintf("annotation %s is %q: write %s, or remove it", annotationSubnet, value, subnetManaged)
	case !annotated && !p.all, meta.WasDeleted(nn):
		return nil, ""
	}
	if ours, _ := network.ServedByKea(nn, ""); !ours {
		if annotated {
			wrong = fmt.Sprintf("annotation %s has no effect: by its spec, Kea does not serve this network", annotationSubnet)
		}
		return nil, wrong
	}
	found, waiting, wrong := p.TargetOf(nn)
	if waiting != "" || wrong != "" {
		return nil, wrong
	}
	return &found, ""
}

// find returns the KeaSubnet that a network has, which may have to be widened; nil if it has none. Others that overlap with
// the network are in its way: Kea would give them the devices. Only those of its provider configuration count. One whose
// namespace may not have the subnet counts for no one else: any tenant can create it.
func find(nn *vitistack.NetworkNamespace, at network.Target, all []*v1alpha1.KeaSubnet) (observed *v1alpha1.KeaSubnet, others []*v1alpha1.KeaSubnet) {
	for _, s := range all {
		prefix := prefixOf(s.Spec.ForProvider.Subnet)
		switch {
		case !prefix.Overlaps(at.Prefix), connection.RefOf(s) != at.Config, isDenied(s) && !controls(nn, s):
		case prefix == at.Prefix:
			return s, nil // Several NetworkNamespaces may be one network.
		default:
			others = append(others, s)
		}
	}
	if len(others) == 1 && controls(nn, others[0]) && !meta.WasDeleted(others[0]) && at.Prefix.Bits() < prefixOf(others[0].Spec.ForProvider.Subnet).Bits() {
		return others[0], nil
	}
	return nil, others
}

// prefixOf returns the prefix in a text, without host bits; not valid, so that it overlaps with none, if it cannot be read.
func prefixOf(text string) netip.Prefix {
	p, err := netip.ParsePrefix(strings.TrimSpace(text))
	if err != nil {
		return netip.Prefix{}
	}
	return p.Masked()
}

// isDenied reports whether the namespace of a KeaSubnet may not have the subnet.
func isDenied(s *v1alpha1.KeaSubnet) bool {
	return s.GetCondition(xpv2.TypeReady).Reason == v1alpha1.ReasonNotAllowed
}

// controls reports whether a NetworkNamespace controls a KeaSubnet. A reference from another namespace is forged.
func controls(nn *vitistack.NetworkNamespace, s *v1alpha1.KeaSubnet) bool {
	return metav1.IsControlledBy(s, nn) && s.Namespace == nn.Namespace
}
