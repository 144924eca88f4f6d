// SPDX-License-Identifier: Apache-2.0

package main

import (
	"path/filepath"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vitistack/provider-kea/internal/cli"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestCluster runs the tests that can share a control plane. Each installs the manifests that it needs.
func TestCluster(t *testing.T) {
	t.Parallel()
	plane := testenv.StartControlPlane(t)
	t.Run("Doctor", func(t *testing.T) { testDoctorCluster(t, plane) })
	t.Run("StandaloneRoles", func(t *testing.T) { testStandaloneRoles(t, plane) })
	t.Run("CommandsSendNoWrites", func(t *testing.T) { testCommandsSendNoWrites(t, plane) })
	t.Run("LeaseWithMutualTLS", func(t *testing.T) { testLeaseWithMutualTLS(t, plane) })
	t.Run("LeaseCommandsNameDefault", func(t *testing.T) { testLeaseCommandsNameDefault(t, plane) })
}

// installCRDs installs the provider's CRDs, and returns a client for them.
func installCRDs(t *testing.T, plane *testenv.ControlPlane) client.Client {
	t.Helper()
	crds := envtest.CRDInstallOptions{Paths: []string{filepath.Join(testenv.Root(), "package", "crds")}, MaxTime: testenv.Patience}
	if _, err := envtest.InstallCRDs(plane.Config, crds); err != nil {
		t.Fatal(err)
	}
	scheme, err := cli.NewScheme()
	if err != nil {
		t.Fatal(err)
	}
	kube, err := client.New(plane.Config, client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}
	return kube
}
