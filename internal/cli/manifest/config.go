// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"fmt"
	"reflect"

	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/charts"
	"github.com/vitistack/provider-kea/internal/kube/gate"
)

// ConfigFields are optional fields of a ClusterProviderConfig's spec.
type ConfigFields struct {
	Access              []v1alpha1.Access
	SubnetTemplate      *v1alpha1.SubnetTemplate
	DHCP6SubnetTemplate *v1alpha1.SubnetTemplate6
	FormerClusterUIDs   []string
}

// Validate returns the reasons why the API server would reject the fields.
func (f ConfigFields) Validate() error {
	if reflect.ValueOf(f).IsZero() {
		return nil
	}
	s, err := loadSchema(charts.CRD(gate.ClusterProviderConfigs.GroupResource()), []string{"spec"})
	if err != nil {
		return fmt.Errorf("cannot load the schema of %s: %w", v1alpha1.ClusterProviderConfigKind, err)
	}
	// The schema requires a server. The provider never connects to this placeholder.
	servers := []v1alpha1.Server{{Name: "kea1", URL: "https://kea1.invalid"}}
	var spec v1alpha1.ClusterProviderConfigSpec
	spec.Servers = servers
	spec.DHCP6 = &v1alpha1.DHCP6{Servers: servers, SubnetTemplate: f.DHCP6SubnetTemplate}
	spec.Access = f.Access
	spec.SubnetTemplate = ptr.Deref(f.SubnetTemplate, v1alpha1.SubnetTemplate{})
	spec.FormerClusterUIDs = f.FormerClusterUIDs
	return s.validateNew(&spec)
}
