// SPDX-License-Identifier: Apache-2.0

// Package lifecycletest runs the reconciler of a kind without Kubernetes.
package lifecycletest

import (
	"context"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/runner"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// Namespace is the namespace of all resources.
const Namespace = "ns"

var scheme = runtime.NewScheme()

func init() { utilruntime.Must(v1alpha1.AddToScheme(scheme)) }

// APIServer stores the resources of one kind, and implements the methods of a client that the reconciler
// calls. Unlike controller-runtime's fake client, it increments generations, on which a resource's past
// depends. test/apifaults covers the faults of an API server.
type APIServer struct {
	client.Client

	// Lister finds the stored resources.
	Lister *runner.Lister
	// Watch is called after each write, unless it is nil. before is nil for a new resource, and now is nil
	// for a deleted resource.
	Watch func(before, now lifecycle.Resource)
	// RefusesWrites makes the reconciler's writes fail, as if the provider had been killed.
	RefusesWrites atomic.Bool

	kind    lifecycle.Kind
	store   toolscache.Store
	version int
}

// NewAPIServer returns an API server without resources.
func NewAPIServer(t testing.TB, kind lifecycle.Kind) *APIServer {
	t.Helper()
	informers := testenv.Informers()
	informer, err := informers.GetInformer(t.Context(), kind.Info().New())
	if err != nil {
		t.Fatal(err)
	}
	lister := runner.NewLister(informers, kind)
	if err := lister.Fill(t.Context()); err != nil {
		t.Fatal(err)
	}
	return &APIServer{Lister: lister, kind: kind, store: informer.(toolscache.SharedInformer).GetStore()}
}

// NewReconciler returns the provider's reconciler for the stored resources.
func (a *APIServer) NewReconciler(kind lifecycle.ControllerKind, families connection.Families, recorder event.Recorder) reconcile.Reconciler {
	options := runner.Options{
		Logger:             logging.NewNopLogger(),
		Poll:               time.Hour,
		ManagementPolicies: true,
		Metrics:            runner.NewMetrics(),
		Families:           families,
		Usage:              unlimitedUsage{},
	}
	return runner.NewReconciler(a, options, a.Lister, kind, recorder)
}

// unlimitedUsage lets every resource use its provider configuration.
type unlimitedUsage struct{ runner.Usage }

// Begin implements runner.Usage.
func (unlimitedUsage) Begin(connection.Ref, resource.ProviderConfig) (end func(), err error) {
	return func() {}, nil
}

// NewResource returns a resource with the API server's defaults. It does not store the resource.
func (a *APIServer) NewResource(name string) lifecycle.Resource {
	r := a.kind.Info().New()
	r.SetNamespace(Namespace)
	r.SetName(name)
	r.SetUID(types.UID(strconv.Itoa(a.version)))
	r.SetCreationTimestamp(metav1.Now().Rfc3339Copy())
	r.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionAll})
	r.SetProviderConfigReference(&xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: "default"})
	return r
}

// Names returns the sorted names of the stored resources.
func (a *APIServer) Names() []string {
	var names []string
	for _, key := range a.store.ListKeys() {
		names = append(names, strings.TrimPrefix(key, Namespace+"/"))
	}
	slices.Sort(names)
	return names
}

// Stored returns a stored resource, which must not be modified, or nil.
func (a *APIServer) Stored(name string) lifecycle.Resource {
	stored, _, _ := a.store.GetByKey(Namespace + "/" + name)
	r, _ := stored.(lifecycle.Resource)
	return r
}

// Store stores a resource, or deletes it if it is terminating and has no finalizer.
func (a *APIServer) Store(r lifecycle.Resource) {
	before := a.Stored(r.GetName())
	if startsGeneration(before, r) {
		r.SetGeneration(r.GetGeneration() + 1)
	}
	a.version++
	r.SetResourceVersion(strconv.Itoa(a.version))
	if meta.WasDeleted(r) && len(r.GetFinalizers()) == 0 {
		utilruntime.Must(a.store.Delete(r))
		r = nil
	} else {
		utilruntime.Must(a.store.Update(r.DeepCopyObject()))
	}
	if a.Watch != nil {
		a.Watch(before, r)
	}
}

// startsGeneration reports whether a write creates a resource, starts its deletion or changes its spec.
func startsGeneration(before, now lifecycle.Resource) bool {
	if before == nil || meta.WasDeleted(before) != meta.WasDeleted(now) {
		return true
	}
	return !reflect.DeepEqual(field(before, "Spec").Interface(), field(now, "Spec").Interface())
}

// write stores a resource for the reconciler. The named fields keep their stored values.
func (a *APIServer) write(o client.Object, keep ...string) error {
	if a.RefusesWrites.Load() {
		return context.Canceled
	}
	stored := a.Stored(o.GetName())
	if stored == nil {
		return kerrors.NewNotFound(schema.GroupResource{}, o.GetName())
	}
	copied := stored.DeepCopyObject()
	for _, name := range keep {
		field(o, name).Set(field(copied, name))
	}
	a.Store(o.(lifecycle.Resource))
	return nil
}

// Scheme implements client.Client.
func (a *APIServer) Scheme() *runtime.Scheme { return scheme }

// Get implements client.Client. Every ClusterProviderConfig exists, with an empty spec.
func (a *APIServer) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if _, isConfig := into.(*v1alpha1.ClusterProviderConfig); isConfig {
		into.SetUID("config")
		return nil
	}
	stored := a.Stored(key.Name)
	if stored == nil {
		return kerrors.NewNotFound(schema.GroupResource{}, key.Name)
	}
	reflect.ValueOf(into).Elem().Set(reflect.ValueOf(stored.DeepCopyObject()).Elem())
	return nil
}

// Patch implements client.Client. It stores the whole object, because no other client writes during a reconcile.
func (a *APIServer) Patch(_ context.Context, o client.Object, _ client.Patch, _ ...client.PatchOption) error {
	return a.write(o, "Status")
}

// Status implements client.Client.
func (a *APIServer) Status() client.SubResourceWriter { return statusWriter{api: a} }

type statusWriter struct {
	client.SubResourceWriter

	api *APIServer
}

// Update implements client.SubResourceWriter.
func (w statusWriter) Update(_ context.Context, o client.Object, _ ...client.SubResourceUpdateOption) error {
	return w.api.write(o, "ObjectMeta", "Spec")
}

func field(o runtime.Object, name string) reflect.Value {
	return reflect.ValueOf(o).Elem().FieldByName(name)
}
