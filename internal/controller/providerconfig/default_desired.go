// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"fmt"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/connection/environment"
)

// appliedSpec contains the fields of a ClusterProviderConfig's spec that the environment can set.
// Unset fields are omitted, so that server-side apply leaves them to the user.
type appliedSpec struct {
	Servers           []v1alpha1.Server       `json:"servers"`
	Credentials       *v1alpha1.Credentials   `json:"credentials,omitempty"`
	TLS               *v1alpha1.TLS           `json:"tls,omitempty"`
	Timeout           *metav1.Duration        `json:"timeout,omitempty"`
	SnapshotInterval  *metav1.Duration        `json:"snapshotInterval,omitempty"`
	Hosts             *environment.Hosts      `json:"hosts,omitempty"`
	DHCP6             *appliedDHCP6           `json:"dhcp6,omitempty"`
	Release           *environment.Release    `json:"release,omitempty"`
	Access            []v1alpha1.Access       `json:"access,omitempty"`
	SubnetTemplate    v1alpha1.SubnetTemplate `json:"subnetTemplate,omitzero"`
	FormerClusterUIDs []string                `json:"formerClusterUIDs,omitempty"`
}

// appliedDHCP6 contains the fields of spec.dhcp6 that the environment can set.
type appliedDHCP6 struct {
	Servers        []v1alpha1.Server         `json:"servers"`
	Hosts          *environment.Hosts        `json:"hosts,omitempty"`
	SubnetTemplate *v1alpha1.SubnetTemplate6 `json:"subnetTemplate,omitempty"`
}

// desiredDefault returns the object to apply. It contains no password, key or file name.
func desiredDefault(s environment.Settings) (*unstructured.Unstructured, error) {
	spec := &appliedSpec{
		Servers:           s.Servers(),
		TLS:               s.Connection.TLS,
		Access:            s.Access,
		SubnetTemplate:    s.Template(),
		FormerClusterUIDs: s.FormerClusterUIDs,
	}
	if s.Connection.HasCredentials() {
		spec.Credentials = &v1alpha1.Credentials{Source: xpv2.CredentialsSourceEnvironment}
	}
	if s.Timeout != 0 {
		spec.Timeout = &metav1.Duration{Duration: s.Timeout}
	}
	if s.SnapshotInterval != 0 {
		spec.SnapshotInterval = &metav1.Duration{Duration: s.SnapshotInterval}
	}
	if s.Hosts != (environment.Hosts{}) {
		spec.Hosts = &s.Hosts
	}
	if servers := s.DHCP6Servers(); servers != nil {
		spec.DHCP6 = &appliedDHCP6{Servers: servers, SubnetTemplate: s.DHCP6SubnetTemplate}
		if s.DHCP6Hosts != (environment.Hosts{}) {
			spec.DHCP6.Hosts = &s.DHCP6Hosts
		}
	}
	if s.Release != (environment.Release{}) {
		spec.Release = &s.Release
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(spec)
	if err != nil {
		return nil, fmt.Errorf("cannot convert the environment to %s: %w", connection.DefaultRef, err)
	}
	out := emptyDefault()
	out.Object["spec"] = fields
	out.SetLabels(map[string]string{labelManagedBy: fieldManager})
	return out, nil
}

// emptyDefault returns an object that contains only the kind and the name.
func emptyDefault() *unstructured.Unstructured {
	out := &unstructured.Unstructured{}
	out.SetGroupVersionKind(v1alpha1.ClusterProviderConfigGroupVersionKind)
	out.SetName(connection.DefaultRef.Name)
	return out
}
