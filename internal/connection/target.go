// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/servers"
)

// CommandTarget contains the Kea servers that a command reads, and what is known about their cluster.
type CommandTarget struct {
	// Ref is the provider configuration. For servers that flags or variables name, it is DefaultRef,
	// which the provider would create from the same variables.
	Ref Ref
	// Stored reports whether Spec was read from the cluster.
	Stored bool
	// Spec has its defaults filled in. FormerClusterUIDs can be set only for a stored
	// ClusterProviderConfig.
	Spec v1alpha1.ClusterProviderConfigSpec
	// Kube is nil if the command uses no cluster.
	Kube client.Client
	// Network contains the provider-wide connection settings.
	Network DialSettings
	// Servers is Spec with its Secrets resolved. Servers.Cluster is the cluster UID in ownership
	// markers, or "" without a cluster.
	Servers servers.Config
	// Family is the DHCP version of Servers.
	Family kea.Family
	// DHCP6 is the target for the kea-dhcp6 servers, or nil if there are none. Its Spec contains
	// the servers and hosts of spec.dhcp6 in place of those for kea-dhcp4. Resolve sets DHCP6.
	DHCP6 *CommandTarget
}

// Resolve sets t.Servers and t.DHCP6 from t.Spec and the Secrets that Environment.SecretNames lists.
func (t *CommandTarget) Resolve(cluster string, secrets Secrets) {
	t.DHCP6 = nil
	if spec := SpecOf(kea.DHCPv6, &t.Spec.ProviderConfigSpec); spec != nil {
		dhcp6 := *t
		dhcp6.Family = kea.DHCPv6
		dhcp6.Spec.ProviderConfigSpec = *spec
		dhcp6.resolveServers(spec, cluster, secrets)
		t.DHCP6 = &dhcp6
	}
	t.resolveServers(SpecOf(kea.DHCPv4, &t.Spec.ProviderConfigSpec), cluster, secrets)
}

func (t *CommandTarget) resolveServers(spec *v1alpha1.ProviderConfigSpec, cluster string, secrets Secrets) {
	t.Network.Environment.AddCredentials(secrets, spec, t.Ref.Namespace)
	r := resolver{family: t.Family, namespace: t.Ref.Namespace, secrets: secrets, budget: memory.NewBudget(memory.ForTenants)}
	t.Servers, _ = r.resolve(spec)
	t.Servers.Cluster = cluster
	t.Network.Apply(t.Ref, &t.Servers)
}

// Read reads the servers once, with clients that cannot write. See servers.ReadOnce.
func (t *CommandTarget) Read(ctx context.Context, progress servers.Progress) (*servers.Set, error) {
	set, err := servers.ReadOnce(ctx, t.Servers, progress)
	if err != nil && t.Stored {
		err = fmt.Errorf("cannot use %s: %w", t.Ref, err)
	}
	return set, err
}

// Of returns the target of a DHCP version, or nil if there are no such servers.
func (t *CommandTarget) Of(family kea.Family) *CommandTarget {
	if family == kea.DHCPv6 {
		return t.DHCP6
	}
	return t
}

// Daemons returns the targets of the DHCP versions that have servers, starting with t.
func (t *CommandTarget) Daemons() []*CommandTarget {
	if t.DHCP6 == nil {
		return []*CommandTarget{t}
	}
	return []*CommandTarget{t, t.DHCP6}
}
