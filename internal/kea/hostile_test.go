// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"runtime"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/vitistack/provider-kea/internal/kea"
)

// endless is a body that sends its head and then repeats a text forever.
type endless struct {
	head, item string
	rest       string
}

// Read reads the next part.
func (e *endless) Read(p []byte) (int, error) {
	if e.rest == "" {
		e.rest = e.head
		e.head = strings.Repeat(e.item, 1000)
	}
	n := copy(p, e.rest)
	e.rest = e.rest[n:]
	return n, nil
}

// hostile returns a server whose response to the n-th command is body(n).
func hostile(body func(n int) io.Reader) kea.Config {
	n := 0
	return kea.Config{
		URL: "http://kea.test",
		Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
			n++
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(body(n)), Request: r}, nil
		}),
	}
}

// TestHostile checks that the cost of any response is bounded, and that the error names the limit.
func TestHostile(t *testing.T) {
	repeat := func(head, item string) func(int) io.Reader {
		return func(int) io.Reader { return &endless{head: head, item: item} }
	}
	const arguments = `[{"result": 0, "arguments": {`
	for name, tc := range map[string]struct {
		reason string
		body   func(n int) io.Reader
		run    string
		want   string
	}{
		"EmptyHosts":    {"The number of hosts in a page is limited, because a 3-byte host takes 300 bytes when decoded.", repeat(arguments+`"hosts": [{}`, ",{}"), "ReservationPages", "more than 1 hosts"},
		"EmptyLeases":   {"The number of leases in a page is limited.", repeat(arguments+`"leases": [{}`, ",{}"), "LeasePages", "more than 1 leases"},
		"EmptyHolders":  {"The number of hosts for one address is limited.", repeat(arguments+`"hosts": [{}`, ",{}"), "ReservationsByAddress", "more than 64 hosts"},
		"LeasesOfOne":   {"The number of leases for one device is limited.", repeat(arguments+`"leases": [{}`, ",{}"), "LeasesByHWAddress", "more than 1000 leases"},
		"Options":       {"An endless option list in one host exceeds the size limit.", repeat(arguments+`"hosts": [{"option-data": [{}`, ",{}"), "ReservationPages", "larger than 10 MiB"},
		"Text":          {"An endless error text exceeds the size limit.", repeat(`[{"result": 1, "text": "`, "x"), "Reservation", "larger than 10 MiB"},
		"SubnetValues":  {"The number of values in one subnet is limited.", repeat(arguments+`"subnet4": [{"option-data": [{}`, ",{}"), "SubnetConfig", "more than 524288 values"},
		"Member":        {"An endless unused member exceeds the size limit.", repeat(arguments+`"x": "`, "x"), "Subnets", "larger than 32 MiB"},
		"Members":       {"An endless series of unused members exceeds the size limit.", repeat(arguments+`"x": 1`, `,"x": 1`), "ReservationPages", "larger than 10 MiB"},
		"Subnets":       {"The number of listed subnets is limited.", repeat(arguments+`"subnets": [{"id": 1, "subnet": "10.0.0.0/8"}`, `,{"id":1,"subnet":"10.0.0.0/8"}`), "Subnets", "more than 100000 subnets"},
		"ConfigSubnets": {"The number of subnets in a configuration is limited, even if the subnets are invalid.", repeat(arguments+`"Dhcp4": {"subnet4": [{}`, ",{}"), "Configuration", "more than 100000 subnets"},
		"ConfigPools":   {"The number of pools in a configuration is limited.", repeat(arguments+`"Dhcp4": {"subnet4": [{"id": 1, "subnet": "10.0.0.0/8", "pools": [{"pool":"10.0.0.0/9"}`, `,{"pool":"10.0.0.0/9"}`), "Configuration", "more than 200000 pools"},
		"ConfigClasses": {"The number of client class references in a configuration is limited.", repeat(arguments+`"Dhcp4": {"shared-networks": [{"client-classes": [""`, `,""`), "Configuration", "more than 1000000 references"},
		"ConfigHosts":   {"Reservations in a configuration count toward the size limit, although they are discarded.", repeat(arguments+`"Dhcp4": {"reservations": [{}`, `,{"hostname": "`+strings.Repeat("x", 4000)+`"}`), "Configuration", "larger than 64 MiB"},
		"Blanks":        {"Whitespace after the response counts toward the size limit.", repeat(`[{"result": 0, "arguments": []}]`, " "), "Probe", "larger than 256 KiB"},
		"Deep":          {"Endlessly nested JSON is malformed.", repeat(arguments+`"x": [`, "["), "Subnets", "not valid Kea JSON"},
		"Endless": {"The number of pages in a listing is limited.", func(n int) io.Reader {
			return strings.NewReader(fmt.Sprintf(`[{"result": 0, "arguments": {"hosts": [{}], "next": {"from": %d, "source-index": 0}}}]`, n))
		}, "AllPages", "more than 30000 pages"},
		"LeasesBehind": {"A lease page that does not advance past the previous page is malformed.", func(n int) io.Reader {
			return strings.NewReader(fmt.Sprintf(`[{"result": 0, "arguments": {"leases": [{"ip-address": "10.0.0.%d"}]}}]`, max(1, 3-n)))
		}, "AllLeases", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClient(t, hostile(tc.body))
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			runs := readCalls(t.Context(), c)
			runs["AllPages"] = func() error { return lastError(c.ReservationPages(t.Context(), 1)) }
			runs["AllLeases"] = func() error { return lastError(c.LeasePages(t.Context(), 1)) }
			runs["SubnetConfig"] = func() error {
				_, err := c.SubnetConfig(t.Context(), 1)
				return err
			}
			err := runs[tc.run]()
			runtime.ReadMemStats(&after)
			want := "limit"
			if tc.want == "" || name == "Deep" {
				want = "malformed"
			}
			wantClass(t, tc.reason, err, want)
			if err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Errorf("%s got the text %q, want %q in it", tc.reason, err, tc.want)
			}
			// TotalAlloc includes garbage, so this bound is far above the peak memory use.
			if mb := (after.TotalAlloc - before.TotalAlloc) >> 20; mb > 800 {
				t.Errorf("%s took %d MB in all", tc.reason, mb)
			}
		})
	}
}

// lastError reads all pages, and returns the error that ends the iteration, if any.
func lastError[T any](pages iter.Seq2[T, error]) error {
	for _, err := range pages {
		if err != nil {
			return err
		}
	}
	return nil
}

// TestLargeHost: a host that is too large affects only itself.
func TestLargeHost(t *testing.T) {
	const page = `[{"result": 0, "arguments": {"hosts": [%s, {"hw-address": "00:00:00:00:00:02", "subnet-id": 1}], "next": {"from": 2, "source-index": 0}}}]`
	for name, host := range map[string]string{
		"Large":      `{"hw-address": "00:00:00:00:00:01", "subnet-id": 1, "hostname": "` + strings.Repeat("x", 10<<20) + `"}`,
		"ManyValues": `{"hw-address": "00:00:00:00:00:01", "subnet-id": 1, "option-data": [{}` + strings.Repeat(",{}", 32<<10) + `]}`,
	} {
		t.Run(name, func(t *testing.T) {
			c := newClient(t, answering(fmt.Sprintf(page, host)))
			for page, err := range c.ReservationPages(t.Context(), 2) {
				if err != nil || len(page.Hosts) != 1 || len(page.Unreadable) != 1 {
					t.Fatalf("got %d hosts, %v, %v", len(page.Hosts), page.Unreadable, err)
				}
				if text := page.Unreadable[0].Error(); len(text) > 300 {
					t.Errorf("the text has %d bytes", len(text))
				}
				break
			}
		})
	}
}

// TestTextsAreLimited checks that server texts are truncated, because they appear in conditions,
// events and logs.
func TestTextsAreLimited(t *testing.T) {
	long := strings.Repeat(`\u00e9\u0007`, 20000)
	_, err := newClient(t, answering(`[{"result": 1, "text": "`+long+`"}]`)).Version(t.Context())
	var rejected *kea.RejectedError
	if !errors.As(err, &rejected) || len(rejected.Text) > 1024 {
		t.Fatalf("got %.100v", err)
	}
	text := err.Error()
	if len(text) > 600 || !strings.HasSuffix(text, "…") {
		t.Errorf("got %q, want a truncated text", text)
	}
	if !utf8.ValidString(text) || strings.ContainsRune(text, 7) {
		t.Errorf("got %q, want a printable text", text)
	}
	version, err := newClient(t, answering(`[{"result": 0, "arguments": {}, "text": "`+long+`"}]`)).Version(t.Context())
	if err != nil || len(version) > 128 || !utf8.ValidString(version) {
		t.Errorf("the version is %q, %v", version, err)
	}
	ha := `{"ha-mode": "` + long + `", "ha-servers": {"local": {"state": "` + long + `"}, "remote": {"server-name": "` + long + `"}}}`
	_, err = newClient(t, answering(`[{"result": 0, "arguments": {"high-availability": [`+ha+`]}}]`)).Status(t.Context())
	wantClass(t, "a status of this size", err, "limit")
	ha = strings.ReplaceAll(ha, long, long[:24000])
	status, err := newClient(t, answering(`[{"result": 0, "arguments": {"high-availability": [`+ha+`]}}]`)).Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []string{status.HA[0].Mode, status.HA[0].State, status.HA[0].PeerName} {
		if len(s) > 128 || !utf8.ValidString(s) {
			t.Errorf("got %q", s)
		}
	}
}

func TestPrintable(t *testing.T) {
	for name, tc := range map[string]struct {
		reason, in string
		limit      int
		want       string
	}{
		"Plain":     {"Printable text is unchanged.", "no such host: ü", 20, "no such host: ü"},
		"Control":   {"Control characters and line separators are replaced with spaces.", "a\nb\x00c\u2028d", 20, "a b c d"},
		"NotUTF8":   {"Invalid UTF-8 is replaced with U+FFFD.", "a\xffb", 20, "a\uFFFDb"},
		"JustFits":  {"Text that exactly fits the limit gets no ellipsis.", "abcdef", 6, "abcdef"},
		"TooLong":   {"Text above the limit is truncated with an ellipsis.", "abcdefg", 6, "abc…"},
		"AtARune":   {"Truncation does not split a character.", "abüdefg", 6, "ab…"},
		"Grows":     {"The limit applies after invalid bytes are replaced with the longer U+FFFD.", "\xffa\xffa\xff", 5, "…"},
		"OnlyBytes": {"A long run of continuation bytes becomes one U+FFFD and an ellipsis.", strings.Repeat("\x80", 100), 10, "\uFFFD…"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := kea.PrintableUpTo(tc.in, tc.limit); got != tc.want {
				t.Errorf("%s got %q, want %q", tc.reason, got, tc.want)
			}
		})
	}
}
