// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

// TestSocketErrors contains every known case. Kea does not report which interfaces its clients use, so some cases
// with different causes have the same input.
func TestSocketErrors(t *testing.T) {
	const (
		down           = "the interface eth1 is down"
		takenInSubnet  = "Failed to open socket on interface eth1, reason: Failed to bind socket 16 to 10.0.0.1/port=67"
		takenElsewhere = "Failed to open socket on interface virbr0, reason: failed to bind fallback socket to address 192.168.122.1, port 67"
	)
	type report struct{ warning, unhealthy, answersNobody bool }
	var (
		nothing    = report{}
		warning    = report{warning: true}
		unhealthy  = report{unhealthy: true}
		notServing = report{unhealthy: true, answersNobody: true}
	)
	for name, tc := range map[string]struct {
		socketError, interfaces, subnetInterface string
		offers                                   int64
		want                                     report
	}{
		"OnlyListedInterfaceDown": {socketError: down, interfaces: "eth1", want: notServing},
		"OnlyListedPortTaken":     {socketError: takenInSubnet, interfaces: "eth1", want: notServing},
		"OneListedInterfaceDown":  {socketError: down, interfaces: "eth1 eth10", want: unhealthy},
		"UnlistedInterface":       {socketError: down, interfaces: "eth0", want: nothing},
		"ListedBesideWildcard":    {socketError: down, interfaces: "* eth1", want: unhealthy},
		"NamedBySubnet":           {socketError: down, interfaces: "*", subnetInterface: "eth1", want: unhealthy},
		"PortTakenInSubnet":       {socketError: takenInSubnet, interfaces: "*", offers: 1, want: unhealthy},
		"SparePort":               {socketError: down, interfaces: "*", offers: 1, want: warning},
		"SparePortAfterRestart":   {socketError: down, interfaces: "*", want: warning},
		"PortTakenElsewhere":      {socketError: takenElsewhere, interfaces: "*", offers: 1, want: warning},

		// In these cases, Kea answers nobody.
		"AcceptedWrong/OnlyUsedLinkDown":      {socketError: down, interfaces: "*", want: warning},
		"AcceptedWrong/PortTakenBehindRelay":  {socketError: takenElsewhere, interfaces: "*", want: warning},
		"AcceptedWrong/PortTakenInAllSubnets": {socketError: takenInSubnet, interfaces: "*", want: unhealthy},
	} {
		s := healthy("kea1")
		s.SocketErrors = []string{tc.socketError}
		s.Configuration.Globals.Interfaces = strings.Fields(tc.interfaces)
		s.Packets = &Packets{Offers: tc.offers}
		if tc.subnetInterface != "" {
			s.setSelector(10, kea.Selector{Interface: tc.subnetInterface})
		}
		got := report{
			warning:       strings.Contains(strings.Join(Warnings(s), "; "), tc.socketError),
			unhealthy:     strings.Contains(strings.Join(Problems(s, []*Server{s}), "; "), tc.socketError),
			answersNobody: AnswersNobody(s),
		}
		if got != tc.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}
