// SPDX-License-Identifier: Apache-2.0

package explain

import "testing"

func TestParseHostname(t *testing.T) {
	for text, want := range map[string]bool{
		"printer":           true,
		"db01":              true,
		"vm1.example.com.":  true,
		"52-54-00-12-34-56": false,
		"52-54-00-12-34":    false,
		"52:54:00:12:34":    false,
		"10.0.0.256":        false,
		"10.0.0.0/24":       false,
		"":                  false,
	} {
		q, _ := ParseQuestion(text)
		if got := q.Hostname != ""; got != want {
			t.Errorf("%q is a hostname: got %t, want %t", text, got, want)
		}
	}
}

func TestMatchesHostname(t *testing.T) {
	for asked, want := range map[string]bool{
		"VM1":              true,
		"vm1.example.com":  true,
		"vm1.example.com.": true,
		"vm":               false,
		"vm1.example.org":  false,
	} {
		if got := matchesHostname(asked, "vm1.example.com."); got != want {
			t.Errorf("%q: got %t, want %t", asked, got, want)
		}
	}
}
