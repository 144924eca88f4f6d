// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"fmt"
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// storedRefusal returns the message of a Refused condition that applies to the current spec, or "".
func storedRefusal(r lifecycle.Resource) string {
	if c := r.GetCondition(xpv2.TypeReady); c.Reason == v1alpha1.ReasonRefused && c.ObservedGeneration == r.GetGeneration() {
		return c.Message
	}
	return ""
}

// warnOfRefusal adds the signs that Kea will refuse an item's write. The dry run assumes that Kea
// accepts every write.
func (o Options) warnOfRefusal(it *item) {
	e := it.entry
	if len(e.Servers) == 0 {
		return
	}
	if it.refusal != "" {
		e.Warnings = append(e.Warnings, kea.Printable("this spec has already been refused: "+it.refusal))
	}
	family := it.kind.Info().Family
	for _, option := range it.object.Options {
		if option.Name == "" || cmp.Or(option.Space, family.Space()) != family.Space() {
			continue // Hook libraries and Kea itself define options in other spaces.
		}
		lacks := func(server string) bool {
			c := o.serversOf(family).Mirror.Settings(server).Configuration
			if c == nil {
				return false
			}
			_, defined := kea.OptionData{Name: option.Name, Space: family.Space()}.Definition(c.Globals.OptionDefinitions)
			return !defined
		}
		if slices.ContainsFunc(e.Servers, lacks) {
			e.Warnings = append(e.Warnings, fmt.Sprintf("option %q is neither a standard option nor in option-def, "+
				"so Kea will probably refuse the write: correct the name, or define the option in Kea", option.Name))
		}
	}
}
