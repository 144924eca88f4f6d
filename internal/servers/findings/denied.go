// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection"
)

// deniedHosts collects the reservations whose clients belong to the class DROP or REJECT.
type deniedHosts struct {
	// now contains the server's settings, and upgraded contains them as Kea 3.2 applies them.
	now, upgraded kea.Globals

	withAddress, withoutAddress, afterUpgrade []string
}

func newDeniedHosts(globals kea.Globals) *deniedHosts {
	d := &deniedHosts{now: globals, upgraded: globals}
	d.upgraded.HasRejectClass = true
	return d
}

// add checks a host. machines describe its device in each of its subnets, and may contain nil.
func (d *deniedHosts) add(h *kea.Host, machines []*selection.Machine) {
	class := d.classAfterUpgrade(machines)
	if class == "" {
		return
	}
	item := describeHost(h) + ": class " + class
	switch {
	case !slices.Contains(d.now.DenyingClasses(), class):
		d.afterUpgrade = append(d.afterUpgrade, item)
	case h.IPAddress.IsValid():
		d.withAddress = append(d.withAddress, item)
	default:
		d.withoutAddress = append(d.withoutAddress, item)
	}
}

func (d *deniedHosts) classAfterUpgrade(machines []*selection.Machine) string {
	for _, m := range machines {
		if m == nil {
			continue
		}
		site := m.Site
		site.Globals = &d.upgraded
		for _, client := range m.Clients {
			if class := selection.DenyingClass(site, client); class != "" {
				return class
			}
		}
	}
	return ""
}

func (d *deniedHosts) findings() []Finding {
	return slices.Concat(Listing(d.withAddress, "reservation", Finding{
		Severity: Warning,
		Message:  "clients do not get their reserved address, because a reservation assigns the class DROP or REJECT",
		Remedy:   "remove the class from each reservation that is not meant to block its client",
	}), Listing(d.afterUpgrade, "reservation", Finding{
		Severity: Warning,
		Message:  "reservations assign the class REJECT, whose members get no address in Kea 3.2 and newer",
		Remedy:   "rename the class before you upgrade Kea, in its definition and in these reservations",
	}), Listing(d.withoutAddress, "reservation", Finding{
		Severity: Info,
		Message:  "reservations block their clients with the class DROP or REJECT",
	}))
}
