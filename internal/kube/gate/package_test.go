// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"errors"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	extfake "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset/fake"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
)

func ownedByRevision(crd *extv1.CustomResourceDefinition) {
	crd.OwnerReferences = []metav1.OwnerReference{{Kind: "ProviderRevision"}}
}

func TestPackageDeleted(t *testing.T) {
	installed := crdOf(ProviderConfigs, ownedByRevision)
	errForbidden := errors.New("forbidden")
	cases := map[string]struct {
		reason  string
		cached  *extv1.CustomResourceDefinition
		stored  []runtime.Object
		listErr error
		want    bool
		wantErr error
	}{
		"Installed": {
			reason: "An installed package is not deleted.",
			cached: installed,
			stored: []runtime.Object{installed},
		},
		"Terminating": {
			reason: "A terminating CRD counts before the watch reports it.",
			cached: installed,
			stored: []runtime.Object{crdOf(ProviderConfigs, ownedByRevision, terminating)},
			want:   true,
		},
		"Gone": {
			reason: "A CRD that is gone counts before the watch reports it.",
			cached: installed,
			want:   true,
		},
		"Unreadable": {
			reason:  "A failed read is an error, because the provider's role is deleted with the package.",
			cached:  installed,
			listErr: errForbidden,
			wantErr: errForbidden,
		},
		"WithoutCrossplane": {
			reason:  "A CRD that belongs to no package is not read.",
			cached:  crdOf(ProviderConfigs, terminating),
			listErr: errForbidden,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := extfake.NewSimpleClientset(tc.stored...)
			server.PrependReactor("list", "*", func(clienttesting.Action) (bool, runtime.Object, error) {
				return tc.listErr != nil, nil, tc.listErr
			})
			g := &Gate{crds: watched(t, []CRD{ProviderConfigs, ClusterProviderConfigs}, tc.cached)}
			g.clients.crds = server

			got, err := g.PackageDeleted(t.Context())

			if got != tc.want || !errors.Is(err, tc.wantErr) {
				t.Errorf("%s\nPackageDeleted() = %t, %v, want %t, %v", tc.reason, got, err, tc.want, tc.wantErr)
			}
		})
	}
}
