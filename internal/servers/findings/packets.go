// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Packets counts the DHCP messages of a server since it started. In DHCPv6, an offer is an Advertise, and
// ACKs and NAKs are the replies that grant and refuse a lease.
type Packets struct {
	Offers, Requests, ACKs, NAKs int64
	// RefusedOffers estimates how many requests for an offered address have failed since Kea last granted
	// and stored a lease.
	RefusedOffers int64
}

// maxRefusedOffers is the number of refusals in a row that counts as an outage. The alert KeaRefusesClients
// uses the same number.
const maxRefusedOffers = 10

// KeepsRefusing reports whether Kea refuses the addresses that it offers. NAKs alone would not show that,
// because a client that requests an address of another network gets a NAK but no offer. p may be nil.
func (p *Packets) KeepsRefusing() bool { return p != nil && p.RefusedOffers >= maxRefusedOffers }

// CheckPackets reports the packet counters, and whether they show that Kea refuses its clients.
func CheckPackets(s *Server) []Finding {
	p := s.Packets
	if p == nil {
		return report(Info, "Kea's packet counters cannot be read with statistic-get")
	}
	totals := Finding{
		Severity: OK,
		Message: fmt.Sprintf("since its start, Kea has received %s, and has sent %s and %s",
			Count(int(p.Requests), "request"), Count(int(p.ACKs), "ACK"), Count(int(p.NAKs), "NAK")),
	}
	if s.Family == kea.DHCPv6 { // A single snapshot cannot tell the ACKs from the NAKs.
		totals.Message = fmt.Sprintf("since its start, Kea has sent %s and has received %s",
			Count(int(p.Offers), "Advertise message"), Count(int(p.Requests), "Request"))
	}
	if !p.KeepsRefusing() {
		return []Finding{totals}
	}
	totals.Severity = Info
	// The Healthy condition quotes the error, so the error contains no changing number.
	return []Finding{{
		Severity: Error,
		Message:  "Kea keeps refusing the addresses that it offers, probably because it or its partner cannot store leases",
		Remedy: "check on every server that the disk of the lease file has space, or that the lease database is writable, " +
			"and search Kea's log for ALLOC_ENGINE errors and HA_LEASE_UPDATE_FAILED",
	}, totals}
}
