// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// checkReservationSettings finds the settings that make Kea ignore the provider's reservations
// (Kea ARM, "Fine-Tuning DHCPv4 Host Reservation").
func checkReservationSettings(s *Server) []Finding {
	var out []Finding
	if !s.looksUp(kea.TypeHWAddress) {
		out = append(out, Finding{
			Severity: Error,
			Message:  "host-reservation-identifiers does not include hw-address, so Kea ignores all reservations by MAC address",
			Remedy:   "add hw-address in Kea's configuration",
			Paste:    s.pasteIdentifiers(kea.TypeHWAddress),
			InSetup:  s.hasDocument(),
		})
	}
	if s.Family == kea.DHCPv6 && !s.looksUp(kea.TypeDUID) {
		out = append(out, Finding{
			Severity: Warning,
			Message: "host-reservation-identifiers does not include duid, " +
				"so Kea ignores the reservations of machines whose DHCPv6 requests do not show a MAC address",
			Remedy: "add duid in Kea's configuration",
			Paste:  s.pasteIdentifiers(kea.TypeDUID),
		})
	}
	notInSubnet := s.subnetsWith(func(_ uint32, p kea.ConfiguredSubnet) bool { return !p.ReservationsInSubnet })
	outOfPool := s.subnetsWith(func(_ uint32, p kea.ConfiguredSubnet) bool {
		return p.ReservationsInSubnet && p.ReservationsOutOfPool && len(p.Pools) > 0
	})
	return slices.Concat(out, naming(notInSubnet, Finding{
		Severity: Warning,
		Message:  "reservations-in-subnet is false for %s, so Kea ignores reservations there",
		Remedy:   "set it to true in Kea's configuration",
		Paste:    pasteInSubnet,
	}), naming(outOfPool, Finding{
		Severity: Warning,
		Message:  "reservations-out-of-pool is true for %s, so Kea ignores reservations of addresses inside pools there",
		Remedy:   "set it to false in Kea's configuration, or reserve addresses outside the pools",
		Paste:    pasteOutOfPool,
	}))
}

func (s *Server) looksUp(t kea.IdentifierType) bool {
	return slices.Contains(s.Configuration.Identifiers, t.String())
}

// pasteIdentifiers returns the setting host-reservation-identifiers with more types.
func (s *Server) pasteIdentifiers(types ...kea.IdentifierType) string {
	names := slices.Clone(s.Configuration.Identifiers)
	for _, t := range types {
		names = append(names, t.String())
	}
	return fmt.Sprintf(pasteIdentifiers, quote(names))
}

// quote returns a value as JSON.
func quote[T string | []string](value T) string {
	text, _ := json.Marshal(value) // Strings always have an encoding.
	return kea.Printable(string(text))
}

// checkIgnoredReservations lists the existing reservations that have no effect.
func checkIgnoredReservations(s *Server) []Finding {
	var byType, notInSubnet, inPool, global, stray []string
	types := map[kea.IdentifierType]bool{}
	usesGlobal := len(s.subnetsWith(func(_ uint32, p kea.ConfiguredSubnet) bool { return p.ReservationsGlobal })) > 0
	for _, h := range s.AllHosts() {
		p, exists := s.Configuration.Subnets[h.SubnetID]
		switch {
		case !s.looksUp(h.Identifier.Type):
			byType = append(byType, describeHost(h))
			types[h.Identifier.Type] = true
		case h.SubnetID == mirror.GlobalSubnetID:
			if !usesGlobal && !s.Configuration.Globals.EarlyLookup {
				global = append(global, describeHost(h))
			}
		case !exists:
			stray = append(stray, describeHost(h))
		case !p.ReservationsInSubnet:
			notInSubnet = append(notInSubnet, describeHost(h))
		case p.ReservationsOutOfPool && slices.ContainsFunc(h.Addresses(), p.IgnoresAddress):
			inPool = append(inPool, describeHost(h))
		}
	}
	const because = "Kea ignores reservations because "
	return slices.Concat(
		Listing(byType, "reservation", Finding{
			Severity: Error,
			Message:  because + "host-reservation-identifiers lacks their type",
			Remedy:   "add the type in " + s.file(),
			Paste:    s.pasteIdentifiers(slices.Sorted(maps.Keys(types))...),
		}),
		Listing(notInSubnet, "reservation", Finding{
			Severity: Error,
			Message:  because + "reservations-in-subnet is false",
			Remedy:   "set reservations-in-subnet to true for their subnets in " + s.file(),
			Paste:    pasteInSubnet,
		}),
		Listing(inPool, "reservation", Finding{
			Severity: Error,
			Message:  because + "reservations-out-of-pool is true and their addresses are inside a pool",
			Remedy:   "set reservations-out-of-pool to false for their subnets in " + s.file(),
			Paste:    pasteOutOfPool,
		}),
		Listing(global, "reservation", Finding{
			Severity: Error,
			Message:  because + "they are global and reservations-global is false in every subnet",
			Remedy:   "delete the obsolete reservations, and then set reservations-global to true in " + s.file(),
			Paste:    pasteGlobal,
		}),
		Listing(stray, "reservation", Finding{
			Severity: Warning,
			Message:  "reservations refer to subnet IDs that this server does not have, and would apply to a new subnet with such an ID",
			Remedy:   "delete the reservations, unless the subnets were lost in a restart, or another server uses the same hosts-database and has them",
		}),
	)
}

// checkMACSources reports the usual sources of a hardware address that kea-dhcp6 does not use (Kea ARM,
// "MAC/Hardware Addresses in DHCPv6"). The link-local address is no substitute, because Kea ignores
// it for the locally administered MAC addresses of virtual machines.
func checkMACSources(s *Server) []Finding {
	sources := s.Configuration.MACSources
	if len(sources) == 0 || slices.Contains(sources, "any") {
		return nil
	}
	// config-get returns client-link-addr-option for its alias rfc6939 too.
	const fromRelay, fromDUID = "client-link-addr-option", "duid"
	missing := slices.DeleteFunc([]string{fromRelay, fromDUID}, func(name string) bool { return slices.Contains(sources, name) })
	f := Finding{
		Severity: Info,
		Remedy:   "append the missing sources in " + s.file(), // Another order could change the MAC address of a running client.
		Paste:    fmt.Sprintf(pasteMACSources, quote(slices.Concat(sources, missing))),
	}
	duid := slices.Contains(sources, fromDUID)
	relay := slices.Contains(sources, fromRelay)
	switch {
	case duid && relay:
		return nil
	case duid:
		f.Message = "mac-sources does not include client-link-addr-option, so Kea ignores the MAC address that a relay sends in option 79"
	case relay:
		f.Message = "mac-sources does not include duid, so Kea ignores the MAC address in a client's DUID"
	default:
		f.Severity = Warning
		f.Message = "mac-sources includes neither duid nor client-link-addr-option, so Kea may not find a client's reservation by MAC address"
	}
	return []Finding{f}
}

// A holder is a reservation of an address.
type holder struct {
	*kea.Host
	store kea.OperationTarget
}

type addressKey struct {
	subnetID uint32
	address  netip.Addr
}

// checkDuplicates finds addresses that are reserved for several clients. Kea checks a new
// reservation only against the same store, and two servers that share a database can race.
func checkDuplicates(s *Server) []Finding {
	holders := map[addressKey][]holder{}
	var duplicated []addressKey
	for store, h := range s.AllHosts() {
		for _, a := range h.Addresses() {
			k := addressKey{h.SubnetID, a}
			// A client's reservation in memory hides the same client's row in the database.
			if len(holders[k]) > 0 && holders[k][0].Identifier == h.Identifier {
				continue
			}
			holders[k] = append(holders[k], holder{h, store})
			if len(holders[k]) == 2 {
				duplicated = append(duplicated, k)
			}
		}
	}
	return slices.Concat(s.duplicatesInSubnets(holders, duplicated), s.duplicatesOfGlobals(holders))
}

// duplicatesOfGlobals finds the addresses of global reservations that a subnet reserves for another machine.
func (s *Server) duplicatesOfGlobals(holders map[addressKey][]holder) []Finding {
	var items []string
	for _, h := range s.AllHosts() {
		if h.SubnetID == mirror.GlobalSubnetID {
			continue
		}
		if s.Configuration != nil && !s.Configuration.Subnets[h.SubnetID].ReservationsGlobal {
			continue // Kea ignores global reservations in this subnet.
		}
		for _, a := range h.Addresses() {
			for _, global := range holders[addressKey{mirror.GlobalSubnetID, a}] {
				if machineOf(global.Identifier) != machineOf(h.Identifier) {
					items = append(items, describeHost(h)+", and "+describeHost(global.Host))
				}
			}
		}
	}
	return Listing(items, "address", Finding{
		Severity: Error,
		Message:  "an address is reserved both globally and in a subnet, and only the first client to ask gets it",
		Remedy:   "give one of the two clients another address",
	})
}

// machineOf returns the hardware address inside an identifier, or else the identifier.
func machineOf(id kea.Identifier) kea.Identifier { return cmp.Or(id.EmbeddedMAC(), id) }

func (s *Server) duplicatesInSubnets(holders map[addressKey][]holder, duplicated []addressKey) []Finding {
	if len(duplicated) == 0 {
		return nil
	}
	slices.SortStableFunc(duplicated, func(a, b addressKey) int { return a.address.Compare(b.address) })
	var items []string
	for _, k := range duplicated {
		var names []string
		for _, h := range holders[k] {
			names = append(names, fmt.Sprintf("%s (%s)", kea.PrintableUpTo(h.Identifier.String(), maxName), h.store))
		}
		items = append(items, fmt.Sprintf("%s in %s: %s", k.address, scope(k.subnetID), strings.Join(names, ", ")))
	}
	if c := s.Configuration; c != nil && !c.AddressesUnique {
		return Listing(items, "address", Finding{
			Severity: Info,
			Message:  "several clients share a reserved address, which ip-reservations-unique: false allows; only one at a time gets it",
		})
	}
	// The provider would restore a reservation that it owns, so suggest another one.
	first := holders[duplicated[0]]
	h := first[len(first)-1]
	if isOwned(h.Host) {
		h = first[0]
	}
	return Listing(items, "address", Finding{
		Severity: Error,
		Message:  "an address is reserved for several clients" + s.either("; if both rows are in the hosts-database, Kea refuses both clients", ""),
		Remedy: fmt.Sprintf("decide which client keeps each address; this command deletes the reservation of %s",
			kea.PrintableUpTo(h.Identifier.String(), maxName)),
		Paste: s.shellCommand(pasteDelete, fmt.Sprintf(`{%s, "operation-target": %q}`, selector(h.Host), h.store)),
	})
}
