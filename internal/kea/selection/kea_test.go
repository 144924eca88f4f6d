// SPDX-License-Identifier: Apache-2.0

package selection_test

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection"
	"github.com/vitistack/provider-kea/internal/kea/selection/selectiontest"
)

// TestAgreesWithKea checks on random sites that the real Kea's answer is one of the predicted outcomes.
func TestAgreesWithKea(t *testing.T) {
	for _, f := range []kea.Family{kea.DHCPv4, kea.DHCPv6} {
		t.Run(f.String(), func(t *testing.T) {
			t.Parallel()
			exchanges := 0
			ambiguous := 0
			selectiontest.Run(t, f, 100, func(t *testing.T, s *selectiontest.Server) {
				configuration, err := s.Client.Configuration(t.Context())
				s.Must(err)
				compare := func() {
					leases := s.Leases()
					for i, m := range s.Machines {
						site, _ := selection.SiteOf(f, &configuration, m.Link)
						site.Hosts = s.Hosts
						site.Leases = leases
						site.Now = time.Now()
						p, verdicts := selection.Explain(site, selection.Client{Identifiers: m.Identifiers, IAID: m.IAID}, kea.LeaseCommand{})
						got := s.Ask(m)
						for _, v := range verdicts {
							if v.Used {
								continue
							}
							keaUsedHost := len(p) == 1 && v.Host.Hostname != "" && v.Host.Hostname == got.Hostname
							if v.Reason == "" || keaUsedHost {
								t.Fatalf("machine %d got %s, but the verdict is %+v\n%s", i, got, v, s.Site)
							}
						}
						if f == kea.DHCPv6 {
							leases = s.Leases() // A SOLICIT can delete leases, and then offer their addresses from the pool.
						}
						if !allows(site, leases, p, got) {
							t.Fatalf("machine %d got %s, predicted %s\n%s\n%s",
								i, got, describe(p), s.Site, selectiontest.DescribeLeases(site.Leases))
						}
						exchanges++
						if len(p) > 1 {
							ambiguous++
						}
					}
				}
				compare()
				s.Boot()
				compare()
				for _, m := range slices.Backward(s.Machines) {
					s.Lease(m)
				}
				compare()
			})
			t.Logf("%d exchanges agree, %d of them with one of several outcomes", exchanges, ambiguous)
		})
	}
}

// allows reports whether an answer is one of the predicted outcomes. leases are the leases after the answer.
func allows(site selection.Site, leases []kea.Lease, p selection.Prediction, got selectiontest.Answer) bool {
	site.Leases = leases
	if !got.Address.IsValid() {
		if !p.Served() {
			return true
		}
		// Predict does not know whether the pools are full.
		fromPools := slices.ContainsFunc(p, func(o selection.Outcome) bool { return len(o.Pools) > 0 })
		return fromPools && !slices.ContainsFunc(p, func(o selection.Outcome) bool { return hasFreeAddress(site, o) })
	}
	return slices.ContainsFunc(p, func(o selection.Outcome) bool {
		inPool := slices.ContainsFunc(o.Pools, func(p kea.Pool) bool { return p.Contains(got.Address) })
		isFreePoolAddress := inPool && !leased(site, got.Address)
		addressMatches := o.Address == got.Address || isFreePoolAddress
		return addressMatches && settingsOf(o) == got.Settings
	})
}

func settingsOf(o selection.Outcome) selectiontest.Settings {
	out := selectiontest.Settings{Prefix: o.Prefix.Prefix}
	if h := o.Host; h != nil {
		out.Hostname = h.Hostname
		out.BootFile = h.Hostname
		out.Option = h.Hostname
	}
	return out
}

func leased(site selection.Site, a netip.Addr) bool {
	return slices.ContainsFunc(site.Leases, func(l kea.Lease) bool { return l.IPAddress == a && !selectiontest.Expired(l) })
}

func hasFreeAddress(site selection.Site, o selection.Outcome) bool {
	sub := site.Subnets[slices.IndexFunc(site.Subnets, func(sub selection.Subnet) bool { return sub.ID == o.SubnetID })]
	for _, pool := range o.Pools {
		for a := pool.First; pool.Contains(a); a = a.Next() {
			reserved := slices.ContainsFunc(site.Hosts, func(h kea.Reservation) bool {
				return h.SubnetID == sub.ID && h.HasAddress(a) && sub.Honors(a)
			})
			if !reserved && !leased(site, a) {
				return true
			}
		}
	}
	return false
}

func describe(p selection.Prediction) string {
	var out []string
	for _, o := range p {
		out = append(out, fmt.Sprintf("%s %v %+v", o.Address, o.Pools, settingsOf(o)))
	}
	return strings.Join(out, " or ")
}
