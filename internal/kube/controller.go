// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// NewController returns a controller that watches some sources. The caller starts the controller, or adds it to the
// manager. Its workers start when the sources have enqueued their initial lists.
//
// controller-runtime's builder adds a controller to the manager before the sources. In a running manager, the workers
// then start at once and compete with the event handler, and a new object waits behind the whole initial list.
func NewController(mgr manager.Manager, name string, o controller.Options, sources ...source.Source) (controller.Controller, error) {
	o.Logger = mgr.GetLogger()
	o.DefaultFromConfig(mgr.GetControllerOptions())
	c, err := controller.NewUnmanaged(name, o)
	if err != nil {
		return nil, fmt.Errorf("cannot create the controller %s: %w", name, err)
	}
	for _, s := range sources {
		if err := c.Watch(s); err != nil {
			return nil, fmt.Errorf("cannot add a watch to the controller %s: %w", name, err)
		}
	}
	return c, nil
}
