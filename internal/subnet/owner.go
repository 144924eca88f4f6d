// SPDX-License-Identifier: Apache-2.0

package subnet

import (
	"fmt"

	"github.com/vitistack/provider-kea/internal/ownership"
)

// checkOwner finds that the subnet is there and not the resource's to take.
func checkOwner(s *situation) *finding {
	takeover, _ := s.desired.Grant.Allows(s.desired.Prefix)
	for _, v := range s.available {
		if v.Config == nil {
			continue
		}
		has, marked := ownership.MarkOf(v.Config.UserContext)
		switch {
		case marked && (s.desired.Grant.IsOwn(has, s.owner) || has.IsSibling(s.owner) && s.desired.IsGone != nil && s.desired.IsGone(has.Resource)):
		case marked && (!s.desired.Adopt || takeover < ownership.TakeAny):
			return &finding{OwnedByAnother, fmt.Sprintf("server %s has it for %s", v.Server, has.NameFor(s.owner, "KeaSubnet"))}
		case !marked && takeover < ownership.TakeUnmarked:
			return &finding{NotAllowed, fmt.Sprintf("server %s has it already, and this namespace may not take it over", v.Server)}
		}
	}
	return nil
}
