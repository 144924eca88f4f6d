// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// TestRenewingMachine includes leases that expire between two snapshots, unless the machine renews them.
func TestRenewingMachine(t *testing.T) {
	for _, of := range []*kind{&reservations, &reservations6} {
		for _, lifetime := range []time.Duration{10 * time.Second, 40 * time.Second, 10 * time.Minute} {
			t.Run(of.name+"/"+lifetime.String(), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { testRenewingMachine(newFixture(t, of, 2), lifetime) })
			})
		}
	}
}

func testRenewingMachine(fx *fixture, lifetime time.Duration) {
	const polls = 3
	renew := leaseFor("10.123.0.100", lifetime)
	steps(renew, reserve("a"))(fx)
	fx.advance(lifetime / 2)
	defer func() { fx.provider.end() }()

	fx.counting = true
	for end := time.Now().Add(polls * poll); time.Now().Before(end); {
		renew(fx)
		fx.provider.keaChanged.Store(true) // Other changes in Kea also cause reconciles.
		fx.advance(lifetime / 2)
		if c := fx.get("a").GetCondition(v1alpha1.TypeLeaseConfirmed); c.Status != corev1.ConditionTrue {
			fx.t.Fatalf("a running machine reports %s", c.Reason)
		}
	}
	if len(fx.writes) > polls+1 {
		fx.t.Errorf("%d poll intervals cause %d writes", polls, len(fx.writes))
	}
}
