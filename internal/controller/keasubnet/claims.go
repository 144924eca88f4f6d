// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// claimTopic indexes the claims for a prefix, and innerClaimTopic the claims for any part of a prefix. No change in
// Kea has these topics.
func claimTopic(p netip.Prefix) mirror.Topic      { return mirror.Topic("claim for " + p.String()) }
func innerClaimTopic(p netip.Prefix) mirror.Topic { return mirror.Topic("claim inside " + p.String()) }

// topicsOfClaim returns the topics under which a claim is indexed.
func topicsOfClaim(p netip.Prefix) []mirror.Topic {
	return append(convert.Each(widerPrefixes(p), innerClaimTopic), claimTopic(p.Masked()))
}

// topicsOfOverlaps returns the topics of all claims that overlap with a prefix.
func topicsOfOverlaps(p netip.Prefix) []mirror.Topic {
	return append(convert.Each(widerPrefixes(p), claimTopic), claimTopic(p.Masked()), innerClaimTopic(p.Masked()))
}

func widerPrefixes(p netip.Prefix) (out []netip.Prefix) {
	for bits := range p.Bits() {
		out = append(out, netip.PrefixFrom(p.Addr(), bits).Masked())
	}
	return out
}

// claimsOfOthers returns [decide.Desired.Claims] for a resource.
func claimsOfOthers(all lifecycle.Finder, rivals lifecycle.Rivals) func(kea.Subnet) []decide.Claim {
	return func(wanted kea.Subnet) (claims []decide.Claim) {
		candidates := slices.Clone(all.With(mirror.SubnetIDTopic(wanted.ID)))
		for _, topic := range topicsOfOverlaps(wanted.Prefix) {
			candidates = append(candidates, all.With(topic)...)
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

// Restores returns the subnet that a resource adds to servers that lack it, and whether there is one. A paused resource
// counts, and so does a deleted resource, which restores its subnet for the remaining reservations. The ID is 0 if the
// resource has no status yet.
func Restores(r lifecycle.Resource) (kea.Subnet, bool) {
	past := pastOf(r)
	if past.common.Denied || !lifecycle.Allows(r, xpv2.ManagementActionCreate) {
		return kea.Subnet{}, false
	}
	if past.HadSubnet() {
		return past.Subnet, past.HasClaim
	}
	prefix, _ := prefixOf(r)
	return kea.Subnet{Prefix: prefix}, !past.common.Blocked && !meta.WasDeleted(r)
}

// hasWideningNeighbor reports whether another resource waits to widen its subnet over a prefix.
func hasWideningNeighbor(all lifecycle.Finder, rivals lifecycle.Rivals, prefix netip.Prefix) bool {
	isNeighbor := func(other lifecycle.Resource) bool {
		past := pastOf(other)
		return past.HasClaim && !past.Subnet.Prefix.Overlaps(prefix) && rivals.HasClaim(other)
	}
	return slices.ContainsFunc(widerPrefixes(prefix), func(wider netip.Prefix) bool {
		return slices.ContainsFunc(all.With(mirror.ConfigTopic(wider)), isNeighbor)
	})
}

// Published implements lifecycle.Publisher.
func (k *kind) Published(r lifecycle.Resource) []mirror.Topic {
	past := pastOf(r)
	observed := mirror.ConfigTopic(past.Subnet.Prefix)
	switch {
	case !past.HadSubnet(), meta.WasDeleted(r):
		return nil
	case past.HasClaim && lifecycle.MayRestore(r):
		return []mirror.Topic{observed, mirror.AnySubnet}
	case observed != k.ExternalKey(r):
		// The subnet got another prefix in Kea, as in a split. A successor with that prefix waits for this resource's
		// deletion, which otherwise enqueues only the resources with the spec's prefix.
		return []mirror.Topic{observed}
	default:
		return nil
	}
}
