// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// reconcileState is shared by the adapters during one run of the managed reconciler.
type reconcileState struct {
	// stored is the latest known version of the resource in the API server. It can belong to the
	// cache and must not be modified.
	stored Resource
	// err is the error of the initializer, the connector or the external client. The runtime reports
	// these errors in the status and does not return them.
	err error
	// createdReady is the Ready condition that Create read back, or nil if it is inconclusive.
	createdReady *xpv2.Condition
	// inSync is set when Observe succeeded and found nothing to write to Kea.
	inSync bool
	// rerun requests a second run, because the first run finished its work in Kea.
	rerun bool
	// deleted is set when Delete has succeeded. The second run inherits it.
	deleted bool
	// statusStored is set when the API server is known to have the status of this run.
	statusStored bool
	// finalized is set when the finalizer has been removed.
	finalized bool
}

type stateKey struct{}

func withState(ctx context.Context, s *reconcileState) context.Context {
	return context.WithValue(ctx, stateKey{}, s)
}

// stateFrom returns the state that the scheduler added to the context.
func stateFrom(ctx context.Context) *reconcileState { return ctx.Value(stateKey{}).(*reconcileState) }

// track records err and returns it.
func (s *reconcileState) track(err error) error {
	s.err = err
	return err
}
