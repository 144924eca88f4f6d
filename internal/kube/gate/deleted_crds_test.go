// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"errors"
	"testing"
	"time"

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

func TestInstallationOf(t *testing.T) {
	type crds = []*extv1.CustomResourceDefinition
	created := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	withCreation := func(crd *extv1.CustomResourceDefinition) { crd.CreationTimestamp.Time = created }
	cases := map[string]struct {
		stored  crds
		listErr error
		want    Installation
	}{
		"Installed":   {stored: crds{crdOf(ProviderConfigs, withCreation)}, want: Installation{Created: created}},
		"Terminating": {stored: crds{crdOf(ProviderConfigs, terminating)}, want: Installation{Deleted: true}},
		"Gone":        {stored: crds{crdOf(ClusterProviderConfigs)}, want: Installation{Deleted: true}},
		"Unreadable":  {listErr: errors.New("forbidden")},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			g := &Gate{}
			g.clients.apiServer = metadataReader{crds: tc.stored, err: tc.listErr}

			got, err := g.InstallationOf(t.Context(), ProviderConfigs.GroupResource())

			if got != tc.want || !errors.Is(err, tc.listErr) {
				t.Errorf("InstallationOf() = %+v, %v, want %+v, %v", got, err, tc.want, tc.listErr)
			}
		})
	}
}
