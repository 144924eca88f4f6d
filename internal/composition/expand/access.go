// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Any tenant can name any hardware address and any prefix. This file keeps an object that spec.access refuses
// from blocking the objects of other namespaces, and from learning about them or about Kea.

// refuses reports whether spec.access keeps a namespace from reserving addresses in a target, which may be nil.
func (p Policy) refuses(namespace string, at *Target) (bool, error) {
	if at == nil {
		return false, nil
	}
	return p.Access.Refuses(ChildKind(at.Family), namespace, at.Config, PrefixOf(at.Subnet))
}

// dropRefused removes the refused rivals from a situation, or all rivals if the machine itself is refused.
func (p Policy) dropRefused(s *Situation, at *Target) error {
	if len(s.Rivals) == 0 && len(s.Others) == 0 {
		return nil
	}
	if refused, err := p.refuses(s.Machine.Namespace, at); refused || err != nil {
		s.Rivals = nil
		s.Others = nil
		return err
	}
	var others, notAllowed []OtherChild
	for _, other := range s.Others {
		subnet := PrefixOf(AddressesOf(other.Child).Subnet)
		refused, err := p.Access.Refuses(ChildKind(s.Family()), other.GetNamespace(), connection.RefOf(other.Child), subnet)
		if err != nil {
			return err
		}
		// The status also shows a refusal that depends on Kea, such as that of adopt: Never.
		if refused || PastOf(other.Child).Obstacle == decide.NoAccess {
			notAllowed = append(notAllowed, other)
		} else {
			others = append(others, other)
		}
	}
	var rivals []Rival
	for _, rival := range s.Rivals {
		refused, err := p.refuses(rival.Machine.Namespace, rival.Assignment.Target)
		if err != nil {
			return err
		}
		if !refused {
			rivals = append(rivals, rival.without(notAllowed))
		}
	}
	s.Others = others
	s.Rivals = rivals
	return nil
}

// without returns a rival that does not want the devices whose KeaReservations in its target are among the given ones.
func (r Rival) without(children []OtherChild) Rival {
	at := r.Assignment.Target
	for _, child := range children {
		if at != nil && child.Owner.UID == r.Machine.UID && InTarget(child.Child, at) {
			r.Elsewhere = append(slices.Clip(r.Elsewhere), HWAddressOf(child.Child))
		}
	}
	return r
}

// Surroundings contains the objects that the decision about one NetworkNamespace may consider.
type Surroundings struct {
	Networks []*vitistack.NetworkNamespace
	Subnets  []lifecycle.Resource
	// Refused means that the namespace may not use the prefix at all. The decision must then not depend
	// on whether Kea has the subnet.
	Refused bool
}

// SurroundingsOf selects from the NetworkNamespaces and KeaSubnets of all namespaces. An object of another
// namespace is left out if it may not manage its subnet, or if the NetworkNamespace is refused.
func (p SubnetPolicy) SurroundingsOf(nn *vitistack.NetworkNamespace, at network.NamespaceTarget, networks []*vitistack.NetworkNamespace, all []lifecycle.Resource) (Surroundings, error) {
	refused, err := p.Access.Refuses(ChildKind(p.Family), nn.Namespace, at.Config, at.Prefix)
	if err != nil {
		return Surroundings{}, err
	}
	out := Surroundings{Refused: refused}
	counts := func(namespace string, other network.NamespaceTarget) (bool, error) {
		if namespace == nn.Namespace {
			return true, nil
		}
		if refused || other.Config != at.Config || !other.Prefix.Overlaps(at.Prefix) {
			return false, nil
		}
		otherIsRefused, err := p.Access.Refuses(SubnetKind(p.Family), namespace, other.Config, other.Prefix)
		return !otherIsRefused, err
	}
	for _, other := range networks {
		// A network that needs no KeaSubnet still has a router; see occupiedPrefixes.
		target, waiting, wrong := p.TargetIn(p.Family, other)
		if waiting != "" || wrong != "" {
			continue
		}
		include, err := counts(other.Namespace, target)
		if err != nil {
			return Surroundings{}, err
		}
		if include {
			out.Networks = append(out.Networks, other)
		}
	}
	for _, s := range all {
		include, err := counts(s.GetNamespace(), network.NamespaceTarget{Config: connection.RefOf(s), Prefix: SubnetPrefix(s)})
		if err != nil {
			return Surroundings{}, err
		}
		if include {
			out.Subnets = append(out.Subnets, s)
		}
	}
	return out, nil
}
