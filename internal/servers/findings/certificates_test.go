// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestCheckCertificates(t *testing.T) {
	const day = 24 * time.Hour
	for name, tc := range map[string]struct {
		lifetime, left time.Duration
		warns          bool
	}{
		"DailyAndDueForRenewal":     {day, 8 * time.Hour, false},
		"DailyAndNotRenewed":        {day, 2 * time.Hour, true},
		"QuarterlyAndDueForRenewal": {90 * day, 15 * day, false},
		"TenYears":                  {3650 * day, 31 * day, false},
		"TenYearsAlmostOver":        {3650 * day, 29 * day, true},
		"Expired":                   {day, -time.Hour, true},
	} {
		s := healthy("kea1")
		end := now.Add(tc.left)
		s.Certificates = []kea.Certificate{{Side: kea.ServerSide, NotBefore: end.Add(-tc.lifetime), NotAfter: end}}
		if got := Warnings(s); (len(got) > 0) != tc.warns {
			t.Errorf("%s: the warnings are %q, want a warning: %t", name, got, tc.warns)
		}
	}
}
