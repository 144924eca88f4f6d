// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"context"
	"reflect"
	"strconv"
	"sync/atomic"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

const namespace = "ns"

var scheme = runtime.NewScheme()

func init() { utilruntime.Must(v1alpha1.AddToScheme(scheme)) }

// apiServer stores the resources of one kind, and implements the methods of a client that the reconciler
// calls. Unlike controller-runtime's fake client, it increments generations, on which a resource's past
// depends. test/apifaults covers the faults of an API server.
type apiServer struct {
	client.Client

	store   toolscache.Store
	version int
	// watch is called after each write. before is nil for a new resource, and now for a deleted one.
	watch func(before, now lifecycle.Resource)
	// killed is set from the moment a fault kills the provider until the provider starts again.
	killed atomic.Bool
}

// get returns a stored resource, which must not be modified, or nil.
func (a *apiServer) get(name string) lifecycle.Resource {
	stored, _, _ := a.store.GetByKey(namespace + "/" + name)
	r, _ := stored.(lifecycle.Resource)
	return r
}

// put stores a resource, or deletes it if it is terminating and has no finalizer.
func (a *apiServer) put(r lifecycle.Resource) {
	before := a.get(r.GetName())
	if before == nil || meta.WasDeleted(before) != meta.WasDeleted(r) || !reflect.DeepEqual(field(before, "Spec").Interface(), field(r, "Spec").Interface()) {
		r.SetGeneration(r.GetGeneration() + 1)
	}
	a.version++
	r.SetResourceVersion(strconv.Itoa(a.version))
	if meta.WasDeleted(r) && len(r.GetFinalizers()) == 0 {
		utilruntime.Must(a.store.Delete(r))
		a.watch(before, nil)
		return
	}
	utilruntime.Must(a.store.Update(deepCopy(r)))
	a.watch(before, r)
}

// write stores a resource for the provider. The named fields keep their stored values.
func (a *apiServer) write(o client.Object, keep ...string) error {
	stored := a.get(o.GetName())
	switch {
	case a.killed.Load():
		return context.Canceled
	case stored == nil:
		return kerrors.NewNotFound(schema.GroupResource{}, o.GetName())
	}
	stored = deepCopy(stored)
	for _, name := range keep {
		field(o, name).Set(field(stored, name))
	}
	a.put(o.(lifecycle.Resource))
	return nil
}

func (a *apiServer) Scheme() *runtime.Scheme { return scheme }

func (a *apiServer) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if _, isConfig := into.(*v1alpha1.ClusterProviderConfig); isConfig {
		into.SetUID("config")
		return nil
	}
	stored := a.get(key.Name)
	if stored == nil {
		return kerrors.NewNotFound(schema.GroupResource{}, key.Name)
	}
	reflect.ValueOf(into).Elem().Set(reflect.ValueOf(deepCopy(stored)).Elem())
	return nil
}

// Patch stores the whole object, because no other client writes during a reconcile.
func (a *apiServer) Patch(_ context.Context, o client.Object, _ client.Patch, _ ...client.PatchOption) error {
	return a.write(o, "Status")
}

func (a *apiServer) Status() client.SubResourceWriter { return statusWriter{api: a} }

type statusWriter struct {
	client.SubResourceWriter

	api *apiServer
}

func (w statusWriter) Update(_ context.Context, o client.Object, _ ...client.SubResourceUpdateOption) error {
	return w.api.write(o, "ObjectMeta", "Spec")
}

func field(o client.Object, name string) reflect.Value {
	return reflect.ValueOf(o).Elem().FieldByName(name)
}

func deepCopy(r lifecycle.Resource) lifecycle.Resource {
	return r.DeepCopyObject().(lifecycle.Resource)
}
