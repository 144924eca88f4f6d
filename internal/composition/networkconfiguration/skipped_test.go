// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"
	"testing"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/logs/logstest"
)

// TestSkipLog checks that each cause is logged once, however many machines it affects.
func TestSkipLog(t *testing.T) {
	log := &logstest.Recorder{}
	skipped := &skipLog{}
	static := Network("net", "10.0.0.0/24", 0)
	static.Spec.IPAllocation = &vitistack.IPAllocation{Type: "static"}
	for i, provider := range []string{"example", " example", "other", "", "kea", "example"} {
		vm := Machine(fmt.Sprint("vm", i), nil)
		vm.Spec.Provider = provider
		skipped.record(log, expand.Policy{}, &expand.Situation{Machine: vm, Networks: []vitistack.NetworkNamespace{static}})
	}
	for text, want := range map[string]int{
		"Skipping":          3,
		" provider=example": 1,
		" provider=other":   1,
		"networkNamespace=" + static.Namespace + "/net": 1,
	} {
		if got := log.Lines(text); len(got) != want {
			t.Errorf("got %q, want %d lines with %q", got, want, text)
		}
	}
}
