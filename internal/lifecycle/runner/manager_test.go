// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/go-logr/logr"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlconfig "sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// runningManager is a manager that has already started, and whose cache contains a list of resources. It must
// be used in a synctest bubble.
type runningManager struct {
	manager.Manager

	t    *testing.T
	list []*testResource
}

func (runningManager) GetLogger() logr.Logger  { return logr.Discard() }
func (m runningManager) GetCache() cache.Cache { return listCache{list: m.list} }

func (runningManager) GetControllerOptions() ctrlconfig.Controller {
	return ctrlconfig.Controller{SkipNameValidation: new(true)}
}

// Add starts a runnable at once.
func (m runningManager) Add(r manager.Runnable) error {
	stopped := make(chan error)
	go func() { stopped <- r.Start(m.t.Context()) }()
	m.t.Cleanup(func() {
		if err := <-stopped; err != nil {
			m.t.Error(err)
		}
	})
	return nil
}

// listCache contains a list of resources, and no objects of other kinds.
type listCache struct {
	cache.Cache

	list []*testResource
}

// WaitForCacheSync returns false, as if the informer of another kind never synced.
func (listCache) WaitForCacheSync(context.Context) bool { return false }

func (c listCache) GetInformer(_ context.Context, kind client.Object, _ ...cache.InformerGetOption) (cache.Informer, error) {
	if _, isResource := kind.(*testResource); isResource {
		return slowInformer{list: c.list}, nil
	}
	return slowInformer{}, nil
}

// slowInformer lets all other goroutines finish their work after each event of its initial list.
type slowInformer struct {
	cache.Informer

	list []*testResource
}

func (i slowInformer) AddEventHandlerWithOptions(h toolscache.ResourceEventHandler, _ toolscache.HandlerOptions) (toolscache.ResourceEventHandlerRegistration, error) {
	const isInInitialList = true
	for _, r := range i.list {
		h.OnAdd(r, isInInitialList)
		synctest.Wait()
	}
	return syncedHandler{}, nil
}

func (slowInformer) RemoveEventHandler(toolscache.ResourceEventHandlerRegistration) error { return nil }

type syncedHandler struct {
	toolscache.ResourceEventHandlerRegistration
}

func (syncedHandler) HasSynced() bool { return true }
