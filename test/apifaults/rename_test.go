// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// TestSuccessorWithoutFinalizer renames a resource while the provider cannot write the successor.
// The successor has no finalizer, so it disappears as soon as it is deleted. The old resource must
// therefore stay, and delete the object from Kea.
func TestSuccessorWithoutFinalizer(t *testing.T) {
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
				deleteB(fx)
				fx.advance(time.Minute)
				if got := tc.kind.owned(fx, 0); len(got) > 0 || len(fx.list()) > 0 {
					t.Errorf("after both deletions, Kea has %q and %d resources remain, want none", got, len(fx.list()))
				}
			})
		})
	}
}
