// SPDX-License-Identifier: Apache-2.0

package cached_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kube/cached"
)

// watched records how a cache responded to a scripted API server.
type watched struct {
	Objects []any
	// ResumedAt is the resource version of the second watch, and Relisted reports whether that
	// watch asked for all objects again.
	ResumedAt string
	Relisted  bool
}

// watchScript runs a cache against a server that sends one initial object, one new object, and then
// ending.
func watchScript(t *testing.T, newCache cache.NewCacheFunc, ending string) watched {
	t.Helper()
	event := func(kind string, i int) string {
		return fmt.Sprintf(`{"type": %q, "object": %s}`, kind, fmt.Sprintf(reservationJSON, i, "00:02:12:00:00:01", "10.128.0.1"))
	}
	const bookmark = `{"type": "BOOKMARK", "object": {"apiVersion": "kea.crossplane.io/v1alpha1", "kind": "KeaReservation",
		"metadata": {"resourceVersion": "1", "creationTimestamp": null, "annotations": {"k8s.io/initial-events-end": "true"}}}}`
	var requests atomic.Int32
	second := make(chan *http.Request, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if requests.Add(1) == 1 {
			_, _ = io.WriteString(w, event("ADDED", 1)+bookmark+event("ADDED", 2)+ending)
			return
		}
		second <- r
		<-r.Context().Done()
	}))
	defer server.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	scheme, mapper := runtime.NewScheme(), meta.NewDefaultRESTMapper(nil)
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	mapper.Add(v1alpha1.KeaReservationGroupVersionKind, meta.RESTScopeNamespace)
	c, err := newCache(&rest.Config{Host: server.URL}, cache.Options{Scheme: scheme, Mapper: mapper, HTTPClient: server.Client()})
	if err != nil {
		t.Fatal(err)
	}
	informer, err := c.GetInformer(ctx, &v1alpha1.KeaReservation{})
	if err != nil {
		t.Fatal(err)
	}
	added := make(chan any, 2)
	if _, err := informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{AddFunc: func(o any) { added <- o }}); err != nil {
		t.Fatal(err)
	}
	stopped := make(chan error)
	go func() { stopped <- c.Start(ctx) }()
	defer func() { cancel(); <-stopped }()

	var out watched
	for len(out.Objects) < 2 || out.ResumedAt == "" {
		select {
		case o := <-added:
			out.Objects = append(out.Objects, o)
		case r := <-second:
			out.ResumedAt, out.Relisted = r.URL.Path+"@"+r.FormValue("resourceVersion"), r.FormValue("sendInitialEvents") == "true"
		case <-ctx.Done():
			t.Fatalf("the cache got only as far as %+v", out)
		}
	}
	return out
}

// TestFastWatches checks that the cache contains the same objects as with client-go's decoder, and
// continues in the same way when a watch ends.
func TestFastWatches(t *testing.T) {
	cases := map[string]struct {
		ending   string
		relisted bool
	}{
		"Closed":    {},
		"Truncated": {ending: `{"type": "ADDED", "object": {"metadata": {"na`},
		"Expired":   {ending: `{"type": "ERROR", "object": {"apiVersion": "v1", "kind": "Status", "status": "Failure", "reason": "Expired", "code": 410}}`, relisted: true},
		"WrongType": {ending: `{"type": "ADDED", "object": {"apiVersion": "kea.crossplane.io/v1alpha1", "kind": "KeaReservation", "spec": 1}}`, relisted: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := watchScript(t, cache.New, tc.ending)
			got := watchScript(t, cached.WithFastWatches(&v1alpha1.KeaReservation{}), tc.ending)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("-client-go, +fast:\n%s", diff)
			}
			if got.Relisted != tc.relisted {
				t.Errorf("listed all objects again: %t, want %t", got.Relisted, tc.relisted)
			}
		})
	}
}
