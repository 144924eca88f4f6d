// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"maps"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// keaNames replaces the fields of a spec with the settings of Kea's configuration.
var keaNames = strings.NewReplacer(
	"clientClasses", "client-classes",
	"csvFormat", "csv-format",
	"optionData", "option-data",
	"alwaysSend", "always-send",
	"neverSend", "never-send",
	"validLifetime", "valid-lifetime",
)

// checkOptions applies the checks of a resource's options to every list of options in Kea.
func checkOptions(s *Server) []Finding {
	d := s.Configuration.Document
	globals := s.Configuration.Globals
	var damaged, ineffective []string
	check := func(where string, options []kea.OptionData, definitions []kea.OptionDefinition, classes []string) {
		readable := slices.DeleteFunc(slices.Clone(options), kea.OptionData.Opaque)
		for _, p := range option.Check(readable, options, definitions) {
			if p.Severity == option.Warning {
				ineffective = append(ineffective, where+": "+keaNames.Replace(p.Message))
			} else {
				damaged = append(damaged, where+": "+keaNames.Replace(p.Message))
			}
		}
		for _, message := range option.UndefinedClasses(options, globals, classes) {
			ineffective = append(ineffective, where+": "+message)
		}
	}
	definitions := globals.OptionDefinitions
	check("the global level", d.Global.Options, definitions, nil)
	for _, class := range d.Classes {
		// slices.Concat would return nil for two empty lists, which means unknown definitions.
		inClass := slices.Insert(slices.Clone(definitions), 0, class.Definitions...)
		check("class "+kea.PrintableUpTo(class.Name, maxName), class.Options, inClass, nil)
	}
	for _, name := range slices.Sorted(maps.Keys(d.Networks)) {
		check("shared network "+name, d.Networks[name].Options, definitions, nil)
	}
	for _, id := range slices.Sorted(maps.Keys(d.Subnets)) {
		sub := d.Subnets[id]
		check("subnet "+sub.Prefix.String(), sub.OptionData, definitions, nil)
		for _, p := range sub.Pools {
			check("pool "+p.Range.String(), p.OptionData, definitions, nil)
		}
	}
	for _, h := range s.AllHosts() {
		if h.HasOptions() {
			r := h.Reservation()
			check(describeHost(h), r.OptionData, definitions, r.ClientClasses)
		}
	}
	return slices.Concat(
		Listing(damaged, "option", Finding{Severity: Error, Message: "clients do not receive options as they are written"}),
		Listing(ineffective, "option", Finding{Severity: Warning, Message: "options may not have the intended effect"}),
	)
}
