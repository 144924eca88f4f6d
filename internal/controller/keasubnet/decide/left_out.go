// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// Two servers that share no leases would give one address of a common pool to two clients. A refusal would leave the
// clients without any server, so the first server gets the subnet, and the independent server is left out.

// selectServers divides the views into the servers that a plan covers, and those that it leaves out.
func selectServers(views []View, desired Desired, owner ownership.Owner) (covered []View, leftOut []ServerPlan) {
	if desired.ObserveOnly || len(views) == 1 {
		return views, nil
	}
	hasServed := func(v View) bool { return desired.wasServedBy(v, views) }
	serving := slices.DeleteFunc(slices.Clone(views), func(v View) bool { return !hasServed(v) })
	for _, v := range views {
		if hasServed(v) {
			covered = append(covered, v)
			continue
		}
		if why := whyLeftOut(&v, serving, views, desired, owner); why != "" {
			leftOut = append(leftOut, ServerPlan{Name: v.Server, Message: why})
			continue
		}
		covered = append(covered, v)
		serving = append(serving, v)
	}
	return covered, leftOut
}

// wasServedBy reports whether a server has the subnet, or has lost it. Leases are the only evidence after a rebuild.
func (desired Desired) wasServedBy(v View, all []View) bool {
	hasSubnet := func(v View) bool {
		_, found := Find(v.Subnets, desired)
		return found
	}
	switch {
	case hasSubnet(v):
		return true
	case len(desired.Past.Servers) > 0:
		return slices.Contains(desired.Past.Servers, v.Server)
	default:
		return v.HasLeases && !slices.ContainsFunc(all, hasSubnet)
	}
}

// whyLeftOut explains why a server does not get a subnet that it has never had, or returns "". serving contains the
// servers that have or get the subnet.
func whyLeftOut(v *View, serving, all []View, desired Desired, owner ownership.Owner) string {
	if len(v.HA) > 0 || isAwaitedPartner(v, all) {
		return "" // A new partner needs the subnet before the other server knows that partner.
	}
	template := desired.Past.Config
	if inKea := configOf(all); inKea.Prefix.IsValid() {
		template = inKea
	}
	config := merged(template, ID(all, desired), desired, owner, nil)
	own := withPools(v, config)
	isAppended := len(desired.Past.Servers) > 0
	for i := range serving {
		other := withPools(&serving[i], config)
		shared, found := findings.FindSharedPool([]findings.ServerPools{other, own})
		isIndependent := found && !shared.MayBeReplicated
		isUndecided := isAppended && (own.IsUnread() || other.IsUnread())
		switch {
		case (isIndependent || isUndecided) && v.Unavailable != nil:
			return v.Unavailable.Error()
		case isIndependent:
			return fmt.Sprintf("the server does not get the subnet, because it shares no leases with server %s, and both could lease one address: "+
				"configure the servers as high-availability partners, give them one lease database, or remove this server from %s",
				other.Server, findings.ServersSetting(kea.FamilyOf(desired.Prefix.Addr())))
		case isUndecided:
			return fmt.Sprintf("the server does not get the subnet until server %s has been read, because they may share no leases", other.Server)
		}
	}
	return ""
}

// isAwaitedPartner reports whether an unavailable server may be the partner that another server depends on.
func isAwaitedPartner(v *View, all []View) bool {
	var relations []kea.HAStatus
	for _, other := range all {
		if other.Unavailable == nil {
			relations = append(relations, other.HA...)
		}
	}
	return v.Unavailable != nil && LacksWorkingPartner(relations)
}
