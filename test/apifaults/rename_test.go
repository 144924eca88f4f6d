// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// duringBlockedRename renames resource "a" of each kind to "b" while the provider cannot write "b", and runs a check.
func duringBlockedRename(t *testing.T, check func(*testing.T, *fixture)) {
	for _, tc := range []struct {
		kind   *kind
		create func(name string) func(*fixture)
	}{
		{&reservations, func(name string) func(*fixture) { return reserve(name, address("10.123.0.50")) }},
		{&reservations6, func(name string) func(*fixture) { return reserve(name, address("10.123.0.50")) }},
		{&subnets, func(name string) func(*fixture) { return createSubnet(name) }},
		{&subnets6, func(name string) func(*fixture) { return createSubnet(name) }},
	} {
		t.Run(tc.kind.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, tc.kind, 1)
				steps(tc.create("a"), settle)(fx)
				defer fx.provider.end()
				fx.counting = true
				fx.faultAt = 1
				fx.fault = &fault{
					lasts: time.Hour,
					answer: func(_ *fixture, w write) error {
						if w.name == "b" {
							return errWebhook
						}
						return w.do()
					},
				}
				steps(tc.create("b"), deleteA)(fx)
				fx.advance(time.Minute)
				if got := tc.kind.owned(fx, 0); len(got) != 1 {
					t.Errorf("while the successor exists, Kea has %q, want one object", got)
				}
				if first := fx.list()[0]; first.GetName() != "a" || !strings.Contains(first.GetCondition(xpv2.TypeSynced).Message, "ns/b") {
					t.Errorf("the first resource is %s with the Synced message %q, want a with a message that names ns/b",
						first.GetName(), first.GetCondition(xpv2.TypeSynced).Message)
				}
				check(t, fx)
			})
		})
	}
}

// The successor has no finalizer, so it disappears as soon as it is deleted. The old resource must therefore
// stay, and delete the object from Kea.
func TestSuccessorWithoutFinalizer(t *testing.T) {
	duringBlockedRename(t, func(t *testing.T, fx *fixture) {
		deleteB(fx)
		fx.advance(time.Minute)
		if got := fx.kind.owned(fx, 0); len(got) > 0 || len(fx.list()) > 0 {
			t.Errorf("after both deletions, Kea has %q and %d resources remain, want none", got, len(fx.list()))
		}
	})
}

func TestAbandonDuringBlockedRenameDeletesNothing(t *testing.T) {
	duringBlockedRename(t, func(t *testing.T, fx *fixture) {
		before := fx.kind.owned(fx, 0)
		fx.edit("a", func(mg resource.Managed) {
			meta.AddAnnotations(mg, map[string]string{v1alpha1.AnnotationKeyAbandon: "kea2"})
		})
		fx.advance(time.Minute)
		if all := fx.list(); len(all) != 1 || all[0].GetName() != "b" {
			t.Errorf("%d resources remain, want only b", len(all))
		}
		if got := fx.kind.owned(fx, 0); !slices.Equal(got, before) {
			t.Errorf("Kea has %q, want %q", got, before)
		}
	})
}
