// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestServing runs the controller against a real API server with every release of VitiStack's CRDs.
// CRDs are cluster-wide, so the releases run in turn. The scenarios mostly wait, so they run in
// parallel.
func TestServing(t *testing.T) {
	t.Parallel()
	plane := testenv.StartControlPlane(t, ownCRDs()...)
	for _, r := range releases {
		t.Run(r.name, func(t *testing.T) {
			if r.name != v1.name {
				testenv.SkipUnlessAllTests(t) // TestStarting also serves a machine with the older releases.
			}
			if r.name == v08.name {
				testenv.SkipRepetition(t)
			}
			r.install(t, plane)
			kube := newClient(t, plane.Config, r.networkNamespaces)
			t.Run("Strict", func(t *testing.T) { strict(t, r, plane.Config, kube) })
			if r.allocation {
				t.Run("RemovalsAreHeld", func(t *testing.T) { removalsAreHeld(t, plane.Config, kube) })
				t.Run("Repair", func(t *testing.T) { repair(t, plane.Config, kube) })
			}
			w := startManager(t, plane.Config, Options{})
			t.Run("Scenarios", func(t *testing.T) {
				for name, scenario := range scenarios {
					t.Run(name, func(t *testing.T) {
						if r.name == v035.name && name != "HappyPath" {
							testenv.SkipRepetition(t)
						}
						t.Parallel()
						fx := newFixture(t, kube)
						fx.writes = w
						fx.allocation = r.allocation
						scenario(fx)
					})
				}
			})
			w.stop()
			deleteAll(t, kube)
		})
	}
}

func (fx *fixture) expectEqual(what string, want, got any) {
	fx.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		fx.Errorf("%s: -want, +got:\n%s", what, diff)
	}
}
