// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// A Warning describes a setting that Kea has accepted but that is unlikely to work as intended.
type Warning struct {
	// Reason is a reason of the Warning condition (apis/v1alpha1).
	Reason  string
	Message string
	// Ineffective means that the subnet does not work as specified, so the resource is not Ready.
	Ineffective bool
	// IsFinding means that package findings has a check for the same problem.
	IsFinding bool
	// Router is set for the reason RouterAddress.
	Router netip.Addr
}

const (
	reasonBootClasses    = "BootClassesOnPool"
	reasonHAServerName   = "HAServerName"
	reasonLeasesLost     = "LeasesLostAtRestart"
	reasonLifetimes      = "LifetimeMismatch"
	reasonMayBeIgnored   = "MayBeIgnored"
	reasonNestedSubnet   = "NestedSubnet"
	reasonNetwork        = "SharedNetworkConflict"
	reasonOptionProblem  = "OptionProblem"
	reasonOutsideAccess  = "OutsideAccess"
	reasonPoolAddresses  = "PoolAddresses"
	reasonRouterAddress  = "RouterAddress"
	reasonUndefinedClass = "UndefinedClass"
)

// warnings returns the warnings about the subnet as the servers have it, without duplicates and
// with the ineffective ones first.
func (s *situation) warnings() []Warning {
	var severe, others []Warning
	for _, v := range s.available {
		if v.Config == nil {
			continue
		}
		for _, w := range slices.Concat(
			s.selectorWarnings(v), leaseWarnings(v), s.classWarnings(v), s.haWarnings(v), s.networkWarnings(v), s.optionWarnings(v),
			s.routerWarnings(v), s.poolWarnings(v), s.imbalanceWarnings(v), s.bootWarnings(v), s.nestingWarnings(v), s.lifetimeWarnings(v),
		) {
			switch {
			case slices.Contains(severe, w) || slices.Contains(others, w):
			case w.Ineffective:
				severe = append(severe, w)
			default:
				others = append(others, w)
			}
		}
	}
	return slices.Concat(severe, others, s.sharedPoolWarnings())
}

// selectorWarnings reports a relay or an interface whose clients Kea does not serve from the intended subnet.
func (s *situation) selectorWarnings(v *View) (out []Warning) {
	if v.Configuration == nil {
		return nil
	}
	rules := v.Config.LeaseRules()
	rules.SharedNetwork = v.network(s.desired)
	selector := kea.Selector{
		Relays:      v.Config.RelayAddresses,
		Interface:   v.Config.Interface,
		InterfaceID: v.Config.InterfaceID,
	}.Or(v.Networks[rules.SharedNetwork].Selector)
	if problem := findings.UnlistedInterface(v.Configuration.Globals, selector.Interface); problem != "" {
		out = append(out, Warning{
			Reason: reasonMayBeIgnored,
			Message: fmt.Sprintf(
				"on server %s, %s: add the interface in Kea's configuration file, or correct the subnet's interface", v.Server, problem),
		})
	}
	own := kea.Subnet{ID: v.Config.ID, Prefix: v.Config.Prefix.Masked()}
	if conflict, found := findings.SelectorConflictOf(v.Configuration, own, selector, rules); found {
		out = append(out, Warning{
			Reason:    reasonMayBeIgnored,
			IsFinding: true,
			Message: fmt.Sprintf(
				"on server %s, %s: %s", v.Server, conflict.Describe(s.name), findings.SelectorConflictRemedy),
		})
	}
	return out
}

// leaseWarnings reports a server that would delete the subnet's leases before the subnet is restored.
func leaseWarnings(v *View) []Warning {
	if !v.Unsaved || v.Configuration == nil || !v.Configuration.DropsLeases {
		return nil
	}
	return []Warning{{
		Reason:    reasonLeasesLost,
		IsFinding: true,
		Message: fmt.Sprintf(
			"server %s has lease-checks: fix-del or del, so unless its configuration file contains the subnet, a restart or reload deletes the subnet's leases "+
				"and Kea assigns addresses that are in use: set lease-checks to warn in Kea's sanity-checks, "+
				"or set spec.hosts.persist to ConfigWrite in the provider configuration", v.Server),
	}}
}

// classWarnings reports client classes that no client can be a member of.
func (s *situation) classWarnings(v *View) []Warning {
	if v.Configuration == nil || IsClosed(*v.Config) {
		return nil
	}
	rules := v.Config.LeaseRules()
	rules.SharedNetwork = v.network(s.desired)
	if s.desired.Generated {
		rules = findings.WithoutDefaultBootClasses(rules)
	}
	var out []Warning
	for _, c := range findings.UnusableClasses(v.Configuration.Globals, rules, v.Networks[rules.SharedNetwork].ClientClasses) {
		message := fmt.Sprintf("client class %q %s on server %s, so %s: correct the name, or the class in Kea",
			c.Class, c.Problem, v.Server, c.Effect)
		if c.Late {
			message = fmt.Sprintf("Kea assigns client class %s only after it has selected a subnet, so the class admits no client to the subnet: "+
				"set the class on the pools instead", c.Class)
		}
		out = append(out, Warning{Reason: reasonUndefinedClass, IsFinding: true, Message: message, Ineffective: c.ServesNobody})
	}
	options := s.desired.Want.OptionData
	for _, p := range s.desired.Want.Pools {
		options = slices.Concat(options, p.OptionData)
	}
	for _, message := range option.UndefinedClasses(options, v.Configuration.Globals, nil) {
		out = append(out, Warning{Reason: reasonUndefinedClass, IsFinding: true, Message: message})
	}
	return out
}

// networkWarnings reports existing settings that checkConflict and checkReach would refuse.
func (s *situation) networkWarnings(v *View) []Warning {
	var out []Warning
	network := v.network(s.desired)
	if conflict := v.conflict(*v.Config, network); conflict != "" {
		out = append(out, Warning{Reason: reasonNetwork, Message: fmt.Sprintf("on server %s, %s", v.Server, conflict)})
	}
	for _, problem := range s.overreach(v, *v.Config, network) {
		out = append(out, Warning{
			Reason:  reasonOutsideAccess,
			Message: problem + ": remove the setting, or ask the administrator to list it",
		})
	}
	return out
}

// routerWarnings reports routers that clients cannot reach, or whose address Kea may lease.
func (s *situation) routerWarnings(v *View) []Warning {
	var out []Warning
	for _, router := range s.routersOf(v, *v.Config, v.network(s.desired)) {
		message := ""
		if i := slices.IndexFunc(v.Config.Pools, func(p kea.PoolConfig) bool { return p.Range.Contains(router) }); i >= 0 {
			message = fmt.Sprintf("router %s is inside pool %s, so Kea can lease its address to a client: exclude the address from the pool",
				router, v.Config.Pools[i].Range)
		} else if !v.Config.Prefix.Contains(router) {
			message = fmt.Sprintf("router %s is outside %s, so clients cannot reach it: set the routers option to an address in the subnet",
				router, v.Config.Prefix.Masked())
		}
		if message != "" {
			out = append(out, Warning{Reason: reasonRouterAddress, Message: message, Router: router})
		}
	}
	return out
}

// poolWarnings reports pools from which Kea can lease an unusable address, or one address twice.
func (s *situation) poolWarnings(v *View) []Warning {
	var out []Warning
	warn := func(format string, args ...any) {
		out = append(out, Warning{Reason: reasonPoolAddresses, Message: fmt.Sprintf(format, args...)})
	}
	prefix := v.Config.Prefix.Masked()
	peers := loadBalancingPeers(s.available, v.HAName(*v.Config, v.network(s.desired)))
	for _, p := range v.Config.Pools {
		hasNetworkAddress := p.Range.Contains(prefix.Addr())
		hasBroadcastAddress := prefix.Addr().Is4() && p.Range.Contains(kea.LastAddress(prefix))
		switch {
		case prefix.Bits() >= prefix.Addr().BitLen()-1: // A /31 or /127 has no special address (RFC 3021, RFC 6164).
		case prefix.Addr().Is6() && hasNetworkAddress:
			warn("pool %s contains %s, the anycast address of the subnet's routers, which Kea leases first: exclude the address from the pool", p.Range, prefix.Addr())
		case hasNetworkAddress || hasBroadcastAddress:
			warn("pool %s contains the network or broadcast address, which clients cannot use: exclude the address from the pool", p.Range)
		}
		// A class that the administrator defines may test for an HA_ class, so it gets no warning.
		unscoped := func(class string) bool {
			return slices.Contains([]string{"ALL", "KNOWN", "UNKNOWN"}, class) || strings.HasPrefix(class, "VENDOR_CLASS_")
		}
		openToBothPeers := len(p.ClientClasses) == 0 || slices.ContainsFunc(p.ClientClasses, unscoped)
		if len(peers) > 0 && openToBothPeers {
			warn("both load-balancing servers lease from pool %s and can give one address to two clients: "+
				"list the pool in spec.forProvider.pools without client classes, or use one pool and class per server", p.Range)
		}
	}
	return out
}

// sharedPoolWarnings reports two servers that lease from one pool without sharing their leases.
func (s *situation) sharedPoolWarnings() []Warning {
	if s.firstWithSubnet() == nil {
		return nil
	}
	all := make([]findings.ServerPools, len(s.views))
	for i := range s.views {
		all[i] = s.poolsOn(&s.views[i])
	}
	shared, found := findings.FindSharedPool(all)
	if !found {
		return nil
	}
	return []Warning{{Reason: reasonPoolAddresses, Message: shared.Describe("pool " + shared.Range.String())}}
}

// poolsOn returns the pools that a server has, or will have when it returns. An outage therefore does not
// change a warning.
func (s *situation) poolsOn(v *View) findings.ServerPools {
	out := findings.ServerPools{Server: v.Server, HA: v.HA, Configuration: v.Configuration, Unavailable: v.Unavailable != nil}
	config := v.Config
	if config == nil {
		own, found := Find(v.Subnets, s.desired)
		mayHaveSubnet := found || out.IsUnread()
		keepsOwnPools := mayHaveSubnet && !slices.Contains(s.desired.Manages, fieldPools)
		if s.desired.NoCreate || keepsOwnPools {
			return out.WithSubnet(own.ID)
		}
		config = new(s.wants[v.Server])
	}
	out.Pools = config.LeaseRules().Pools
	for _, p := range config.PrefixPools() {
		out.PrefixPools = append(out.PrefixPools, p.Prefix())
	}
	return out
}

// lifetimeWarnings reports DHCPv6 times that are out of order. The API server cannot compare inherited values.
func (s *situation) lifetimeWarnings(v *View) (out []Warning) {
	if !v.Config.Prefix.Addr().Is6() {
		return nil
	}
	// In a dry run, Kea has not copied the inherited values into the subnet.
	c := v.Config.WithLifetimesOf(kea.SubnetConfig{}.WithDefaults(v.parentOf(v.network(s.desired))))
	check := func(name string, seconds *uint32, limitName string, limit *uint32, effect string) {
		if seconds != nil && limit != nil && *seconds > *limit {
			out = append(out, Warning{
				Reason: reasonLifetimes,
				Message: fmt.Sprintf(
					"%s (%ds) exceeds %s (%ds), so %s: set both in the subnet", name, *seconds, limitName, *limit, effect),
			})
		}
	}
	check("renewTimer", c.RenewTimer, "validLifetime", c.ValidLifetime, "leases expire before clients renew them")
	check("renewTimer", c.RenewTimer, "rebindTimer", c.RebindTimer, "Kea ignores it")
	check("rebindTimer", c.RebindTimer, "validLifetime", c.ValidLifetime, "leases expire before clients ask another server")
	check("preferredLifetime", c.PreferredLifetime, "validLifetime", c.ValidLifetime, "Kea ignores it")
	return out
}

// bootWarnings reports boot classes that reserved clients miss: Kea evaluates the additional
// classes of a pool only for addresses inside that pool.
func (s *situation) bootWarnings(v *View) []Warning {
	if !v.ReservedOutsideClassPools || v.Configuration == nil {
		return nil
	}
	for _, p := range v.Config.Pools {
		for _, name := range p.AdditionalClasses {
			class := v.Configuration.Globals.Classes[name]
			// Kea evaluates an ordinary class for every client anyway.
			if class.Boots && class.OnlyAdditional && !slices.Contains(v.Config.AdditionalClasses, name) {
				return []Warning{{
					Reason: reasonBootClasses,
					Message: fmt.Sprintf(
						"boot class %q is evaluated only for a pool, so clients with a reservation outside that pool get no boot file from it: "+
							"list the class in the subnet's evaluate-additional-classes (spec.forProvider.evaluateAdditionalClasses)", name),
				}}
			}
		}
	}
	return nil
}

// nestingWarnings reports an enclosing subnet that receives this subnet's clients.
func (s *situation) nestingWarnings(v *View) []Warning {
	own := kea.Subnet{ID: v.Config.ID, Prefix: v.Config.Prefix, SharedNetwork: v.network(s.desired)}
	selector := kea.Selector{Relays: v.Config.RelayAddresses, Interface: v.Config.Interface, InterfaceID: v.Config.InterfaceID}
	for _, other := range v.Subnets {
		if findings.Hides(other, own, selector) {
			return []Warning{{
				Reason:    reasonNestedSubnet,
				IsFinding: true,
				Message: fmt.Sprintf(
					"on server %s, %s contains this subnet and has a lower ID, so Kea selects it for every client that it admits: %s",
					v.Server, s.name(other), findings.HiddenSubnetRemedy),
			}}
		}
	}
	return nil
}
