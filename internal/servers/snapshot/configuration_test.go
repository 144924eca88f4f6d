// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// TestDatabaseReadOnly checks that only the first hosts-database decides whether Kea can write.
func TestDatabaseReadOnly(t *testing.T) {
	writable := kea.HostDatabase{}
	readOnly := kea.HostDatabase{ReadOnly: true}
	for name, tc := range map[string]struct {
		databases []kea.HostDatabase
		want      bool
	}{
		"One":      {databases: []kea.HostDatabase{writable}},
		"ReadOnly": {databases: []kea.HostDatabase{readOnly}, want: true},
		"First":    {databases: []kea.HostDatabase{readOnly, writable}, want: true},
		"Second":   {databases: []kea.HostDatabase{writable, readOnly}},
	} {
		s := &Reader{}
		s.inspection.configuration = &kea.Configuration{HostDatabases: tc.databases}
		if got := s.databaseReadOnly(); got != tc.want {
			t.Errorf("%s: databaseReadOnly() is %t, want %t", name, got, tc.want)
		}
	}
}

// TestInspectSize checks that config-get is not sent if a few large reservations would exceed the limit of
// its response, and is sent once they are deleted.
func TestInspectSize(t *testing.T) {
	k := keatest.NewOffline(t, keatest.Options{})
	r := newTestReader(t, k, Options{})
	large := kea.HostOf(&kea.Reservation{Hostname: strings.Repeat("x", 1<<20)})
	draft := r.mirror.BeginSnapshot(r.name, time.Now())
	for id := range uint32(kea.MaxConfiguration >> 20) {
		large.SubnetID = id
		draft.AddHosts(kea.TargetMemory, []kea.Host{large})
	}
	if err := r.inspect(t.Context(), draft); err != nil {
		t.Fatal(err)
	}
	if sent := k.Commands()["config-get"]; sent > 0 || !errors.Is(r.inspection.err, kea.ErrConfigurationTooLarge) {
		t.Errorf("config-get was sent %d times, and the result is %v", sent, r.inspection.err)
	}
	if err := r.inspect(t.Context(), r.mirror.BeginSnapshot(r.name, time.Now())); err != nil || r.inspection.configuration == nil {
		t.Errorf("without the reservations, the configuration is still unknown: %v, %v", err, r.inspection.err)
	}
}
