// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"context"
	"fmt"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
)

// ReadTarget reads a provider configuration from the API server. The caller sets Network, and calls ResolveTarget.
func ReadTarget(ctx context.Context, kube client.Client, ref connection.Ref) (*connection.CommandTarget, error) {
	pc := ref.Empty().(config)
	switch err := kube.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, pc); {
	case apimeta.IsNoMatchError(err):
		return nil, fmt.Errorf("cannot get %s because its CRD is not installed: install the provider, or name the servers with --kea-url: %w", ref, err)
	case kerrors.IsNotFound(err):
		return nil, fmt.Errorf("cannot find %s: name the servers with --kea-url or KEA_URL, or %s", ref, listConfigs)
	case err != nil:
		return nil, fmt.Errorf("cannot get %s: %w", ref, err)
	}
	t := storedTarget(ref, pc, connection.DialSettings{})
	t.Kube = kube
	return t, nil
}

// ReadAcceptedProviders returns status.acceptedProviders of a provider configuration, or nil if the
// field, the configuration or its CRD does not exist.
func ReadAcceptedProviders(ctx context.Context, kube client.Client, ref connection.Ref) ([]string, error) {
	pc := ref.Empty().(config)
	err := kube.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, pc)
	if client.IgnoreNotFound(err) != nil && !apimeta.IsNoMatchError(err) {
		return nil, fmt.Errorf("cannot get %s for its status.acceptedProviders: %w", ref, err)
	}
	return ptr.Deref(pc.GetStatus().AcceptedProviders, nil), nil
}

// ResolveTarget connects a target to a cluster, and reads its Secrets and the cluster UID.
func ResolveTarget(ctx context.Context, kube client.Client, t *connection.CommandTarget) error {
	id, err := (&cluster{reader: kube}).id(ctx)
	if err != nil {
		return err
	}
	t.Kube = kube
	if err := t.Network.SecretNamespaces.CheckConfig(t.Ref); err != nil {
		return fmt.Errorf("cannot use %s: %w", t.Ref, err)
	}
	names := t.Network.Environment.SecretNames(&t.Spec.ProviderConfigSpec, t.Ref.Namespace)
	secrets, _, err := readSecrets(ctx, kube, t.Network.SecretNamespaces, names)
	if err != nil {
		return fmt.Errorf("cannot use %s: %w", t.Ref, err)
	}
	t.Resolve(id, secrets)
	return nil
}

func storedTarget(ref connection.Ref, pc config, network connection.DialSettings) *connection.CommandTarget {
	t := &connection.CommandTarget{Ref: ref, Stored: true, Network: network}
	t.Spec.ProviderConfigSpec = *pc.GetSpec()
	if c, ok := pc.(*v1alpha1.ClusterProviderConfig); ok {
		t.Spec = c.Spec
	}
	return t
}

// listConfigs is the remedy for a provider configuration that does not exist.
const listConfigs = "choose an existing provider configuration: " +
	"kubectl get clusterproviderconfigs.kea.crossplane.io,providerconfigs.kea.crossplane.io --all-namespaces"
