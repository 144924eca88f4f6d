// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestUsageTracker: users are counted by what happens to KeaReservations, and a change is announced once.
func TestUsageTracker(t *testing.T) {
	t.Parallel()
	u := NewUsageTracker()
	announced := map[string]int{}
	u.Listen(func(ref connection.Ref) { announced[ref.Name]++ })
	h := u.handler(things(nil))
	was := func(reason string, known bool, a, b, times int) {
		t.Helper()
		for name, want := range map[string]int{"a": a, "b": b} {
			if n, k := u.Count(refOf(name)); n != int64(want) || k != known {
				t.Errorf("%s\n%s has %d users, known %t; want %d, %t", reason, name, n, k, want, known)
			}
		}
		if got := announced["a"] + announced["b"]; got != times {
			t.Errorf("%s\n%d changes were announced, want %d", reason, got, times)
		}
		clear(announced)
	}
	h.OnAdd(userOf("a"), true)
	h.OnAdd(newThing(func(r *thing) { r.Name = "default" }), true)
	was("No change is announced before the initial count is complete.", false, 1, 0, 0)
	u.setCounted(things(nil))
	was("The users are announced when the initial count is complete.", true, 1, 0, 1)
	h.OnUpdate(userOf("a"), userOf("a", existed))
	h.OnUpdate(userOf("a", existed), userOf("a", existed, denied))
	was("An update that does not affect usage is not announced.", true, 1, 0, 0)
	h.OnUpdate(nil, userOf("a", denied))
	was("A resource that becomes NotAllowed before it is created stops being a user.", true, 0, 0, 1)
	h.OnUpdate(nil, userOf("a"))
	was("A resource that is allowed again becomes a user again.", true, 1, 0, 1)
	h.OnUpdate(nil, userOf("b"))
	was("A changed providerConfigRef is announced for both configurations.", true, 0, 1, 2)
	h.OnUpdate(nil, userOf("b", unprotected))
	was("A resource stops being a user when its finalizer is removed.", true, 0, 0, 1)
	h.OnUpdate(nil, userOf("b"))
	h.OnDelete(userOf("b", unprotected))
	was("A deleted resource stops being a user, regardless of its last observed state.", true, 0, 0, 2)
	h.OnAdd(userOf("a"), false)
	h.OnDelete(toolscache.DeletedFinalStateUnknown{Key: "ns/a", Obj: userOf("a", unprotected)})
	was("A resource stops being a user even if the watch missed its deletion.", true, 0, 0, 2)
	if len(u.configs) > 0 || len(u.counts) > 0 {
		t.Errorf("something is left: %v, %v", u.configs, u.counts)
	}
}

// TestKinds: the users of a provider configuration are known once those of every kind are that is served. Before that, one that is
// in use would lose its finalizer.
func TestKinds(t *testing.T) {
	t.Parallel()
	one, other := things(nil), things(nil)
	other.info.Name = "Other"
	for name, lacking := range map[string]bool{"Served": false, "Missing": true} {
		t.Run(name, func(t *testing.T) {
			u := NewUsageTracker()
			u.kinds, u.lacks = Kinds{one, other}, func(gate.CRD) bool { return lacking }
			u.setCounted(one)
			if _, known := u.Count(refOf("a")); known != lacking {
				t.Errorf("Count(...) after one of two kinds: known %t, want %t", known, lacking)
			}
			u.setCounted(other)
			if _, known := u.Count(refOf("a")); !known {
				t.Error("Count(...) after both kinds: not known")
			}
		})
	}
}

// TestWatchAgain: what was counted by a watch that did not come about, and went unseen after that, is
// not counted for ever.
func TestWatchAgain(t *testing.T) {
	t.Parallel()
	u := NewUsageTracker()
	u.handler(things(nil)).OnAdd(userOf("a"), true)
	if err := u.watch(t.Context(), testenv.Informers(), things(nil)); err != nil {
		t.Fatal(err)
	}
	if n, known := u.Count(refOf("a")); n != 0 || !known {
		t.Errorf("Count(...): %d, known %t", n, known)
	}
}

// TestWatchOnce: where a later step of the start has failed, the users that are known stay known. With none, the credentials of a
// lost Secret would be dropped.
func TestWatchOnce(t *testing.T) {
	t.Parallel()
	u := NewUsageTracker()
	count := u.Register(things(nil))
	lost := false
	u.Listen(func(ref connection.Ref) {
		n, _ := u.Count(ref)
		lost = lost || ref == refOf("a") && n < 2
	})
	for range 2 {
		if err := count(t.Context(), testenv.Informers(userOf("a"), userOf("a", func(r *thing) { r.Name = "b" }))); err != nil {
			t.Fatal(err)
		}
	}
	if n, known := u.Count(refOf("a")); n != 2 || !known || lost {
		t.Errorf("Count(...): %d, known %t; fewer in between: %t", n, known, lost)
	}
}

// TestBegin: a configuration that is being deleted gets no new users, also if a cache does not know
// yet that it is.
func TestBegin(t *testing.T) {
	t.Parallel()
	const message = `cannot use ClusterProviderConfig "a" because it is being deleted: recreate it after the deletion, or set spec.providerConfigRef to another configuration`
	u := NewUsageTracker()
	pc := &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "a", UID: "1"}}
	end, err := u.Begin(refOf("a"), pc)
	if err != nil {
		t.Fatal(err)
	}
	if u.Close(refOf("b"), "2") || !u.Close(refOf("a"), "1") {
		t.Error("Close(...) does not see the reconcile that makes a user")
	}
	end()
	if u.Close(refOf("a"), "1") {
		t.Error("Close(...) sees a reconcile that has ended")
	}
	if _, err := u.Begin(refOf("a"), pc); err == nil || err.Error() != message {
		t.Errorf("Begin(...): %v", err)
	}
	if _, err := u.Begin(refOf("c"), &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: new(metav1.Now())}}); err == nil {
		t.Errorf("Begin(...) of one that is known to be deleted: %v", err)
	}
	pc.UID = "3"
	if _, err := u.Begin(refOf("a"), pc); err != nil {
		t.Errorf("Begin(...) of another one of the name: %v", err)
	}
	u.Forget(refOf("a"))
	u.Forget(refOf("b"))
	if len(u.closed) > 0 {
		t.Errorf("%d are not forgotten", len(u.closed))
	}
}

func unprotected(r *thing) { r.Finalizers = nil }

// userOf is a resource that uses a ClusterProviderConfig, unless it is changed.
func userOf(config string, changes ...func(*thing)) *thing {
	r := newThing(protected)
	r.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: config}
	for _, change := range changes {
		change(r)
	}
	return r
}

func refOf(name string) connection.Ref {
	return connection.Ref{Kind: v1alpha1.ClusterProviderConfigKind, Name: name}
}

// TestIsNew: which resources keep a provider configuration, and which are refused by one that is being deleted.
func TestIsNew(t *testing.T) {
	cases := map[string]struct {
		reason        string
		it            *thing
		counts, isNew bool
	}{
		"Waits":          {reason: "A resource with the finalizer is a user, and is new until its creation starts.", it: userOf("a"), counts: true, isNew: true},
		"Reserved":       {reason: "A resource that was created in Kea is an existing user.", it: userOf("a", existed), counts: true},
		"Creating":       {reason: "A resource whose creation has started is an existing user.", it: userOf("a", begun), counts: true},
		"NoFinalizer":    {reason: "A resource without the finalizer is not a user.", it: userOf("a", unprotected), isNew: true},
		"FinalizerTaken": {reason: "A resource whose finalizer was removed is not a user, even if it was created in Kea.", it: userOf("a", existed, unprotected), isNew: true},
		"NotAllowed":     {reason: "A resource that is NotAllowed and was never created is not a user.", it: userOf("a", denied), isNew: true},
		"Revoked":        {reason: "A resource that is NotAllowed is still a user if it was created in Kea.", it: userOf("a", denied, existed), counts: true},
		"Forged":         {reason: "The external-create-pending annotation does not make a NotAllowed resource a user, because a tenant can set it.", it: userOf("a", denied, begun), isNew: true},
	}
	k := things(nil)
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := isUser(k, tc.it); got != tc.counts {
				t.Errorf("%s\nisUser(...): %t", tc.reason, got)
			}
			if got := isNew(k, tc.it); got != tc.isNew {
				t.Errorf("%s\nisNew(...): %t", tc.reason, got)
			}
		})
	}
}

// TestInUseAsksSeldom: while users are known, the API server is not asked for them at each change.
func TestInUseAsksSeldom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		u := NewUsageTracker()
		count := u.Register(things(nil))
		if err := count(t.Context(), testenv.Informers(userOf("a"), userOf("a", func(r *thing) { r.Name = "b" }))); err != nil {
			t.Fatal(err)
		}
		s := runtime.NewScheme()
		if err := v1alpha1.AddToScheme(s); err != nil {
			t.Fatal(err)
		}
		lists := 0
		kube := fake.NewClientBuilder().WithScheme(s).WithInterceptorFuncs(interceptor.Funcs{List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			lists++
			return nil
		}}).Build()
		check := func(reason string, want int) {
			t.Helper()
			if _, err := u.InUse(t.Context(), kube, refOf("a"), config(closing)); err != nil || lists != want {
				t.Errorf("%s\nthe API server was asked %d times, want %d: %v", reason, lists, want, err)
			}
		}
		gone := func(name string) {
			u.set(user{"KeaReservation", types.NamespacedName{Namespace: "ns", Name: name}}, connection.Ref{})
		}
		check("The first check lists the users from the API server.", 1)
		gone("a")
		check("The users are not listed again when one user is deleted and others remain.", 1)
		time.Sleep(listInterval)
		check("The users are listed again after listInterval.", 2)
		gone("b")
		check("The users are listed again immediately when the last user is deleted.", 3)
	})
}

// TestInUseKinds: the kinds of the users are told apart, and one that cannot be listed does not hide the users of another one.
func TestInUseKinds(t *testing.T) {
	t.Parallel()
	forbidden := kerrors.NewForbidden(v1alpha1.KeaSubnetGroupResource, "", nil)
	s := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(s); err != nil {
		t.Fatal(err)
	}
	isEmpty := false
	kube := fake.NewClientBuilder().WithScheme(s).WithInterceptorFuncs(interceptor.Funcs{List: func(_ context.Context, _ client.WithWatch, l client.ObjectList, _ ...client.ListOption) error {
		if _, other := l.(*v1alpha1.KeaSubnetList); other {
			return forbidden
		}
		if isEmpty {
			return nil
		}
		l.(*v1alpha1.KeaReservationList).Items = []v1alpha1.KeaReservation{*userOf("a")}
		return nil
	}}).Build()
	one, other := things(nil), things(nil)
	other.info.Name, other.info.NewList = "KeaSubnet", func() client.ObjectList { return &v1alpha1.KeaSubnetList{} }
	u := NewUsageTracker()
	u.kinds = Kinds{other, one}
	by, err := u.InUse(t.Context(), kube, refOf("a"), config(closing))
	if diff := cmp.Diff([]KindCount{{Kind: one.info.Name}}, by); diff != "" || err != nil {
		t.Errorf("InUse(...) before users are known: %v; -want, +got:\n%s", err, diff)
	}
	u.handler(one).OnAdd(userOf("a"), true)
	u.handler(other).OnAdd(userOf("a"), true)
	u.setCounted(one)
	u.setCounted(other)
	by, err = u.InUse(t.Context(), kube, refOf("a"), config(closing))
	if diff := cmp.Diff([]KindCount{{one.info.Name, 1}, {"KeaSubnet", 1}}, by); diff != "" || err != nil {
		t.Errorf("InUse(...): %v; -want, +got:\n%s", err, diff)
	}
	isEmpty = true
	u = NewUsageTracker()
	u.kinds = Kinds{other, one}
	if by, err := u.InUse(t.Context(), kube, refOf("a"), config(closing)); len(by) > 0 || !kerrors.IsForbidden(err) {
		t.Errorf("InUse(...) without other users: %v, %v", by, err)
	}
}
