// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// sharedPool finds two servers that lease from one pool without sharing their leases.
func (s *situation) sharedPool(poolsOn func(*View) findings.ServerPools) (findings.SharedPool, bool) {
	all := make([]findings.ServerPools, len(s.views))
	for i := range s.views {
		all[i] = poolsOn(&s.views[i])
	}
	return findings.FindSharedPool(all)
}

func (s *situation) sharedPoolWarnings() []Warning {
	shared, found := s.sharedPool(s.currentPools)
	if !found || s.firstWithSubnet() == nil {
		return nil
	}
	return []Warning{{Reason: reasonPoolAddresses, Message: shared.Describe("pool " + shared.Range.String())}}
}

// sharedPoolHarms has other remedies than the warning, which are harmless only before both servers have the pool.
func (s *situation) sharedPoolHarms(poolsOn func(*View) findings.ServerPools) []Warning {
	shared, found := s.sharedPool(poolsOn)
	if !found || shared.MayBeReplicated {
		return nil
	}
	return []Warning{{
		Message: fmt.Sprintf("servers %s and %s can give one address of pool %s to two clients, because they do not share their leases: "+
			"configure the servers as high-availability partners, give them one lease database, or give each server its own provider configuration",
			shared.Servers[0], shared.Servers[1], shared.Range),
		harm: harm{kind: leasesAddressTwice},
	}}
}

// currentPools returns the pools that a server has, or will have when it returns. An outage therefore does not
// change a warning.
func (s *situation) currentPools(v *View) findings.ServerPools {
	if v.Config != nil {
		return withPools(v, *v.Config)
	}
	return s.poolsOfCopy(v, s.wants[v.Server])
}

func (s *situation) poolsAfter(v *View) findings.ServerPools {
	if v.Config != nil {
		return withPools(v, s.wants[v.Server])
	}
	return s.currentPools(v)
}

// poolsBefore counts the pools of a managed subnet for every server of the plan. Such a server has lost the subnet,
// or must get the subnet before the other server knows it as a high-availability partner.
func (s *situation) poolsBefore(v *View) findings.ServerPools {
	if v.Config != nil {
		return s.currentPools(v)
	}
	past := s.desired.Past
	wasManaged := past.HadSubnet() && !past.OnlyObserved
	if wasManaged || s.desired.ownsOne(s.views, s.owner) {
		return s.poolsOfCopy(v, s.formBefore(v).SubnetConfig)
	}
	return s.lastReadPools(v)
}

// poolsOfCopy returns the pools of a server that lacks the subnet or is unavailable, once it has received a copy.
func (s *situation) poolsOfCopy(v *View, config kea.SubnetConfig) findings.ServerPools {
	lastRead := s.lastReadPools(v)
	_, found := Find(v.Subnets, s.desired)
	mayHaveSubnet := found || lastRead.IsUnread()
	keepsOwnPools := mayHaveSubnet && !slices.Contains(s.desired.Manages, fieldPools)
	if s.desired.NoCreate || keepsOwnPools {
		return lastRead
	}
	return withPools(v, config)
}

// lastReadPools returns the pools that a server had at the last snapshot.
func (s *situation) lastReadPools(v *View) findings.ServerPools {
	own, _ := Find(v.Subnets, s.desired)
	return withPools(v, kea.SubnetConfig{}).WithSubnet(own.ID)
}

// withPools returns a server with the pools of a configuration.
func withPools(v *View, config kea.SubnetConfig) findings.ServerPools {
	out := findings.ServerPools{Server: v.Server, HA: v.HA, Configuration: v.Configuration, Unavailable: v.Unavailable != nil}
	out.Pools = config.LeaseRules().Pools
	for _, p := range config.PrefixPools() {
		out.PrefixPools = append(out.PrefixPools, p.Prefix())
	}
	return out
}
