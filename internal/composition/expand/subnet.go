// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A NetworkNamespace requests a KeaSubnet by setting AnnotationSubnet to SubnetManaged.
const (
	AnnotationSubnet = v1alpha1.Group + "/subnet"
	SubnetManaged    = "managed"
)

// A SubnetPolicy has the provider's settings for all NetworkNamespaces.
type SubnetPolicy struct {
	network.Policy

	// All creates a KeaSubnet for every NetworkNamespace, with or without the annotation.
	All bool

	// Family selects the prefix and the kind. In this package's comments, KeaSubnet stands for both kinds.
	Family kea.Family

	Access lifecycle.AccessCheck
}

// TargetOf returns the target of a NetworkNamespace that needs a KeaSubnet. It returns nil if none
// is needed or the target is not known yet. wrong describes a mistake that the user has to correct. A
// mistake that affects both families is reported only for IPv4.
func (p SubnetPolicy) TargetOf(nn *vitistack.NetworkNamespace) (at *network.NamespaceTarget, wrong string) {
	at, wrong = p.targetIn(p.Family, nn)
	if p.Family == kea.DHCPv6 && wrong != "" {
		if _, inIPv4 := p.targetIn(kea.DHCPv4, nn); inIPv4 == wrong {
			return nil, ""
		}
	}
	return at, wrong
}

func (p SubnetPolicy) targetIn(family kea.Family, nn *vitistack.NetworkNamespace) (at *network.NamespaceTarget, wrong string) {
	value, annotated := nn.Annotations[AnnotationSubnet]
	switch {
	case annotated && !strings.EqualFold(strings.TrimSpace(value), SubnetManaged):
		return nil, fmt.Sprintf("annotation %s is %q: set it to %s, or remove it", AnnotationSubnet, value, SubnetManaged)
	case !annotated && !p.All, meta.WasDeleted(nn):
		return nil, ""
	}
	if ours, _ := network.ServedByKea(nn, ""); !ours {
		if annotated {
			wrong = fmt.Sprintf("annotation %s has no effect, because the spec of this NetworkNamespace does not select Kea", AnnotationSubnet)
		}
		return nil, wrong
	}
	found, waiting, wrong := p.TargetIn(family, nn)
	if waiting != "" || wrong != "" {
		return nil, wrong
	}
	return &found, ""
}

// SubnetPrefix returns the prefix of a KeaSubnet or a KeaSubnet6; see PrefixOf.
func SubnetPrefix(s lifecycle.Resource) netip.Prefix { return PrefixOf(*keasubnet.PrefixField(s)) }

// SubnetKind returns the kind that manages the subnets of a family.
func SubnetKind(family kea.Family) lifecycle.Kind {
	return [...]lifecycle.Kind{kea.DHCPv4: keasubnet.V4, kea.DHCPv6: keasubnet.V6}[family]
}

// findSubnet returns the network's KeaSubnet, which may need widening, or nil. It returns a KeaSubnet
// that is being deleted only if the network has no other KeaSubnet. others are overlapping KeaSubnets,
// which block creation because Kea would serve the network's devices from them.
//
// findSubnet considers only KeaSubnets of the same provider configuration. It ignores a KeaSubnet that
// spec.access denies, unless the NetworkNamespace controls it, because any tenant can create such a
// KeaSubnet.
func findSubnet(nn *vitistack.NetworkNamespace, at network.NamespaceTarget, all []lifecycle.Resource) (observed lifecycle.Resource, others []lifecycle.Resource) {
	var shared []lifecycle.Resource // Several NetworkNamespaces may share a network.
	var deleted lifecycle.Resource
	for _, s := range all {
		prefix := SubnetPrefix(s)
		if !prefix.Overlaps(at.Prefix) || connection.RefOf(s) != at.Config {
			continue
		}
		if subnetPast(s).Denied && !controlsSubnet(nn, s) {
			continue
		}
		switch {
		case prefix != at.Prefix:
			others = append(others, s)
		case !meta.WasDeleted(s) && controlsSubnet(nn, s):
			return s, nil
		case !meta.WasDeleted(s):
			shared = append(shared, s)
		case deleted == nil:
			deleted = s
		case mayReplace(nn, s) && !mayReplace(nn, deleted):
			deleted = s
		case mayReplace(nn, s) && lifecycle.Older(deleted, s):
			deleted = s // The newest KeaSubnet has the latest edits.
		}
	}
	if deleted != nil && mayReplace(nn, deleted) {
		// A successor in another namespace that has not taken the subnet over may never be allowed to.
		shared = slices.DeleteFunc(shared, func(s lifecycle.Resource) bool {
			return s.GetNamespace() != nn.Namespace && !subnetPast(s).Existed
		})
	}
	if len(shared) > 0 {
		return shared[0], nil
	}
	if len(others) == 1 && mayWiden(nn, others[0], at.Prefix) {
		return others[0], nil
	}
	if deleted != nil {
		return deleted, nil
	}
	return nil, others
}

// mayWiden reports whether a NetworkNamespace may widen a KeaSubnet to a prefix that overlaps it.
func mayWiden(nn *vitistack.NetworkNamespace, s lifecycle.Resource, to netip.Prefix) bool {
	if !controlsSubnet(nn, s) || meta.WasDeleted(s) {
		return false
	}
	return to.Bits() < SubnetPrefix(s).Bits()
}

// PrefixOf parses a prefix and clears its host bits. For invalid text it returns the zero Prefix,
// which overlaps with nothing.
func PrefixOf(text string) netip.Prefix {
	p, err := netip.ParsePrefix(strings.TrimSpace(text))
	if err != nil {
		return netip.Prefix{}
	}
	return p.Masked()
}

// controlsSubnet reports whether a NetworkNamespace controls a KeaSubnet, or adopts it because it was
// generated for a NetworkNamespace of this name and has lost its owner reference. A reference from
// another namespace is forged.
func controlsSubnet(nn *vitistack.NetworkNamespace, s lifecycle.Resource) bool {
	if s.GetNamespace() != nn.Namespace {
		return false
	}
	orphaned := metav1.GetControllerOfNoCopy(s) == nil && s.GetLabels()[LabelNetworkNamespace] == LabelValue(nn.Name)
	return metav1.IsControlledBy(s, nn) || orphaned
}

// A SubnetPlan says what to do for a network. At most one field is set. If none is set, another
// NetworkNamespace creates the KeaSubnet.
type SubnetPlan struct {
	// Existing is the network's KeaSubnet. See UpdatedSubnet.
	Existing lifecycle.Resource
	// Create is the name of the KeaSubnet to create. See NewSubnet and AdoptingSubnet.
	Create string
	// Replacement is the KeaSubnet to create in place of a generated KeaSubnet that is being deleted.
	Replacement lifecycle.Resource
	// Overlap explains why another KeaSubnet prevents the creation.
	Overlap string
}

// Decide returns the plan for a NetworkNamespace that needs a KeaSubnet in a target. networks and
// all are its Surroundings.
func (p SubnetPolicy) Decide(nn *vitistack.NetworkNamespace, at network.NamespaceTarget, networks []*vitistack.NetworkNamespace, all []lifecycle.Resource) SubnetPlan {
	observed, others := findSubnet(nn, at, all)
	switch {
	case observed != nil && mayReplace(nn, observed):
		return SubnetPlan{Replacement: replacementOf(observed, nn, subnetName(nn, at, all, observed.GetUID()), at)}
	case observed != nil && needsSuccessor(observed):
		return p.planSuccessor(observed, nn, at, networks, all)
	case observed != nil:
		return SubnetPlan{Existing: observed}
	case len(others) > 0:
		return SubnetPlan{Overlap: overlapMessage(nn, at, others)}
	case !p.isFirst(nn, at, networks, all):
		return SubnetPlan{}
	}
	return SubnetPlan{Create: subnetName(nn, at, all, "")}
}

// overlapMessage explains why overlapping KeaSubnets leave a network without a KeaSubnet for its prefix. It never advises
// deleting the network's own KeaSubnet, in which the network's machines have their reservations.
func overlapMessage(nn *vitistack.NetworkNamespace, at network.NamespaceTarget, others []lifecycle.Resource) string {
	foreign := slices.IndexFunc(others, func(s lifecycle.Resource) bool { return !controlsSubnet(nn, s) })
	s := others[max(foreign, 0)]
	kind := lifecycle.KindName(s)
	prefix := SubnetPrefix(s)
	problem := fmt.Sprintf("cannot create a %s for %s: %[1]s %[3]s has the overlapping prefix %s", kind, at.Prefix, lifecycle.Name(s), prefix)
	switch {
	case foreign >= 0:
		return fmt.Sprintf("%s; delete that %s if it is no longer needed, or correct the prefix", problem, kind)
	case meta.WasDeleted(s):
		return fmt.Sprintf("%s, and is being deleted; to keep its reservations, set the network's prefix to %s until that %s has been replaced",
			problem, prefix, kind)
	case prefix.Bits() > at.Prefix.Bits():
		return fmt.Sprintf("%s, and cannot be widened while the network has another %s in that prefix; "+
			"correct the prefix, or first move the machines into one of these subnets and retire the other", problem, kind)
	default:
		return fmt.Sprintf("%s %s keeps the wider prefix %s, because a narrower prefix changes the mask of every client. "+
			"To narrow it, first set its spec.forProvider.pools to ranges inside %s, and in a second edit set subnet to %[4]s. "+
			"%s. To keep the wider prefix, set it in the network's status again",
			kind, lifecycle.Name(s), prefix, at.Prefix, routerAdvice(at.Prefix))
	}
}

// routerAdvice says what a narrowing needs besides new pools. DHCPv6 has no option for routers.
func routerAdvice(narrower netip.Prefix) string {
	if narrower.Addr().Is6() {
		return "If the relay is outside that prefix, move it before the second edit"
	}
	return "If the router or the relay is outside that prefix, move it, set the option routers in the first edit, " +
		"and keep the old address until the clients have renewed their leases"
}

// isFirst reports whether a NetworkNamespace is the oldest one that needs a KeaSubnet for this
// target. Only the oldest creates the KeaSubnet.
func (p SubnetPolicy) isFirst(nn *vitistack.NetworkNamespace, at network.NamespaceTarget, networks []*vitistack.NetworkNamespace, all []lifecycle.Resource) bool {
	for _, other := range networks {
		if !lifecycle.Older(other, nn) || !p.HasTarget(other, at) {
			continue
		}
		// An older NetworkNamespace that already has a KeaSubnet was denied the subnet; see findSubnet.
		if existing, _ := findSubnet(other, at, all); existing == nil || needsSuccessor(existing) {
			return false
		}
	}
	return true
}

// HasTarget reports whether a NetworkNamespace needs a KeaSubnet in a target.
func (p SubnetPolicy) HasTarget(nn *vitistack.NetworkNamespace, at network.NamespaceTarget) bool {
	target, _ := p.TargetOf(nn)
	return target != nil && *target == at
}

// subnetName returns the name of a new KeaSubnet, which normally is the name of its NetworkNamespace.
// If another KeaSubnet has that name, subnetName appends a hash of the target and of the KeaSubnet that
// is replaced, if any. The hash is deterministic, so a stale cache cannot cause a second KeaSubnet.
func subnetName(nn *vitistack.NetworkNamespace, at network.NamespaceTarget, all []lifecycle.Resource, replaced types.UID) string {
	takesName := func(s lifecycle.Resource) bool { return s.GetNamespace() == nn.Namespace && s.GetName() == nn.Name }
	if !slices.ContainsFunc(all, takesName) {
		return nn.Name
	}
	sum := sha256.Sum256([]byte(nn.Name + " " + at.Config.Key() + " " + at.Prefix.String() + string(replaced)))
	short := nn.Name[:min(len(nn.Name), validation.DNS1123SubdomainMaxLength-1-suffixLength)]
	return strings.TrimRight(short, "-.") + "-" + hex.EncodeToString(sum[:])[:suffixLength]
}
