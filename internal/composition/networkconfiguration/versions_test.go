// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/logs/logstest"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// followVersions changes the versions of NetworkNamespaces under a running controller, and then
// breaks the conversion between them.
func followVersions(fx *fixture, plane *testenv.ControlPlane, log *logstest.Recorder, nn *vitistack.NetworkNamespace, nc *vitistack.NetworkConfiguration) {
	fx.Helper()
	child := fx.awaitChild(nc, "02:00:00:00:50:01")
	hook := newConversionWebhook(fx.T)

	// Objects that are stored in the old version are converted to the new one.
	hook.install(fx.T, plane, func(*extv1.CustomResourceDefinition) {})
	fx.kube = newClient(fx.T, plane.Config, "v1alpha2")
	fx.change(nn, func() { nn.Status.ProvisioningPhase = "Pending" })
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "waiting for NetworkNamespace net to be provisioned: its status.provisioningPhase is Pending", "reserved in Kea: 1 of 1")
	late := fx.machine("late", []string{"02:00:00:00:50:03"})
	fx.awaitPhase(late, vitistack.PhaseReconciling, "its status.provisioningPhase is Pending")
	fx.change(nn, func() { nn.Status.ProvisioningPhase = "Ready" }) // This write stores the object in the new version.
	fx.awaitPhase(nc, vitistack.PhaseReady)
	fx.reserveAll(late, map[string]string{"02:00:00:00:50:03": "10.50.0.7"})

	// Only the old version is served.
	oldOnly := func(crd *extv1.CustomResourceDefinition) { crd.Spec.Versions[1].Served = false }
	hook.install(fx.T, plane, oldOnly)
	fx.kube = newClient(fx.T, plane.Config, "v1alpha1")
	fx.change(nn, func() { nn.Status.ProvisioningPhase = "Error" })
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "its status.provisioningPhase is Error", "reserved in Kea: 1 of 1")
	fx.change(nn, func() { nn.Status.ProvisioningPhase = "Ready" })
	fx.awaitPhase(nc, vitistack.PhaseReady)

	// The webhook is down when the controller starts with the changed CRD. The controller must
	// not treat unreadable NetworkNamespaces as missing.
	const cannotRead, canRead = "Cannot read NetworkNamespaces", "NetworkNamespaces are readable again"
	hook.down.Store(true)
	// A busy API server can answer the restarted controller from the watch cache of the previous CRD,
	// which needs no webhook. The CRD is changed again in that case.
	var changed time.Time
	testenv.Eventually(fx.T, "the log line "+cannotRead, func(context.Context) error {
		if len(log.Lines(cannotRead)) > 0 {
			return nil
		}
		if time.Since(changed) > 6*startOfStorage {
			hook.install(fx.T, plane, func(crd *extv1.CustomResourceDefinition) {
				oldOnly(crd)
				crd.Spec.Names.Categories = []string{fmt.Sprint("changed", time.Now().Unix())}
			})
			changed = time.Now()
		}
		return fmt.Errorf("the log is %q", log.Lines(""))
	})
	later := fx.machine("later", []string{"02:00:00:00:50:04"})
	fx.expectEqual("KeaReservation", child.UID, fx.awaitChild(nc, "02:00:00:00:50:01").UID)
	fx.awaitLogLines(log, cannotRead, 1)
	hook.down.Store(false)
	fx.awaitLogLines(log, canRead, 1)
	fx.reserveAll(later, map[string]string{"02:00:00:00:50:04": "10.50.0.8"})
	fx.awaitPhase(nc, vitistack.PhaseReady)
	fx.expectEqual("KeaReservation", child.UID, fx.awaitChild(nc, "02:00:00:00:50:01").UID)

	// Only the new version is served, which is read without the webhook.
	hook.down.Store(true)
	hook.install(fx.T, plane, func(crd *extv1.CustomResourceDefinition) { crd.Spec.Versions[0].Served = false })
	fx.kube = newClient(fx.T, plane.Config, "v1alpha2")
	fx.change(nn, func() { nn.Status.ProvisioningPhase = "Pending" })
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "its status.provisioningPhase is Pending")
	fx.change(nn, func() { nn.Status.ProvisioningPhase = "Ready" })
	fx.awaitPhase(nc, vitistack.PhaseReady)

	// A later release serves only a version that the provider does not know.
	hook.down.Store(false)
	hook.install(fx.T, plane, servesOnly("v9"))
	fx.awaitLogLines(log, "serves v9, but this provider supports v1alpha1, v1alpha2, v1alpha3", 1)

	hook.install(fx.T, plane, servesOnly("v1alpha3"))
	fx.kube = newClient(fx.T, plane.Config, "v1alpha3")
	fx.change(nn, func() { nn.Status.ProvisioningPhase = "Pending" })
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "its status.provisioningPhase is Pending")
	fx.change(nn, func() { nn.Status.ProvisioningPhase = "Ready" })
	fx.awaitPhase(nc, vitistack.PhaseReady)
	fx.expectEqual("KeaReservation", child.UID, fx.awaitChild(nc, "02:00:00:00:50:01").UID)
	fx.kube = newClient(fx.T, plane.Config, "v1alpha2") // The caller continues with the CRDs of v1.0.0.
}

// servesOnly returns a change that replaces the served versions with a renamed copy of v1alpha2.
func servesOnly(version string) func(*extv1.CustomResourceDefinition) {
	return func(crd *extv1.CustomResourceDefinition) {
		added := crd.Spec.Versions[1]
		added.Name = version
		added.Storage = false
		for i := range crd.Spec.Versions {
			crd.Spec.Versions[i].Served = false
		}
		crd.Spec.Versions = append(crd.Spec.Versions, added)
	}
}

// A conversionWebhook converts NetworkNamespaces between versions. It can simulate an outage.
type conversionWebhook struct {
	*httptest.Server

	down atomic.Bool
}

func newConversionWebhook(t *testing.T) *conversionWebhook {
	t.Helper()
	h := &conversionWebhook{}
	h.Server = httptest.NewTLSServer(http.HandlerFunc(h.convert))
	t.Cleanup(h.Close)
	return h
}

func (h *conversionWebhook) convert(w http.ResponseWriter, r *http.Request) {
	if h.down.Load() {
		http.Error(w, "down", http.StatusServiceUnavailable)
		return
	}
	review := &extv1.ConversionReview{}
	if err := json.NewDecoder(r.Body).Decode(review); err != nil || review.Request == nil {
		http.Error(w, "this is no ConversionReview", http.StatusBadRequest)
		return
	}
	review.Response = &extv1.ConversionResponse{UID: review.Request.UID, Result: metav1.Status{Status: metav1.StatusSuccess}}
	for _, o := range review.Request.Objects {
		u := &unstructured.Unstructured{}
		if err := json.Unmarshal(o.Raw, &u.Object); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		u.SetAPIVersion(review.Request.DesiredAPIVersion)
		o.Object = u
		o.Raw = nil
		review.Response.ConvertedObjects = append(review.Response.ConvertedObjects, o)
	}
	review.Request = nil
	if err := json.NewEncoder(w).Encode(review); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

// install upgrades the CRDs to v1.0.0 with this webhook, after applying change to them.
func (h *conversionWebhook) install(t *testing.T, plane *testenv.ControlPlane, change func(*extv1.CustomResourceDefinition)) {
	t.Helper()
	o := envtest.CRDInstallOptions{Paths: v1.crds(t)}
	if err := envtest.ReadCRDFiles(&o); err != nil {
		t.Fatal(err)
	}
	url := h.URL + "/convert"
	for _, crd := range o.CRDs {
		if !strings.HasPrefix(crd.Name, "networknamespaces.") {
			continue
		}
		crd.Spec.Conversion.Webhook.ClientConfig = &extv1.WebhookClientConfig{
			URL:      &url,
			CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: h.Certificate().Raw}),
		}
		change(crd)
	}
	if _, err := envtest.InstallCRDs(plane.Config, envtest.CRDInstallOptions{CRDs: o.CRDs, MaxTime: testenv.Patience}); err != nil {
		t.Fatal(err)
	}
}
