// SPDX-License-Identifier: Apache-2.0

package revertmodel

import (
	"fmt"
	"strings"
)

// An Action is what a step does.
type Action string

// The actions that change the spec.
const (
	Adopt Action = "adopt"
	Edit  Action = "edit"
	// Revert is an edit that restores an earlier spec.
	Revert Action = "revert"
	// MisspellOption is an edit that Kea refuses, and BreakAddress is an edit that the provider refuses.
	MisspellOption Action = "misspell an option"
	BreakAddress   Action = "break an address"
)

// The actions that restart or interrupt a program. A server with an outage is not restarted.
const (
	RestartKea      Action = "restart Kea"
	RestartServer   Action = "restart one server"
	RestartProvider Action = "restart the provider"
	RestartBoth     Action = "restart Kea and the provider"
	BeginOutage     Action = "begin an outage"
	EndOutage       Action = "end the outage"
	// SwapOutage is an EndOutage during which the other server fails, so that the provider never sees both servers.
	SwapOutage Action = "swap the outage"
)

// A Step is an action with its result.
type Step struct {
	Action Action
	// Server is the index of the server that restarts, fails or returns.
	Server int
	// Spec is the spec after the step, apart from the mistake of a refused edit.
	Spec Values
	// IsRefused means that the spec after the step is refused.
	IsRefused bool
	// Waits means that the provider cannot apply an edit until the outage ends.
	Waits bool
	// Servers contains the state of each server after the step.
	Servers []Server
}

// A Server is the state of one Kea server.
type Server struct {
	Outage Outage
	// Want contains the settings that the server must have, unless it is stopped.
	Want Values
}

// Outage returns the server that has an outage after the step, or NoOutage.
func (s Step) Outage() (server int, _ Outage) {
	for i, state := range s.Servers {
		if state.Outage != NoOutage {
			return i, state.Outage
		}
	}
	return 0, NoOutage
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
		lines = append(lines, fmt.Sprintf("%d. %v", i, s))
	}
	return strings.Join(lines, "\n")
}

// String describes the action.
func (s Step) String() string {
	switch s.Action {
	case RestartKea, RestartProvider, RestartBoth, EndOutage, SwapOutage:
		return string(s.Action)
	case RestartServer:
		return fmt.Sprint("restart kea", s.Server+1)
	case BeginOutage:
		return fmt.Sprintf("kea%d is %s", s.Server+1, s.Servers[s.Server].Outage)
	default:
		return fmt.Sprint(s.Action, " ", s.Spec)
	}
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
