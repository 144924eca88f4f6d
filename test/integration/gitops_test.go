// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestApplied checks that the provider changes no field that the user has set, so that the user can apply the
// same manifest again. The provider only adds the address.
func TestApplied(t *testing.T) {
	t.Parallel()
	fx := shared.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.connectToKea(fx.kea, "", "")
	fx.createLease(mac, "10.123.0.150")
	config := fmt.Sprintf(`
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata: {name: %s}
spec:
  servers: [{name: kea1, url: %q}]
  tls: {serverName: ""}
  credentials: {source: None}
  timeout: 60s
  snapshotInterval: 1000ms
  access: []
`, fx.namespace, fx.kea.URL)
	reservation := fmt.Sprintf(`
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata: {name: vm01, namespace: %[1]s, labels: {}}
spec:
  providerConfigRef: {kind: ClusterProviderConfig, name: %[1]s}
  writeConnectionSecretToRef: {name: nothing}
  forProvider:
    subnet: %[2]s
    hwAddress: "00-02-12-34-56-78"
    hostname: ""
    optionData: [{name: domain-name-servers, space: "", data: 10.0.0.2, clientClasses: []}]
`, fx.namespace, subnet)
	for _, m := range []string{config, reservation} {
		fx.applyManifest(m)
	}
	r := &v1alpha1.KeaReservation{}
	r.Namespace = fx.namespace
	r.Name = "vm01"
	fx.awaitConditions(r, isReady, isSynced)
	expectEqual(t, "spec.forProvider.ipAddress", r.Spec.ForProvider.IPAddress, "10.123.0.150")
	expectEqual(t, "status.observedGeneration", r.Status.ObservedGeneration, r.Generation)
	generation := r.Generation
	for _, m := range []string{config, reservation} {
		fx.applyManifest(m)
	}
	fx.awaitConditions(r, isReady, isSynced)
	expectEqual(t, "the generation after the same was applied again", r.Generation, generation)
	fx.awaitConditions(fx.newConfigRef(), isReady)

	// The provider creates no connection Secret, so it needs no permission to write Secrets.
	if err := fx.client.Get(t.Context(), fx.newObjectKey("nothing"), &corev1.Secret{}); !kerrors.IsNotFound(err) {
		t.Errorf("the Secret that writeConnectionSecretToRef names: %v, want none", err)
	}
}

// TestAppliedExternalName checks that the provider keeps the user's spelling of an external name, and restores the
// reservation under that name.
func TestAppliedExternalName(t *testing.T) {
	t.Parallel()
	const dashed = "00-02-12-34-56-AB"
	fx := newFixture(t, testenv.KeaOptions{})
	manifest := fmt.Sprintf(`
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata: {name: vm01, namespace: %[1]s, annotations: {crossplane.io/external-name: %[3]s}}
spec:
  providerConfigRef: {kind: ClusterProviderConfig, name: %[1]s}
  forProvider: {subnet: %[2]s, hwAddress: %[3]s, ipAddress: 10.123.0.50}
`, fx.namespace, subnet, dashed)
	fx.applyManifest(manifest)
	r := fx.newReservation("vm01", reservationParams{})
	fx.awaitConditions(r, isReady, isSynced)
	expectEqual(t, "the external name", meta.GetExternalName(r), dashed)
	fx.applyManifest(manifest)

	fx.kea.Restart(t)
	fx.awaitHost("00:02:12:34:56:ab", "10.123.0.50")
}
