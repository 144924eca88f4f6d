// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"cmp"
	"context"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Check implements lifecycle.Kind. It returns the warnings of a KeaSubnet that only observes each subnet.
func (*kind) Check(ctx context.Context, from *imports.Source) (out []imports.Problem, _ error) {
	reserved := map[netip.Addr]bool{}
	for _, s := range from.Servers {
		for _, hosts := range from.Set.Mirror.AllHosts(s.Name) {
			for i := range hosts {
				reserved[hosts[i].IPAddress] = true
			}
		}
	}
	err := eachSubnet(ctx, from, func(prefix netip.Prefix, views []decide.View) {
		subject := "subnet " + prefix.String()
		bare := decide.Desired{Prefix: prefix, ObserveOnly: true}
		views = withSubnet(views)
		for _, w := range decide.Decide(views, bare, ownership.Owner{}).Warnings {
			isAboutRouter := w.Router.IsValid()
			// A reservation keeps Kea from leasing the address of a router.
			routerIsReserved := isAboutRouter && reserved[w.Router] && prefix.Contains(w.Router)
			if w.IsFinding || routerIsReserved {
				continue
			}
			out = append(out, imports.Problem{Subject: subject, Message: w.Message, Harmful: w.Ineffective || isAboutRouter})
		}
		if c := views[0].Config; prefix.Addr().Is4() && !timersAscend(c.RenewTimer, c.RebindTimer, c.ValidLifetime) {
			out = append(out, imports.Problem{
				Subject: subject,
				Message: "the timers must satisfy renew-timer <= rebind-timer <= valid-lifetime, or Kea does not send them: lower the timers in this subnet",
			})
		}
		_, differing := commonConfig(views, nil)
		for _, o := range differing {
			if o.Setting != memberPools && o.Setting != kea.MemberComment {
				out = append(out, imports.Problem{
					Subject: subject,
					Message: imports.ServersDisagree + " on " + o.Setting + ": use the same value on all servers",
				})
			}
		}
	})
	return out, err
}

// timersAscend ignores the timers that are not set.
func timersAscend(timers ...*uint32) bool {
	timers = slices.DeleteFunc(timers, func(seconds *uint32) bool { return seconds == nil })
	return slices.IsSortedFunc(timers, func(a, b *uint32) int { return cmp.Compare(*a, *b) })
}
