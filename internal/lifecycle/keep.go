// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"fmt"
)

// A Keeper is an external client whose deleted resource can wait for its owner. See Scope.Unconfirmed.
type Keeper interface {
	// Keep runs a [Keep]. It deletes nothing from Kea, so it is safe without the management policy Delete.
	Keep(context.Context) error
}

// A Keep keeps the object of a deleted resource in Kea while the resource waits for its owner.
type Keep struct {
	HandOver HandOver
	// HasSuccessor means that another resource inherits the object.
	HasSuccessor bool
	// Managed means that the resource has created or adopted its object.
	Managed bool
	// NeedsRestore reports whether a server has lost the object, or has loaded an older form from its file. An object
	// with another owner's marker needs no restore, or two deleted resources would take it from each other.
	NeedsRestore func(context.Context) (bool, error)
}

// Run restores the object if necessary, and returns why the resource stays. It returns nil once the wait has ended, or a
// successor has taken the object over.
func (k Keep) Run(ctx context.Context) error {
	h := k.HandOver
	if h.Scope.Unconfirmed == nil {
		return nil
	}
	if k.HasSuccessor {
		// An abandoned hand-over does not end the wait.
		if abandoned, err := h.Run(ctx); !abandoned {
			return err
		}
	}
	if !k.Managed || !AllowsRestore(h.Rivals.Self) {
		return h.Scope.Unconfirmed
	}
	object := h.Rivals.Kind.Info().Object
	needed, err := k.NeedsRestore(ctx)
	if err != nil {
		return fmt.Errorf("cannot check that Kea still has the %s: %w", object, err)
	}
	if needed {
		if err := h.Restore(ctx); err != nil {
			return fmt.Errorf("cannot restore the %s: %w", object, err)
		}
	}
	return h.Scope.Unconfirmed
}
