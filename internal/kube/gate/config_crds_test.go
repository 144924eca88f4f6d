// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"errors"
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A metadataReader lists only the metadata of CRDs.
type metadataReader struct {
	client.Reader

	crds []*extv1.CustomResourceDefinition
	err  error
}

// List implements client.Reader.
func (r metadataReader) List(_ context.Context, into client.ObjectList, opts ...client.ListOption) error {
	list, isMetadata := into.(*metav1.PartialObjectMetadataList)
	if !isMetadata {
		return errors.New("the request includes the schemas")
	}
	selector := new(client.ListOptions).ApplyOptions(opts).FieldSelector
	for _, crd := range r.crds {
		if selector.Matches(fields.Set{metav1.ObjectNameField: crd.Name}) {
			list.Items = append(list.Items, metav1.PartialObjectMetadata{ObjectMeta: crd.ObjectMeta})
		}
	}
	return r.err
}

func TestCheckConfigCRDs(t *testing.T) {
	type crds = []*extv1.CustomResourceDefinition
	cases := map[string]struct {
		reason  string
		stored  crds
		listErr error
		wantErr string
	}{
		"Installed": {
			reason: "Installed CRDs block no deletion.",
			stored: crds{crdOf(ClusterProviderConfigs), crdOf(ProviderConfigs)},
		},
		"Terminating": {
			reason:  "A CRD stays terminating while a configuration is in use.",
			stored:  crds{crdOf(ClusterProviderConfigs, terminating), crdOf(ProviderConfigs)},
			wantErr: "CustomResourceDefinition clusterproviderconfigs.kea.crossplane.io was deleted",
		},
		"Gone": {
			reason:  "With only ProviderConfigs, the first CRD is gone before kubectl deletes the last CRD.",
			stored:  crds{crdOf(ProviderConfigs)},
			wantErr: "CustomResourceDefinition clusterproviderconfigs.kea.crossplane.io was deleted",
		},
		"Reinstalled": {
			reason:  "A new installation recreates the unused CRD, and the other CRD still blocks deletions.",
			stored:  crds{crdOf(ClusterProviderConfigs), crdOf(ProviderConfigs, terminating)},
			wantErr: "CustomResourceDefinition providerconfigs.kea.crossplane.io was deleted",
		},
		"Unreadable": {
			reason:  "A failed read is an error, because the provider's role is deleted with the installation.",
			listErr: errors.New("forbidden"),
			wantErr: "exists: forbidden",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			g := &Gate{}
			g.clients.apiServer = metadataReader{crds: tc.stored, err: tc.listErr}

			err := g.CheckConfigCRDs(t.Context())

			if err == nil && tc.wantErr == "" {
				return
			}
			if err == nil || tc.wantErr == "" || !strings.Contains(err.Error(), tc.wantErr) {
				t.Errorf("%s\nCheckConfigCRDs() = %v, want %q", tc.reason, err, tc.wantErr)
			}
		})
	}
}
