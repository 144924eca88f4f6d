// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	mac      = "00:02:12:34:56:78"
	otherMAC = "00:02:12:00:00:02"
	// vendorData is the content of an option that Kea stores and does not return.
	vendorData = "01040a00004d"
)

// reservationParams, with an alias that keeps the tables of tests readable.
type reservationParams = v1alpha1.KeaReservationParameters

// newStaticReservation is a KeaReservation of mac with an address of its own.
func (fx *fixture) newStaticReservation(name, ip string) *v1alpha1.KeaReservation {
	return fx.newReservation(name, reservationParams{HWAddress: mac, IPAddress: ip})
}

// createReadyReservation creates a KeaReservation and waits until it is Ready.
func (fx *fixture) createReadyReservation(r *v1alpha1.KeaReservation) *v1alpha1.KeaReservation {
	fx.t.Helper()
	fx.createObject(r)
	fx.awaitConditions(r, isReady, isSynced)
	return r
}

// syncedButNotReady is what a resource is that waits or is blocked: which is no error.
func syncedButNotReady(reason xpv2.ConditionReason, message string) []condition {
	return []condition{isSynced, {Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: reason, Message: message}}
}

// leaseConfirmed is LeaseConfirmed with a status, a reason and a part of the message.
func leaseConfirmed(status corev1.ConditionStatus, reason xpv2.ConditionReason, message string) condition {
	return condition{Type: v1alpha1.TypeLeaseConfirmed, Status: status, Reason: reason, Message: message}
}

// withAddress asks for another address.
func withAddress(ip string) func(*v1alpha1.KeaReservation) {
	return func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.IPAddress = ip }
}

// awaitConfigReady waits until the fixture's configuration is Ready.
func (fx *fixture) awaitConfigReady() {
	fx.t.Helper()
	fx.awaitConditions(&v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: fx.namespace}}, isReady)
}

// deleteHost deletes a reservation behind the provider's back.
func (fx *fixture) deleteHost(hw string) {
	fx.t.Helper()
	if err := fx.keaClient.DeleteReservation(fx.t.Context(), kea.TargetMemory, 1, kea.HWAddress(hw)); err != nil {
		fx.t.Fatal(err)
	}
}

// awaitNoHost waits until Kea's memory has nothing of a device.
func (fx *fixture) awaitNoHost(hw string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, "Kea to let go of "+hw, func(ctx context.Context) error {
		r, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, 1, kea.HWAddress(hw))
		if errors.Is(err, kea.ErrNotFound) {
			return nil
		}
		return errors.Join(err, fmt.Errorf("it has %+v", r))
	})
}

// expectEqual fails the test where a value is not the one that is wanted.
func expectEqual[T comparable](t testing.TB, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s is %v, want %v", what, got, want)
	}
}

var postgresOnce struct {
	sync.Mutex
	db   *testenv.Postgres
	stop func()
}

// createDatabase is an empty hosts-database on the one server that all tests share.
func createDatabase(t *testing.T) *testenv.Postgres {
	t.Helper()
	postgresOnce.Lock()
	defer postgresOnce.Unlock()
	if postgresOnce.db == nil {
		dir, err := os.MkdirTemp("", "provider-kea-postgres")
		if err != nil {
			t.Fatal(err)
		}
		db, stop, err := testenv.NewPostgres(dir)
		if err != nil {
			t.Fatal(err)
		}
		postgresOnce.db = db
		postgresOnce.stop = func() {
			stop()
			_ = os.RemoveAll(dir)
		}
	}
	return postgresOnce.db.NewDatabase(t)
}

func stopPostgres() {
	if postgresOnce.stop != nil {
		postgresOnce.stop()
	}
}
