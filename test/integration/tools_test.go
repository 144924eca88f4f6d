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
	mac   = "00:02:12:34:56:78"
	other = "00:02:12:00:00:02"
	// vendorData is the content of an option that Kea stores and does not return.
	vendorData = "01040a00004d"
)

// params, with an alias that keeps the tables of tests readable.
type params = v1alpha1.KeaReservationParameters

// static is a KeaReservation of mac with an address of its own.
func (fx *fixture) static(name, ip string) *v1alpha1.KeaReservation {
	return fx.reservation(name, params{HWAddress: mac, IPAddress: ip})
}

// created creates a KeaReservation and waits until it is Ready.
func (fx *fixture) created(r *v1alpha1.KeaReservation) *v1alpha1.KeaReservation {
	fx.t.Helper()
	fx.create(r)
	fx.await(r, isReady, isSynced)
	return r
}

// notReady is what a resource is that waits or is blocked: which is no error.
func notReady(reason xpv2.ConditionReason, message string) []is {
	return []is{isSynced, {Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: reason, Message: message}}
}

// confirmed is LeaseConfirmed with a status, a reason and a part of the message.
func confirmed(status corev1.ConditionStatus, reason xpv2.ConditionReason, message string) is {
	return is{Type: v1alpha1.TypeLeaseConfirmed, Status: status, Reason: reason, Message: message}
}

// withAddress asks for another address.
func withAddress(ip string) func(*v1alpha1.KeaReservation) {
	return func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.IPAddress = ip }
}

// awaitUsable waits until the fixture's configuration is Ready.
func (fx *fixture) awaitUsable() {
	fx.t.Helper()
	fx.await(&v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: fx.namespace}}, isReady)
}

// remove deletes a reservation behind the provider's back.
func (fx *fixture) remove(hw string) {
	fx.t.Helper()
	if err := fx.at.DeleteReservation(fx.t.Context(), kea.TargetMemory, 1, kea.HWAddress(hw)); err != nil {
		fx.t.Fatal(err)
	}
}

// awaitNotInKea waits until Kea's memory has nothing of a device.
func (fx *fixture) awaitNotInKea(hw string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, "Kea to let go of "+hw, func(ctx context.Context) error {
		r, err := fx.at.Reservation(ctx, kea.TargetMemory, 1, kea.HWAddress(hw))
		if errors.Is(err, kea.ErrNotFound) {
			return nil
		}
		return errors.Join(err, fmt.Errorf("it has %+v", r))
	})
}

// equal fails the test where a value is not the one that is wanted.
func equal[T comparable](t testing.TB, what string, got, want T) {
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

// postgres is an empty hosts-database on the one server that all tests share.
func postgres(t *testing.T) *testenv.Postgres {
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
