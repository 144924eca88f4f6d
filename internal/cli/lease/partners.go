// SPDX-License-Identifier: Apache-2.0

package lease

import (
	"context"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// printUnselectedPartners names the HA partners that the command has not changed. It prints nothing unless every
// server reports its status, because any other server could be that partner.
func (r Run) printUnselectedPartners(ctx context.Context) {
	type member struct {
		family kea.Family
		name   string
	}
	var selected []member
	relationships := make([][]kea.HAStatus, len(r.Servers))
	for i, s := range r.Servers {
		status, err := s.Client.Status(ctx)
		if err != nil {
			return
		}
		relationships[i] = status.HA
		for _, ha := range status.HA {
			selected = append(selected, member{s.Family, ha.ServerName})
		}
	}
	for i, s := range r.Servers {
		for _, ha := range relationships[i] {
			if ha.PeerName != "" && !slices.Contains(selected, member{s.Family, ha.PeerName}) {
				r.Printer.line(s, "the HA partner "+ha.PeerName+" is not selected, so its leases are unchanged: run the command for that server too")
			}
		}
	}
}
