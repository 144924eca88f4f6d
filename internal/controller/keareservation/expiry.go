// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"net/netip"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

var _ lifecycle.Expirer = (*kind)(nil)

// Expiry implements lifecycle.Expirer.
func (*kind) Expiry(r lifecycle.Resource) *metav1.Time {
	switch r := r.(type) {
	case *v1alpha1.KeaReservation:
		if lease := r.Status.AtProvider.Lease; lease != nil {
			return lease.Expires
		}
	case *v1alpha1.KeaReservation6:
		if lease := r.Status.AtProvider.Lease; lease != nil {
			return lease.Expires
		}
	}
	return nil
}

// RefreshExpiry implements lifecycle.Expirer. After an error, the lease from the last snapshot applies.
func (*kind) RefreshExpiry(ctx context.Context, r lifecycle.Resource, set *servers.Set, readAfter time.Time) {
	mg := Parse(r)
	address, err := netip.ParseAddr(mg.Status.Lease.IPAddress)
	if err != nil {
		return
	}
	for _, s := range set.All() {
		isRecent := set.Mirror.AgeOfLeases(s.Name, mg.Device, readAfter) <= 0
		if isRecent && !mayBeRenewed(set.Mirror.LeaseOf(s.Name, address)) {
			continue
		}
		if s.CheckAnswers() != nil || s.Lacks(kea.HookLeaseCmds) {
			continue
		}
		if found, _ := s.ReadLeaseOfAddress(ctx, address); found {
			return // A partner has the same lease.
		}
	}
}

// mayBeRenewed reports whether a lease has expired since the mirror read it, or expires during this reconcile.
func mayBeRenewed(l kea.Lease) bool {
	return l.IPAddress.IsValid() && !l.Active(time.Now().Add(time.Second))
}
