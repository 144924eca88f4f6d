// SPDX-License-Identifier: Apache-2.0

package revertmodel

import (
	"fmt"
	"strings"

	"pgregory.net/rapid"
)

// An Action is what a step does.
type Action string

// The actions.
const (
	Adopt Action = "adopt"
	Edit  Action = "edit"
	// Revert is an edit that restores an earlier spec.
	Revert Action = "revert"
	// MisspellOption is an edit that Kea refuses, and BreakAddress is an edit that the provider refuses.
	MisspellOption  Action = "misspell an option in"
	BreakAddress    Action = "break an address in"
	RestartKea      Action = "restart Kea"
	RestartFirstKea Action = "restart the first Kea"
	RestartProvider Action = "restart the provider"
	RestartBoth     Action = "restart Kea and the provider"
)

// A Step is an action with its result.
type Step struct {
	Action Action
	// Spec is the spec after the step, apart from the mistake of a refused edit.
	Spec Values
	// IsRefused means that the spec after the step is refused.
	IsRefused bool
	// Want contains the settings that every server must have after the step.
	Want Values
}

// A History starts with the adoption of a hand-made object, or with a refused attempt. Its first step creates the resource.
type History struct {
	HandMade Values
	Steps    []Step
}

// String returns a line for each step.
func (h History) String() string {
	lines := []string{fmt.Sprint("hand-made ", h.HandMade)}
	for i, s := range h.Steps {
		lines = append(lines, fmt.Sprintf("%d. %s %v: Kea has %v", i, s.Action, s.Spec, s.Want))
	}
	return strings.Join(lines, "\n")
}

// String lists the settings that are set.
func (v Values) String() string {
	var set []string
	for s, value := range v {
		if value != Unset {
			set = append(set, fmt.Sprint(settingNames[s], "=", value))
		}
	}
	return "{" + strings.Join(set, " ") + "}"
}

var actions = []Action{Edit, Edit, Edit, Revert, Revert, MisspellOption, BreakAddress, RestartKea, RestartFirstKea, RestartProvider, RestartBoth}

// Histories generates histories of up to maxSteps steps after the adoption, for an object with the given settings. It
// omits the edits that are exceptions to the rules.
func Histories(storage Storage, settings []Setting, maxSteps int) *rapid.Generator[History] {
	return rapid.Custom(func(t *rapid.T) History {
		var h History
		for _, s := range settings {
			h.HandMade[s] = rapid.SampledFrom([]int{HandMade, HandMade, HandMade, Unset}).Draw(t, "hand-made value")
		}
		h.HandMade = withoutLonePoolOption(h.HandMade)
		first := h.HandMade
		if !rapid.Bool().Draw(t, "full spec") {
			first = drawEdit(t, settings, Values{})
		}
		m := adopt(storage, h.HandMade, first)
		last := Step{Action: Adopt, Spec: first, Want: m.kea}
		if rapid.IntRange(0, 3).Draw(t, "first attempt") == 3 {
			h.Steps = []Step{{Action: MisspellOption, Spec: drawEdit(t, settings, Values{}), IsRefused: true, Want: h.HandMade}}
		}
		h.Steps = append(h.Steps, last)
		var earlier []Values
		for range rapid.IntRange(1, maxSteps).Draw(t, "steps") {
			step := Step{Action: rapid.SampledFrom(actions).Draw(t, "action"), Spec: last.Spec, IsRefused: last.IsRefused}
			accepted := m.spec
			switch step.Action {
			case Edit:
				step = Step{Action: Edit, Spec: drawEdit(t, settings, accepted)}
				if !m.edit(step.Spec) {
					continue
				}
				earlier = append(earlier, accepted)
			case Revert:
				step = Step{Action: Revert, Spec: accepted}
				if !last.IsRefused && len(earlier) > 0 {
					step.Spec = earlier[len(earlier)-1]
					earlier = earlier[:len(earlier)-1]
				}
				if !m.edit(step.Spec) {
					continue
				}
			case MisspellOption, BreakAddress: // Rule 3: a refused edit changes nothing.
				step.Spec = drawEdit(t, settings, accepted)
				step.IsRefused = true
			case RestartBoth:
				m.restartBoth()
			default:
			}
			step.Want = m.kea
			h.Steps = append(h.Steps, step)
			last = step
		}
		return h
	})
}

// drawEdit sets, changes or removes up to three settings of a spec.
func drawEdit(t *rapid.T, settings []Setting, spec Values) Values {
	for _, s := range rapid.SliceOfN(rapid.SampledFrom(settings), 0, 3).Draw(t, "settings") {
		spec[s] = rapid.IntRange(Unset, MaxValue).Draw(t, "value")
	}
	return withoutLonePoolOption(spec)
}

func withoutLonePoolOption(v Values) Values {
	if v[Pool] == Unset {
		v[PoolOption] = Unset
	}
	return v
}
