// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Allowed reports whether a desired reservation may use its subnet, given the views of all stores.
func Allowed(views []View, desired Desired) bool {
	_, allowed := takeover(views, desired)
	return allowed
}

// takeover returns the Takeover of a desired reservation in its subnet, and whether it may use the
// subnet at all.
func takeover(views []View, desired Desired) (ownership.Takeover, bool) {
	if desired.Subnet.Prefix.IsValid() || !desired.Grant.Limited {
		return desired.Grant.Allows(desired.Subnet.Prefix) // The common case needs no allocation.
	}
	var found []netip.Prefix
	for _, v := range views {
		if v.SubnetFound {
			found = append(found, v.Subnet.Prefix)
		}
	}
	return desired.Grant.AllowsOn(desired.Subnet, found)
}

// checkAllowed finds that the resource may not use the subnet or the identifier. The message about a
// subnet must not reveal anything about Kea, not even whether the subnet exists.
func checkAllowed(s *situation) *finding {
	if s.allowed {
		return checkIdentifierAllowed(s)
	}
	namespace, _, _ := strings.Cut(s.desired.Resource, "/")
	message := fmt.Sprintf("namespace %s may not use %s of this provider configuration", namespace, s.desired.Subnet)
	if s.desired.Grant.NeedsPrefix(s.desired.Subnet) {
		message += ", or the prefix of that subnet-id is unknown (if so, set spec.forProvider.subnet instead of subnetId)"
	}
	return &finding{state: NotAllowed, message: message}
}

// checkIdentifierAllowed refuses a new reservation that could match the clients of another tenant. An
// existing reservation is reported by accessWarnings instead.
func checkIdentifierAllowed(s *situation) *finding {
	if problem := s.overreach(); problem != "" && !slices.ContainsFunc(s.allViews, s.showsExisting) {
		return &finding{state: NotAllowed, message: problem}
	}
	return nil
}

// showsExisting reports whether a store has, or has lost, the resource's reservation. The resource's
// status and annotations alone are no evidence, because a tenant may be able to write them.
func (s *situation) showsExisting(v View) bool {
	return slices.ContainsFunc([]*kea.Reservation{v.Host, v.Former, v.Tombstone}, func(r *kea.Reservation) bool {
		if owner, marked := ownership.OwnerOf(r); marked {
			return s.desired.Grant.IsOwn(owner, s.owner)
		}
		return r != nil && s.desired.Past.Managed
	})
}

// accessWarnings reports an existing reservation that checkIdentifierAllowed would refuse as a new one.
func accessWarnings(s *situation) []Warning {
	if problem := s.overreach(); problem != "" {
		return []Warning{{
			Reason:  "OutsideAccess",
			Message: problem + ": identify the device by hwAddress, or ask the administrator to list the type",
		}}
	}
	return nil
}

// overreach explains why the identifier needs a permission that the namespace lacks, or returns "". A
// circuit-id or flex-id can match any number of clients, in any subnet of the shared network. The
// message does not name that subnet, which belongs to another tenant.
func (s *situation) overreach() string {
	grant := s.desired.Grant
	t := s.desired.Device.Type
	if t != kea.TypeCircuitID && t != kea.TypeFlexID {
		return ""
	}
	for _, v := range s.allViews {
		if !v.SubnetFound {
			continue
		}
		reach := grant.ReachOf(cmp.Or(s.desired.Subnet.Prefix, v.Subnet.Prefix))
		if slices.Contains(reach.Identifiers, t.String()) {
			continue
		}
		if v.isSharedWithOthers(grant) {
			return fmt.Sprintf("a %[1]s can match the clients of other namespaces that may use %[2]s or its shared network, "+
				"and %[1]s is not listed in spec.access[].identifiers", t, s.desired.Subnet)
		}
	}
	return ""
}

// isSharedWithOthers reports whether other namespaces may use the subnet, or any subnet of its shared network.
func (v *View) isSharedWithOthers(grant ownership.Grant) bool {
	if grant.Shares(v.Subnet.Prefix) {
		return true
	}
	if v.Subnet.SharedNetwork == "" {
		return false
	}
	return slices.ContainsFunc(v.Subnets, func(sibling kea.Subnet) bool {
		return sibling.SharedNetwork == v.Subnet.SharedNetwork && grant.Shares(sibling.Prefix)
	})
}
