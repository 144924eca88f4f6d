// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kube/cached"
)

// TestReconcileBehind checks that a reconcile never starts from a version of a NetworkConfiguration
// that is older than the controller's last write.
func TestReconcileBehind(t *testing.T) { synctest.Test(t, testReconcileBehind) }

func testReconcileBehind(t *testing.T) {
	t.Helper()
	vm := Machine("vm", nil)
	scheme := newScheme(t)
	vitistack.AddNetworkNamespaces(scheme, vitistack.GroupVersion.Version)
	kube := fake.NewClientBuilder().WithScheme(scheme).WithObjects(vm).Build()
	// Assign it to another shard, so that the reconcile stops early.
	r := &reconciler{
		vitistack: kube,
		kube:      kube,
		shard:     shardOf(t, "shard=other"),
		written:   cached.NewWrites(),
		events:    network.NewRecorder(vitistack.NetworkConfigurationKind, nil, logging.NewNopLogger()),
		log:       logging.NewNopLogger(),
	}
	request := reconcile.Request{NamespacedName: client.ObjectKeyFromObject(vm)}
	old := vm.DeepCopy()
	later := vm.DeepCopy()
	later.ResourceVersion = "1000"

	r.written.Add(later, nil)
	got, err := r.Reconcile(t.Context(), request)
	if again := got.Requeue; err != nil || !again || !r.written.NewerThan(vm) { //nolint:staticcheck // As in Reconcile.
		t.Errorf("The cache gets the write later: others have their turn.\nReconcile(...): %+v, %v", got, err)
	}
	time.AfterFunc(20*time.Millisecond, func() {
		vm.Labels = map[string]string{"a": "b"}
		if err := kube.Update(t.Context(), vm); err != nil {
			t.Error(err)
		}
	})
	if got, err := r.Reconcile(t.Context(), request); err != nil || got != (reconcile.Result{}) || r.written.NewerThan(old) {
		t.Errorf("The cache gets the write in a moment, and another process goes on from there.\nReconcile(...): %+v, %v", got, err)
	}
	later.ResourceVersion = "2000"
	r.written.Add(later, nil)
	time.AfterFunc(20*time.Millisecond, func() {
		if err := kube.Delete(t.Context(), vm); err != nil {
			t.Error(err)
		}
	})
	if got, err := r.Reconcile(t.Context(), request); err != nil || got != (reconcile.Result{}) || r.written.NewerThan(old) {
		t.Errorf("It is gone in a moment.\nReconcile(...): %+v, %v", got, err)
	}
}

// TestWriteStatus checks when the status is written and when the write is skipped.
func TestWriteStatus(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason string
		// phase is the phase to report. The stored phase is PhaseReady.
		phase string
		// failed is the error of the last write.
		failed error
		// changed means that another client has written the object since it was read.
		changed  bool
		writes   int
		conflict bool
	}{
		"Same":      {reason: "An unchanged status is not written.", phase: vitistack.PhaseReady},
		"Different": {reason: "A changed status is written.", phase: vitistack.PhaseReconciling, writes: 1},
		"SameButFailed": {
			reason: "An unchanged status is written after a failed write, because that write may have been applied.",
			phase:  vitistack.PhaseReady,
			failed: errors.New("timeout"),
			writes: 1,
		},
		"FailedAndWas": {
			reason:   "The write after a failed write returns a conflict if the object has changed since it was read.",
			phase:    vitistack.PhaseReady,
			failed:   errors.New("timeout"),
			changed:  true,
			writes:   1,
			conflict: true,
		},
		"Changed": {
			reason:   "A write by another client is not overwritten.",
			phase:    vitistack.PhaseReconciling,
			changed:  true,
			writes:   1,
			conflict: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			vm := Machine("vm", nil)
			vm.Status.Phase = vitistack.PhaseReady
			writes := 0
			kube := fake.NewClientBuilder().WithScheme(newScheme(t)).WithObjects(vm).WithStatusSubresource(vm).WithInterceptorFuncs(interceptor.Funcs{
				SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
					writes++
					return c.SubResource(sub).Patch(ctx, o, p, opts...)
				},
			}).Build()
			r := &reconciler{kube: kube, written: cached.NewWrites()}
			read := &vitistack.NetworkConfiguration{}
			now := vm.DeepCopy()
			if err := kube.Get(t.Context(), client.ObjectKeyFromObject(vm), read); err != nil {
				t.Fatal(err)
			}
			if tc.failed != nil {
				r.written.Add(read, tc.failed)
			}
			if tc.changed {
				now.ResourceVersion = read.ResourceVersion
				now.Labels = map[string]string{"a": "b"}
				if err := kube.Update(t.Context(), now); err != nil {
					t.Fatal(err)
				}
			}
			status := *read.Status.DeepCopy()
			status.Phase = tc.phase
			err := r.writeStatus(t.Context(), read, status)
			if kerrors.IsConflict(err) != tc.conflict || (err != nil) != tc.conflict || writes != tc.writes {
				t.Errorf("%s\nwriteStatus(...): %d writes, %v", tc.reason, writes, err)
			}
			if wrote := writes > 0 && err == nil; r.written.NewerThan(read) != wrote {
				t.Errorf("%s\nNewerThan(what was read): %t, want %t", tc.reason, !wrote, wrote)
			}
		})
	}
}
