// SPDX-License-Identifier: Apache-2.0

package subnet

import (
	"cmp"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A View is what is known of one server, as far as it concerns one desired subnet.
type View struct {
	Server string
	// Unavailable is why the server cannot be asked now; nil if it can. What it had when it was last read is known then.
	Unavailable error
	// HookMissing means that the server cannot change its subnets.
	HookMissing bool
	// HA are the high-availability relationships of the server.
	HA []kea.HAStatus
	// Subnets of the server, and Networks, its shared networks, which are known where the subnet Joins one.
	Subnets  []kea.Subnet
	Networks []string
	// Config is the server's configuration of the desired subnet; nil if the server does not have it.
	Config *kea.SubnetConfig
	// Left names what the server has under the subnet-id that the subnet is to get; "" if there is nothing.
	Left string
}

// Joins reports whether the desired subnet is to be put into a shared network on the server. One
// that the server has is moved only if its shared network is managed.
func (v *View) Joins(network string, desired Desired) bool {
	own, _ := Find(v.Subnets, desired)
	return network != "" && (v.Config == nil || desired.SharedNetwork != nil && own.SharedNetwork != network)
}

// relation returns the relationship that serves a subnet: the one with the server that is named, or the first. Not ok if the
// server is alone.
func (v *View) relation(haServer string) (kea.HAStatus, bool) {
	for _, r := range v.HA {
		if haServer == "" || r.ServerName == haServer || r.PeerName == haServer {
			return r, true
		}
	}
	return kea.HAStatus{}, false
}

// loadBalancingPeers returns the names of the two servers that share the load of a subnet, in order; nil if one serves it.
func loadBalancingPeers(views []*View, haServer string) []string {
	const loadBalancing = "load-balancing"
	for _, v := range views {
		if r, ok := v.relation(haServer); ok && r.Mode == loadBalancing && r.PeerName != "" {
			return slices.Sorted(slices.Values([]string{r.ServerName, r.PeerName}))
		}
	}
	return nil
}

// inOrder returns the views in the order in which the servers get a subnet: a server that serves comes after those that must
// know its leases.
func inOrder(views []*View, haServer string) []*View {
	rank := func(v *View) int {
		r, _ := v.relation(haServer)
		return slices.Index([]string{"backup", "standby", "secondary", "primary"}, r.Role)
	}
	out := slices.Clone(views)
	slices.SortStableFunc(out, func(a, b *View) int { return cmp.Compare(rank(a), rank(b)) })
	return out
}

// InOrder returns the views in the order in which the servers get the desired subnet.
func InOrder(views []View, desired Desired) []*View {
	return inOrder(pointers(views), haServerOf(configOf(views), desired))
}

// ShareLoad reports whether two servers share the load of the desired subnet.
func ShareLoad(views []View, desired Desired) bool {
	return len(loadBalancingPeers(pointers(views), haServerOf(configOf(views), desired))) > 0
}

// configOf returns the subnet as a server has it; the zero value if none does.
func configOf(views []View) kea.SubnetConfig {
	for _, v := range views {
		if v.Config != nil {
			return *v.Config
		}
	}
	return kea.SubnetConfig{}
}

func pointers(views []View) []*View {
	out := make([]*View, len(views))
	for i := range views {
		out[i] = &views[i]
	}
	return out
}

// missingPartner returns the partner of a server which works with that and cannot be asked; "" if there is none.
func missingPartner(available []*View, haServer string) string {
	for _, v := range available {
		r, ok := v.relation(haServer)
		if !ok || r.PeerName == "" || !worksWithPartner(r) {
			continue
		}
		known := slices.ContainsFunc(available, func(o *View) bool {
			return slices.ContainsFunc(o.HA, func(other kea.HAStatus) bool { return other.ServerName == r.PeerName })
		})
		if !known {
			return r.PeerName
		}
	}
	return ""
}

// isHalfServed reports whether a server has the subnet, and works with a partner that does not: neither serves it.
func isHalfServed(available []*View, haServer string) bool {
	return slices.ContainsFunc(available, func(v *View) bool {
		r, ok := v.relation(haServer)
		return ok && v.Config != nil && r.PeerName != "" && worksWithPartner(r) && slices.ContainsFunc(available, func(o *View) bool {
			return o.Config == nil && slices.ContainsFunc(o.HA, func(other kea.HAStatus) bool { return other.ServerName == r.PeerName })
		})
	})
}

// worksWithPartner reports whether a server asks its partner before it gives an address to a client.
func worksWithPartner(r kea.HAStatus) bool {
	return !slices.Contains([]string{"partner-down", "terminated", "passive-backup"}, r.State)
}
