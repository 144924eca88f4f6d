// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"fmt"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
)

func TestIsNew(t *testing.T) {
	cases := map[string]struct {
		reason        string
		it            *thing
		counts, isNew bool
	}{
		"Waits": {
			reason: "A resource with the finalizer is a user, and is new until its creation starts.",
			it:     newThing(protected),
			counts: true,
			isNew:  true,
		},
		"Reserved": {
			reason: "A resource that was created in Kea is an existing user.",
			it:     newThing(protected, existed),
			counts: true,
		},
		"Creating": {
			reason: "A resource whose creation has started is an existing user.",
			it:     newThing(protected, begun),
			counts: true,
		},
		"NoFinalizer": {reason: "A resource without the finalizer is not a user.", it: newThing(), isNew: true},
		"FinalizerTaken": {
			reason: "A resource whose finalizer was removed is not a user, even if it was created in Kea.",
			it:     newThing(existed),
			isNew:  true,
		},
		"NotAllowed": {
			reason: "A resource that is NotAllowed and was never created is not a user.",
			it:     newThing(protected, denied),
			isNew:  true,
		},
		"Revoked": {
			reason: "A resource that is NotAllowed is still a user if it was created in Kea.",
			it:     newThing(protected, denied, existed),
			counts: true,
		},
		"Forged": {
			reason: "The external-create-pending annotation does not make a NotAllowed resource a user, because a tenant can set it.",
			it:     newThing(protected, denied, begun),
			isNew:  true,
		},
	}
	k := things(nil)
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := IsUser(k, tc.it); got != tc.counts {
				t.Errorf("%s\nisUser(...): %t", tc.reason, got)
			}
			if got := IsNewUser(k, tc.it); got != tc.isNew {
				t.Errorf("%s\nisNew(...): %t", tc.reason, got)
			}
		})
	}
}

// fakeUsage refuses the new users of a terminating provider configuration.
type fakeUsage struct{ Usage }

func (fakeUsage) Begin(ref connection.Ref, pc resource.ProviderConfig) (end func(), err error) {
	if meta.WasDeleted(pc) {
		return nil, fmt.Errorf("cannot use %s because it is being deleted", ref)
	}
	return func() {}, nil
}

// userOf returns a resource that uses a ClusterProviderConfig.
func userOf(config string, changes ...func(*thing)) *thing {
	r := newThing(append(changes, protected)...)
	r.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: config}
	return r
}
