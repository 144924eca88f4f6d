// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A SelectorConflict is a pair of subnets that are configured for the same clients. Kea selects only the winner, which has the
// lower ID.
type SelectorConflict struct {
	Winner, Loser kea.Subnet
	// Clients is the result of kea.Selector.Overlap.
	Clients string
}

// SelectorConflictRemedy is the remedy for a SelectorConflict.
const SelectorConflictRemedy = "if the relay names each client's link in option 82 (link selection), omit relay from the subnets; " +
	"if all clients come through relays, omit interface; " +
	"otherwise, give each subnet its own relay or interface, or put subnets of the same link into one shared network"

// Describe names the subnets with a function.
func (c SelectorConflict) Describe(name func(kea.Subnet) string) string {
	return fmt.Sprintf("Kea selects %s, not %s, for the clients of %s", name(c.Winner), name(c.Loser), c.Clients)
}

// SelectorConflictOf returns the conflict between a subnet and the competing subnet with the lowest ID, and whether
// there is one. The configuration need not contain the subnet.
func SelectorConflictOf(c *kea.Configuration, sub kea.Subnet, selector kea.Selector, rules kea.LeaseRules) (out SelectorConflict, found bool) {
	if selector.IsZero() {
		return out, false
	}
	var lowest uint32
	for _, candidate := range c.Selectors {
		id := candidate.ID
		foundLowerID := found && id > lowest
		if id == sub.ID || foundLowerID {
			continue
		}
		clients := selector.Overlap(candidate.Selector)
		if clients == "" {
			continue
		}
		other := c.Subnets[id]
		if rules.SharedNetwork != "" && rules.SharedNetwork == other.SharedNetwork {
			continue // The subnets of a shared network serve their clients together.
		}
		competing := kea.Subnet{ID: id, Prefix: other.Prefix}
		conflict := SelectorConflict{competing, sub, clients}
		first := other.LeaseRules
		second := rules
		if sub.ID < id {
			conflict = SelectorConflict{sub, competing, clients}
			first, second = second, first
		}
		// A subnet with client classes passes the other clients on.
		networkAdmitsAll := len(c.NetworkClasses[first.SharedNetwork].Admitted) == 0
		if networkAdmitsAll && admitsAllOf(first.Admitted, second.Admitted) {
			out = conflict
			found = true
			lowest = id
		}
	}
	return out, found
}

// admitsAllOf reports whether one list of client-classes admits every client that another list admits.
func admitsAllOf(classes, others []string) bool {
	isMissing := func(class string) bool { return !slices.Contains(classes, class) }
	return len(classes) == 0 || (len(others) > 0 && !slices.ContainsFunc(others, isMissing))
}

// LostClients describes the clients of a subnet for which Kea selects another subnet, or returns "".
func LostClients(c *kea.Configuration, sub kea.Subnet) string {
	configured := c.Subnets[sub.ID]
	if conflict, found := SelectorConflictOf(c, sub, configured.Selector, configured.LeaseRules); found && conflict.Loser == sub {
		return conflict.Describe(func(sub kea.Subnet) string { return sub.Prefix.String() })
	}
	return ""
}

// checkSelectors needs the Document, which only the commands read, because its cost is quadratic.
func checkSelectors(s *Server) []Finding {
	if !s.hasDocument() {
		return nil
	}
	var items []string
	for _, sub := range s.sortedSubnets() {
		if text := LostClients(s.Configuration, sub); text != "" {
			items = append(items, text)
		}
	}
	return Listing(items, "subnet", Finding{
		Severity: Warning,
		Message:  "subnets list the same relay or interface, and Kea selects only the one with the lowest ID",
		Remedy:   SelectorConflictRemedy,
	})
}

// UnlistedInterface explains that Kea does not listen on the interface of a subnet, or returns "". CheckServing reports
// a server without any interface.
func UnlistedInterface(globals kea.Globals, name string) string {
	if name == "" || len(globals.Interfaces) == 0 {
		return ""
	}
	if slices.Contains(globals.Interfaces, name) || slices.Contains(globals.Interfaces, "*") {
		return ""
	}
	return fmt.Sprintf("interface %q is not in interfaces-config, so Kea does not answer the clients on that link", name)
}
