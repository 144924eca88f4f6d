// SPDX-License-Identifier: Apache-2.0

// Package charts embeds the files of the Helm chart that the provider binary needs.
package charts

import (
	"embed"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// CRDs contains the CustomResourceDefinitions in provider-kea/crds. Helm installs them but never
// upgrades them, so the apply-crds command does that.
//
//go:embed provider-kea/crds
var CRDs embed.FS

// CRD returns the CustomResourceDefinition of a resource in YAML, or nil if the chart has none.
func CRD(r schema.GroupResource) []byte {
	text, _ := CRDs.ReadFile("provider-kea/crds/" + r.Group + "_" + r.Resource + ".yaml")
	return text
}
