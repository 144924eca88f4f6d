// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"maps"
	"slices"
	"strings"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
)

// parentOf returns the schema of the value that contains an unknown field, and the field's name, given a path
// such as "spec.pools[0].start".
func parentOf(s *structuralschema.Structural, path string) (*structuralschema.Structural, string) {
	steps := strings.Split(path, ".")
	for len(steps) > 1 {
		name, _, isItem := strings.Cut(steps[0], "[")
		property, known := s.Properties[name]
		if !known {
			break // The name of the unknown field contains a dot.
		}
		s = &property
		steps = steps[1:]
		if isItem && s.Items != nil {
			s = s.Items
		}
	}
	return s, strings.Join(steps, ".")
}

// synonyms maps the lower-case names that Kea, dhcpd and VitiStack use to the fields that they can mean.
var synonyms = map[string][]string{
	"id":           {"subnetId"},
	"mac":          {"hwAddress"},
	"macaddress":   {"hwAddress"},
	"clientid":     {"identifier"},
	"duid":         {"identifier"},
	"ip":           {"ipAddress", "ipAddresses"},
	"address":      {"ipAddress", "ipAddresses"},
	"fixedaddress": {"ipAddress", "ipAddresses"},
	"ipaddress":    {"ipAddresses"},
	"ipaddresses":  {"ipAddress"},
	"cidr":         {"subnet"},
	"prefix":       {"subnet"},
	"options":      {"optionData"},
	"filename":     {"bootFileName"},
}

// suggest returns the remedy for an unknown field. It recognizes the spelling of Kea's
// configuration, such as hw-address, a synonym, and a single wrong, missing or extra letter.
func suggest(properties map[string]structuralschema.Structural, unknown string) string {
	unknown = strings.NewReplacer("-", "", "_", "").Replace(unknown)
	if strings.EqualFold(unknown, "deletionPolicy") { // The correct spelling is refused too.
		return "use managementPolicies; the equivalent of Orphan is [Observe, Create, Update, LateInitialize]"
	}
	for name := range properties {
		if strings.EqualFold(name, unknown) {
			return "use " + name
		}
	}
	for _, name := range synonyms[strings.ToLower(unknown)] {
		if _, found := properties[name]; found {
			return "use " + name
		}
	}
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		if differsByOneLetter(strings.ToLower(name), strings.ToLower(unknown)) {
			return "use " + name
		}
	}
	return "check its spelling and indentation"
}

func differsByOneLetter(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a = a[1:]
		b = b[1:]
	}
	restA := a[min(1, len(a)):]
	restB := b[min(1, len(b)):]
	return restA == restB || restA == b || a == restB
}
