// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"context"

	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Informers returns informers of one kind whose cache contains objects. No API server is needed.
func Informers(objects ...client.Object) cache.Informers {
	indexers := toolscache.Indexers{toolscache.NamespaceIndex: toolscache.MetaNamespaceIndexFunc}
	i := informer{toolscache.NewSharedIndexInformer(nil, nil, 0, indexers)}
	for _, o := range objects {
		_ = i.GetStore().Add(o) // It fails only without a name.
	}
	return informers{of: i}
}

type informers struct {
	cache.Informers

	of informer
}

// GetInformer implements cache.Informers.
func (i informers) GetInformer(context.Context, client.Object, ...cache.InformerGetOption) (cache.Informer, error) {
	return i.of, nil
}

// informer passes all objects to a handler synchronously when it is added.
type informer struct{ toolscache.SharedIndexInformer }

// AddEventHandler implements cache.Informer.
func (i informer) AddEventHandler(h toolscache.ResourceEventHandler) (toolscache.ResourceEventHandlerRegistration, error) {
	for _, o := range i.GetStore().List() {
		h.OnAdd(o, true)
	}
	return syncedRegistration{}, nil
}

// syncedRegistration is the registration of a handler that has already received all objects.
type syncedRegistration struct {
	toolscache.ResourceEventHandlerRegistration
}

// HasSynced implements cache.ResourceEventHandlerRegistration.
func (syncedRegistration) HasSynced() bool { return true }
