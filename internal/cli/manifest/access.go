// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"fmt"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/charts"
	"github.com/vitistack/provider-kea/internal/kube/gate"
)

// ValidateAccess returns the reasons why the API server would reject spec.access of a
// ClusterProviderConfig.
func ValidateAccess(access []v1alpha1.Access) error {
	if len(access) == 0 {
		return nil
	}
	s, err := loadSchema(charts.CRD(gate.ClusterProviderConfigs.GroupResource()), []string{"spec"})
	if err != nil {
		return fmt.Errorf("cannot load the schema of %s: %w", v1alpha1.ClusterProviderConfigKind, err)
	}
	// The schema requires a server. The provider never connects to this placeholder.
	return s.validateNew(&struct {
		Servers []v1alpha1.Server `json:"servers"`
		Access  []v1alpha1.Access `json:"access"`
	}{Servers: []v1alpha1.Server{{Name: "kea1", URL: "https://kea1.invalid"}}, Access: access})
}
