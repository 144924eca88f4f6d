// SPDX-License-Identifier: Apache-2.0

package findings

import "fmt"

// Packets counts the DHCP messages of a server since it started. In DHCPv6, an offer is an Advertise, and
// ACKs and NAKs are the replies that grant and refuse a lease.
type Packets struct {
	Offers, Requests, ACKs, NAKs int64
	// RefusedOffers is the number of offers or of NAKs since the last ACK, whichever is lower.
	RefusedOffers int64
}

// maxRefusedOffers is the number of refusals in a row that counts as an outage.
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
	if !p.KeepsRefusing() {
		return []Finding{totals}
	}
	totals.Severity = Info
	// The Healthy condition quotes the error, so the error contains no changing number.
	return []Finding{{
		Severity: Error,
		Message:  "Kea keeps refusing the addresses that it offers, probably because it cannot store leases",
		Remedy:   "search Kea's log for ALLOC_ENGINE errors, and check that the disk of the lease file has space, or that the lease database is writable",
	}, totals}
}
