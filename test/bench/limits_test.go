// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// rawNamespace contains the objects that are created to measure the API server's limits.
const rawNamespace = "raw"

// limits contains the requests per second that the API server and Kea allow for otherwise idle clients.
// There is one client per worker of the provider.
type limits struct {
	machine  float64 // NetworkConfigurations created
	create   float64 // KeaReservations created
	status   float64 // status of KeaReservations updated
	ncStatus float64 // status of NetworkConfigurations patched
	add      float64 // reservation-add
}

// baseline returns how many machines per second the API server allows. Each machine takes its own
// creation and the provider's three writes.
func (l limits) baseline() float64 {
	return 1 / (1/l.machine + 1/l.create + 1/l.status + 1/l.ncStatus)
}

func (l limits) String() string {
	return fmt.Sprintf("Requests per second from %d otherwise idle clients: create a NetworkConfiguration %.0f, create a KeaReservation %.0f, "+
		"update its status %.0f, patch the NetworkConfiguration's status %.0f. That allows %.0f machines per second. reservation-add: %.0f.",
		workers, l.machine, l.create, l.status, l.ncStatus, l.baseline(), l.add)
}

// createTemplates creates the first machine, and returns its NetworkConfiguration and KeaReservation once
// it is Ready.
func (w *world) createTemplates() (*vitistack.NetworkConfiguration, *v1alpha1.KeaReservation) {
	w.b.Helper()
	w.awaitReady(w.createMachines(1), 1)
	w.awaitQuiet()
	ctx := w.b.Context()
	nc := networkConfiguration(0)
	list := &v1alpha1.KeaReservationList{}
	if err := w.client.Get(ctx, client.ObjectKeyFromObject(nc), nc); err != nil {
		w.b.Fatal(err)
	}
	if err := w.client.List(ctx, list, client.InNamespace(namespace)); err != nil || len(list.Items) != 1 {
		w.b.Fatalf("there are %d KeaReservations of one machine: %v", len(list.Items), err)
	}
	return nc, &list.Items[0]
}

// limits sends each kind of API write n times, and 3n reservations to Kea, as fast as possible. The
// provider must be stopped.
func (w *world) limits(nc *vitistack.NetworkConfiguration, kr *v1alpha1.KeaReservation, n int) limits {
	w.b.Helper()
	w.create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: rawNamespace}})
	ncs := make([]*vitistack.NetworkConfiguration, n)
	krs := make([]*v1alpha1.KeaReservation, n)
	created := make([]*unstructured.Unstructured, n)
	status, err := json.Marshal(map[string]any{"status": nc.Status})
	if err != nil {
		w.b.Fatal(err)
	}
	var l limits
	l.machine = w.rate(n, func(ctx context.Context, i int) error {
		ncs[i] = networkConfiguration(i)
		ncs[i].Namespace = rawNamespace
		return w.client.Create(ctx, ncs[i])
	})
	l.create = w.rate(n, func(ctx context.Context, i int) error {
		u, err := manifestOf(ncs[i], i)
		if err != nil {
			return err
		}
		if err := w.client.Create(ctx, u); err != nil {
			return err
		}
		created[i] = u
		return nil
	})
	for i, u := range created {
		u.SetManagedFields(nil) // The provider's cache drops them too.
		krs[i] = &v1alpha1.KeaReservation{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, krs[i]); err != nil {
			w.b.Fatal(err)
		}
		krs[i].Status = *kr.Status.DeepCopy()
	}
	l.status = w.rate(n, func(ctx context.Context, i int) error { return w.client.Status().Update(ctx, krs[i]) })
	l.ncStatus = w.rate(n, func(ctx context.Context, i int) error {
		return w.client.Status().Patch(ctx, ncs[i], client.RawPatch(types.MergePatchType, status))
	})
	w.removeRaw(ncs, krs)
	l.add = w.rawAdds(3 * n)
	return l
}

// manifestOf returns the KeaReservation that the provider creates for machine i if it knows the lease.
func manifestOf(nc *vitistack.NetworkConfiguration, i int) (*unstructured.Unstructured, error) {
	mac, err := kea.ParseHWAddress(macOf(i))
	if err != nil {
		return nil, err
	}
	application := expand.Application{Name: nc.Name, MAC: mac, Identifier: mac, IsNew: true}
	u := application.Manifest(nc, &expand.Target{Config: connection.DefaultRef, Network: "net", Subnet: prefix})
	u.SetFinalizers([]string{managed.FinalizerName})
	meta.SetExternalCreatePending(u, time.Now())
	meta.AddAnnotations(u, map[string]string{v1alpha1.AnnotationKeyExpectedAddress: addressOf(i)})
	return u, unstructured.SetNestedField(u.Object, addressOf(i), "spec", "forProvider", "ipAddress")
}

// rate calls do for 0 to n-1, with one client per worker of the provider, and returns the calls per
// second.
func (w *world) rate(n int, do func(ctx context.Context, i int) error) float64 {
	w.b.Helper()
	start := time.Now()
	w.parallel(n, workers, do)
	return float64(n) / time.Since(start).Seconds()
}

// removeRaw deletes the objects that limits created. It deletes each KeaReservation before its machine, so
// that the garbage collector has no work.
func (w *world) removeRaw(ncs []*vitistack.NetworkConfiguration, krs []*v1alpha1.KeaReservation) {
	w.b.Helper()
	w.parallel(len(krs), workers, func(ctx context.Context, i int) error {
		err := w.client.Patch(ctx, krs[i], client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))
		return errors.Join(err, w.client.Delete(ctx, krs[i]), w.client.Delete(ctx, ncs[i]))
	})
}

// rawAdds adds n reservations to a new, empty Kea, and returns the reservations per second.
func (w *world) rawAdds(n int) float64 {
	w.b.Helper()
	k, stop, err := testenv.NewKea(w.b.TempDir(), testenv.KeaOptions{Subnets: []testenv.Subnet{{ID: 1, Prefix: prefix}}})
	if err != nil {
		w.b.Fatal(err)
	}
	defer stop()
	c := newKeaClient(k.URL)
	defer c.http.CloseIdleConnections()
	return w.rate(n, func(ctx context.Context, i int) error {
		return c.do(ctx, "reservation-add", object{
			"operation-target": "memory",
			"reservation": object{
				"subnet-id":  1,
				"hw-address": macOf(i),
				"ip-address": addressOf(i),
				"user-context": object{"crossplane": object{
					"cluster":  "00000000-0000-0000-0000-000000000000",
					"manages":  []string{},
					"resource": fmt.Sprintf("%s/%s", namespace, nameOf(i)),
				}},
			},
		})
	})
}
