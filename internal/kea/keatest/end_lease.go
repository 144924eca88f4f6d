// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"encoding/json"
	"fmt"
	"net/netip"

	"github.com/vitistack/provider-kea/internal/kea"
)

// leaseUpdate implements lease4-update, which replaces the whole lease.
func (s *Server) leaseUpdate(raw json.RawMessage) answer {
	var args struct {
		IPAddress netip.Addr `json:"ip-address"`
	}
	if err := json.Unmarshal(raw, &args); err != nil {
		return failure("bad arguments: %v", err)
	}
	old, exists := s.leases[args.IPAddress]
	switch {
	case s.subnetOf(args.IPAddress) == nil:
		return answer{
			Result: resultConflict,
			Text:   fmt.Sprintf("Invalid subnet-id: No IPv4 subnet with subnet-id=%d currently configured.", old.SubnetID),
		}
	case !exists:
		return answer{
			Result: resultConflict,
			Text:   fmt.Sprintf("failed to update the lease with address %s - no such lease", args.IPAddress),
		}
	}
	delete(s.leases, args.IPAddress)
	if a := s.leaseAdd(raw); a.Result != resultSuccess {
		s.leases[args.IPAddress] = old
		return a
	}
	return success("IPv4 lease updated.", nil)
}

// leaseDel implements lease4-del and lease6-del by address.
func (s *Server) leaseDel(raw json.RawMessage) answer {
	var args struct {
		IPAddress netip.Addr `json:"ip-address"`
	}
	if err := json.Unmarshal(raw, &args); err != nil {
		return failure("bad arguments: %v", err)
	}
	family := kea.FamilyOf(args.IPAddress)
	l, exists := s.leases[args.IPAddress]
	if !exists || l.prefixBits > 0 {
		return empty(family.Name("IPv4 lease not found."), nil)
	}
	delete(s.leases, args.IPAddress)
	s.leasesChanged(l.SubnetID)
	return success(family.Name("IPv4 lease deleted."), nil)
}
