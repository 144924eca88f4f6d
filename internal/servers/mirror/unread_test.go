// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestUnreadServerIsUnknown checks that no reader reports that a server without a snapshot lacks or has lost an object.
func TestUnreadServerIsUnknown(t *testing.T) {
	const name = "kea1"
	m := mirror.New("c1")
	now := time.Now()
	device := kea.HWAddress("02:00:00:00:00:01")
	views, errs := m.Views([]string{name}, mirror.Query{}, now)
	_, hasLayout := m.Layout(name, 1)
	_, hasOptions := m.SubnetOptions(name, 1)
	settings := m.Settings(name)
	for claim, isMade := range map[string]bool{
		"has a view":              len(views) > 0 || errs[name] == nil,
		"has a snapshot":          !m.LastSnapshot(name).IsZero(),
		"has known subnets":       settings.SubnetsKnown || len(m.Overlapping(name, netip.MustParsePrefix("10.0.0.0/24"))) > 0,
		"has known leases":        settings.LeasesKnown || m.AgeOfLeases(name, device, now) < 24*time.Hour,
		"has lost subnets":        m.LostAllSubnets(name) || len(m.Missing(name)) > 0,
		"has a known layout":      hasLayout || m.HasCurrentLayout(name, 1) || len(m.OutdatedLayouts(name)) > 0,
		"has known options":       hasOptions,
		"has a predicted machine": m.Machine(name, 1, device, now) != nil || m.ActiveMachine(name, 1, device, now) != nil,
	} {
		if isMade {
			t.Errorf("the mirror reports that an unread server %s", claim)
		}
	}
}
