// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A HandOver leaves the object of a deleted resource to its successor. See Rivals.HasSuccessor.
type HandOver struct {
	Rivals Rivals
	Scope  Scope
	// IsMissing reports whether Kea lacks the object, which only the deleted resource can restore.
	IsMissing func(context.Context) (bool, error)
	Restore   func(context.Context) error
}

// Remains is the result of Observe: it reports whether Run has work to do or an error to report.
func (h HandOver) Remains(ctx context.Context) (bool, error) {
	if missing, err := h.IsMissing(ctx); missing || err != nil {
		return true, nil
	}
	wait := h.awaitFinalizer()
	return wait != nil, WaitQuietly(h.Rivals.Self, wait)
}

// Run restores the object if it is missing, and returns nil once the successor has taken it over. abandoned
// reports that the hand-over has failed and the resource has the abandon annotation. The caller then deletes
// the object instead.
func (h HandOver) Run(ctx context.Context) (abandoned bool, _ error) {
	missing, err := h.IsMissing(ctx)
	switch info := h.Rivals.Kind.Info(); {
	case err != nil:
		err = fmt.Errorf("cannot check that the %s exists for the %s that replaces this one: %w", info.Object, info.Name, err)
	case missing:
		err = h.Restore(ctx)
	}
	if err == nil {
		err = h.awaitFinalizer()
	}
	abandoned = err != nil && len(Abandoned(h.Rivals.Self)) > 0
	return abandoned, err
}

// awaitFinalizer returns an error while the resource must wait for its successor to get the provider's
// finalizer. Without the finalizer, a deleted successor disappears before it can delete the
// inherited object, which then stays in Kea. The abandon annotation ends the wait.
func (h HandOver) awaitFinalizer() error {
	successors := h.Rivals.successors(h.Scope)
	if len(successors) == 0 {
		return nil
	}
	first := slices.MinFunc(successors, func(a, b Resource) int { return strings.Compare(a.GetName(), b.GetName()) })
	if run := h.Scope.Servers.DryRun; run != nil {
		run.Write.Successor = Name(first)
		return nil // A dry run adds no finalizers.
	}
	hasFinalizer := func(other Resource) bool { return meta.FinalizerExists(other, managed.FinalizerName) }
	if slices.ContainsFunc(successors, hasFinalizer) || len(Abandoned(h.Rivals.Self)) > 0 {
		return nil
	}
	return fmt.Errorf("cannot finish the deletion until %s, which replaces this resource, has been reconciled: check the Synced condition of that resource", Name(first))
}

// quietWait is how long a deletion waits for a successor without reporting it. The successor is
// normally ready within a second.
const quietWait = 10 * time.Second

// WaitQuietly returns the error for Observe while a deleted resource waits for its successor. At
// first that is a conflict, which the runtime retries without an event or a status write. Later it
// is nil, so that Delete runs and reports the reason.
func WaitQuietly(r Resource, reason error) error {
	if reason == nil || time.Since(r.GetDeletionTimestamp().Time) >= quietWait {
		return nil
	}
	return kerrors.NewConflict(schema.GroupResource{}, r.GetName(), reason)
}
