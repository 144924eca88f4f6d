// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// claimsTopic indexes the resources that claim a subnet. No change in Kea has this topic.
const claimsTopic mirror.Topic = "subnet claims"

// claimsOfOthers returns [decide.Desired.Claims] for a resource.
func claimsOfOthers(all lifecycle.Finder, rivals lifecycle.Rivals) func(kea.Subnet) []decide.Claim {
	return func(wanted kea.Subnet) (claims []decide.Claim) {
		candidates := slices.Clone(all.With(mirror.SubnetIDTopic(wanted.ID)))
		for _, other := range all.With(claimsTopic) {
			// The prefix in the spec contains the prefix in the status, and is much cheaper to read.
			if prefix, _ := prefixOf(other); prefix.Overlaps(wanted.Prefix) {
				candidates = append(candidates, other)
			}
		}
		for _, other := range candidates {
			if past := pastOf(other); past.HasClaim && rivals.HasClaim(other) {
				claims = append(claims, decide.Claim{Resource: lifecycle.Name(other), Subnet: past.Subnet, Marked: past.Marked})
			}
		}
		// The order of the cache varies, and the message must not.
		slices.SortFunc(claims, func(a, b decide.Claim) int { return strings.Compare(a.Resource, b.Resource) })
		return claims
	}
}

// Published implements lifecycle.Publisher.
func (*kind) Published(r lifecycle.Resource) []mirror.Topic {
	past := pastOf(r)
	if !past.HasClaim || !lifecycle.MayRestore(r) {
		return nil
	}
	return []mirror.Topic{mirror.ConfigTopic(past.Subnet.Prefix), mirror.AnySubnet}
}
