// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/record"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// NewOneTimeRecorder returns a recorder for events that no later reconcile repeats. The manager's
// recorder can drop such an event in three ways: recurring errors fill its queue of 1,000 events, they
// use up its limit of 25 warnings per object, and it does not retry if the API server is overloaded.
// This recorder has a queue and limits of its own, and retries for about two minutes.
func NewOneTimeRecorder(mgr manager.Manager, name string) (event.Recorder, error) {
	core, err := corev1client.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("cannot create a client for events: %w", err)
	}
	broadcaster := record.NewBroadcaster()
	broadcaster.StartRecordingToSink(retryingSink{&corev1client.EventSinkImpl{Interface: core.Events("")}})
	err = mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		<-ctx.Done()
		broadcaster.Shutdown()
		return nil
	}))
	if err != nil {
		broadcaster.Shutdown()
		return nil, fmt.Errorf("cannot record events: %w", err)
	}
	return event.NewAPIRecorder(broadcaster.NewRecorder(mgr.GetScheme(), corev1.EventSource{Component: name})), nil
}

// retryingSink makes client-go retry an event after a temporary error of the API server. client-go
// retries after every error that is not a *StatusError.
type retryingSink struct{ record.EventSink }

// Create implements record.EventSink.
func (s retryingSink) Create(e *corev1.Event) (*corev1.Event, error) {
	created, err := s.EventSink.Create(e)
	if status, ok := errors.AsType[*kerrors.StatusError](err); ok {
		if code := status.Status().Code; code == http.StatusTooManyRequests || code >= http.StatusInternalServerError {
			err = fmt.Errorf("cannot create the event: %w", err)
		}
	}
	return created, err
}
