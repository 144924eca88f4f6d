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
	// Router is set if the warning is about the address of a router.
	Router netip.Addr

	// harm is set if a plan may not introduce the problem. See checkHarms.
	harm harm
	// mayBeIntended means that a plan may introduce the harm in this form, because some sites work with it.
	mayBeIntended bool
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
			interfaceWarnings(s.formBefore(v)), s.selectorWarnings(s.formBefore(v)), leaseWarnings(v),
			s.formWarnings(s.formBefore(v)), s.optionClassWarnings(v), s.haWarnings(v), s.networkWarnings(v), s.optionWarnings(v),
			s.balancingWarnings(v), s.imbalanceWarnings(v), s.bootWarnings(v), s.nestingWarnings(v), s.lifetimeWarnings(v),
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
func (s *situation) classWarnings(f form) (out []Warning) {
	if f.on.Configuration == nil {
		return nil
	}
	rules := f.LeaseRules()
	rules.SharedNetwork = f.network
	if s.desired.Generated {
		rules = findings.WithoutDefaultBootClasses(rules)
	}
	for _, c := range findings.UnusableClasses(f.on.Configuration.Globals, rules, f.on.Networks[f.network].ClientClasses) {
		w := Warning{Reason: reasonUndefinedClass, IsFinding: true, Ineffective: c.ServesNobody}
		w.Message = fmt.Sprintf("client class %q %s on server %s, so %s: correct the name, or the class in Kea",
			c.Class, c.Problem, f.on.Server, c.Effect)
		if c.Late {
			w.Message = fmt.Sprintf("Kea assigns client class %s only after it has selected a subnet, so the class admits no client to the subnet: "+
				"set the class on the pools instead", c.Class)
		}
		// A new subnet has no clients to lose, and may be created before its class.
		awaitsClass := !c.Late && !f.existed
		if c.ServesNobody && !awaitsClass {
			w.harm = harm{kind: admitsNoClient}
		}
		out = append(out, w)
	}
	return out
}

// optionClassWarnings reports desired options for client classes that Kea does not define.
func (s *situation) optionClassWarnings(v *View) (out []Warning) {
	if v.Configuration == nil {
		return nil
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

// specialAddressWarnings reports pools from which Kea can lease an address that no client can use.
func specialAddressWarnings(f form) (out []Warning) {
	for _, p := range f.Pools {
		for _, a := range []netip.Addr{p.Range.First, p.Range.Last} {
			if kea.WhyUnusable(f.Prefix, a) == "" || f.neverLeases(a) {
				continue
			}
			w := Warning{Reason: reasonPoolAddresses}
			if a.Is6() {
				// The examples in Kea's manual have such pools, so they are not refused.
				w.Message = fmt.Sprintf("pool %s contains %s, the anycast address of the subnet's routers, which Kea leases first: "+
					"exclude the address from the pool", p.Range, a)
			} else {
				w.Message = fmt.Sprintf("pool %s contains the network or broadcast address %s, which clients cannot use: "+
					"exclude the address from the pool", p.Range, a)
				w.harm = harm{kind: leasesUnusableAddress, address: a}
			}
			out = append(out, w)
		}
	}
	return out
}

// broadcastWarnings reports an option broadcast-address that names a host of the subnet.
func broadcastWarnings(f form) []Warning {
	message := option.WrongBroadcastAddress(f.allOptions(), f.Prefix)
	if message == "" {
		return nil
	}
	return []Warning{{Reason: reasonOptionProblem, Message: message, harm: harm{kind: namesWrongBroadcastAddress}}}
}

// allOptions returns the options of the subnet and of its pools.
func (f form) allOptions() []kea.OptionData {
	out := slices.Clone(f.OptionData)
	for _, p := range f.Pools {
		out = append(out, p.OptionData...)
	}
	return out
}

// neverLeases reports whether exclude-first-last-24 keeps the server from leasing an address of a pool.
func (f form) neverLeases(a netip.Addr) bool {
	c := f.on.Configuration
	return c != nil && c.ExcludesFirstLastIn(f.Prefix) && kea.IsFirstOrLast(a)
}

// balancingWarnings reports pools from which both load-balancing servers lease.
func (s *situation) balancingWarnings(v *View) (out []Warning) {
	if len(loadBalancingPeers(s.available, v.HAName(*v.Config, v.network(s.desired)))) == 0 {
		return nil
	}
	// A class that the administrator defines may test for an HA_ class, so it gets no warning.
	unscoped := func(class string) bool {
		return slices.Contains([]string{"ALL", "KNOWN", "UNKNOWN"}, class) || strings.HasPrefix(class, "VENDOR_CLASS_")
	}
	for _, p := range v.Config.Pools {
		if len(p.ClientClasses) == 0 || slices.ContainsFunc(p.ClientClasses, unscoped) {
			out = append(out, Warning{
				Reason: reasonPoolAddresses,
				Message: fmt.Sprintf("both load-balancing servers lease from pool %s and can give one address to two clients: "+
					"list the pool in spec.forProvider.pools without client classes, or use one pool and class per server", p.Range),
			})
		}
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
