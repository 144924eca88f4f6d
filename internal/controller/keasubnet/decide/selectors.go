// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// selector returns the relays and the interface by which Kea selects the subnet, including those of its shared network.
func (f form) selector() kea.Selector {
	own := kea.Selector{Relays: f.RelayAddresses, Interface: f.Interface, InterfaceID: f.InterfaceID}
	return own.Or(f.on.Networks[f.network].Selector)
}

// interfaceWarnings reports an interface on which Kea does not listen.
func interfaceWarnings(f form) []Warning {
	if f.on.Configuration == nil {
		return nil
	}
	problem := findings.UnlistedInterface(f.on.Configuration.Globals, f.selector().Interface)
	if problem == "" {
		return nil
	}
	return []Warning{{
		Reason: reasonMayBeIgnored,
		Message: fmt.Sprintf(
			"on server %s, %s: add the interface in Kea's configuration file, or correct the subnet's interface", f.on.Server, problem),
	}}
}

// selectorWarnings reports the first relay or interface whose clients Kea does not serve from the intended subnet.
func (s *situation) selectorWarnings(f form) []Warning {
	all := s.competitions(f)
	return all[:min(len(all), 1)]
}

// checkSelectors refuses a relay or an interface that takes the clients of another subnet, or that gives the clients of
// an existing subnet to another subnet.
func checkSelectors(s *situation) *finding {
	if s.desired.ObserveOnly {
		return nil
	}
	for _, v := range s.available {
		if f := newHarm(s.competitions(s.formBefore(v)), s.competitions(s.formAfter(v))); f != nil {
			return f
		}
	}
	return nil
}

// competitions returns a warning for each relay and interface that another subnet lists too.
func (s *situation) competitions(f form) (out []Warning) {
	if f.on.Configuration == nil {
		return nil
	}
	own := kea.Subnet{ID: s.id, Prefix: f.Prefix.Masked()}
	rules := f.LeaseRules()
	rules.SharedNetwork = f.network
	for _, selector := range split(f.selector()) {
		conflict, found := findings.SelectorConflictOf(f.on.Configuration, own, selector, rules)
		if !found {
			continue
		}
		out = append(out, Warning{
			Reason:        reasonMayBeIgnored,
			IsFinding:     true,
			Message:       fmt.Sprintf("on server %s, %s: %s", f.on.Server, conflict.Describe(s.name), findings.SelectorConflictRemedy),
			harm:          harm{kind: competesForClients, clients: conflict.Clients},
			mayBeIntended: s.mayCompete(f, conflict),
		})
	}
	return out
}

// split returns one selector for each group of clients.
func split(selector kea.Selector) (out []kea.Selector) {
	for _, relay := range selector.Relays {
		out = append(out, kea.Selector{Relays: []netip.Addr{relay}})
	}
	if len(selector.Relays) == 0 {
		out = append(out, kea.Selector{Interface: selector.Interface})
	}
	return append(out, kea.Selector{InterfaceID: selector.InterfaceID})
}

// mayCompete reports whether a plan may introduce a conflict.
func (s *situation) mayCompete(f form, conflict findings.SelectorConflict) bool {
	isSelected := conflict.Winner.ID == s.id
	other := conflict.Winner
	if isSelected {
		other = conflict.Loser
	}
	isListed := slices.ContainsFunc(f.on.All(), func(sub kea.Subnet) bool { return sub.ID == other.ID })
	switch {
	case !isListed:
		return true // The other subnet was deleted after Kea's configuration was read.
	case f.existed:
		return false
	case !isSelected:
		return true // A new subnet has no clients to lose, and may replace the other subnet later.
	default:
		return s.isRebuiltBeside(f.on, other)
	}
}
