// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Verdict says whether a client gets anything from one of its reservations.
type Verdict struct {
	Host *kea.Reservation
	Used bool
	// Reason explains why Kea does not use the reservation, or uses it without its address. It is empty otherwise.
	Reason string
}

// Explain returns the result of Predict, and a verdict on each host that has one of the client's identifiers.
// Unlike Predict, it takes into account that a reservation can make Kea deny the client an address.
func Explain(site Site, client Client, command kea.LeaseCommand) (Prediction, []Verdict) {
	r := newRequest(&site, client)
	p := Predict(site, client)
	denied := r.denyingClass() != ""
	if denied {
		p = Prediction{{}}
	}
	var verdicts []Verdict
	for i := range site.Hosts {
		h := &site.Hosts[i]
		if !slices.Contains(client.Identifiers, h.Identifier) {
			continue
		}
		first := site.host(h.SubnetID, []kea.Identifier{h.Identifier})
		contributes := !denied && p.TakesFrom(site, h)
		verdict := Verdict{Host: h}
		switch {
		case first != h:
			verdict.Reason = "this reservation is in the hosts-database, and Kea finds the one in its memory first"
		case p.Uses(h.SubnetID, h.Identifier) || contributes:
			verdict.Used = true
			verdict.Reason = r.whyNotAddress(h, p, command)
		default:
			verdict.Reason = r.whyNotUsed(h, p)
		}
		verdicts = append(verdicts, verdict)
	}
	return p, verdicts
}

// DenyingClass returns the class without addresses that a client's reservations assign, or "".
func DenyingClass(site Site, client Client) string { return newRequest(&site, client).denyingClass() }

func (r *request) denyingClass() string { return r.Globals.DenyingClassAmong(r.classes) }

// Denial explains the effect of a class that DenyingClass has returned.
func Denial(class string) string {
	return fmt.Sprintf("the machine's reservation assigns the class %s, whose members get no address", class)
}

// TakesFrom reports whether the client gets anything from a host, although another host may supply the
// settings: an address or a prefix in DHCPv6, or the classes of an early global lookup.
func (p Prediction) TakesFrom(site Site, h *kea.Reservation) bool {
	if h.SubnetID == globalID && site.Globals.EarlyLookup && len(h.ClientClasses) > 0 {
		return true
	}
	if site.Family != kea.DHCPv6 {
		return false
	}
	return slices.ContainsFunc(p, func(o Outcome) bool {
		return h.HasAddress(o.Address) || slices.Contains(h.DelegatedPrefixes(), o.Prefix)
	})
}

func (r *request) whyNotUsed(h *kea.Reservation, p Prediction) string {
	selected := r.Subnets[0]
	found := r.found[h.SubnetID]
	switch {
	case !slices.Contains(r.Identifiers, h.Identifier.Type.String()):
		return "host-reservation-identifiers does not include " + h.Identifier.Type.String()
	case found == nil && h.SubnetID == globalID:
		return "reservations-global is false for " + selected.Prefix.String()
	case h.SubnetID != globalID && !r.ring(h.SubnetID)[0].InSubnet:
		return "reservations-in-subnet is false for " + r.ring(h.SubnetID)[0].Prefix.String()
	case found == nil:
		return fmt.Sprintf("reservations-in-subnet is false for %s, which Kea selects", selected.Prefix)
	case found != h && slices.Index(r.ids, found.Identifier) < slices.Index(r.ids, h.Identifier):
		return fmt.Sprintf("host-reservation-identifiers lists %s before %s", found.Identifier.Type, h.Identifier.Type)
	case found != h:
		return fmt.Sprintf("in a shared network with more subnets than the client has identifiers, the later type wins, "+
			"and host-reservation-identifiers lists %s after %s", found.Identifier.Type, h.Identifier.Type)
	case r.denyingClass() != "":
		return Denial(r.denyingClass())
	case !p[0].Served():
		return "Kea finds the reservation, but has no address to offer"
	case h.SubnetID == globalID && p[0].Host != nil:
		return "a reservation in the subnet takes precedence over a global reservation"
	case h.SubnetID == globalID:
		return "reservations-global is false for " + r.ring(p[0].SubnetID)[0].Prefix.String()
	default:
		return fmt.Sprintf("the client gets an address of %s, and this reservation belongs to another subnet of the shared network",
			r.ring(p[0].SubnetID)[0].Prefix)
	}
}

func (r *request) whyNotAddress(h *kea.Reservation, p Prediction, command kea.LeaseCommand) string {
	a := h.IPAddress
	if !a.IsValid() || slices.ContainsFunc(p, func(o Outcome) bool { return h.HasAddress(o.Address) }) {
		return ""
	}
	i := slices.IndexFunc(r.Subnets, func(sub Subnet) bool { return sub.Prefix.Contains(a) })
	switch lease := r.leaseOf(a); {
	case i < 0:
		return fmt.Sprintf("%s is outside the subnet", a)
	case h.SubnetID != globalID && !r.Subnets[i].Honors(a):
		return fmt.Sprintf("%s is inside a pool, and reservations-out-of-pool is true", a)
	case lease != nil && lease.State == kea.LeaseStateDeclined:
		return fmt.Sprintf("a client has declined %s, and Kea withholds the address until the lease ends", a)
	case lease != nil && !r.client.OwnsLease(*lease):
		return fmt.Sprintf("%s is leased to another client (%s)", a, strings.Join(identifiersOf(*lease), ", "))
	case lease != nil && lease.SubnetID != r.Subnets[i].ID:
		return Stranded(*lease, command)
	default:
		return fmt.Sprintf("Kea prefers another address of the client to %s", a)
	}
}

func identifiersOf(l kea.Lease) (out []string) {
	for id := range l.Identifiers() {
		out = append(out, kea.Printable(id.String()))
	}
	return out
}

// Stranded explains a client's lease that has the former ID of its subnet. Kea finds a client's leases by subnet ID,
// so it treats the address as taken.
func Stranded(l kea.Lease, command kea.LeaseCommand) string {
	return fmt.Sprintf("the device's own lease of %s has the former subnet-id %d, so Kea withholds the address until that lease ends: "+
		"if that subnet has been deleted, move all its leases with %s move; otherwise, %s", l.IPAddress, l.SubnetID, command, command.Remedy(l.IPAddress))
}
