// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// The high-availability hook uses a subnet's ha-server-name in two ways (ha_impl.cc and
// lease_sync_filter.cc in Kea's source):
//   - A server with several relationships drops the clients of a subnet that names none of them.
//   - Once any subnet names a relationship, a returning server fetches the leases of those subnets
//     only, and then offers addresses that are already leased in the other subnets.

func haNameIn(c kea.SubnetConfig) string {
	name, _ := c.UserContext[FieldHAServer].(string)
	return name
}

// haServerOf returns the ha-server-name that applies to the desired subnet: its own, or else that
// of its shared network.
func haServerOf(views []View, observed kea.SubnetConfig, desired Desired) string {
	if slices.Contains(desired.Manages, FieldHAServer) {
		observed = desired.Want
	}
	name := haNameIn(observed)
	network := SharedNetwork(views, desired)
	for _, v := range views {
		name = cmp.Or(name, v.Networks[network].HAServerName)
	}
	return name
}

// HAName returns the ha-server-name that applies to a subnet in a shared network on the server.
func (v *View) HAName(c kea.SubnetConfig, network string) string {
	return cmp.Or(haNameIn(c), v.Networks[network].HAServerName)
}

// knows reports whether a name belongs to one of the server's relationships.
func (v *View) knows(name string) bool {
	return name != "" && slices.ContainsFunc(v.HA, func(r kea.HAStatus) bool { return hasMember(r, name) })
}

// knows reports whether a name belongs to a relationship of any server.
func (s *situation) knows(name string) bool {
	return slices.ContainsFunc(s.views, func(v View) bool { return v.knows(name) })
}

// InOnePair reports whether the server has exactly one relationship, and a partner in it. Such a
// server needs no ha-server-name, but must have it on all subnets or on none.
func (v *View) InOnePair() bool { return len(v.HA) == 1 && v.HA[0].PeerName != "" }

// otherHANames returns a name by which other subnets on the server refer to its relationship, if
// any does, and whether any other subnet refers to no relationship. Both matter only in a single pair.
// The subnets of another branch of a hub do not count, because the server has no leases in them.
func (s *situation) otherHANames(v *View) (name string, unnamed bool) {
	if !v.InOnePair() {
		return "", false
	}
	for _, other := range v.All() {
		otherName := v.Sample.HAServerName
		isSample := other.ID == v.Sample.ID
		known := isSample
		if !isSample && v.Configuration != nil {
			var configured kea.ConfiguredSubnet
			configured, known = v.Configuration.Subnets[other.ID]
			otherName = configured.HAServerName
		}
		if !known || other.ID == s.id {
			continue
		}
		if v.knows(otherName) {
			name = cmp.Or(name, otherName)
		} else if !s.knows(otherName) {
			unnamed = true
		}
		if !isSample && v.Configuration.SameHAServerNames {
			break // The sample is the first other subnet, and the remaining subnets add nothing.
		}
	}
	return name, unnamed
}

// alignHAName adds or removes ha-server-name where the desired configuration would otherwise
// create a mix of subnets with and without the name. In a single pair the name has no other
// effect. An existing mix is left as it is, and reported.
func (s *situation) alignHAName(v *View, want kea.SubnetConfig) kea.SubnetConfig {
	if !v.InOnePair() {
		return want
	}
	name := v.HAName(want, s.networkOn(v))
	if v.Config != nil {
		wasNamed := v.knows(v.HAName(*v.Config, v.network(s.desired)))
		if v.knows(name) == wasNamed {
			return want
		}
	}
	otherName, unnamed := s.otherHANames(v)
	want.UserContext = maps.Clone(want.UserContext)
	switch {
	case otherName != "" && name == "":
		want.UserContext[FieldHAServer] = otherName
	case otherName == "" && unnamed && v.knows(name):
		delete(want.UserContext, FieldHAServer)
	}
	return want
}

// canUseHAName reports whether a name, which may be empty, is valid for a subnet on a server.
func (s *situation) canUseHAName(v *View, name string) bool {
	if len(v.HA) > 1 {
		return v.knows(name)
	}
	if name == "" || !v.InOnePair() {
		return true
	}
	return s.knows(name)
}

// haNameProblem explains why Kea cannot use the name on a server, or returns "".
func (s *situation) haNameProblem(v *View, name string) string {
	if s.canUseHAName(v, name) {
		return ""
	}
	var names []string
	for _, r := range v.HA {
		names = append(names, r.ServerName, r.PeerName)
	}
	names = slices.DeleteFunc(names, func(n string) bool { return n == "" })
	remedy := "set spec.forProvider.haServerName to one of " + strings.Join(names, ", ")
	if name == "" {
		return fmt.Sprintf("server %s has several high-availability relationships and serves no client in a subnet that names none: %s", v.Server, remedy)
	}
	return fmt.Sprintf("ha-server-name %q is not a server in any high-availability relationship of server %s: %s", name, v.Server, remedy)
}

// checkHAName refuses to introduce a name that Kea cannot use, or a mix that alignHAName could not
// prevent because the name comes from the shared network.
func checkHAName(s *situation) *finding {
	for _, v := range s.available {
		network := s.networkOn(v)
		name := v.HAName(s.wants[v.Server], network)
		before, formerNetwork, existed := s.before(v)
		if existed && name == v.HAName(before, formerNetwork) {
			continue
		}
		if problem := s.haNameProblem(v, name); problem != "" {
			return &finding{Refused, problem}
		}
		wasNamed := existed && v.knows(v.HAName(before, formerNetwork))
		becomesNamed := v.knows(name) && !wasNamed
		otherName, unnamed := s.otherHANames(v)
		allOthersUnnamed := otherName == "" && unnamed
		if becomesNamed && allOthersUnnamed {
			return &finding{Refused, fmt.Sprintf("shared network %q has an ha-server-name, but the other subnets of server %s have none, %s",
				network, v.Server, mixAdvice)}
		}
	}
	return nil
}

const mixAdvice = "so a returning server would not fetch all leases from its partner: in Kea, set ha-server-name in user-context on all subnets or on none"

// haWarnings returns the problems with ha-server-name on a server that has the subnet.
func (s *situation) haWarnings(v *View) []Warning {
	name := v.HAName(*v.Config, v.network(s.desired))
	otherName, unnamed := s.otherHANames(v)
	warn := func(format string, args ...any) []Warning {
		return []Warning{{Reason: reasonHAServerName, IsFinding: true, Message: fmt.Sprintf(format, args...)}}
	}
	inSpec := haNameIn(s.desired.Want)
	mayUseHA := func(other View) bool { return len(other.HA) > 0 || other.Unavailable != nil }
	switch problem := s.haNameProblem(v, name); {
	case problem != "":
		return []Warning{{Reason: reasonHAServerName, IsFinding: true, Message: problem, Ineffective: len(v.HA) > 1}}
	case inSpec != "" && !slices.ContainsFunc(s.views, mayUseHA):
		return warn("haServerName has no effect because no server uses high availability: remove the field")
	case !v.InOnePair():
		return nil
	case v.knows(name) && unnamed, !s.knows(name) && otherName != "":
		return warn("only some subnets of server %s have an ha-server-name, %s", v.Server, mixAdvice)
	case slices.Contains(s.desired.Manages, FieldHAServer) && haNameIn(s.wants[v.Server]) != inSpec:
		return warn("haServerName is not applied on server %s, because Kea needs ha-server-name on all subnets or on none, "+
			"and a single pair does not need it: remove the field", v.Server)
	default:
		return nil
	}
}
