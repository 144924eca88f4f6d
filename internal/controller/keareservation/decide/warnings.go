// SPDX-License-Identifier: Apache-2.0

package decide

// A Warning describes something that Kea accepts, but that is unlikely to work as intended.
type Warning struct {
	// Reason is the reason of the Warning condition (apis/v1alpha1).
	Reason  string
	Message string
}

// warners run in the order in which the Warning condition lists their results. The situation that they
// get has at least one server, reachable or not.
var warners = []func(*situation) []Warning{
	accessWarnings,
	hidingWarnings,
	uncertaintyWarnings,
	allocationWarnings,
	settingWarnings,
}

func (s *situation) warnings() []Warning {
	var out []Warning
	for _, warn := range warners {
		out = append(out, warn(s)...)
	}
	return out
}
