// SPDX-License-Identifier: Apache-2.0

package lease

import (
	"context"

	"github.com/vitistack/provider-kea/internal/kea"
)

type action string

const (
	actionDelete action = "delete"
	actionMove   action = "move"
)

// A step is a change of one lease.
type step struct {
	action action
	lease  kea.Lease
	// subnetID is the destination of a move.
	subnetID uint32
	// reason explains a change that the user has not named.
	reason string
}

// apply makes and prints a change.
func (r Run) apply(ctx context.Context, s Server, st step) error {
	if r.DryRun {
		r.Printer.step(s, "would "+string(st.action), st)
		return nil
	}
	if err := st.send(ctx, s.Client); err != nil {
		return err
	}
	r.Printer.step(s, pastTense[st.action], st)
	return nil
}

var pastTense = map[action]string{actionDelete: "deleted", actionMove: "moved"}

func (st step) send(ctx context.Context, c *kea.Client) error {
	if st.action == actionMove {
		return c.MoveLease(ctx, st.lease, st.subnetID)
	}
	return c.DeleteLease(ctx, st.lease)
}
