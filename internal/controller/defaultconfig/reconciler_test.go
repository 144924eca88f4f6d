// SPDX-License-Identifier: Apache-2.0

package defaultconfig

import (
	"context"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/environment"
	"github.com/vitistack/provider-kea/internal/logs/logstest"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// emptyCache is a client whose cache has not seen any object yet.
type emptyCache struct{ client.Client }

func (emptyCache) Get(_ context.Context, key client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
	return kerrors.NewNotFound(schema.GroupResource{}, key.Name)
}

// TestReconcile uses a real API server, because the result depends on server-side apply.
func TestReconcile(t *testing.T) {
	plane := testenv.StartControlPlane(t, filepath.Join(testenv.Root(), "package", "crds", "kea.crossplane.io_clusterproviderconfigs.yaml"))
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	kube, err := client.New(plane.Config, client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}
	const environmentURL, storedURL = "https://environment.example.com", "https://stored.example.com"
	object, err := desired(environment.Settings{Connection: connection.Environment{URLs: []string{environmentURL}}, ClientClasses: []string{}})
	if err != nil {
		t.Fatal(err)
	}
	ours := map[string]string{labelManagedBy: manager}
	cases := map[string]struct {
		stored     *metav1.ObjectMeta
		selector   string
		staleCache bool
		wantURL    string
		wantLog    string
	}{
		"Missing":        {wantURL: environmentURL, wantLog: "Created"},
		"Outdated":       {stored: &metav1.ObjectMeta{Labels: ours}, wantURL: environmentURL, wantLog: "Updated"},
		"CreatedByUser":  {stored: &metav1.ObjectMeta{}, wantURL: storedURL, wantLog: "a user manages"},
		"CreatedJustNow": {stored: &metav1.ObjectMeta{}, staleCache: true, wantURL: storedURL},
		"TakenByHelm":    {stored: &metav1.ObjectMeta{Labels: map[string]string{labelManagedBy: "Helm"}}, wantURL: storedURL, wantLog: "a user manages"},
		"TakenByKubectl": {
			stored:  &metav1.ObjectMeta{Labels: ours, Annotations: map[string]string{corev1.LastAppliedConfigAnnotation: "{}"}},
			wantURL: storedURL, wantLog: "a user manages",
		},
		"OtherShard": {selector: "shard=b", wantLog: "--provider-config-selector"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if err := kube.DeleteAllOf(t.Context(), &v1alpha1.ClusterProviderConfig{}); err != nil {
				t.Fatal(err)
			}
			if tc.stored != nil {
				pc := &v1alpha1.ClusterProviderConfig{ObjectMeta: *tc.stored.DeepCopy()}
				pc.Name, pc.Spec.Servers = "default", []v1alpha1.Server{{Name: "kea1", URL: storedURL}}
				if err := kube.Create(t.Context(), pc); err != nil {
					t.Fatal(err)
				}
			}
			shard, err := connection.ParseShard(tc.selector)
			if err != nil {
				t.Fatal(err)
			}
			log := &logstest.Recorder{}
			r := &reconciler{client: kube, log: log, shard: shard, desired: object}
			if tc.staleCache {
				r.client = emptyCache{kube}
			}
			key := client.ObjectKey{Name: "default"}
			for range 2 { // The second reconcile must not log again.
				_, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: key})
				if tc.staleCache && !kerrors.IsConflict(err) || !tc.staleCache && err != nil {
					t.Fatalf("got the error %v, want a conflict: %t", err, tc.staleCache)
				}
			}
			got, gotURL := &v1alpha1.ClusterProviderConfig{}, ""
			if err := kube.Get(t.Context(), key, got); err == nil {
				gotURL = got.Spec.Servers[0].URL
			} else if !kerrors.IsNotFound(err) {
				t.Fatal(err)
			}
			if gotURL != tc.wantURL {
				t.Errorf("the server's URL is %q, want %q", gotURL, tc.wantURL)
			}
			if gotURL == environmentURL && got.Spec.SubnetTemplate.EvaluateAdditionalClasses == nil {
				t.Error("the empty list of classes was dropped, which selects the default classes")
			}
			if tc.wantLog != "" && len(log.Lines(tc.wantLog)) != 1 {
				t.Errorf("want one line with %q, got %q", tc.wantLog, log.Lines(""))
			}
		})
	}
}
