// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/vitistack/provider-kea/internal/kea"
)

// An UnusableClass is a reference to a client class that Kea assigns to no client in time.
type UnusableClass struct {
	Class string
	// Problem and Effect complete the sentence "client class X <problem>, so <effect>".
	Problem, Effect string
	// ServesNobody is set for one class of a list that keeps all clients out of the subnet.
	ServesNobody bool
	// Late means that the class would work on a pool.
	Late bool
	// guardsPool means that the class works for the clients whose reservation names it.
	guardsPool bool
}

// DefaultBootClasses are the evaluate-additional-classes of a generated subnet: kea-operator's classes with
// iPXE first. iPXE also matches the architecture tests of the other two, and Kea takes the boot file from
// the first class that matches.
var DefaultBootClasses = []string{"ipxeclients", "biosclients", "ueficlients"}

// WithoutDefaultBootClasses returns a subnet without the lists that consist of the DefaultBootClasses. The
// provider and kea-operator set those lists even if Kea has no network boot.
func WithoutDefaultBootClasses(subnet kea.LeaseRules) kea.LeaseRules {
	isDefault := func(classes []string) bool {
		lacks := func(class string) bool { return !slices.Contains(classes, class) }
		return len(classes) == len(DefaultBootClasses) && !slices.ContainsFunc(DefaultBootClasses, lacks)
	}
	if isDefault(subnet.Additional) {
		subnet.Additional = nil
	}
	subnet.Pools = slices.Clone(subnet.Pools)
	for i, p := range subnet.Pools {
		if isDefault(p.Additional) {
			subnet.Pools[i].Additional = nil
		}
	}
	return subnet
}

const noSettings = "clients get no settings from it"

// UnusableClasses returns the unusable client classes that a subnet and its pools name. network is
// client-classes of the subnet's shared network.
func UnusableClasses(globals kea.Globals, subnet kea.LeaseRules, network []string) []UnusableClass {
	const noClient = "it admits no client to the subnet"
	// A reservation can assign a class before the subnet is selected only with an early lookup or
	// within a shared network. The same applies to the classes KNOWN and UNKNOWN.
	early := globals.EarlyLookup || subnet.SharedNetwork != ""
	var out []UnusableClass
	for _, class := range subnet.Admitted {
		if !early && (class == "KNOWN" || class == "UNKNOWN") {
			out = append(out, UnusableClass{
				Class:   class,
				Late:    true,
				Problem: "is assigned only after Kea has selected a subnet",
				Effect:  noClient + " and belongs on the pools",
			})
		}
	}
	out = append(out, unusable(globals, subnet.Admitted, admittedList, noClient)...)
	if len(out) > 0 && len(out) == len(subnet.Admitted) {
		out[0].ServesNobody = !early
	}
	if len(network) > 0 {
		found := unusable(globals, network, admittedList, fmt.Sprintf("it admits no client to shared network %q", subnet.SharedNetwork))
		if len(found) == len(network) {
			found[len(found)-1].ServesNobody = !globals.EarlyLookup
		}
		out = append(out, found...)
	}
	out = append(out, unusable(globals, subnet.Additional, additionalList, noSettings)...)
	for _, p := range subnet.Pools {
		if len(p.Admitted) > 0 {
			effect := fmt.Sprintf("it admits to pool %s only clients whose reservation names it", p.Range)
			for _, c := range unusable(globals, p.Admitted, admittedList, effect) {
				c.guardsPool = true
				out = append(out, c)
			}
		}
		out = append(out, unusable(globals, p.Additional, additionalList, noSettings)...)
	}
	return out
}

// AdmitsClients reports whether the client-classes of a pool admit any client whose reservation names no class.
func AdmitsClients(globals kea.Globals, classes []string) bool {
	return len(classes) == 0 || len(unusable(globals, classes, admittedList, "")) < len(classes)
}

// A classList is a setting that lists client classes.
type classList int

const (
	admittedList   classList = iota // client-classes
	additionalList                  // evaluate-additional-classes
)

// unusable returns the unusable classes of a list.
func unusable(globals kea.Globals, classes []string, list classList, effect string) []UnusableClass {
	var out []UnusableClass
	for _, class := range classes {
		if list == admittedList && globals.Classes[class].OnlyAdditional {
			out = append(out, UnusableClass{Class: class, Problem: "has only-in-additional-list", Effect: effect})
		} else if !globals.Defines(class) {
			out = append(out, UnusableClass{Class: class, Problem: "is not defined", Effect: effect})
		}
	}
	return out
}

func checkClasses(s *Server) []Finding {
	c := s.Configuration
	assigned := sync.OnceValue(func() map[string]bool {
		classes := map[string]bool{}
		for _, h := range s.AllHosts() {
			for _, class := range h.Reservation().ClientClasses {
				classes[class] = true
			}
		}
		return classes
	})
	bySeverity := map[Severity]*Finding{
		Error:   {Severity: Error, Message: "a subnet serves no client, because it admits only unusable client classes"},
		Warning: {Severity: Warning, Message: "the configuration names client classes that have no effect"},
	}
	add := func(where string, classes []UnusableClass) {
		for _, class := range classes {
			if class.guardsPool && assigned()[class.Class] {
				continue
			}
			f := bySeverity[Warning]
			if class.ServesNobody {
				f = bySeverity[Error]
			}
			f.Items = append(f.Items, fmt.Sprintf("%s: client class %q %s, so %s",
				where, kea.PrintableUpTo(class.Class, maxName), class.Problem, class.Effect))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.NetworkClasses)) {
		add("shared network "+name, unusable(c.Globals, c.NetworkClasses[name].Additional, additionalList, noSettings))
	}
	var out []Finding
	for _, sub := range s.sortedSubnets() {
		if rules := c.Subnets[sub.ID].LeaseRules; !slices.Contains(rules.Admitted, kea.ClosedClass) {
			add(sub.Prefix.String(), UnusableClasses(c.Globals, WithoutDefaultBootClasses(rules), c.NetworkClasses[rules.SharedNetwork].Admitted))
			continue
		}
		out = append(out, Finding{
			Severity: Warning,
			Message:  fmt.Sprintf("%s serves no client, because the provider keeps it closed until the load-balancing partner has it", sub.Prefix),
			Remedy:   "check the conditions of its " + s.either("KeaSubnet", "KeaSubnet6"),
		})
	}
	for _, severity := range []Severity{Error, Warning} {
		f := bySeverity[severity]
		f.Remedy = "correct the name, or define the class in client-classes of " + s.file()
		out = append(out, Listing(f.Items, "reference", *f)...)
	}
	return out
}
