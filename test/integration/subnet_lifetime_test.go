// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestInfiniteLifetime checks that Kea accepts the largest value of the duration fields, and that a
// client then gets a lease that never expires (RFC 2131, section 3.3).
func TestInfiniteLifetime(t *testing.T) {
	t.Parallel()
	var o testenv.KeaOptions
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	fx := newFixture(t, o)
	infinite := &metav1.Duration{Duration: kea.InfiniteLifetime}
	n := fx.createSubnet("web", subnetParams{
		Subnet:           "10.70.0.0/24",
		Pools:            []v1alpha1.SubnetPool{{Pool: "10.70.0.128/26"}},
		ValidLifetime:    infinite,
		MinValidLifetime: infinite,
		MaxValidLifetime: infinite,
		RenewTimer:       infinite,
		RebindTimer:      infinite,
		DDNSTTLMin:       infinite,
		DDNSTTLMax:       infinite,
	})
	fx.awaitConditions(n, isReady, isSynced)
	offer, err := relay.Offer(mac, addr("10.70.0.1"), testenv.Patience)
	if err != nil {
		t.Fatal(err)
	}
	expectEqual(t, "the offered lease time", fmt.Sprintf("%x", offer.Options[51]), "ffffffff")
	fx.awaitSubnetIdle(n)
}
