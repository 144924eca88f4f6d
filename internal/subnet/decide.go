// SPDX-License-Identifier: Apache-2.0

package subnet

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// A Plan says how a subnet stands, and what leads to it being as wanted.
type Plan struct {
	State   State
	Message string
	// ID is the ID that the subnet has or will get. Observed is the subnet on the first available
	// server that has it; nil if none has it.
	ID       uint32
	Observed *kea.SubnetConfig
	// Inherited names the settings of Observed that come from its shared network or the global
	// level, and Overlaps lists the subnets that are nested with it.
	Inherited []string
	Overlaps  []netip.Prefix
	Warnings  []Warning
	// Serves means that every server had the subnet when it was last asked, if only in another form than is wanted.
	Serves bool
	// HalfServed means that one server of a pair has the subnet and the other one does not: neither serves it.
	HalfServed bool
	// SharedNetwork that it is or is to be in; "" for none.
	SharedNetwork string
	// Servers has how it stands on each server.
	Servers []ServerPlan
	// Steps are in the order in which they must be taken.
	Steps []Step
}

// A ServerPlan is how a subnet stands on one server.
type ServerPlan struct {
	Name  string
	State ServerState
	// Message says why the state is not ServerServed.
	Message string
	// Want is the wanted configuration, also of a server that cannot be asked.
	Want kea.SubnetConfig
}

// A ServerState is how a subnet stands on one server (apis/v1alpha1, SubnetServerState).
type ServerState string

// States of a subnet on a server.
const (
	ServerServed    ServerState = "Served"
	ServerOutOfDate ServerState = "OutOfDate"
	ServerAbsent    ServerState = "Absent"
	ServerUnknown   ServerState = "Unknown"
)

// A Step is one change on one server.
type Step struct {
	Server string
	// Old is what the server has; nil if it does not have the subnet.
	Old  *kea.SubnetConfig
	Want kea.SubnetConfig
	// From and To are the shared networks that it leaves and joins; "" for none.
	From, To string
}

// Decide returns the plan for a desired subnet.
func Decide(views []View, desired Desired, owner ownership.Owner) Plan {
	s := &situation{desired: desired, owner: owner, views: views, id: ID(views, desired), network: SharedNetwork(views, desired)}
	for i := range views {
		if views[i].Unavailable == nil {
			s.available = append(s.available, &views[i])
		}
	}
	p := Plan{State: Served, ID: s.id, Serves: !slices.ContainsFunc(views, s.lacksIt)}
	if f := checkAllowed(s); f != nil {
		return Plan{State: f.state, Message: f.message}
	}
	template := desired.LastConfig
	for _, v := range s.available {
		if v.Config != nil && p.Observed == nil {
			p.Observed, template, p.Inherited = v.Config, *v.Config, s.inherited(v)
		}
	}
	if p.Observed == nil && desired.SharedNetwork == nil && checkNetwork(s) != nil {
		s.network = "" // It was lost with the subnet, whose devices must not wait for it.
	}
	p.SharedNetwork = s.network
	haServer := haServerOf(views, template, desired)
	p.HalfServed = isHalfServed(s.available, haServer)
	peers := loadBalancingPeers(s.available, haServer)
	s.wants = map[string]kea.SubnetConfig{}
	restored, lost := map[string]kea.SubnetConfig{}, []string(nil)
	for _, v := range inOrder(pointers(views), haServer) {
		base := template
		if v.Config != nil {
			base = *v.Config
		}
		want := merged(base, s.id, desired, owner, peers)
		if parts := divided(want.Pools, peers); v.Config == nil || s.peerGets(parts, peers, haServer) {
			want.Pools = parts
		}
		want, restored[v.Server] = s.inherit(v, s.alignHAName(v, want))
		s.wants[v.Server] = want
		if step, needed := stepOf(v, want, desired, p.SharedNetwork); needed && v.Unavailable == nil {
			p.Steps = append(p.Steps, step)
			for _, o := range opaque(want, desired) {
				lost = append(lost, kea.OptionName(o))
			}
		}
	}
	if len(peers) > 0 {
		p.Steps = openTogether(p.Steps, owner)
	}
	for i := range views {
		on := standing(&views[i], p.Steps)
		on.Want = restored[on.Name]
		p.Servers = append(p.Servers, on)
	}
	p.Overlaps, p.Warnings = s.overlaps(), s.warnings()
	f, partner := s.check(), missingPartner(s.available, haServer)
	switch {
	case f != nil:
	case len(p.Steps) == 0 && (partner == "" || p.Serves):
		return p
	case len(lost) > 0:
		slices.Sort(lost)
		f = &finding{OpaqueOption, fmt.Sprintf("Kea does not return the content of %s", strings.Join(slices.Compact(lost), ", "))}
	case partner != "":
		f = s.awaiting(partner)
	default:
		p.State = Pending
		return p
	}
	p.State, p.Message, p.Steps = f.state, f.message, nil
	return p
}

// lacksIt reports whether a server did not have the subnet when it was last asked.
func (s *situation) lacksIt(v View) bool {
	_, found := Find(v.Subnets, s.desired)
	return !found
}

// peerGets reports whether a server that shares the load is about to get divided pools, as it lacks the subnet, or has got them.
// Its partner needs them then, too, also if they are not managed. Pools that both have had all along stay as they are.
func (s *situation) peerGets(parts []kea.PoolConfig, peers []string, haServer string) bool {
	same := func(a, b kea.PoolConfig) bool {
		return a.Range == b.Range && slices.Equal(a.ClientClasses, b.ClientClasses)
	}
	return slices.ContainsFunc(s.available, func(v *View) bool {
		r, _ := v.relation(haServer)
		return slices.Contains(peers, r.ServerName) && (v.Config == nil || slices.EqualFunc(v.Config.Pools, parts, same))
	})
}

// awaiting returns the finding that a partner cannot be asked.
func (s *situation) awaiting(partner string) *finding {
	const why = "a subnet that one of the pair lacks is served by neither"
	for _, v := range s.views {
		if v.Unavailable != nil {
			return &finding{AwaitingServer, fmt.Sprintf("server %s cannot be reached, and its partner still works with it: %s", v.Server, why)}
		}
	}
	return &finding{AwaitingServer, fmt.Sprintf("%s, the partner of a server, is not in spec.servers of the provider configuration: add it; %s", partner, why)}
}

// stepOf returns the step that makes the subnet as wanted on a server, and whether one is needed. A server that lacks the subnet
// gets it in the shared network in which the others have it.
func stepOf(v *View, want kea.SubnetConfig, desired Desired, network string) (Step, bool) {
	own, _ := Find(v.Subnets, desired)
	step := Step{Server: v.Server, Old: v.Config, Want: want, From: own.SharedNetwork, To: own.SharedNetwork}
	if desired.SharedNetwork != nil || v.Config == nil {
		step.To = network
	}
	return step, v.Config == nil || step.From != step.To || len(differences(*v.Config, want)) > 0
}

// openTogether returns the steps for servers that share the load. Each serves as soon as it has the subnet, while its partner
// refuses the leases of a subnet that it lacks. So those that lack it come first, and all of them but the last serve nobody until
// that has it, too.
func openTogether(steps []Step, owner ownership.Owner) []Step {
	var adds, updates []Step
	for _, step := range steps {
		if step.Old == nil {
			adds = append(adds, step)
		} else {
			updates = append(updates, step)
		}
	}
	for i := range max(0, len(adds)-1) {
		open := adds[i]
		closed := Closed(open.Want, owner)
		adds[i].Want = closed
		open.Old, open.From = &closed, open.To
		updates = append(updates, open)
	}
	return append(adds, updates...)
}

const closedClass = "provider-kea-closed"

// IsClosed reports whether a subnet is one that Closed has returned.
func IsClosed(s kea.SubnetConfig) bool { return slices.Contains(s.ClientClasses, closedClass) }

// Closed returns a subnet that serves nobody, as its client class does not exist (contract suite, ClosedSubnet). The mark has it, so
// that the next plan opens the subnet.
func Closed(s kea.SubnetConfig, owner ownership.Owner) kea.SubnetConfig {
	out := s.Clone()
	out.ClientClasses = []string{closedClass}
	out.UserContext = ownership.WithMark(s.UserContext, owner, append(ownership.ManagedIn(s.UserContext), fieldClientClasses))
	return out
}

// standing returns how the subnet stands on a server.
func standing(v *View, steps []Step) ServerPlan {
	out := ServerPlan{Name: v.Server, State: ServerServed}
	i := slices.IndexFunc(steps, func(s Step) bool { return s.Server == v.Server })
	switch {
	case v.Unavailable != nil:
		out.State, out.Message = ServerUnknown, v.Unavailable.Error()
	case v.Config == nil:
		out.State, out.Message = ServerAbsent, "the server does not have the subnet"
	case i >= 0:
		out.State, out.Message = ServerOutOfDate, "Kea differs: "+difference(steps[i])
	}
	return out
}

// difference names what a step changes.
func difference(s Step) string {
	if s.Old == nil {
		return "the subnet is missing"
	}
	all := differences(*s.Old, s.Want)
	if s.From != s.To {
		all = append(all, "shared-network-name")
	}
	return strings.Join(all, ", ")
}

// Difference names what the plan changes, for the log.
func (p Plan) Difference() string {
	texts := make([]string, 0, len(p.Steps))
	for _, s := range p.Steps {
		texts = append(texts, s.Server+": "+difference(s))
	}
	return strings.Join(texts, "; ")
}
