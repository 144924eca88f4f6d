// SPDX-License-Identifier: Apache-2.0

package lease

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Subject is a leased address, or a delegated prefix.
type Subject struct {
	address netip.Addr
	// prefix is the zero value for an address.
	prefix netip.Prefix
}

// ParseSubjects parses the arguments of lease delete, and removes duplicates.
func ParseSubjects(texts []string) (out []Subject, _ error) {
	for _, text := range texts {
		subject, ok := parseSubject(text)
		if !ok {
			return nil, fmt.Errorf("%q is neither an IP address nor a delegated prefix: write 10.1.20.15, 2001:db8::15 or 2001:db8:100::/56", text)
		}
		if !slices.Contains(out, subject) {
			out = append(out, subject)
		}
	}
	return out, nil
}

func parseSubject(text string) (Subject, bool) {
	if address, err := netip.ParseAddr(text); err == nil {
		return Subject{address: address.Unmap()}, address.Zone() == ""
	}
	prefix, err := netip.ParsePrefix(text)
	if err != nil || prefix != prefix.Masked() {
		return Subject{}, false
	}
	return Subject{address: prefix.Addr(), prefix: prefix}, prefix.Addr().Is6()
}

// Family returns the DHCP version of the servers that can lease the subject.
func (s Subject) Family() kea.Family { return kea.FamilyOf(s.address) }

// String returns the address or the prefix.
func (s Subject) String() string {
	if s.prefix.IsValid() {
		return s.prefix.String()
	}
	return s.address.String()
}

func (s Subject) lease(ctx context.Context, c *kea.Client) (kea.Lease, error) {
	if s.prefix.IsValid() {
		return c.LeaseOfPrefix(ctx, s.prefix)
	}
	return c.LeaseOfAddress(ctx, s.address)
}
