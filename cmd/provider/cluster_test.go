// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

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
}
