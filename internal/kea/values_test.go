// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"encoding/json"
	"net/netip"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestParseHWAddress(t *testing.T) {
	const good = "00:02:12:34:ab:cd"
	cases := map[string]struct{ reason, in, want string }{
		"Canonical":  {"A canonical address is unchanged.", good, good},
		"UpperCase":  {"Uppercase digits are converted to lowercase.", "00:02:12:34:AB:CD", good},
		"Dashes":     {"The Windows notation with dashes is accepted.", "00-02-12-34-AB-CD", good},
		"Cisco":      {"The Cisco notation with dots is accepted.", "0002.1234.ABCD", good},
		"Colonless":  {"An address without separators is accepted.", "00021234ABCD", good},
		"Huawei":     {"The Huawei notation with three groups is accepted.", "0002-1234-abcd", good},
		"HP":         {"The HP notation with two groups is accepted.", "000212-34abcd", good},
		"Empty":      {"An empty string is rejected.", "", ""},
		"FiveBytes":  {"A 5-byte address is rejected.", "00:02:12:34:ab", ""},
		"SevenBytes": {"A 7-byte address is rejected.", "00:02:12:34:ab:cd:ef", ""},
		"CiscoShort": {"A Cisco address with two groups is rejected.", "0002.1234", ""},
		"NoHex":      {"A non-hexadecimal character is rejected.", "00:02:12:34:ab:cg", ""},
		"OneDigit":   {"A byte with only one digit is rejected.", "0:2:12:34:ab:cd", ""},
		"Mixed":      {"Mixed separators are rejected.", "00:02-12:34-ab:cd", ""},
		"WebDashes":  {"Non-breaking hyphens are rejected as separators.", "00‑02‑12‑34‑ab‑cd", ""},
		"Blanks":     {"Surrounding whitespace is ignored.", " " + good + "\n", good},
		"NotEqual":   {"An address with a missing digit is rejected.", "00:02:12:34:ab:c", ""},
		"Multicast":  {"The parser accepts a multicast address.", "01:00:5e:00:00:01", "01:00:5e:00:00:01"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := kea.ParseHWAddress(tc.in)
			if got.Value != tc.want || (err == nil) != (tc.want != "") {
				t.Errorf("%s ParseHWAddress(%q): got %q, %v, want %q", tc.reason, tc.in, got, err, tc.want)
			}
		})
	}
}

func TestLeaseActive(t *testing.T) {
	start := time.Unix(1700000000, 0).UTC()
	cases := map[string]struct {
		reason string
		lease  kea.Lease
		at     time.Duration
		want   bool
	}{
		"Running":  {"A lease is active before its expiry time.", kea.Lease{CLTT: start, ValidLifetime: time.Hour}, time.Hour - time.Second, true},
		"JustOver": {"A lease is not active at its expiry time.", kea.Lease{CLTT: start, ValidLifetime: time.Hour}, time.Hour, false},
		"Infinite": {"An infinite lease never expires.", kea.Lease{
			CLTT:          start,
			ValidLifetime: kea.InfiniteLifetime,
		}, 200 * 365 * 24 * time.Hour, true},
		"AlmostInfinite": {"A lease with the longest finite lifetime is active.", kea.Lease{
			CLTT:          start,
			ValidLifetime: kea.InfiniteLifetime - time.Second,
		}, time.Hour, true},
		"Declined": {"A declined lease is not active.", kea.Lease{
			CLTT:          start,
			ValidLifetime: time.Hour,
			State:         kea.LeaseStateDeclined,
		}, 0, false},
		"Reclaimed": {"A reclaimed lease is not active.", kea.Lease{
			CLTT:          start,
			ValidLifetime: time.Hour,
			State:         kea.LeaseStateExpiredReclaimed,
		}, 0, false},
		"Released": {"A released lease is not active.", kea.Lease{
			CLTT:          start,
			ValidLifetime: kea.InfiniteLifetime,
			State:         kea.LeaseStateReleased,
		}, 0, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.lease.Active(start.Add(tc.at)); got != tc.want {
				t.Errorf("%s got %t", tc.reason, got)
			}
		})
	}
	if end, ends := cases["Running"].lease.Expires(); !ends || !end.Equal(start.Add(time.Hour)) {
		t.Errorf("Expires: got %s, %t", end, ends)
	}
	if _, ends := cases["Infinite"].lease.Expires(); ends {
		t.Error("an infinite lease ends")
	}
}

func TestReservationClone(t *testing.T) {
	r := fullReservation()
	r.Extra = extra("new", "1")
	c := r.Clone()
	if diff := cmp.Diff(r, c, compare); diff != "" {
		t.Fatalf("-want +got:\n%s", diff)
	}
	c.ClientClasses[0] = "changed"
	c.OptionData[0].Data = "changed"
	*c.OptionData[0].AlwaysSend = true
	*c.OptionData[0].NeverSend = true
	c.OptionData[1].Extra["user-context"][0] = 'X'
	c.UserContext["crossplane"].(map[string]any)["cluster"] = "changed"
	c.UserContext["list"].([]any)[3].(map[string]any)["deep"] = "changed"
	c.Extra["new"][0] = '2'
	want := fullReservation()
	want.Extra = extra("new", "1")
	if diff := cmp.Diff(want, r, compare); diff != "" {
		t.Errorf("a change of the copy changed the original: -want +got:\n%s", diff)
	}
}

// Unknown members survive decoding and encoding.
func TestReservationJSON(t *testing.T) {
	const in = `{"boot-file-name": "", "client-classes": [ ], "hostname": "", "hw-address": "00:00:00:00:00:AB", "next-server": "0.0.0.0", "new": {"a": [ 1 ]},
		"option-data": [ {"code": 6, "newer": 1.50} ], "server-hostname": "", "subnet-id": 3, "user-context": {"n": 12345678901234567890}}`
	var r kea.Reservation
	if err := json.Unmarshal([]byte(in), &r); err != nil {
		t.Fatal(err)
	}
	want := kea.Reservation{
		SubnetID:    3,
		Identifier:  kea.HWAddress("00:00:00:00:00:ab"),
		Extra:       extra("new", `{"a":[1]}`),
		OptionData:  []kea.OptionData{{Code: 6, Extra: extra("newer", "1.50")}},
		UserContext: map[string]any{"n": json.Number("12345678901234567890")},
	}
	if diff := cmp.Diff(want, r, cmp.Comparer(func(a, b netip.Addr) bool { return a == b })); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	out, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	const wantOut = `{"hw-address":"00:00:00:00:00:ab","new":{"a":[1]},"option-data":[{"code":6,"newer":1.50}],"subnet-id":3,"user-context":{"n":12345678901234567890}}`
	if diff := cmp.Diff(wantOut, string(out)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// TestTextFields checks that each field matches the JSON member of its name.
func TestTextFields(t *testing.T) {
	var r kea.Reservation
	for _, f := range r.TextFields() {
		if err := json.Unmarshal([]byte(`{"`+f.Name+`": "a"}`), &r); err != nil || *f.Text != "a" {
			t.Errorf("%s: got %+v, %v", f.Name, r, err)
		}
	}
}

func TestPoolContains(t *testing.T) {
	p := kea.Pool{First: netip.MustParseAddr("10.0.0.64"), Last: netip.MustParseAddr("10.0.0.79")}
	for ip, want := range map[string]bool{"10.0.0.63": false, "10.0.0.64": true, "10.0.0.79": true, "10.0.0.80": false} {
		if got := p.Contains(netip.MustParseAddr(ip)); got != want {
			t.Errorf("%s: got %t", ip, got)
		}
	}
}
