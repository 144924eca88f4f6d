// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// labeler returns the labels of a namespace.
type labeler func(ctx context.Context, namespace string) (map[string]string, error)

// grantOf returns a namespace's rights for the controller's kind.
func (c *kindController) grantOf(ctx context.Context, pc resource.ProviderConfig, namespace string) (ownership.Grant, error) {
	return c.labels.grantOf(ctx, c.kind, pc, namespace)
}

// grantOf returns a namespace's rights for a kind in a provider configuration. A ProviderConfig does not
// restrict its own namespace.
func (labelsOf labeler) grantOf(ctx context.Context, k lifecycle.ControllerKind, pc resource.ProviderConfig, namespace string) (ownership.Grant, error) {
	access := accessOf(pc)
	if len(access) == 0 {
		return ownership.Grant{FormerClusters: formerClusters(pc)}, nil
	}
	labels, err := labelsOf(ctx, namespace)
	if err != nil {
		return ownership.Grant{}, err
	}
	g := connection.GrantOf(access, labels, k.Info().Allows)
	g.FormerClusters = formerClusters(pc)
	return g, nil
}

func accessOf(o client.Object) []v1alpha1.Access {
	if pc, ok := o.(*v1alpha1.ClusterProviderConfig); ok {
		return pc.Spec.Access
	}
	return nil
}

// formerClusters returns the previous UIDs of this cluster, whose markers count as its own.
func formerClusters(o client.Object) []string {
	if pc, ok := o.(*v1alpha1.ClusterProviderConfig); ok {
		return pc.Spec.FormerClusterUIDs
	}
	return nil
}

// namespaceChanged enqueues the resources of a namespace whose provider configuration has
// spec.access: their rights may have changed. In a terminating namespace, it also enqueues the deleted resources.
func (c *kindController) namespaceChanged(namespace string) {
	ctx := context.Background() // It reads from caches.
	if c.namespaces.isDeleted(ctx, namespace) {
		c.enqueueDeleted(c.lister.in(namespace))
	}
	externalKeys := map[connection.Ref][]mirror.Topic{}
	for _, r := range c.lister.in(namespace) {
		if externalKey := c.kind.ExternalKey(r); externalKey != "" {
			externalKeys[connection.RefOf(r)] = append(externalKeys[connection.RefOf(r)], externalKey)
		}
	}
	for ref, all := range externalKeys {
		if pc, err := configOf(ctx, c.reader, ref); err == nil && len(accessOf(pc)) > 0 {
			c.enqueuer.notify(ref, mirror.TopicsChanged(all...))
		}
	}
}

// enqueueOnAccess enqueues all resources that use a ClusterProviderConfig when its spec.access or
// spec.formerClusterUIDs changes.
func enqueueOnAccess(en *enqueuer) handler.EventHandler {
	return handler.Funcs{UpdateFunc: func(_ context.Context, e event.UpdateEvent, _ workqueue.TypedRateLimitingInterface[reconcile.Request]) {
		accessChanged := !equality.Semantic.DeepEqual(accessOf(e.ObjectOld), accessOf(e.ObjectNew))
		formerClustersChanged := !slices.Equal(formerClusters(e.ObjectOld), formerClusters(e.ObjectNew))
		if accessChanged || formerClustersChanged {
			en.notify(connection.Ref{
				Kind: v1alpha1.ClusterProviderConfigKind,
				Name: e.ObjectNew.GetName(),
			}, mirror.Changes{Everything: true})
		}
	}}
}

// AccessCheck returns a check that reads the manager's cache.
func (n *Namespaces) AccessCheck() lifecycle.AccessCheck { return accessCheck(n.cache, n.labelsOf) }

// accessCheck returns a check that reads caches. A missing provider configuration refuses nothing.
func accessCheck(cache client.Reader, labels labeler) lifecycle.AccessCheck {
	return func(k lifecycle.ControllerKind, namespace string, config connection.Ref, subnet netip.Prefix) (bool, error) {
		ctx := context.Background()
		pc, err := configOf(ctx, cache, config)
		if isConfigMissing(err) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		grant, err := labels.grantOf(ctx, k, pc, namespace)
		if err != nil {
			return false, fmt.Errorf("%w: %w", lifecycle.ErrRightsUnknown, err)
		}
		_, allowed := grant.Allows(subnet)
		return !allowed, nil
	}
}
