// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// optionProblems returns the problems that the desired options have on a server.
func optionProblems(server serverViews, desired Desired) option.Problems {
	var observed []kea.OptionData
	if r := server.inForce(); r != nil {
		observed = r.OptionData
	}
	var definitions []kea.OptionDefinition
	if c := server.primary.Settings.Configuration; c != nil {
		definitions = c.Globals.OptionDefinitions
	}
	return option.Check(desired.OptionData, observed, definitions)
}

// checkOptions finds an option that must not be written. A reservation that already has the option
// stays in Kea.
func checkOptions(s *situation) *finding {
	f := s.optionFinding(option.Refused, InvalidOption)
	if f != nil {
		f.steps = s.restoreLastGood()
	}
	return f
}

// optionFinding reports the first option problem of a severity as the given state; nil if no server
// has such a problem.
func (s *situation) optionFinding(severity option.Severity, state State) *finding {
	for _, server := range s.servers {
		if messages := optionProblems(server, s.desired).Messages(severity); len(messages) > 0 {
			return &finding{state: state, message: messages[0]}
		}
	}
	return nil
}
