// SPDX-License-Identifier: Apache-2.0

// Package imports contains what the kinds share when they turn the objects in Kea into specs, which
// provider import prints and provider doctor checks.
package imports

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// A Source contains the servers of one family that an import has read, and the options for one kind.
// Its methods are safe for concurrent use.
type Source struct {
	Set     *servers.Set
	Servers []*Server
	// selected limits the import to some subnets. Nil means all subnets.
	selected []kea.SubnetRef

	// Kind is the name of the kind.
	Kind string
	// Manage means that the resources may change Kea.
	Manage bool
	// SelfContained copies inherited settings into the specs. IncludeManaged also imports the objects that
	// resources manage. Leases adds a reservation for each active lease that has none.
	SelfContained, IncludeManaged, Leases bool
	// Validate applies the API server's rules to a spec.forProvider.
	Validate func(forProvider any) error
	// Managers contains the "namespace/name" of the existing resource that manages each object. Ownership
	// markers are not sufficient, because an object gets no marker if the write would erase some of its
	// content.
	Managers map[Key]string
}

// A Key identifies a subnet, or a reservation if Device is set. Subnet has either a prefix or an ID.
type Key struct {
	Subnet kea.SubnetRef
	Device kea.Identifier
}

// NewSource returns the servers that servers.ReadOnce could read. The ID of a selected subnet also selects
// its prefix, because the network may have another ID on another server.
func NewSource(set *servers.Set, selected []kea.SubnetRef) Source {
	out := Source{Set: set, selected: slices.Clone(selected)}
	for _, s := range set.All() {
		if s.CheckUsable() == nil {
			out.Servers = append(out.Servers, newServer(set, s))
		}
	}
	for _, ref := range selected {
		for _, s := range out.Servers {
			if prefix, found := s.Prefixes[ref.ID]; found {
				out.selected = append(out.selected, kea.SubnetRef{Prefix: prefix})
			}
		}
	}
	return out
}

// Selects reports whether a subnet is to be imported. The zero prefix is an unknown prefix.
func (s *Source) Selects(id uint32, prefix netip.Prefix) bool {
	return s.selected == nil || slices.ContainsFunc(s.selected, func(ref kea.SubnetRef) bool {
		return ref == kea.SubnetRef{Prefix: prefix} || ref == kea.SubnetRef{ID: id}
	})
}

// errManaged means that an object is skipped only because a resource manages it.
var errManaged = errors.New("a resource already manages the object")

// OwnerOf returns the resource that manages an object, given the user-contexts of its copies and its keys. It
// returns the zero Owner for an unmanaged object, and an error if the object is to be skipped. defaultKind
// applies to a marker that names no kind.
func (s *Source) OwnerOf(defaultKind string, userContexts []map[string]any, keys ...Key) (ownership.Owner, error) {
	var owner ownership.Owner
	for _, key := range keys {
		owner.Resource = cmp.Or(owner.Resource, s.Managers[key])
	}
	for _, userContext := range userContexts {
		marked, ok := ownership.MarkOf(userContext)
		if !ok {
			continue
		}
		_, held := ownership.HoldOf(userContext)
		unreadable := marked.Resource == ""
		ofOtherKind := cmp.Or(marked.Kind, defaultKind) != s.Kind
		if held || unreadable || ofOtherKind {
			return owner, CheckUnowned(defaultKind, userContext)
		}
		owner = marked
		break
	}
	if owner.Resource != "" && !s.IncludeManaged {
		return owner, errManaged
	}
	return owner, nil
}

// CheckUnowned returns an error if a user-context has an ownership marker. kind applies to a marker
// that names no kind.
func CheckUnowned(kind string, userContext map[string]any) error {
	hold, held := ownership.HoldOf(userContext)
	switch owner, marked := ownership.MarkOf(userContext); {
	case !marked:
		return nil
	case owner.Resource == "":
		return fmt.Errorf("it has an unreadable ownership marker in %q of its user-context", kea.MarkerKey)
	case held:
		return fmt.Errorf("it is held for the deleted %s %s until %s: to keep the reservation, create that resource again",
			cmp.Or(owner.Kind, kind), owner.Resource, hold.Until.UTC().Format(time.RFC3339))
	default:
		return fmt.Errorf("it already belongs to %s %s", cmp.Or(owner.Kind, kind), owner.Resource)
	}
}
