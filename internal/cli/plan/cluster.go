// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kube"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// A Cluster contains what a plan needs to know about the cluster.
type Cluster struct {
	// Stored contains the managed resources of all namespaces.
	Stored map[manifest.Key]lifecycle.Resource

	// config provides access, formerClusterUIDs and subnetTemplate.
	config v1alpha1.ClusterProviderConfigSpec
	// isConfigStored is false if the servers come from flags or variables.
	isConfigStored bool
	// labels contains the labels of each namespace, if config has spec.access.
	labels map[string]map[string]string
}

// ReadCluster reads the cluster of a target. It works before the provider's CRDs are installed.
func ReadCluster(ctx context.Context, t *connection.CommandTarget, kinds lifecycle.Kinds) (*Cluster, error) {
	stored, err := ReadResources(ctx, t, kinds)
	if err != nil {
		return nil, err
	}
	c := &Cluster{Stored: stored, config: t.Spec, isConfigStored: t.Stored, labels: map[string]map[string]string{}}
	if err := c.readAccess(ctx, t); err != nil {
		return nil, err
	}
	return c, nil
}

// ReadResources returns the managed resources of all namespaces in the cluster of a target.
func ReadResources(ctx context.Context, t *connection.CommandTarget, kinds lifecycle.Kinds) (map[manifest.Key]lifecycle.Resource, error) {
	stored := map[manifest.Key]lifecycle.Resource{}
	for _, k := range kinds {
		err := list(ctx, t.Kube, k.Info().Name+"s", k.Info().NewList(), func(r lifecycle.Resource) { stored[manifest.KeyOf(r)] = r })
		if kerrors.IsForbidden(err) && !needsKind(t, k) {
			continue
		}
		if err != nil {
			return nil, err
		}
	}
	return stored, nil
}

// needsKind reports whether the user must be allowed to list a kind. A user needs no permission for the
// kinds of a family without servers, nor for an optional kind.
func needsKind(t *connection.CommandTarget, k lifecycle.Kind) bool {
	return t.Of(k.Info().Family) != nil && k.Info().IsRequired(&t.Spec.ProviderConfigSpec)
}

func (c *Cluster) readAccess(ctx context.Context, t *connection.CommandTarget) error {
	if !t.Stored {
		// The provider keeps the fields of this object that no KEA_* variable sets.
		var pc v1alpha1.ClusterProviderConfig
		err := t.Kube.Get(ctx, client.ObjectKey{Name: t.Ref.Name}, &pc)
		if err != nil && !kerrors.IsNotFound(err) && !apimeta.IsNoMatchError(err) {
			return fmt.Errorf("cannot get %s for its spec.access: %w", t.Ref, err)
		}
		if err == nil {
			for _, daemon := range t.Daemons() {
				daemon.Servers.Release.Delay = cmp.Or(daemon.Servers.Release.Delay, pc.Spec.Release.Delay.Duration)
			}
			c.config = withVariables(pc.Spec, t.Spec)
		}
	}
	if len(c.config.Access) == 0 {
		return nil
	}
	return list(ctx, t.Kube, "namespaces", &corev1.NamespaceList{}, func(ns *corev1.Namespace) { c.labels[ns.Name] = ns.Labels })
}

// withVariables returns a stored spec after the provider has applied the fields that the KEA_* variables set.
func withVariables(spec, variables v1alpha1.ClusterProviderConfigSpec) v1alpha1.ClusterProviderConfigSpec {
	if variables.Access != nil {
		spec.Access = variables.Access
	}
	spec.FormerClusterUIDs = slices.Concat(spec.FormerClusterUIDs, variables.FormerClusterUIDs)
	spec.SubnetTemplate = mergeTemplates(spec.SubnetTemplate, variables.SubnetTemplate)
	if variables.DHCP6 != nil && variables.DHCP6.SubnetTemplate != nil {
		spec.DHCP6 = variables.DHCP6
	}
	return spec
}

// mergeTemplates returns a stored template with the fields that are set in applied.
func mergeTemplates(template, applied v1alpha1.SubnetTemplate) v1alpha1.SubnetTemplate {
	template.ValidLifetime = cmp.Or(applied.ValidLifetime, template.ValidLifetime)
	template.Pool = cmp.Or(applied.Pool, template.Pool)
	template.Router = cmp.Or(applied.Router, template.Router)
	template.MatchClientID = cmp.Or(applied.MatchClientID, template.MatchClientID)
	if applied.EvaluateAdditionalClasses != nil {
		template.EvaluateAdditionalClasses = applied.EvaluateAdditionalClasses
	}
	if len(applied.OptionData) > 0 {
		template.OptionData = applied.OptionData
	}
	return template
}

// grantOf returns the rights of a namespace for a kind.
func (c *Cluster) grantOf(k lifecycle.ControllerKind, namespace string) ownership.Grant {
	grant := connection.GrantOf(c.config.Access, c.labelsOf(namespace), k.Info().Allows)
	grant.FormerClusters = c.config.FormerClusterUIDs
	return grant
}

// labelsOf returns the labels of a namespace, or those that it gets when it is created.
func (c *Cluster) labelsOf(namespace string) map[string]string {
	if labels, exists := c.labels[namespace]; exists {
		return labels
	}
	return map[string]string{corev1.LabelMetadataName: namespace}
}

// pageSize is the number of objects in one response of the API server.
const pageSize = 2000

// list calls visit with every object of a kind. A kind whose CRD is missing has no objects.
func list[T metav1.Object](ctx context.Context, reader client.Reader, kind string, empty client.ObjectList, visit func(T)) error {
	for o, err := range kube.List(ctx, reader, empty, pageSize) {
		if apimeta.IsNoMatchError(err) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("cannot list %s: %w", kind, err)
		}
		o.SetManagedFields(nil)
		visit(o.(T))
	}
	return nil
}
