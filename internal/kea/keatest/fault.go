// SPDX-License-Identifier: Apache-2.0

package keatest

// FaultKind is a way in which a command can fail.
type FaultKind string

// The kinds of fault.
const (
	// Refuse drops the connection without running the command. Over a socket, net/http retries a
	// read command on a reused connection, and the retry counts towards Fault.Times.
	Refuse FaultKind = "Refuse"
	// Hang neither runs the command nor responds, until the client gives up or ClearFaults is
	// called.
	Hang FaultKind = "Hang"
	// LoseAnswer runs the command and then drops the connection.
	LoseAnswer FaultKind = "LoseAnswer"
	// Unauthorized answers 401.
	Unauthorized FaultKind = "Unauthorized"
	// Forbidden answers 403, as the listener of the high-availability hook does. See
	// Options.ReadOnly and Options.Forbidden for an account that may not run a command.
	Forbidden FaultKind = "Forbidden"
	// ServerError answers 500.
	ServerError FaultKind = "ServerError"
	// CutJSON runs the command and returns half of the JSON in a complete HTTP response.
	CutJSON FaultKind = "CutJSON"
	// Reject returns result code 1 without running the command.
	Reject FaultKind = "Reject"
	// RejectDone runs the command but returns result code 1, as Kea does for subnet changes while
	// its lease database is unavailable.
	RejectDone FaultKind = "RejectDone"
)

// Fault makes commands fail.
type Fault struct {
	// Command is the command that fails. Empty means every command.
	Command string
	Kind    FaultKind
	// Times is the number of failures. Zero means until ClearFaults is called.
	Times int
}

// armed is an active fault.
type armed struct {
	Fault

	cleared chan struct{}
}

// Fail injects a fault. If several faults match a command, the oldest applies.
func (s *Server) Fail(f Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults = append(s.faults, &armed{Fault: f, cleared: make(chan struct{})})
}

// ClearFaults removes all faults. Hanging commands end without a response.
func (s *Server) ClearFaults() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.faults {
		close(f.cleared)
	}
	s.faults = nil
}

// count counts a command and returns the fault that applies to it, if any. An exhausted fault stays
// in the list so that ClearFaults can release the commands that hang on it.
func (s *Server) count(command string) *armed {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.commands[command]++
	for _, f := range s.faults {
		matches := f.Command == "" || f.Command == command
		isExhausted := f.Times < 0
		if !matches || isExhausted {
			continue
		}
		if f.Times > 0 {
			f.Times--
			if f.Times == 0 {
				f.Times = -1
			}
		}
		return f
	}
	return nil
}
