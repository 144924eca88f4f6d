// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
)

// filePollInterval is how often the certificate files are compared with their previous content.
// Polling also works for volumes that replace a file through a symbolic link.
const filePollInterval = 2 * time.Second

// certificateFiles is a source that enqueues the ClusterProviderConfigs when the certificate files
// of the environment change.
type certificateFiles struct {
	env     connection.Environment
	configs configs
}

// Start implements source.Source.
func (f certificateFiles) Start(ctx context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	if f.configs.kind.name != v1alpha1.ClusterProviderConfigKind || !f.env.HasFiles() {
		return nil
	}
	previous, previousErr := f.env.ReadFiles()
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		current, err := f.env.ReadFiles()
		if maps.EqualFunc(previous, current, bytes.Equal) && fmt.Sprint(previousErr) == fmt.Sprint(err) {
			return
		}
		list := &v1alpha1.ClusterProviderConfigList{}
		if f.configs.List(ctx, list) != nil {
			return // The next poll finds the same change.
		}
		for i := range list.Items {
			q.Add(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&list.Items[i])})
		}
		previous = current
		previousErr = err
	}, filePollInterval)
	return nil
}

// String names the source in the log. The default format would print the password.
func (certificateFiles) String() string { return "certificate files" }
