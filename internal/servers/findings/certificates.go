// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A certificate is reported in the last tenth of its lifetime, but for at most maxExpiryNotice. Automatic
// renewals happen earlier, usually after two thirds. The alert KeaCertificateExpiring uses the same values.
const (
	maxExpiryNotice   = 30 * 24 * time.Hour
	expiryNoticeShare = 10
)

func checkCertificates(s *Server) []Finding {
	if len(s.Certificates) == 0 {
		return report(OK, "the connection depends on no certificate")
	}
	var out []Finding
	for _, c := range s.Certificates {
		notice := min(maxExpiryNotice, c.NotAfter.Sub(c.NotBefore)/expiryNoticeShare)
		if c.NotAfter.Sub(s.ReadAt) > notice {
			continue
		}
		expires := "expires"
		if s.ReadAt.After(c.NotAfter) {
			expires = "expired"
		}
		remedy := "renew the certificate and restart Kea"
		if c.Side == kea.ClientSide {
			remedy = "renew the client certificate"
		}
		out = append(out, Finding{
			Severity: Warning,
			Message: fmt.Sprintf("the certificate %q in the %s's chain %s at %s, and the provider cannot connect or restore reservations without it",
				c.Subject, c.Side, expires, c.NotAfter.UTC().Format(time.RFC3339)),
			Remedy: remedy,
		})
	}
	return out
}
