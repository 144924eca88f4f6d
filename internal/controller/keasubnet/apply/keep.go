// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// keep records the form in which each server restores the subnet after a restart of Kea.
func (e *executor) keep(views []decide.View, p decide.Plan) {
	if e.desired.NoCreate || p.Foreign || isReplaced(p) {
		e.forget(p.ID)
		return
	}
	for _, on := range p.Servers {
		s := e.server(on.Name)
		v := views[slices.IndexFunc(views, func(v decide.View) bool { return v.Server == on.Name })]
		switch {
		case s == nil:
		case on.State == decide.ServerServed, on.State == decide.ServerUnknown && p.State == decide.Served:
			// An unavailable server gets the subnet as soon as it returns, because its partner may be
			// serving the subnet by then.
			keepSubnet(s, managedSubnet{Config: on.Want, SharedNetwork: p.SharedNetwork})
		case v.Config != nil && e.isOwn(*v.Config):
			own, _ := decide.Find(v.Subnets, e.desired)
			e.keepObserved(s, *v.Config, own.SharedNetwork)
		}
	}
	for _, on := range p.LeftOut {
		if s := e.server(on.Name); s != nil && p.State == decide.Served {
			keepForPartner(s, managedSubnet{Config: p.Servers[0].Want, SharedNetwork: p.SharedNetwork, NeedsHA: true})
		}
	}
}

// keepForPartner records the subnet for a server that is left out, unless that server restores another subnet under the ID.
func keepForPartner(s *servers.Server, m managedSubnet) {
	if kept, found := keptSubnet(s, m.Config.ID); !found || kept.NeedsHA {
		keepSubnet(s, m)
	}
}

// isReplaced reports whether another subnet has taken the place of a lost subnet. A restart must not bring back both.
func isReplaced(p decide.Plan) bool {
	conflicts := p.State == decide.Overlaps || p.State == decide.IDInUse
	return conflicts && p.Observed == nil && len(p.Steps) == 0
}

// keepObserved restores a subnet as Kea has it, unless a more complete form is already recorded. It
// covers a subnet whose change or deletion has been blocked since the provider started.
func (e *executor) keepObserved(s *servers.Server, observed kea.SubnetConfig, network string) {
	if _, kept := keptSubnet(s, observed.ID); !kept {
		managed := e.desired.Past.History.Managed(observed.UserContext, e.owner)
		observed.UserContext = ownership.WithMark(observed.UserContext, e.owner, managed)
		if slices.Contains(e.desired.Past.Inherited, decide.FieldRelay) {
			observed.RelayAddresses = nil
		}
		keepSubnet(s, managedSubnet{Config: decide.Restorable(observed, e.desired), SharedNetwork: network})
	}
}

// recallMarker gives the subnet in the resource's status the marker of the copy that a server restores. If no server
// has the subnet, only that marker shows which fields have been removed from the spec.
func (e *executor) recallMarker() {
	past := &e.desired.Past
	for _, s := range e.set.All() {
		if kept, ok := keptSubnet(s, past.Subnet.ID); ok && e.isOwn(kept.Config) {
			past.Config.UserContext = ownership.WithMarkOf(past.Config.UserContext, decide.Reopened(kept.Config).UserContext)
			return
		}
	}
}

// Forget stops the servers from restoring the desired subnet, unless the subnet now belongs to
// another resource. It also drops the subnet's refusals.
func Forget(set *servers.Set, desired decide.Desired) {
	newExecutor(set, desired).forget(desired.Past.Subnet.ID)
	set.Mirror.ForgetSubnetRefusals(desired.Prefix)
}

func (e *executor) forget(id uint32) {
	for _, s := range e.set.All() {
		kept, _ := keptSubnet(s, id)
		if owner, _ := ownership.MarkOf(kept.Config.UserContext); owner.Resource == e.desired.Resource {
			forgetSubnet(s, id)
		}
	}
}

// IsSaved reports whether the configuration file of every server that a plan covers contains the subnet.
func IsSaved(set *servers.Set, p decide.Plan) bool {
	return !slices.ContainsFunc(set.All(), func(s *servers.Server) bool {
		isLeftOut := slices.ContainsFunc(p.LeftOut, func(on decide.ServerPlan) bool { return on.Name == s.Name })
		return !isLeftOut && !isSubnetSaved(s, p.ID)
	})
}
