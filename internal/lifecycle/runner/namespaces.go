// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/kube/gate"
)

// Namespaces provides the labels of namespaces from a metadata cache. Only spec.access needs the
// labels, so the provider also runs without permission to list namespaces. Its methods are safe for
// concurrent use.
type Namespaces struct {
	cache cache.Cache
	// reader reads from the API server.
	reader client.Reader

	filling sync.Mutex // is held while the cache is filled
	filled  atomic.Bool

	mu sync.Mutex // guards listeners
	// listeners are called with each namespace whose labels change, or whose deletion starts. They must not block.
	listeners []func(namespace string)
}

// NewNamespaces returns a Namespaces, which is filled once the provider may list namespaces.
func NewNamespaces(mgr ctrl.Manager, g *gate.Gate) *Namespaces {
	n := &Namespaces{cache: mgr.GetCache(), reader: mgr.GetAPIReader()}
	g.AddOnce(gate.Part{
		Name: "labels of namespaces",
		Need: gate.ToWatchNamespaces,
		Run:  func(ctx context.Context, _ gate.CRDs) error { return n.fill(ctx) },
	})
	return n
}

// fillIfAllowed fills the cache before the first reconcile if the provider may list namespaces.
// Otherwise the gate fills the cache when the permission is granted.
func (n *Namespaces) fillIfAllowed(ctx context.Context) error {
	l := &metav1.PartialObjectMetadataList{}
	l.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("NamespaceList"))
	err := n.reader.List(ctx, l, client.Limit(1))
	if kerrors.IsForbidden(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot list namespaces: %w", err)
	}
	return n.fill(ctx)
}

// fill fills the cache unless it is already filled. It blocks for up to cached.SyncLimit, and may be
// called again after an error.
func (n *Namespaces) fill(ctx context.Context) error {
	n.filling.Lock()
	defer n.filling.Unlock()
	if n.filled.Load() {
		return nil
	}
	informer, err := cached.Fill(ctx, n.cache, namespaceMetadata())
	if err != nil {
		return fmt.Errorf("cannot fill the cache of namespaces: %w", err)
	}
	n.filled.Store(true)
	// Announce every namespace once, because resources may have been reconciled before the labels
	// were known.
	_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc: n.announce,
		UpdateFunc: func(before, now any) {
			oldNamespace, oldOK := before.(client.Object)
			newNamespace, newOK := now.(client.Object)
			if !oldOK || !newOK {
				return
			}
			labelsChanged := !maps.Equal(newNamespace.GetLabels(), oldNamespace.GetLabels())
			deletionStarted := meta.WasDeleted(newNamespace) && !meta.WasDeleted(oldNamespace)
			if labelsChanged || deletionStarted {
				n.announce(now)
			}
		},
	})
	if err != nil {
		return fmt.Errorf("cannot watch namespaces: %w", err)
	}
	return nil
}

func namespaceMetadata() *metav1.PartialObjectMetadata {
	o := &metav1.PartialObjectMetadata{}
	o.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Namespace"))
	return o
}

func (n *Namespaces) listen(changed func(namespace string)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners = append(n.listeners, changed)
}

func (n *Namespaces) announce(o any) {
	n.mu.Lock()
	listeners := slices.Clone(n.listeners)
	n.mu.Unlock()
	if ns, ok := o.(client.Object); ok {
		for _, changed := range listeners {
			changed(ns.GetName())
		}
	}
}

// labelsOf returns the labels of a namespace, or an error if they are not known yet. The namespace
// is announced when they become known.
func (n *Namespaces) labelsOf(ctx context.Context, name string) (map[string]string, error) {
	if !n.filled.Load() {
		return nil, fmt.Errorf("cannot list and watch namespaces, whose labels spec.access of the provider configuration names: %s", gate.ApplyClusterRole)
	}
	o := namespaceMetadata()
	err := n.cache.Get(ctx, types.NamespacedName{Name: name}, o)
	if kerrors.IsNotFound(err) {
		return nil, fmt.Errorf("cannot determine the rights of namespace %s: its labels are not known yet", name)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot get the labels of namespace %s: %w", name, err)
	}
	return o.GetLabels(), nil
}

// isDeleted reports whether a namespace is known to be terminating. n may be nil.
func (n *Namespaces) isDeleted(ctx context.Context, name string) bool {
	if n == nil || !n.filled.Load() {
		return false
	}
	o := namespaceMetadata()
	err := n.cache.Get(ctx, types.NamespacedName{Name: name}, o)
	return err == nil && o.GetDeletionTimestamp() != nil
}
