// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

type fixedAnswer string

// RoundTrip answers any command.
func (a fixedAnswer) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(string(a))), Request: r}, nil
}

// decodePage returns the page that the client decodes from the JSON of one host.
func decodePage(t *testing.T, host string) []kea.Host {
	t.Helper()
	c, err := kea.NewClient(kea.Config{
		URL:       "http://kea.test",
		Transport: fixedAnswer(fmt.Sprintf(`[{"result": 0, "arguments": {"hosts": [%s], "next": {"from": 1, "source-index": 0}}}]`, host)),
	})
	if err != nil {
		t.Fatal(err)
	}
	for page, err := range c.MemoryPages(t.Context(), 1) {
		if err != nil || len(page.Hosts) != 1 {
			t.Fatalf("got %+v, %v", page, err)
		}
		return page.Hosts
	}
	return nil
}

// TestWrittenDifferently checks that a host does not count as changed if only the formatting of its
// JSON differs.
func TestWrittenDifferently(t *testing.T) {
	t.Parallel()
	const first = `{"hostname": "", "hw-address": "00:00:00:00:00:01", "ip-address": "10.1.0.1", "subnet-id": 1, "user-context": {"a": "\u00e9", "b": 1}}`
	for name, tc := range map[string]struct {
		reason, host string
		enqueued     bool
	}{
		"Layout":   {"A difference in JSON whitespace is not a change.", strings.ReplaceAll(first, " ", "\n"), false},
		"Order":    {"A difference in the order of JSON members is not a change.", `{"subnet-id": 1, "user-context": {"b": 1, "a": "\u00e9"}, "ip-address": "10.1.0.1", "hw-address": "00:00:00:00:00:01"}`, false},
		"Defaults": {"A member that is set to its default is not a change.", strings.Replace(first, `"hostname"`, `"client-classes": [ ], "boot-file-name": "", "hostname"`, 1), false},
		"Upper":    {"A JSON escape in the hardware address is not a change.", strings.Replace(first, "00:00:00:00:00:01", `00:00:00:00:00:0\u0031`, 1), false},
		"Escapes":  {"A JSON escape in a member name is not a change.", strings.Replace(first, `"b"`, `"\u0062"`, 1), false},
		"Number":   {"A change from 1 to 1.0 in user-context is a change.", strings.Replace(first, "1}", "1.0}", 1), true},
		"Member":   {"A new member that the client does not know is a change.", strings.Replace(first, `{"hostname"`, `{"a": 1, "hostname"`, 1), true},
	} {
		t.Run(name, func(t *testing.T) {
			m := mirror.New(cluster)
			at := noon
			read := func(host string) mirror.Changes {
				at = at.Add(time.Second)
				sc := m.BeginSnapshot("kea1", at)
				sc.SetSubnets([]kea.Subnet{subnet1})
				sc.AddHosts(kea.TargetMemory, decodePage(t, host))
				return m.Commit(sc, inMemory, at)
			}
			read(first)
			want := changes{}
			if tc.enqueued {
				want = enqueued([]kea.Identifier{mac1}, ip(1))
			}
			checkChanges(t, tc.reason, want, read(tc.host))
			checkChanges(t, "Reading the same host again is not a change.", changes{}, read(tc.host))
			checkChanges(t, tc.reason, want, read(first))
			r := viewOf(t, m, mac1, at).Host
			checkChanges(t, "A single read of the unchanged host is not a change.", changes{}, m.PutHost(memory, key(mac1), r, ""))
			checkChanges(t, "The snapshot after a single read reports no change.", changes{}, read(first))
		})
	}
}
