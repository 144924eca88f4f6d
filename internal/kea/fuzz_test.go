// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vitistack/provider-kea/internal/kea"
)

// answers are the seeds: every response format that Kea uses, and some that it does not.
var answers = []string{
	goodAnswer, "", "[]", "null", `{"result": 401}`, `[{"result": 3}]`, `[{"result": 0, "arguments": ["list-commands", "reservation-get"]}]`,
	`[{"result": 0, "arguments": {"hosts": [{"hw-address": "00:00:01", "ip-address": "10.0.0.1", "option-data": [{"code": 6}]}], "next": {"from": 1, "source-index": 0}}}]`,
	`[{"result": 0, "arguments": {"hosts": [{"hw-address": "00:00:01"}, 5, null], "next": {"from": 1, "source-index": 0}}}]`,
	`[{"arguments": {"hw-address": "00:00:00:00:00:01", "subnet-id": 1, "user-context": {"a": [1.50, {"b": null}]}}, "result": 0, "text": "Host found."}]`,
	`[{"result": 0, "arguments": {"leases": [{"ip-address": "10.0.0.1", "valid-lft": 4294967295, "cltt": -1}]}}]`,
	`[{"result": 0, "arguments": {"leases": [{"ip-address": "::1"}, {"ip-address": "10.0.0.2", "hw-address": "AA", "state": 1}]}}]`,
	`[{"result": 0, "arguments": {"subnets": [{"id": 1, "subnet": "10.0.0.0/24", "shared-network-name": null}]}}]`,
	`[{"result": 0, "arguments": {"subnet4": [{"id": 1, "subnet": "10.0.0.0/24", "pools": [{"pool": "10.0.0.1-10.0.0.9"}, {"pool": "::/0"}]}]}}]`,
	`[{"result": 0, "arguments": {"subnet4": [{"id": 1, "subnet": "10.0.0.0/24", "option-data": [{"name": "routers", "data": "10.0.0.1, 10.0.0.2"}]}]}}]`,
	`[{"result": 1, "text": "\u00c3\u00bc\ud800\\u00e9"}]`,
	`[{"result": 0, "arguments": {"Dhcp4": {"hosts-databases": [{"type": "mysql"}], "shared-networks": [{"name": "n", "subnet4": [{"id": 1, "subnet": "10.0.0.0/24"}]}]}}}]`,
	`[{"result": 0, "arguments": {"Dhcp4": {"match-client-id": false, "subnet4": [{"id": 1, "subnet": "10.0.0.0/24", "pools": [{"pool": "10.0.0.0/25"}],
		"reservations": [{"duid": "01", "option-data": [{"code": 43, "csv-format": false, "data": ""}]}]}]}}}]`,
	`[{"result": 0, "arguments": {"pid": 1, "uptime": 5, "reload": 5, "high-availability": [{"ha-mode": "load-balancing", "ha-servers": {"local": {"state": "x"}}}]}}]`,
	`[{"result": 0, "arguments": {"pkt4-nak-received": [[0, "2026-01-01 00:00:00.000000"]]}}]`,
}

// FuzzAnswer checks that no response causes a panic, an unknown error type, or a long or multi-line
// message.
func FuzzAnswer(f *testing.F) {
	for _, seed := range answers {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		c := newClient(t, answering(string(body)))
		runs := readCalls(t.Context(), c)
		runs["Status"] = func() error {
			_, err := c.Status(t.Context())
			return err
		}
		runs["ProbeDatabase"] = func() error {
			_, err := c.ProbeDatabase(t.Context())
			return err
		}
		runs["Instance"] = func() error {
			_, err := c.Instance(t.Context())
			return err
		}
		runs["AddReservation"] = func() error { return c.AddReservation(t.Context(), kea.TargetMemory, host(hw1, "10.0.0.1")) }
		for name, run := range runs {
			err := run()
			if got := class(err); got == "other" {
				t.Errorf("%s: an error of no known kind: %v", name, err)
			}
			if err != nil && len(err.Error()) > kea.MaxMessage {
				t.Errorf("%s: an error of %d bytes", name, len(err.Error()))
			}
		}
	})
}

// FuzzPage checks that a page never exceeds the requested size, and that every entry is either
// parsed or reported as unreadable.
func FuzzPage(f *testing.F) {
	for _, seed := range []string{
		`{}`, `{},{}`, `null,5,"x",[],{"hw-address":"00:01","subnet-id":7}`,
		`{"ip-address":"10.0.0.1"},{"ip-address":"10.0.0.2","hw-address":"AA:BB","cltt":9223372036854775807,"valid-lft":1}`, `{"ip-address":"10.0.0.256","option-data":[{}]}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, entries []byte) {
		var list []json.RawMessage
		if json.Unmarshal([]byte("["+string(entries)+"]"), &list) != nil {
			return
		}
		const limit = 5
		c := newClient(t, answering(`[{"result": 0, "arguments": {"hosts": [`+string(entries)+`], "leases": [`+string(entries)+`], "next": {"from": 1, "source-index": 0}}}]`))
		check := func(read, unreadable int, err error) {
			switch {
			case len(list) > limit:
				wantClass(t, "too many", err, "limit")
			case err == nil && read+unreadable != len(list):
				t.Errorf("of %d entries, %d are read and %d reported", len(list), read, unreadable)
			}
		}
		for page, err := range c.MemoryPages(t.Context(), limit) {
			check(len(page.Hosts), len(page.Unreadable), err)
			break
		}
		for page, err := range c.LeasePages(t.Context(), limit) {
			check(len(page.Leases), len(page.Unreadable), err)
			for _, l := range page.Leases {
				if !l.IPAddress.Is4() || l.Infinite() != (l.ValidLifetime == kea.InfiniteLifetime) {
					t.Errorf("got %+v", l)
				}
			}
			break
		}
	})
}

// FuzzSubnets checks that parsed subnets have an ID and a masked prefix, and are parsed the same
// inside and outside a shared network.
func FuzzSubnets(f *testing.F) {
	for _, seed := range []string{
		`{"id":1,"subnet":"10.0.0.0/24"}`, `{"id":1,"subnet":"10.0.0.9/24","pools":[{"pool":"10.0.0.0/28"},{"pool":"10.0.0.64 - 10.0.0.99"}]},{"id":2,"subnet":"::/0"}`,
		`{"id":4294967295,"subnet":"10.0.0.0/33"}`, `{"reservations-in-subnet":false,"id":1,"subnet":"10.0.0.0/8","reservations":[{"option-data":[{"csv-format":false}]}]}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, subnets []byte) {
		var list []json.RawMessage
		if json.Unmarshal([]byte("["+string(subnets)+"]"), &list) != nil {
			return
		}
		read, err := newClient(t, answering(`[{"result": 0, "arguments": {"subnets": [`+string(subnets)+`]}}]`)).Subnets(t.Context())
		if err == nil && len(read) != len(list) {
			t.Errorf("of %d subnets, %d are read", len(list), len(read))
		}
		for _, s := range read {
			if s.ID == 0 || s.Prefix != s.Prefix.Masked() || !s.Prefix.Contains(kea.LastAddress(s.Prefix)) {
				t.Errorf("got %+v", s)
			}
		}
		configured := func(body string) (kea.Configuration, error) {
			return newClient(t, answering(`[{"result": 0, "arguments": {"Dhcp4": `+body+`}}]`)).Configuration(t.Context())
		}
		alone, err1 := configured(`{"subnet4": [` + string(subnets) + `]}`)
		shared, err2 := configured(`{"shared-networks": [{"name": "n", "subnet4": [` + string(subnets) + `]}]}`)
		if class(err1) != class(err2) {
			t.Errorf("got %v and %v", err1, err2)
		}
		membership := cmp.Options{
			cmpopts.IgnoreFields(kea.Configuration{}, "NetworkClasses", "NetworkMembers", "Parents"),
			cmpopts.IgnoreFields(kea.LeaseRules{}, "SharedNetwork"),
		}
		if diff := cmp.Diff(alone, shared, compare, membership); err1 == nil && diff != "" {
			t.Errorf("-alone +shared:\n%s", diff)
		}
	})
}

// FuzzSubnetConfig checks that every parsable subnet round-trips.
func FuzzSubnetConfig(f *testing.F) {
	for _, seed := range []string{
		"{}", `{"id": 1, "subnet": "10.0.0.7/24", "pools": [{"pool": "10.0.0.64 - 10.0.0.79", "x": [ 1 ]}], "relay": {"ip-addresses": ["10.0.0.1"]}}`,
		`{"reservations": [{}], "valid-lifetime": 0, "match-client-id": false, "t1-percent": 0.50, "user-context": {"a": [1.50, null]}, "option-data": [{"code": 6}]}`,
		`{"pools": [{"pool": "::/0", "user-context": {}}], "relay": {}, "client-classes": ["\u00e9"], "next-server": "0.0.0.0"}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, in []byte) {
		var first, second kea.SubnetConfig
		if json.Unmarshal(in, &first) != nil || !first.Prefix.IsValid() {
			return
		}
		raw, err := first.MarshalJSON()
		if err != nil {
			t.Fatalf("cannot write what was read: %v", err)
		}
		if err := second.UnmarshalJSON(raw); err != nil {
			t.Fatalf("cannot read what was written: %v", err)
		}
		if diff := cmp.Diff(first, second, compare); diff != "" {
			t.Errorf("-first +second:\n%s", diff)
		}
		if diff := cmp.Diff(first, first.Clone(), compare); diff != "" {
			t.Errorf("-first +clone:\n%s", diff)
		}
		if kept := first.AsKept(); !cmp.Equal(kept, kept.AsKept(), compare) {
			t.Errorf("AsKept is not idempotent for %+v", kept)
		}
	})
}

// FuzzReservation checks that every parsable host round-trips.
func FuzzReservation(f *testing.F) {
	for _, seed := range []string{
		"{}", `{"hw-address": "00:00:00:00:00:01", "subnet-id": 1, "ip-address": "10.0.0.1"}`,
		`{"next-server": "0.0.0.0", "client-classes": ["a"], "user-context": {"a": {"b": [1.50, null]}}, "x": {"y": [ 1 ]}}`,
		`{"option-data": [{"name": "routers", "code": 3, "always-send": true, "csv-format": false, "z": "\u00fc"}]}`,
		`{"hostname": "a\u00e9\u00c3\u00bc\u20ac", "client-classes": ["\u00ff"], "user-context": {"\u00e9": ["\u0080"]}}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, in []byte) {
		var first, second kea.Reservation
		if json.Unmarshal(in, &first) != nil {
			return
		}
		var out bytes.Buffer
		e := json.NewEncoder(&out)
		e.SetEscapeHTML(false) // HTML escaping would change the encoding of unknown members.
		if err := e.Encode(first); err != nil {
			t.Fatalf("cannot write what was read: %v", err)
		}
		if err := json.Unmarshal(out.Bytes(), &second); err != nil {
			t.Fatalf("cannot read what was written: %v", err)
		}
		byValue := cmp.Transformer("byValue", func(raw json.RawMessage) (v any) {
			if err := json.Unmarshal(raw, &v); err != nil {
				t.Fatalf("an unknown member is not JSON: %v", err)
			}
			return v
		})
		if diff := cmp.Diff(first, second, compare, byValue); diff != "" {
			t.Errorf("-first +second:\n%s", diff)
		}
		if diff := cmp.Diff(first, first.Clone(), compare, byValue); diff != "" {
			t.Errorf("-first +clone:\n%s", diff)
		}
	})
}

// FuzzPrintable checks that Printable is idempotent and returns one bounded line of UTF-8.
func FuzzPrintable(f *testing.F) {
	f.Add("plain", 20)
	f.Add("\xff\xfe\x80ü\n\u2028", 7)
	f.Add(strings.Repeat("é", 50), 3)
	f.Fuzz(func(t *testing.T, s string, limit int) {
		limit = 3 + (limit&0x7fff)%1000
		got := kea.PrintableUpTo(s, limit)
		if len(got) > limit || !utf8.ValidString(got) || strings.ContainsFunc(got, unicode.IsControl) {
			t.Errorf("got %q (%d bytes of %d)", got, len(got), limit)
		}
		if again := kea.PrintableUpTo(got, limit); again != got {
			t.Errorf("got %q, and again %q", got, again)
		}
	})
}

// FuzzHWAddress checks that a parsed address has a canonical form that parses to itself.
func FuzzHWAddress(f *testing.F) {
	for _, seed := range []string{"00:02:12:34:56:78", "00-02-12-34-56-AB", "0002.1234.5678", "000212345678", "0:2:12:34:56:78", "00:02:12:34:56:78:9a", "ü", ":::::", ""} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, s string) {
		a, err := kea.ParseHWAddress(s)
		if err != nil {
			return
		}
		if len(a.Value) != 17 || strings.ToLower(a.Value) != a.Value {
			t.Errorf("%q reads as %q", s, a)
		}
		for _, form := range []string{a.Value, strings.ToUpper(a.Value), strings.ReplaceAll(a.Value, ":", "-")} {
			if again, err := kea.ParseHWAddress(form); again != a || err != nil {
				t.Errorf("%q reads as %q, and that as %q, %v", s, form, again, err)
			}
		}
	})
}

// FuzzHost checks that the fast parser, the general parser and HostOf agree on every host.
func FuzzHost(f *testing.F) {
	for _, seed := range []string{
		hostJSON(7), "{}", "null", "5", `{ "hw-address" : "AA:bb" , "subnet-id" : 4294967295 }`, `{"hw-address":"\u0061","subnet-id":1}`,
		`{"subnet-id":1,"hw-address":"00:01"}`, `{"subnet-id":1,"subnet-id":2}`, `{"ip-address":"10.0.0.01"}`, `{"ip-address":"::1"}`, `{"ip-address":"0.0.0.0"}`,
		`{"client-classes":["a",null],"option-data":[{"always-send":false,"code":6,"csv-format":true,"data":"10.0.0.2","name":"domain-name-servers","never-send":false,"space":"dhcp4"}]}`,
		`{"option-data":[{"code":65536}]}`, `{"option-data":[null]}`, `{"option-data":{}}`, `{"user-context":{"crossplane":{"cluster":"\u00e9"}},"x":[ 1 , {"y":" a b "}]}`,
		`{"user-context":[]}`, `{"user-context":null}`, `{"hostname":5}`, `{"hostname":"\ud800ü"}`, `{"next-server":"0.0.0.0","subnet-id":-1}`, `{"duid":null,"flex-id":"0A"}`,
		`{"not-known":{"x":"\u1000"}}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, in []byte) {
		if !json.Valid(in) {
			return
		}
		c := newClient(t, answering(`[{"result": 0, "arguments": {"hosts": [`+string(in)+`], "next": {"from": 1, "source-index": 0}}}]`))
		page := firstPage(t, c.MemoryPages(t.Context(), 1))
		if len(page.Hosts)+len(page.Unreadable) != 1 {
			t.Fatalf("got %d hosts, and %v", len(page.Hosts), page.Unreadable)
		}
		var want kea.Reservation
		err := json.Unmarshal(in, &want)
		if err != nil || len(page.Unreadable) > 0 {
			acceptsInvalidHost := err != nil && len(page.Hosts) > 0
			// A page may reject a valid host only if it is too large or nested too deeply.
			rejectsSmallValidHost := err == nil && len(in) < 100
			if acceptsInvalidHost || rejectsSmallValidHost {
				t.Fatalf("by itself: %v, in a page: %v", err, page.Unreadable)
			}
			return
		}
		h := page.Hosts[0]
		if h.SubnetID != want.SubnetID || h.Identifier != want.Identifier || h.IPAddress != want.IPAddress {
			t.Errorf("it is found by %+v, want %+v", h, want)
		}
		// Unknown members may be encoded differently, for example without escapes.
		byValue := cmp.Transformer("byValue", func(raw json.RawMessage) (v any) {
			_ = json.Unmarshal(raw, &v)
			return v
		})
		if diff := cmp.Diff(want, h.Reservation(), compare, byValue); diff != "" {
			t.Errorf("-by itself, +in a page:\n%s", diff)
		}
		if diff := cmp.Diff(want.UserContext, h.UserContext()); diff != "" {
			t.Errorf("UserContext: -want +got:\n%s", diff)
		}
		again := kea.HostOf(&want)
		if diff := cmp.Diff(want, again.Reservation(), compare, byValue); diff != "" {
			t.Errorf("-read, +made of what was read:\n%s", diff)
		}
		if n := h.Memory(); n < len(h.Identifier.Value) || n > 1000+3*len(in) {
			t.Errorf("it takes %d bytes, from %d of JSON", n, len(in))
		}
	})
}
