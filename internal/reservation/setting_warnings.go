// SPDX-License-Identifier: Apache-2.0

package reservation

import "github.com/vitistack/provider-kea/internal/option"

// settingWarnings reports desired settings that do not reach the device as they are written.
func settingWarnings(s *situation) []Warning {
	var out []Warning
	for _, message := range optionProblems(s.servers[0], s.desired).Messages(option.Warning) {
		out = append(out, Warning{Reason: "OptionProblem", Message: message})
	}
	return out
}
