// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// A step is one line of a history: an action and its time within the round.
type step struct {
	at   time.Duration
	verb string
	args []string
}

func (s step) String() string {
	return strings.TrimSpace(fmt.Sprintf("%6.2f %s %s", s.at.Seconds(), s.verb, strings.Join(s.args, " ")))
}

// parseStep parses the format of step.String: a time in seconds, a verb and its arguments.
func parseStep(line string) (step, error) {
	f := strings.Fields(line)
	if len(f) < 2 {
		return step{}, fmt.Errorf("cannot read %q: write seconds, a verb and its arguments", line)
	}
	at, err := time.ParseDuration(f[0] + "s")
	if err != nil {
		return step{}, fmt.Errorf("cannot read %q: %w", line, err)
	}
	if _, known := verbs[f[1]]; !known {
		return step{}, fmt.Errorf("cannot read %q: there is no verb %s", line, f[1])
	}
	return step{at: at, verb: f[1], args: f[2:]}, nil
}

// A history contains the steps of a round, sorted by time.
type history []step

func (h history) String() string {
	var b strings.Builder
	for _, s := range h {
		fmt.Fprintln(&b, s)
	}
	return b.String()
}

// readHistory reads a file with one step per line. It skips empty lines and "#" comments.
func readHistory(file string) (history, error) {
	b, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("cannot read the history: %w", err)
	}
	var out history
	for line := range strings.Lines(string(b)) {
		line, _, _ = strings.Cut(line, "#")
		if strings.TrimSpace(line) == "" {
			continue
		}
		s, err := parseStep(line)
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
	return out, nil
}

// faults returns the steps that begin or end a fault.
func (h history) faults() history {
	return slices.DeleteFunc(slices.Clone(h), func(s step) bool { return !verbs[s.verb].fault })
}

// withoutFaults returns the steps that neither begin nor end a fault.
func (h history) withoutFaults() history {
	return slices.DeleteFunc(slices.Clone(h), func(s step) bool { return verbs[s.verb].fault })
}

// sharesDevices reports whether two machines have the same device at the same time. That happens if
// a shortened history lacks the step in which the first machine released the device.
func (h history) sharesDevices() bool {
	machineOf := map[string]string{} // by device
	for _, s := range h {
		switch s.verb {
		case "machine", "devices", "delete":
			maps.DeleteFunc(machineOf, func(_, machine string) bool { return machine == s.args[0] })
		}
		if s.verb != "machine" && s.verb != "devices" {
			continue
		}
		for device := range strings.SplitSeq(s.args[1], ",") {
			if machineOf[device] != "" {
				return true
			}
			machineOf[device] = s.args[0]
		}
	}
	return false
}

// contains reports whether the history has a step with the given verb.
func (h history) contains(verb string) bool {
	return slices.ContainsFunc(h, func(s step) bool { return s.verb == verb })
}

// count adds the number of steps of each verb to a map.
func (h history) count(into map[string]int) {
	for _, s := range h {
		into[s.verb]++
	}
}

// shortest removes parts of a failing history as long as the rest still fails: first halves, then
// quarters, and so on. It returns when nothing can be removed, or at the deadline.
func shortest(h history, deadline time.Time, fails func(history) bool) history {
	for parts := 2; len(h) > 1; {
		shorter := h
		dropped := false
		for _, part := range slices.Collect(slices.Chunk(indexes(len(h)), (len(h)+parts-1)/parts)) {
			if time.Now().After(deadline) {
				return h
			}
			if rest := without(h, part); fails(rest) {
				shorter = rest
				dropped = true
				break
			}
		}
		switch {
		case dropped:
			h = shorter
			parts = max(parts-1, 2)
		case parts >= len(h):
			return h
		default:
			parts = min(2*parts, len(h))
		}
	}
	return h
}

func indexes(n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = i
	}
	return out
}

// without returns the history without a contiguous range of steps.
func without(h history, part []int) history {
	return slices.Concat(h[:part[0]], h[part[len(part)-1]+1:])
}
