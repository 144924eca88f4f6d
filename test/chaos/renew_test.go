// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"context"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// soakLeaseTime lets the published expiry of each lease pass during a soak test.
const soakLeaseTime = 20 * time.Minute

// keepRenewing renews each lease after half its time, until the context ends. After a fault, the next pass
// tries again.
func (s *server) keepRenewing(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Minute):
		}
		for page, err := range s.client.LeasePages(ctx, 1000) {
			if err != nil {
				break
			}
			for _, l := range page.Leases {
				if l.Active(time.Now()) && time.Since(l.CLTT) >= l.ValidLifetime/2 {
					s.renew(ctx, l)
				}
			}
		}
	}
}

// renew uses a command, as the first lease does, because most devices have no DHCP client.
func (s *server) renew(ctx context.Context, l kea.Lease) {
	lease := map[string]any{"ip-address": l.IPAddress, "subnet-id": l.SubnetID, "valid-lft": int(l.ValidLifetime.Seconds())}
	for name, value := range map[string]string{"hw-address": l.HWAddress.Value, "client-id": l.ClientID, "duid": l.DUID} {
		if value != "" {
			lease[name] = value
		}
	}
	if s.family == kea.DHCPv6 {
		lease["iaid"] = l.IAID
	}
	_, _ = s.command(ctx, "lease4-update", lease)
}
