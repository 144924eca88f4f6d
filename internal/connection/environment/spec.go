// SPDX-License-Identifier: Apache-2.0

package environment

import (
	"cmp"
	"fmt"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// defaultSnapshotInterval is the default of the ClusterProviderConfig's schema.
const defaultSnapshotInterval = 30 * time.Second

// Servers returns the kea-dhcp4 servers.
func (s Settings) Servers() []v1alpha1.Server { return namedServers(s.Connection.URLs) }

// DHCP6Servers returns the kea-dhcp6 servers, or nil if there are none.
func (s Settings) DHCP6Servers() []v1alpha1.Server { return namedServers(s.Connection.DHCP6URLs) }

// namedServers names the servers kea1, kea2 and so on.
func namedServers(urls []string) []v1alpha1.Server {
	var out []v1alpha1.Server
	for i, url := range urls {
		out = append(out, v1alpha1.Server{Name: fmt.Sprintf("kea%d", i+1), URL: url})
	}
	return out
}

// Spec returns the spec of the ClusterProviderConfig that the provider creates from the settings,
// with the defaults that the API server would add.
func (s Settings) Spec() v1alpha1.ClusterProviderConfigSpec {
	var spec v1alpha1.ClusterProviderConfigSpec
	spec.Servers = s.Servers()
	spec.TLS = s.Connection.TLS
	spec.Credentials.Source = xpv2.CredentialsSourceNone
	if s.Connection.HasCredentials() {
		spec.Credentials.Source = xpv2.CredentialsSourceEnvironment
	}
	spec.Timeout.Duration = cmp.Or(s.Timeout, kea.DefaultTimeout)
	spec.SnapshotInterval.Duration = cmp.Or(s.SnapshotInterval, defaultSnapshotInterval)
	spec.Hosts = s.Hosts.withDefaults()
	spec.Release = v1alpha1.Release{
		Delay:       ptr.Deref(s.Release.Delay, metav1.Duration{}),
		ExpireLease: ptr.Deref(s.Release.ExpireLease, false),
	}
	if servers := s.DHCP6Servers(); servers != nil {
		h := s.DHCP6Hosts.withDefaults()
		spec.DHCP6 = &v1alpha1.DHCP6{Servers: servers, Hosts: v1alpha1.DHCP6Hosts{Storage: h.Storage, Shared: h.Shared, Persist: h.Persist}}
		spec.DHCP6.SubnetTemplate = s.DHCP6SubnetTemplate
	}
	spec.Access = s.Access
	spec.SubnetTemplate = s.Template()
	spec.FormerClusterUIDs = s.FormerClusterUIDs
	return spec
}

// Template returns spec.subnetTemplate, which combines SubnetTemplate and ClientClasses.
func (s Settings) Template() v1alpha1.SubnetTemplate {
	template := ptr.Deref(s.SubnetTemplate, v1alpha1.SubnetTemplate{})
	if s.ClientClasses != nil {
		template.EvaluateAdditionalClasses = s.ClientClasses
	}
	return template
}

func (h Hosts) withDefaults() v1alpha1.Hosts {
	return v1alpha1.Hosts{
		Storage:   cmp.Or(h.Storage, v1alpha1.HostStorageAuto),
		Persist:   cmp.Or(h.Persist, v1alpha1.HostPersistenceNever),
		Shared:    ptr.Deref(h.Shared, false),
		DHCP4Only: ptr.Deref(h.DHCP4Only, false),
	}
}
