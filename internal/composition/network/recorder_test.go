// SPDX-License-Identifier: Apache-2.0

package network

import (
	"errors"
	"slices"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/logs/logstest"
)

type recorder struct {
	event.NopRecorder

	reasons []string
}

func (r *recorder) Event(_ runtime.Object, e event.Event) {
	r.reasons = append(r.reasons, string(e.Reason))
}

func TestRecorder(t *testing.T) {
	a := event.Warning("A", errors.New("a"))
	b := event.Warning("B", errors.New("b"))
	normal := event.Normal("C", "c")
	r := &recorder{}
	log := &logstest.Recorder{}
	once := NewRecorder(vitistack.NetworkConfigurationKind, r, log)
	vm := &vitistack.NetworkConfiguration{}
	vm.Namespace = "ns"
	vm.Name = "vm"

	steps := []struct {
		reason string
		events []event.Event
		want   []string
	}{
		{"A new event is recorded", []event.Event{a, b}, []string{"A", "B"}},
		{"An event that was already recorded is not recorded again", []event.Event{a, b}, nil},
		{"A cleared warning records no event", []event.Event{a}, nil},
		{"A warning that recurs is recorded again", []event.Event{a, b}, []string{"B"}},
		{"A normal event is recorded, but not logged", []event.Event{a, b, normal}, []string{"C"}},
		{"A normal event is not recorded again", []event.Event{a, b, normal}, nil},
	}
	for _, s := range steps {
		r.reasons = nil
		once.Record(vm, s.events)
		slices.Sort(r.reasons)
		if diff := cmp.Diff(s.want, r.reasons); diff != "" {
			t.Errorf("\n%s\nRecord(...): -want, +got:\n%s", s.reason, diff)
		}
	}
	const object = " kind=NetworkConfiguration resource=ns/vm "
	log.Expect(t,
		"Warning raised"+object+"reason=A warning=a",
		"Warning raised"+object+"reason=B warning=b",
		"Warning cleared"+object+"reason=B previousWarning=b",
		"Warning raised"+object+"reason=B warning=b",
	)
	once.Forget(client.ObjectKeyFromObject(vm))
	if len(once.recorded) > 0 {
		t.Error("Forget(...): the events of an object that is gone are still there")
	}
}
