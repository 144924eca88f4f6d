// SPDX-License-Identifier: Apache-2.0

package environment

import (
	"cmp"
	"fmt"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// defaultSnapshotInterval is the default of the ClusterProviderConfig's schema.
const defaultSnapshotInterval = 30 * time.Second

// Servers returns the servers, named kea1, kea2 and so on.
func (s Settings) Servers() []v1alpha1.Server {
	var out []v1alpha1.Server
	for i, url := range s.Connection.URLs {
		out = append(out, v1alpha1.Server{Name: fmt.Sprintf("kea%d", i+1), URL: url})
	}
	return out
}

// Spec returns the spec of the ClusterProviderConfig that the provider creates from the settings,
// with the defaults that the API server would add.
func (s Settings) Spec() v1alpha1.ClusterProviderConfigSpec {
	var spec v1alpha1.ClusterProviderConfigSpec
	spec.Servers, spec.TLS = s.Servers(), s.Connection.TLS
	spec.Credentials.Source = xpv2.CredentialsSourceNone
	if s.Connection.HasCredentials() {
		spec.Credentials.Source = xpv2.CredentialsSourceEnvironment
	}
	spec.Timeout.Duration, spec.SnapshotInterval.Duration = cmp.Or(s.Timeout, kea.DefaultTimeout), defaultSnapshotInterval
	spec.Hosts = v1alpha1.Hosts{
		Storage: cmp.Or(s.Hosts.Storage, v1alpha1.HostStorageAuto), Persist: cmp.Or(s.Hosts.Persist, v1alpha1.HostPersistenceNever),
		Shared: ptr.Deref(s.Hosts.Shared, false), DHCP4Only: ptr.Deref(s.Hosts.DHCP4Only, false),
	}
	spec.SubnetTemplate.EvaluateAdditionalClasses = s.ClientClasses
	return spec
}
