// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/record"
)

// failingSink refuses the first event that it receives.
type failingSink struct {
	record.EventSink

	err     error
	created chan struct{}
}

func (s *failingSink) Create(e *corev1.Event) (*corev1.Event, error) {
	if err := s.err; err != nil {
		s.err = nil
		return nil, err
	}
	close(s.created)
	return e, nil
}

// TestRetryingSink checks which errors of the API server make client-go send an event again.
func TestRetryingSink(t *testing.T) {
	for name, tc := range map[string]struct {
		err     error
		retried bool
	}{
		"Throttled":   {kerrors.NewTooManyRequests("slow down", 1), true},
		"EtcdTimeout": {kerrors.NewInternalError(errors.New("etcdserver: request timed out")), true},
		"Forbidden":   {kerrors.NewForbidden(corev1.Resource("events"), "a", errors.New("quota exceeded")), false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sink := &failingSink{err: tc.err, created: make(chan struct{})}
				broadcaster := record.NewBroadcaster()
				defer broadcaster.Shutdown()
				broadcaster.StartRecordingToSink(retryingSink{sink})
				broadcaster.NewRecorder(nil, corev1.EventSource{}).Event(&corev1.ObjectReference{Name: "a"}, corev1.EventTypeWarning, "ContentLost", "")
				retried := false
				select {
				case <-sink.created:
					retried = true
				case <-time.After(time.Hour):
				}
				if retried != tc.retried {
					t.Errorf("retried: %t, want %t", retried, tc.retried)
				}
			})
		})
	}
}
