// SPDX-License-Identifier: Apache-2.0

package importer

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// A Manifest is a managed resource as a user writes it. Unlike the API types, it encodes no status
// and no empty fields. P is the type of spec.forProvider.
type Manifest[P any] struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Metadata   struct {
		Name      string `json:"name"`
		Namespace string `json:"namespace,omitempty"`
	} `json:"metadata"`
	Spec struct {
		ManagementPolicies xpv2.ManagementPolicies      `json:"managementPolicies,omitempty"`
		ProviderConfigRef  xpv2.ProviderConfigReference `json:"providerConfigRef"`
		ForProvider        P                            `json:"forProvider"`
	} `json:"spec"`
}

func newManifest[P any](o Options, kind, name string, spec P) *Manifest[P] {
	m := &Manifest[P]{APIVersion: v1alpha1.KeaSubnetGroupVersionKind.GroupVersion().String(), Kind: kind}
	m.Metadata.Name, m.Metadata.Namespace = name, o.Namespace
	m.Spec.ProviderConfigRef, m.Spec.ForProvider = o.ProviderConfig, spec
	if !o.Manage {
		m.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
	}
	return m
}
