// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestOrphans: a reservation in Kea whose KeaReservation is gone is counted and listed, and stays until
// a user decides. When the KeaReservation is created again, it is its own.
func TestOrphans(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	r := fx.created(fx.static("vm01", "10.123.0.50"))
	equal(t, "what is listed", fx.orphans(), "No orphans found.\n")

	// Its finalizer is removed by hand.
	edit(fx, r, func(r *v1alpha1.KeaReservation) {
		meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: "true"})
	})
	fx.await(r, is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Reason: xpv2.ReasonReconcilePaused})
	fx.delete(r)
	edit(fx, r, func(r *v1alpha1.KeaReservation) { r.Finalizers = nil })
	fx.awaitGone(r)
	fx.awaitOrphans(1)
	fx.awaitInKea(mac, "10.123.0.50")
	want := []string{
		"PROVIDER-CONFIG", "NAMESPACE/NAME", "HW-ADDRESS", "ADDRESS", "SUBNET-ID", "SERVER", "STORE",
		"ClusterProviderConfig/" + fx.namespace, fx.namespace + "/vm01", mac, "10.123.0.50", "1", "kea1", "memory",
	}
	equal(t, "what is listed", strings.Join(strings.Fields(fx.orphans()), " "), strings.Join(want, " "))

	r = fx.created(fx.static("vm01", "10.123.0.50"))
	fx.awaitOrphans(0)
	fx.delete(r)
	fx.awaitGone(r)
	fx.awaitNotInKea(mac)
}

// orphans runs the provider's command that lists the orphans of the fixture's configuration.
func (fx *fixture) orphans() string {
	fx.t.Helper()
	file := filepath.Join(fx.t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, shared.plane.Kubeconfig, 0o600); err != nil {
		fx.t.Fatal(err)
	}
	cmd := exec.CommandContext(fx.t.Context(), shared.program, "orphans", "--provider-config=ClusterProviderConfig/"+fx.namespace)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+file)
	out, err := cmd.CombinedOutput()
	if err != nil {
		fx.t.Fatalf("provider orphans: %v\n%s", err, out)
	}
	return string(out)
}

// awaitOrphans waits until there are as many orphans in the status and in the metric.
func (fx *fixture) awaitOrphans(want int64) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("%d orphans", want), func(ctx context.Context) error {
		pc := fx.clusterConfig()
		text, err := fx.provider.scrape(ctx)
		if err := errors.Join(err, fx.client.Get(ctx, client.ObjectKeyFromObject(pc), pc)); err != nil {
			return err
		}
		if metric := fmt.Sprintf("provider_kea_orphans{config=%q} %d\n", fx.namespace, want); pc.Status.Orphans != want || !strings.Contains(text, metric) {
			return fmt.Errorf("status.orphans is %d, or there is no metric %s", pc.Status.Orphans, metric)
		}
		return nil
	})
}
