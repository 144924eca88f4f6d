// SPDX-License-Identifier: Apache-2.0

package explain

import (
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/cli/terminal"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// Print writes the report for people, without its notes.
func (r *Report) Print(to io.Writer) error {
	w := terminal.NewWriter(to)
	heading := func(text string) {
		w.Blank()
		w.Wrap(terminal.Heading, "", text)
	}
	field := func(style terminal.Style, label, text string) { w.Wrap(style, fmt.Sprintf("  %-13s ", label), text) }
	reservations := func(unusedLabel string, all []Reservation) {
		for _, h := range all {
			label := unusedLabel
			conjunction := "because "
			style := terminal.Warning
			if h.Used {
				label = "Uses:"
				conjunction = "but "
				style = terminal.Plain
			}
			field(style, label, h.String())
			if h.Reason != "" {
				field(terminal.Warning, "", conjunction+h.Reason)
			}
		}
	}
	for i, d := range r.Devices {
		if i > 0 {
			w.Blank()
		}
		w.Wrap(terminal.Heading, "", fmt.Sprintf("%s in kea-%s", d.Identifier, d.Daemon))
		for _, a := range d.Answers {
			subnets := strings.Join(convert.Each(a.Subnets, netip.Prefix.String), " or ")
			heading("Subnet " + subnets + " on " + strings.Join(a.Servers, ", "))
			field(terminal.Plain, "Client:", strings.Join(a.Client, ", "))
			field(offersStyle(a.Offers), "Next request:", offersText(a.Offers))
			unusedLabel := "Hides:"
			if len(a.Reservations) == 0 || !a.Reservations[0].Used {
				field(terminal.Plain, "Uses:", "no reservation")
				unusedLabel = "Ignores:"
			}
			reservations(unusedLabel, a.Reservations)
		}
		if len(d.Others) > 0 {
			heading("Other reservations")
			reservations("Not checked:", d.Others)
		}
		if len(d.Leases) > 0 {
			heading("Leases")
		}
		for _, s := range d.Leases {
			if len(s.Leases) == 0 {
				w.Wrap(terminal.Plain, "  "+s.Server+": ", "none")
			}
			for _, l := range s.Leases {
				w.Wrap(terminal.Plain, "  "+s.Server+": ", l.String())
			}
		}
	}
	if err := w.Flush(); err != nil {
		return fmt.Errorf("cannot print the results: %w", err)
	}
	return nil
}

// offersStyle marks a machine that may get no address as a problem.
func offersStyle(offers []Offer) terminal.Style {
	isEmpty := func(o Offer) bool { return !o.Address.IsValid() && len(o.Pools) == 0 }
	if len(offers) == 0 || slices.ContainsFunc(offers, isEmpty) {
		return terminal.Problem
	}
	return terminal.Good
}

func offersText(offers []Offer) string {
	if len(offers) == 0 {
		return "no address"
	}
	return strings.Join(convert.Each(offers, Offer.String), ", or ")
}

// String returns the address or the pools.
func (o Offer) String() string {
	switch {
	case o.Address.IsValid():
		return o.Address.String()
	case len(o.Pools) > 0:
		return "a free address of " + strings.Join(o.Pools, ", ")
	default:
		return "no address"
	}
}

// String returns for example "02:00:00:00:00:01 with 10.0.0.5 in subnet-id 1 (no owner)".
func (h Reservation) String() string {
	text := h.Identifier + " without an address"
	if len(h.Addresses) > 0 {
		text = h.Identifier + " with " + strings.Join(convert.Each(h.Addresses, netip.Addr.String), ", ")
	}
	if h.Hostname != "" {
		text += ", hostname " + h.Hostname + ","
	}
	if h.SubnetID == 0 {
		text += " in the global reservations"
	} else {
		text += fmt.Sprintf(" in subnet-id %d", h.SubnetID)
	}
	switch o := h.Owner; {
	case o == nil:
		return text + " (no owner)"
	case o.HeldUntil.IsZero():
		return fmt.Sprintf("%s (%s %s)", text, o.Kind, o.Resource)
	default:
		return fmt.Sprintf("%s (held for the deleted %s %s until %s)", text, o.Kind, o.Resource, o.HeldUntil.Format(time.RFC3339))
	}
}

// String returns the address, the state and the client.
func (l Lease) String() string {
	state := "ended"
	switch {
	case l.Declined:
		return fmt.Sprintf("%s, declined by a client and withheld until %s", l.Address, l.Expires.Format(time.RFC3339))
	case l.Active && l.Expires.IsZero():
		state = "active without an end"
	case l.Active:
		state = "active until " + l.Expires.Format(time.RFC3339)
	}
	text := fmt.Sprintf("%s, %s, for %s", l.Address, state, strings.Join(l.Client, ", "))
	if l.Hostname != "" {
		text += ", hostname " + l.Hostname
	}
	return text
}
