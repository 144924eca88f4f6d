// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

// TestAdoptsFirst checks that only one of several resources may adopt a device's reservation, and that all of
// them agree on that resource.
func TestAdoptsFirst(t *testing.T) {
	adopting := func(name string, created time.Time, change func(*v1alpha1.KeaReservation)) *v1alpha1.KeaReservation {
		return wanted(func(mg *v1alpha1.KeaReservation) {
			mg.Name = name
			mg.CreationTimestamp.Time = created
			mg.Annotations = map[string]string{v1alpha1.AnnotationKeyAdopt: "true"}
			change(mg)
		})
	}
	conditioned := func(c ...xpv2.Condition) func(*v1alpha1.KeaReservation) {
		return func(mg *v1alpha1.KeaReservation) { mg.SetConditions(c...) }
	}
	same := func(*v1alpha1.KeaReservation) {}
	cases := map[string]struct {
		reason    string
		rival     *v1alpha1.KeaReservation
		want      bool
		protected []string
	}{
		"Older": {
			reason: "An older resource with the adopt annotation takes precedence.",
			rival:  adopting("z", someTime.Add(-time.Second), same),
			want:   false,
		},
		"Younger": {
			reason: "A newer resource with the adopt annotation does not take precedence.",
			rival:  adopting("0", someTime.Add(time.Second), same),
			want:   true,
		},
		"SameTime": {
			reason: "If the creation times are equal, the resource whose name sorts first takes precedence.",
			rival:  adopting("0", someTime, same),
			want:   false,
		},
		"OtherDevice": {
			reason: "A resource for another device does not block adoption.",
			rival:  adopting("0", someTime, func(mg *v1alpha1.KeaReservation) { mg.Spec.ForProvider.HWAddress = "00:02:12:34:56:79" }),
			want:   true,
		},
		"OtherSubnet": {
			reason: "A resource in another subnet does not block adoption.",
			rival:  adopting("0", someTime, func(mg *v1alpha1.KeaReservation) { mg.Spec.ForProvider.Subnet = "10.124.0.0/24" }),
			want:   true,
		},
		"SameSubnetID": {
			reason: "An older resource that names the same subnet by ID takes precedence.",
			rival: adopting("0", someTime, func(mg *v1alpha1.KeaReservation) {
				mg.Spec.ForProvider.Subnet = ""
				mg.Spec.ForProvider.SubnetID = new(int64(1))
				mg.Status.AtProvider.SubnetID = new(int64(1))
			}),
			want: false,
		},
		"Observing": {
			reason: "An observe-only resource does not block adoption.",
			rival:  adopting("0", someTime, policies(xpv2.ManagementActionObserve)),
			want:   true,
		},
		"NotAdopting": {
			reason: "A resource without the adopt annotation does not block adoption.",
			rival:  adopting("0", someTime, func(mg *v1alpha1.KeaReservation) { mg.Annotations = nil }),
			want:   true,
		},
		"Ready": {
			reason: "An older resource that is Ready keeps its precedence.",
			rival:  adopting("0", someTime, conditioned(xpv2.Available())),
			want:   false,
		},
		"Paused": {
			reason: "A paused resource does not block adoption.",
			rival:  adopting("0", someTime, func(mg *v1alpha1.KeaReservation) { mg.Annotations["crossplane.io/paused"] = "true" }),
			want:   true,
		},
		"NotAllowed": {
			reason: "A resource that is NotAllowed does not block adoption.",
			rival:  adopting("0", someTime, conditioned(lifecycle.Unavailable("NotAllowed", ""))),
			want:   true,
		},
		"RefusedDespiteStatus": {
			reason: "A resource that spec.access refuses does not block adoption, whatever its status reports.",
			rival: adopting("0", someTime.Add(-time.Second), func(mg *v1alpha1.KeaReservation) {
				mg.Namespace = "stranger"
				mg.SetConditions(xpv2.Available())
			}),
			want: true,
		},
		"InConflict": {
			reason:    "An older resource with an address conflict does not block adoption, but keeps its own reservations.",
			rival:     adopting("0", someTime, conditioned(lifecycle.Unavailable("AddressConflict", ""))),
			want:      true,
			protected: []string{"ns/0"},
		},
		"NotSynced": {
			reason:    "An older resource whose reconcile fails does not block adoption, but keeps its own reservations.",
			rival:     adopting("0", someTime, conditioned(xpv2.ReconcileError(errors.New("no answer")))),
			want:      true,
			protected: []string{"ns/0"},
		},
		"AboutToCreate": {
			reason: "An older resource that is about to adopt the reservation takes precedence.",
			rival:  adopting("0", someTime, conditioned(xpv2.Creating(), xpv2.ReconcileSuccess())),
			want:   false,
		},
		"OtherKea": {
			reason: "A resource that uses other Kea servers does not block adoption.",
			rival: adopting("0", someTime, func(mg *v1alpha1.KeaReservation) {
				mg.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: "other"}
			}),
			want: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			mg := adopting("a", someTime, func(mg *v1alpha1.KeaReservation) { mg.Status.AtProvider.SubnetID = new(int64(1)) })
			env := environmentOf(connection.NewSets(), cacheOf(t, mg, tc.rival))
			env.Access = func(_ lifecycle.ControllerKind, namespace string, _ connection.Ref, _ netip.Prefix) (bool, error) {
				return namespace == "stranger", nil
			}
			desired, err := env.desiredWithPrecedence(Parse(mg), lifecycle.Scope{})
			if err != nil || desired.Adopt != tc.want || !slices.Equal(desired.Others.Protected, tc.protected) {
				t.Errorf("%s\ndesiredWithPrecedence(...): Adopt is %t, Protected is %q, %v",
					tc.reason, desired.Adopt, desired.Others.Protected, err)
			}
		})
	}
}

// TestAdoptsAcrossConfigurations covers a rival that names the same server in another provider configuration,
// which lacks credentials. The rival's reservations are protected, but the rival does not block the adoption.
func TestAdoptsAcrossConfigurations(t *testing.T) {
	mg := wanted(func(mg *v1alpha1.KeaReservation) { mg.Name = "a" })
	rival := wanted(func(mg *v1alpha1.KeaReservation) { mg.Name = "0" })
	for _, r := range []*v1alpha1.KeaReservation{mg, rival} {
		r.Annotations = map[string]string{v1alpha1.AnnotationKeyAdopt: "true"}
		r.SetConditions(xpv2.Available(), xpv2.ReconcileSuccess())
	}
	rival.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: v1alpha1.ProviderConfigKind, Name: "mine"}
	ctx, cancel := context.WithCancel(t.Context())
	sets := lifecycle.Kinds{V4}.NewFamilies().DHCP4
	k := keatest.NewOffline(t, keatest.Options{})
	open := func(ref connection.Ref, err error) {
		cfg := servers.Config{Interval: time.Hour, Servers: []servers.ServerConfig{{Name: "kea1", Kea: k.ClientConfig(), Err: err}}}
		if _, _, err := sets.Open(ctx, ref, cfg, "x"); err != nil {
			t.Fatal(err)
		}
	}
	open(connection.RefOf(mg), nil)
	open(connection.RefOf(rival), errors.New("no Secret"))
	set, _ := sets.Running(connection.RefOf(rival))
	set.AwaitTried(ctx)
	desired, err := environmentOf(sets, cacheOf(t, mg, rival)).desiredWithPrecedence(Parse(mg), lifecycle.Scope{})
	if want := []string{"ns/0"}; err != nil || !desired.Adopt || !slices.Equal(desired.Others.Protected, want) {
		t.Errorf("desiredWithPrecedence(...): Adopt is %t, Protected is %q, %v, want it to take over, and %q protected",
			desired.Adopt, desired.Others.Protected, err, want)
	}
	cancel()
	sets.Wait()
}
