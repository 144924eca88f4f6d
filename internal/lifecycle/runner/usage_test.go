// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"fmt"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

func TestIsNew(t *testing.T) {
	cases := map[string]struct {
		reason        string
		mg            *testResource
		counts, isNew bool
	}{
		"Waits": {
			reason: "A resource with the finalizer is a user, and is new until its creation starts.",
			mg:     newResource(withFinalizer),
			counts: true,
			isNew:  true,
		},
		"Reserved": {
			reason: "A resource that was created in Kea is an existing user.",
			mg:     newResource(withFinalizer, seenInKea),
			counts: true,
		},
		"Creating": {
			reason: "A resource whose creation has started is an existing user.",
			mg:     newResource(withFinalizer, createPending),
			counts: true,
		},
		"NoFinalizer": {reason: "A resource without the finalizer is not a user.", mg: newResource(), isNew: true},
		"FinalizerTaken": {
			reason: "A resource whose finalizer was removed is not a user, even if it was created in Kea.",
			mg:     newResource(seenInKea),
			isNew:  true,
		},
		"NotAllowed": {
			reason: "A resource that is NotAllowed and was never created is not a user.",
			mg:     newResource(withFinalizer, denied),
			isNew:  true,
		},
		"Revoked": {
			reason: "A resource that is NotAllowed is still a user if it was created in Kea.",
			mg:     newResource(withFinalizer, denied, seenInKea),
			counts: true,
		},
		"Forged": {
			reason: "The external-create-pending annotation does not make a NotAllowed resource a user, because a tenant can set it.",
			mg:     newResource(withFinalizer, denied, createPending),
			isNew:  true,
		},
	}
	k := newFakeKind(nil)
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := lifecycle.IsUser(k, tc.mg); got != tc.counts {
				t.Errorf("%s\nisUser(...): %t", tc.reason, got)
			}
			if got := lifecycle.IsNewUser(k, tc.mg); got != tc.isNew {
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
func userOf(config string, changes ...func(*testResource)) *testResource {
	r := newResource(append(changes, withFinalizer)...)
	r.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: config}
	return r
}
