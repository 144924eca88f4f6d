// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/logs"
)

// repeatPeriod is how often unchanged failures are summarized.
const repeatPeriod = 5 * time.Minute

const repeatMessage = "Resource failed again"

// failureLog logs when a resource starts failing and when it recovers. It compares the stored status
// before and after a reconcile, so it needs no memory per resource.
type failureLog struct {
	kind lifecycle.ControllerKind
	// composer may be nil.
	composer             lifecycle.Composer
	transitions, repeats *logs.Summarizer
}

func newFailureLog(log logs.Logger, kind lifecycle.ControllerKind, composer lifecycle.Composer) failureLog {
	return failureLog{
		kind:        kind,
		composer:    composer,
		transitions: logs.NewSummarizer(log, logs.DefaultBurst, logs.DefaultPeriod),
		repeats:     logs.NewSummarizer(log, 0, repeatPeriod),
	}
}

// A failure is the reason and the message of a condition. The zero value means no failure.
type failure struct {
	reason  xpv2.ConditionReason
	message string
}

// failureOf returns the error in Synced, or else the obstacle in Ready.
func (l failureLog) failureOf(r lifecycle.Resource) failure {
	if synced := r.GetCondition(xpv2.TypeSynced); synced.Reason == xpv2.ReasonReconcileError {
		return failure{synced.Reason, synced.Message}
	}
	ready := r.GetCondition(xpv2.TypeReady)
	if ready.Status != corev1.ConditionFalse || l.isNormalWait(r, ready.Reason) {
		return failure{}
	}
	return failure{ready.Reason, ready.Message}
}

// isNormalWait reports whether a new resource waits for its first lease, or for a generated subnet. The resource
// of that subnet logs its own failures.
func (l failureLog) isNormalWait(r lifecycle.Resource, reason xpv2.ConditionReason) bool {
	if reason == v1alpha1.ReasonSubnetNotFound && l.composer != nil {
		return !l.kind.Past(r).Existed && l.composer.GeneratesSubnet(r)
	}
	return reason == xpv2.ReasonCreating || reason == v1alpha1.ReasonAwaitingLease
}

// reconciled logs the outcome of a reconcile whose status was stored.
func (l failureLog) reconciled(before, after lifecycle.Resource) {
	previous := l.failureOf(before)
	current := l.failureOf(after)
	switch {
	case lifecycle.WasPaused(after):
	case current == failure{}:
		l.recovered(after, previous)
	case current == previous:
		l.repeats.Log(seriesKey(after, string(current.reason)), repeatMessage, l.fields(after, current, "error")...)
	default:
		l.transitions.Log(seriesKey(after, current.message), "Resource failed", l.fields(after, current, "error")...)
	}
}

// finalized logs the completion of a deletion that had failed.
func (l failureLog) finalized(r lifecycle.Resource) {
	if r.GetCondition(xpv2.TypeReady).Reason == xpv2.ReasonDeleting {
		l.recovered(r, l.failureOf(r))
	}
}

func (l failureLog) recovered(r lifecycle.Resource, previous failure) {
	if previous != (failure{}) {
		// A summary after the recovery would look like a new failure.
		l.repeats.FlushSeries(seriesKey(r, string(previous.reason)), repeatMessage)
		l.transitions.Log(seriesKey(r, previous.message), "Resource recovered", l.fields(r, previous, "previousError")...)
	}
}

func (l failureLog) fields(r lifecycle.Resource, f failure, messageKey string) []any {
	return []any{
		"providerConfig", connection.RefOf(r).Path(), "kind", l.kind.Info().Name, "resource", lifecycle.Name(r), "reason", string(f.reason), messageKey, f.message,
	}
}

// seriesKey keeps the failures of one ProviderConfig from hiding those of another.
func seriesKey(r lifecycle.Resource, text string) string {
	return connection.RefOf(r).Key() + " " + text
}
