// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"context"
	"errors"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A fault makes a write to the API server fail.
type fault struct {
	name, what string
	// lasts is how long later writes fail too. 0 means that only one write fails.
	lasts  time.Duration
	answer func(*fixture, write) error
}

func refuse(err error) func(*fixture, write) error {
	return func(*fixture, write) error { return err }
}

var (
	errInvalid  = kerrors.NewInvalid(schema.GroupKind{}, "a", nil)
	errWebhook  = kerrors.NewForbidden(schema.GroupResource{}, "a", errors.New("admission webhook denied the request"))
	errTooMany  = kerrors.NewTooManyRequests("slow down", 1)
	errInternal = kerrors.NewInternalError(errors.New("etcdserver: request timed out"))
)

var faults = []fault{
	{
		name: "conflict",
		what: "Another client changes the resource just before the write.",
		answer: func(fx *fixture, w write) error {
			fx.edit(w.name, func(mg resource.Managed) {
				meta.AddAnnotations(mg, map[string]string{"touched": time.Now().String()})
			})
			return w.do()
		},
	},
	{name: "422", what: "The API server rejects the write as invalid.", answer: refuse(errInvalid)},
	{
		name:   "422 for a time",
		what:   "The API server rejects writes as invalid for 30 s.",
		lasts:  30 * time.Second,
		answer: refuse(errInvalid),
	},
	{name: "429", what: "The API server throttles the write.", answer: refuse(errTooMany)},
	{name: "429 for a time", what: "The API server throttles writes for 30 s.", lasts: 30 * time.Second, answer: refuse(errTooMany)},
	{name: "500", what: "The write fails with an internal error.", answer: refuse(errInternal)},
	{name: "500 for a time", what: "Writes fail with an internal error for 30 s.", lasts: 30 * time.Second, answer: refuse(errInternal)},
	{name: "webhook", what: "A webhook denies the write.", answer: refuse(errWebhook)},
	{name: "webhook for a time", what: "A webhook denies writes for 30 s.", lasts: 30 * time.Second, answer: refuse(errWebhook)},
	{
		name: "answer lost",
		what: "The write succeeds, and the response is lost.",
		answer: func(_ *fixture, w write) error {
			_ = w.do()
			return kerrors.NewTimeoutError("the answer was lost", 0)
		},
	},
	{
		name: "killed before",
		what: "The provider restarts before the write.",
		answer: func(fx *fixture, _ write) error {
			fx.provider.dead.Store(true)
			fx.provider.stop()
			return context.Canceled
		},
	},
	{
		name: "killed after",
		what: "The write succeeds, and the provider restarts before it receives the response.",
		answer: func(fx *fixture, w write) error {
			_ = w.do()
			fx.provider.dead.Store(true)
			fx.provider.stop()
			return context.Canceled
		},
	},
	{
		name: "leadership lost",
		what: "The provider cancels its work, and another replica takes over.",
		answer: func(fx *fixture, _ write) error {
			fx.provider.stop() // The running reconcile is cancelled, but can still write.
			return context.Canceled
		},
	},
}
