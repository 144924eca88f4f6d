// SPDX-License-Identifier: Apache-2.0

package network

import (
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/logs"
)

// A Recorder records each event about an object once, and logs when a warning begins and ends.
// Repeating an event would cost an API write per reconcile. A Recorder serves one kind and is safe
// for concurrent use.
type Recorder struct {
	kind     string
	recorder event.Recorder
	log      *logs.Summarizer

	mu sync.Mutex // guards recorded
	// recorded contains the current events of each object that has any.
	recorded map[types.NamespacedName]map[eventKey]bool
}

type eventKey struct {
	eventType       event.Type
	reason, message string
}

// NewRecorder returns a Recorder for a kind.
func NewRecorder(kind string, r event.Recorder, log logs.Logger) *Recorder {
	return &Recorder{
		kind:     kind,
		recorder: r,
		log:      logs.NewSummarizer(log, logs.DefaultBurst, logs.DefaultPeriod),
		recorded: map[types.NamespacedName]map[eventKey]bool{},
	}
}

// Record takes all current events of an object and reports the differences from the previous call.
func (a *Recorder) Record(o client.Object, events []event.Event) {
	a.mu.Lock()
	defer a.mu.Unlock()
	name := client.ObjectKeyFromObject(o)
	before := a.recorded[name]
	delete(a.recorded, name)
	if len(events) > 0 {
		a.recorded[name] = map[eventKey]bool{}
	}
	for _, e := range events {
		key := eventKey{e.Type, string(e.Reason), e.Message}
		if !before[key] && !a.recorded[name][key] {
			a.recorder.Event(o, e) // Event does not wait for the API server.
			a.logWarning("Warning raised", "warning", name, key)
		}
		a.recorded[name][key] = true
	}
	for key := range before {
		if !a.recorded[name][key] {
			a.logWarning("Warning cleared", "previousWarning", name, key)
		}
	}
}

func (a *Recorder) logWarning(msg, messageKey string, name types.NamespacedName, key eventKey) {
	if key.eventType != event.TypeWarning {
		return
	}
	a.log.Log(name.Namespace+" "+key.message, msg, "kind", a.kind, "resource", name.String(), "reason", key.reason, messageKey, key.message)
}

// Forget drops the recorded events of a deleted object.
func (a *Recorder) Forget(name types.NamespacedName) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.recorded, name)
}
