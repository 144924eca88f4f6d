// SPDX-License-Identifier: Apache-2.0

package option

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// UndefinedClasses returns a message for each client class that an option names and Kea does not
// define. assigned are the classes of the options' own reservation, which need no definition.
func UndefinedClasses(options []kea.OptionData, globals kea.Globals, assigned []string) []string {
	var out []string
	for _, o := range options {
		for _, class := range o.ClientClasses {
			if !globals.Defines(class) && !slices.Contains(assigned, class) {
				out = append(out, fmt.Sprintf("%s names client class %q, which Kea does not define, so the class contains only clients whose reservation lists it: "+
					"correct the name, or define the class in Kea", kea.OptionName(o), class))
			}
		}
	}
	return out
}
