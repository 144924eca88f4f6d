// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/kube/cached"
)

// interrupted is a reader whose requests fail with their context's error.
type interrupted struct{ client.Reader }

func (interrupted) Get(ctx context.Context, _ client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
	return context.Cause(ctx)
}

// TestEnded checks that a reconcile that is interrupted by shutdown returns no error to log.
func TestEnded(t *testing.T) {
	ctx, end := context.WithCancel(t.Context())
	end()
	r := &reconciler{vitistack: interrupted{}, written: cached.NewWrites()}
	if _, err := r.Reconcile(ctx, reconcile.Request{}); err != nil {
		t.Errorf("Reconcile(...): %v", err)
	}
}
