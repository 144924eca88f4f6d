// SPDX-License-Identifier: Apache-2.0

// Package charts embeds the files of the Helm chart that the provider binary needs.
package charts

import "embed"

// CRDs contains the CustomResourceDefinitions in provider-kea/crds. Helm installs them but never
// upgrades them, so the apply-crds command does that.
//
//go:embed provider-kea/crds
var CRDs embed.FS
