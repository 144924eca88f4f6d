// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"golang.org/x/time/rate"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

const (
	// eventBurst is how many rate-limited events with the same reason are recorded at once.
	eventBurst = 20
	// eventPeriod is the time between further events.
	eventPeriod = 10 * time.Second
)

// quietRecorder drops or rate-limits routine events, because every event is an API write. Warnings
// pass, unless they only repeat why a deletion waits.
type quietRecorder struct {
	recorder           event.Recorder
	updates, adoptions *eventLimits
}

func newQuietRecorder(r event.Recorder) quietRecorder {
	return quietRecorder{recorder: r, updates: newEventLimits(), adoptions: newEventLimits()}
}

// eventLimits limits the events of each tenant separately, so that one tenant's migration does not
// suppress the events of another. It is safe for concurrent use.
type eventLimits struct {
	mu       sync.Mutex // guards limiters
	limiters map[connection.Ref]*rate.Limiter
}

func newEventLimits() *eventLimits {
	return &eventLimits{limiters: map[connection.Ref]*rate.Limiter{}}
}

func (l *eventLimits) allow(mg lifecycle.Resource) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := tenant(connection.RefOf(mg))
	if l.limiters[key] == nil {
		// A limiter that has recovered is the same as a new one, and its tenant may no longer exist.
		maps.DeleteFunc(l.limiters, func(_ connection.Ref, other *rate.Limiter) bool { return other.Tokens() >= eventBurst })
		l.limiters[key] = rate.NewLimiter(rate.Every(eventPeriod), eventBurst)
	}
	return l.limiters[key].Allow()
}

// Event implements event.Recorder.
func (r quietRecorder) Event(o runtime.Object, e event.Event) {
	if repeatsBlockedDeletion(o, e) {
		return
	}
	if e.Type == event.TypeWarning || r.allows(o.(lifecycle.Resource), e.Reason) {
		r.recorder.Event(o, e)
	}
}

// repeatsBlockedDeletion reports whether the Synced condition already reports the failed deletion of an event. The
// runtime records the event before it sets the condition.
func repeatsBlockedDeletion(o runtime.Object, e event.Event) bool {
	if e.Reason != "CannotDeleteExternalResource" {
		return false
	}
	synced := o.(lifecycle.Resource).GetCondition(xpv2.TypeSynced)
	return strings.HasSuffix(synced.Message, e.Message)
}

// allows matches the runtime's reasons by value, because the runtime does not export them.
func (r quietRecorder) allows(mg lifecycle.Resource, reason event.Reason) bool {
	switch reason {
	case "CreatedExternalResource":
		return false // The Ready condition reports the creation.
	case "UpdatedExternalResource":
		return r.updates.allow(mg) // A restart of Kea can cause an update of every resource.
	case lifecycle.ReasonAdopted:
		return r.adoptions.allow(mg)
	case "ReconciliationPaused":
		return !lifecycle.WasPaused(mg)
	default:
		return true
	}
}

// WithAnnotations implements event.Recorder.
func (r quietRecorder) WithAnnotations(keysAndValues ...string) event.Recorder {
	r.recorder = r.recorder.WithAnnotations(keysAndValues...)
	return r
}
