// SPDX-License-Identifier: Apache-2.0

package network

import (
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/logs"
)

// A Recorder records and logs each warning about an object once, and logs when the warning ends.
// Repeating an event would cost an API write per reconcile. A Recorder serves one kind and is safe
// for concurrent use.
type Recorder struct {
	kind     string
	recorder event.Recorder
	log      *logs.Summarizer

	mu sync.Mutex // guards recorded
	// recorded contains the current warnings of each object that has any.
	recorded map[types.NamespacedName]map[warning]bool
}

type warning struct{ reason, message string }

// NewRecorder returns a Recorder for a kind.
func NewRecorder(kind string, r event.Recorder, log logs.Logger) *Recorder {
	return &Recorder{
		kind:     kind,
		recorder: r,
		log:      logs.NewSummarizer(log, logs.DefaultBurst, logs.DefaultPeriod),
		recorded: map[types.NamespacedName]map[warning]bool{},
	}
}

// Record takes all current warnings of an object and reports the differences from the previous call.
func (a *Recorder) Record(o client.Object, events []event.Event) {
	a.mu.Lock()
	defer a.mu.Unlock()
	name := client.ObjectKeyFromObject(o)
	before := a.recorded[name]
	delete(a.recorded, name)
	if len(events) > 0 {
		a.recorded[name] = map[warning]bool{}
	}
	for _, e := range events {
		w := warning{string(e.Reason), e.Message}
		if !before[w] && !a.recorded[name][w] {
			a.recorder.Event(o, e) // Event does not wait for the API server.
			a.logWarning("Warning raised", "warning", name, w)
		}
		a.recorded[name][w] = true
	}
	for w := range before {
		if !a.recorded[name][w] {
			a.logWarning("Warning cleared", "previousWarning", name, w)
		}
	}
}

func (a *Recorder) logWarning(msg, messageKey string, name types.NamespacedName, w warning) {
	a.log.Log(name.Namespace+" "+w.message, msg, "kind", a.kind, "resource", name.String(), "reason", w.reason, messageKey, w.message)
}

// Forget drops the recorded warnings of a deleted object.
func (a *Recorder) Forget(name types.NamespacedName) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.recorded, name)
}
