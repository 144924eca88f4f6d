// SPDX-License-Identifier: Apache-2.0

package reservation

import (
	"fmt"
	"net/netip"
	"strings"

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

// checkAllowed finds that the resource may not use the subnet. The message must not reveal anything
// about Kea, not even whether the subnet exists.
func checkAllowed(s *situation) *finding {
	if s.allowed {
		return nil
	}
	namespace, _, _ := strings.Cut(s.desired.Resource, "/")
	message := fmt.Sprintf("namespace %s may not use %s of this provider configuration", namespace, s.desired.Subnet)
	if s.desired.Grant.NeedsPrefix(s.desired.Subnet) {
		message += ", or the prefix of that subnet-id is unknown: set spec.forProvider.subnet instead of subnetId"
	}
	return &finding{state: NotAllowed, message: message}
}

func accessWarnings(*situation) []Warning { return nil }
