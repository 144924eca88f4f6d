// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// optionProblems checks the options of the subnet and of each pool.
func (s *situation) optionProblems(v *View) option.Problems {
	var observed kea.SubnetConfig
	if v.Config != nil {
		observed = *v.Config
	}
	var definitions []kea.OptionDefinition
	if v.Configuration != nil {
		definitions = v.Configuration.Globals.OptionDefinitions
	}
	out := option.Check(s.desired.Want.OptionData, observed.OptionData, definitions)
	pools := slices.Clone(s.desired.Want.Pools)
	if len(pools) == 0 {
		for _, p := range observed.Pools {
			pools = append(pools, kea.PoolConfig{Range: p.Range})
		}
	}
	for _, pool := range pools {
		var options []kea.OptionData
		for _, p := range observed.Pools {
			if p.Range.Contains(pool.Range.First) { // The parts of a divided pool have the same options.
				options = p.OptionData
			}
		}
		for _, problem := range option.Check(pool.OptionData, options, definitions) {
			problem.Message = fmt.Sprintf("in pool %s, %s", pool.Range, problem.Message)
			out = append(out, problem)
		}
	}
	return out
}

// checkOptions refuses options that would reach clients damaged.
func checkOptions(s *situation) *finding {
	for _, v := range s.available {
		if messages := s.optionProblems(v).Messages(option.Refused); len(messages) > 0 {
			return &finding{Refused, strings.Join(messages, "; ")}
		}
	}
	return nil
}

// optionWarnings reports options that Kea does not send as specified. The checks compare the spec
// with Kea's options, so they apply only after the server has been updated.
func (s *situation) optionWarnings(v *View) []Warning {
	problems := s.optionProblems(v)
	if len(problems) == 0 || len(differences(*v.Config, s.wants[v.Server])) > 0 {
		return nil
	}
	var out []Warning
	for _, problem := range problems {
		out = append(out, Warning{
			Reason:      reasonOptionProblem,
			IsFinding:   true,
			Message:     problem.Message,
			Ineffective: problem.Severity != option.Warning,
		})
	}
	return out
}
