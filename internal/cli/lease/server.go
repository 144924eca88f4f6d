// SPDX-License-Identifier: Apache-2.0

package lease

import (
	"context"
	"errors"

	"github.com/vitistack/provider-kea/internal/kea"
)

// ErrIncomplete means that a server or a lease has failed. The Printer has reported each failure.
var ErrIncomplete = errors.New("the command is incomplete: correct the errors above, and run the same command again")

// A Server is a kea-dhcp4 or a kea-dhcp6.
type Server struct {
	Name   string
	Family kea.Family
	Client *kea.Client
	// Err is why the server's settings are unusable. Client is nil if Err is set.
	Err error
}

// probe detects a URL of the other daemon, which would answer as if it had no leases.
func (s Server) probe(ctx context.Context) error {
	if s.Err != nil {
		return s.Err
	}
	_, err := s.Client.Probe(ctx)
	return err
}

// affectsOneLease reports whether the server may still accept the commands for other leases after an error.
func affectsOneLease(err error) bool {
	if errors.Is(err, kea.ErrNoLeaseManager) {
		return false
	}
	_, isRejected := errors.AsType[*kea.RejectedError](err)
	return isRejected || errors.Is(err, kea.ErrLeaseChanged)
}

// A Run is one execution of the command.
type Run struct {
	Servers []Server
	// DryRun prints the changes without making them.
	DryRun  bool
	Printer *Printer
}

// finish returns the outcome of the command.
func (r Run) finish(ctx context.Context) error {
	if err := r.Printer.result(); err != nil {
		return err
	}
	r.printUnselectedPartners(ctx)
	return r.Printer.result()
}
