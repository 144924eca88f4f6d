// SPDX-License-Identifier: Apache-2.0

package option

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// This file contains the checks of sub-options that are entries of their own.

// checkContainer finds a sub-option of option 43 without the option that would carry it.
func checkContainer(e entry) *Problem {
	const vendorSpace = "vendor-encapsulated-options-space"
	mayCarry := func(o kea.OptionData) bool {
		definition, known := o.Definition(e.definitions)
		if known {
			return definition.Encapsulates == vendorSpace
		}
		// If option-def is unknown, any custom DHCPv4 option may be the container.
		return e.definitions == nil && space(o) == kea.DefaultSpace
	}
	if e.Space != vendorSpace || e.suppressed() || slices.ContainsFunc(e.level, mayCarry) {
		return nil
	}
	return e.problem(Ignored, "is not sent without the option that contains it: add {name: vendor-encapsulated-options} to the same optionData list")
}

// enterpriseSpace matches the space of an enterprise number. Kea collects such sub-options from all levels.
var enterpriseSpace = regexp.MustCompile(`^vendor-\d+$`)

// needsOwnContainer reports whether the entry is a sub-option that Kea sends only inside a container of the same list.
func (e entry) needsOwnContainer() bool {
	return !isTopLevel(e.OptionData) && !enterpriseSpace.MatchString(e.Space)
}

// checkOtherContainer is checkContainer for all other spaces.
func checkOtherContainer(e entry) *Problem {
	if !e.needsOwnContainer() || e.suppressed() {
		return nil
	}
	if e.definitions == nil {
		return nil // An unknown option-def may define any container.
	}
	mayCarry := func(o kea.OptionData) bool {
		definition, known := o.Definition(e.definitions)
		if known {
			return definition.Encapsulates == e.Space
		}
		// The provider lacks the definitions of standard sub-options, and some are containers, such as s46-rule.
		return !isTopLevel(o) && o.Space != e.Space
	}
	if slices.ContainsFunc(e.level, mayCarry) {
		return nil
	}
	// A client class may define the container, and that definition applies only to the options of the class.
	remedy := e.hexadecimalRemedy("if only some clients need the containing option, set its clientClasses")
	if container, found := kea.ContainerOf(e.Space, e.definitions); found {
		remedy = fmt.Sprintf("add {name: %s} to the same optionData list, with all other sub-options that these clients need", container.Name)
	}
	return e.problem(Warning, "is not sent, because no option in the same optionData list encapsulates the space %q: %s", e.Space, remedy)
}

// checkSuboptionFlags finds a sub-option that is meant for only some clients, or for none. Kea puts the first entry of
// each sub-option into the container, for all clients.
func checkSuboptionFlags(e entry) *Problem {
	switch {
	case !e.needsOwnContainer():
		return nil
	case isSet(e.NeverSend):
		return e.problem(Warning, "is not withheld, because Kea ignores neverSend on a sub-option: %s; "+
			"if no other sub-option remains, set neverSend on the containing option", e.removalRemedy())
	case len(e.ClientClasses) > 0:
		return e.problem(Warning, "is not limited to the classes %q, because Kea ignores clientClasses on a sub-option: %s", e.ClientClasses,
			e.hexadecimalRemedy("list the containing option once per class, with its clientClasses, and remove that option's entry without data"))
	default:
		return nil
	}
}

// hexadecimalRemedy advises setting the container's bytes instead of the entry. detail concerns the container.
func (e entry) hexadecimalRemedy(detail string) string {
	const container = "the containing option, with csvFormat: false and all sub-options as hexadecimal data (code, length, value)"
	if e.onlyInKea {
		return "add " + container + ", and then " + e.removalRemedy() + "; " + detail
	}
	return "replace the entry with " + container + "; " + detail
}

func (e entry) removalRemedy() string {
	if e.onlyInKea {
		return "remove the entry from Kea's own configuration"
	}
	return "remove the entry"
}
