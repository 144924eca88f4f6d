// SPDX-License-Identifier: Apache-2.0

package lease

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestDescribe(t *testing.T) {
	hostile := func(l *kea.Lease) { l.Hostname = "a\x1b[2J\n\u202e\", b\xff" }
	for want, l := range map[string]kea.Lease{
		"10.0.0.1, 02:00:00:00:00:01, client-id ff:09, expires 2027-01-01T13:00:00Z": newLease("10.0.0.1", 1, clientID),
		"10.0.0.1, declined, expired 2027-01-01T11:00:00Z":                           newLease("10.0.0.1", 1, declined, expired),
		"2001:db8::/56, duid 00:03:00:01:02:00:00:00:00:01, never expires":           newLease("2001:db8::", 1, delegated, anonymous, infinite),
		`10.0.0.1, hostname "a [2J \u202e\", b` + "\ufffd" + `", released`:           newLease("10.0.0.1", 1, hostile, anonymous, released),
	} {
		if got := describe(l, now); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
