// SPDX-License-Identifier: Apache-2.0

// Package explain answers why a machine gets its address, for provider explain. It finds the subnets that
// concern a device, and reports what selection.Explain returns for them. It makes no decision of its own.
package explain

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// Explain answers a question from the sets that servers.ReadOnce returned. It sends no command.
func Explain(kinds lifecycle.Kinds, sets []*servers.Set, q Question) (*Report, error) {
	r := &Report{Complete: true, Devices: []Device{}, Notes: []string{}}
	var all []*findings.Server
	for _, set := range sets {
		e := explainer{Report: r, Question: q, set: set, now: time.Now(), silent: map[string]bool{}}
		for _, k := range kinds.In(set.Family()) {
			if k.Info().Object == lifecycle.Reservation {
				e.kind = cmp.Or(e.kind, k.Info().Name)
			}
		}
		read := e.readable()
		devices := append(q.devices(read), q.revealedDUIDs(all, read)...)
		if q.Hostname != "" && len(devices) > maxNamesakes {
			r.note("Only %d of the %d machines named %s are shown. The list command shows all.", maxNamesakes, len(devices), q.Hostname)
			devices = devices[:maxNamesakes]
		}
		for _, device := range devices {
			d := e.device(read, device)
			if !d.isEmpty() {
				r.Devices = append(r.Devices, d)
			}
		}
		for _, s := range read {
			for _, l := range s.Leases {
				if l.IPAddress == q.Address && l.State == kea.LeaseStateDeclined {
					r.note("Server %s: %s.", s.Name, e.lease(l))
				}
			}
		}
		all = append(all, read...)
	}
	for _, ref := range q.Subnets {
		hasSubnet := func(s *findings.Server) bool {
			return slices.ContainsFunc(s.Subnets, func(sub kea.Subnet) bool { return ref.Names(sub) })
		}
		if r.Complete && !slices.ContainsFunc(all, hasSubnet) {
			return nil, fmt.Errorf("no server has %s: correct --subnet", ref)
		}
	}
	if len(r.Devices) > 0 || len(all) == 0 {
		return r, nil
	}
	if label, domain, _ := strings.Cut(q.Hostname, "."); domain != "" {
		// Many clients send only the first label of the name under which users know them.
		byLabel, err := Explain(kinds, sets, Question{Hostname: label, Subnets: q.Subnets})
		if err == nil && len(byLabel.Devices) > 0 {
			byLabel.note("No reservation or active lease has the hostname %s, so the machines named %s are shown.", q.Hostname, label)
			return byLabel, nil
		}
	}
	switch {
	case q.Address.IsValid():
		r.note("No reservation or lease of a client was found for %s.", q.Address)
	case q.Owner != "":
		r.note("If %s is a NetworkConfiguration, run provider explain with its MAC address. For a subnet, run provider list subnets. "+
			"No KeaReservation or KeaReservation6 with that name owns a reservation.", q.Owner)
	case q.Hostname != "":
		r.note("No reservation or active lease has the hostname %s.", q.Hostname)
	default:
		r.note("No reservation or lease was found for %s. To see what it would get in a subnet, add --subnet.", q.Device)
	}
	return r, nil
}

// isEmpty reports whether a device has no answer, reservation or lease to show.
func (d *Device) isEmpty() bool {
	hasLeases := slices.ContainsFunc(d.Leases, func(s ServerLeases) bool { return len(s.Leases) > 0 })
	return len(d.Answers) == 0 && len(d.Others) == 0 && !hasLeases
}

func (r *Report) note(format string, args ...any) {
	if text := kea.Printable(fmt.Sprintf(format, args...)); !slices.Contains(r.Notes, text) {
		r.Notes = append(r.Notes, text)
	}
}

// An explainer adds the answers of one family to a report.
type explainer struct {
	*Report
	Question

	set *servers.Set
	// kind is the kind of the resource in a marker that names no kind.
	kind string
	now  time.Time
	// silent contains the names of the servers that give no client an address.
	silent map[string]bool
}

// readable returns the servers whose reservations could be read, and notes what could not be read.
func (e explainer) readable() (out []*findings.Server) {
	all := convert.Each(e.set.All(), (*servers.Server).ForChecks)
	for i, status := range e.set.Servers() {
		s := all[i]
		name := status.Name + " of " + e.set.Family().Daemon()
		if status.Err != nil {
			e.Complete = false
			e.note("Server %s could not be read: %v", name, connection.ErrorWithURL(status))
			continue
		}
		out = append(out, s)
		if caution := findings.VersionCaution(s.Capabilities.Version); caution != "" {
			e.note("Server %s: %s.", name, caution)
		}
		if err := cmp.Or(s.DatabaseErr, s.ConfigurationErr); err != nil {
			e.Complete = false
			e.note("Server %s could be read only in part: %v", name, err)
		}
		if s.LeasesErr != nil {
			e.note("The leases of server %s cannot be read without %s. The answers assume that there are none.", name, kea.HookLeaseCmds)
		}
		for _, f := range slices.Concat(findings.CheckServing(s), findings.CheckScopes(s, all), findings.CheckPackets(s)) {
			switch {
			case f.Command.Name != "":
				e.note("Server %s: %s: %s", name, f.WithItems(), f.Paste)
			case f.Severity == findings.Warning, f.Severity == findings.Error:
				e.note("Server %s: %s.", name, f.WithItems())
			}
			if f.Silent {
				e.silent[s.Name] = true
			}
		}
	}
	return out
}

func (e explainer) device(read []*findings.Server, device kea.Identifier) Device {
	d := Device{
		Identifier: kea.Printable(device.String()),
		Daemon:     findings.Daemon(e.set.Family()),
		Answers:    []Answer{},
		Leases:     []ServerLeases{},
	}
	for _, s := range read {
		t := tracesOf(s, device)
		explained := map[[2]string]bool{}
		for _, id := range e.subnets(s, t) {
			for _, a := range e.answers(s, id, device) {
				d.add(a)
				for _, h := range a.Reservations {
					explained[h.key()] = true
				}
			}
		}
		for _, host := range t.hosts {
			h := e.reservation(selection.Verdict{Host: new(host.Reservation())})
			if !explained[h.key()] && !slices.ContainsFunc(d.Others, func(o Reservation) bool { return reflect.DeepEqual(o, h) }) {
				d.Others = append(d.Others, h)
			}
		}
		if s.LeasesErr == nil {
			d.Leases = append(d.Leases, ServerLeases{s.Name, append([]Lease{}, convert.Each(t.leases, e.lease)...)})
		}
	}
	return d
}

func (h Reservation) key() [2]string { return [2]string{h.Identifier, fmt.Sprint(h.SubnetID)} }

// answers returns an answer for each client of a device, and for each subnet of the shared network that Kea may select.
func (e explainer) answers(s *findings.Server, subnetID uint32, device kea.Identifier) (out []Answer) {
	machine := e.set.Mirror.Machine(s.Name, subnetID, device, e.now)
	if machine == nil {
		return nil
	}
	e.noteAssumptions(s, machine)
	sites := machine.Site.Selections()
	if len(e.Subnets) > 0 {
		sites = sites[:1]
	}
	for _, site := range sites {
		selectable := e.noteSelection(s, site.Subnets[0])
		for _, client := range e.clientsOf(machine) {
			prediction, verdicts := selection.Explain(site, client, e.set.LeaseCommand)
			if !selectable {
				prediction = nil
				verdicts = nil
			}
			if e.silent[s.Name] {
				prediction = nil
			}
			a := Answer{
				Servers:      []string{s.Name},
				Client:       identifiers(client.Identifiers),
				Offers:       []Offer{},
				Reservations: []Reservation{},
			}
			a.Subnets = append(a.Subnets, site.Subnets[0].Prefix)
			for _, o := range prediction {
				o.Pools = e.freePools(s, o)
				if o.Served() || len(prediction) > 1 {
					a.Offers = append(a.Offers, Offer{o.Address, convert.Each(o.Pools, kea.Pool.String)})
				}
			}
			var unused []Reservation
			for _, v := range verdicts {
				if v.Used {
					a.Reservations = append(a.Reservations, e.reservation(v))
				} else {
					unused = append(unused, e.reservation(v))
				}
			}
			a.Reservations = append(a.Reservations, unused...)
			out = append(out, a)
		}
	}
	return out
}

// freePools returns the pools of an outcome that have a free address, and notes the other pools.
func (e explainer) freePools(s *findings.Server, o selection.Outcome) (out []kea.Pool) {
	all := e.set.All()
	server := all[slices.IndexFunc(all, func(one *servers.Server) bool { return one.Name == s.Name })]
	for _, p := range o.Pools {
		if slices.Contains(server.FullPools(o.SubnetID), p) {
			e.note("Server %s: pool %s is full.", s.Name, p)
		} else {
			out = append(out, p)
		}
	}
	return out
}

// clientsOf returns a machine's clients. A reserved client ID or DUID that contains the machine's MAC address does not
// prove that the machine sends it, so a DHCPv4 lease that shows only the MAC address adds a client.
func (e explainer) clientsOf(machine *selection.Machine) []selection.Client {
	out := slices.Clone(machine.Clients)
	for _, c := range machine.Clients {
		mac := c.Identifier(kea.TypeHWAddress)
		for _, id := range c.Identifiers {
			if id == mac || id == e.Device {
				continue
			}
			if !slices.ContainsFunc(machine.Site.Leases, func(l kea.Lease) bool { return l.BelongsTo(id) }) {
				e.note("No lease shows %s. The machine matches that identifier only if it sends it.", id)
			}
		}
		isBare := func(c selection.Client) bool { return slices.Equal(c.Identifiers, []kea.Identifier{mac}) }
		showsOnlyMAC := func(l kea.Lease) bool { return l.IPAddress.Is4() && l.BelongsTo(mac) && l.ClientID == "" }
		if slices.ContainsFunc(machine.Site.Leases, showsOnlyMAC) && !slices.ContainsFunc(out, isBare) {
			out = append(out, selection.Client{Identifiers: []kea.Identifier{mac}})
		}
	}
	return out
}

// noteSelection notes what doctor reports about the selection of a subnet. It returns false if Kea never selects it.
func (e explainer) noteSelection(s *findings.Server, sub selection.Subnet) bool {
	c := s.Configuration
	if text := findings.UnlistedInterface(c.Globals, c.Subnets[sub.ID].Selector.Interface); text != "" {
		e.note("Subnet %s: %s.", sub.Prefix, text)
	}
	if text := findings.LostClients(c, kea.Subnet{ID: sub.ID, Prefix: sub.Prefix}); text != "" {
		e.note("%s. The answer for %s does not apply to them.", text, sub.Prefix)
	}
	rules := c.Subnets[sub.ID].LeaseRules
	own := kea.Subnet{ID: sub.ID, Prefix: sub.Prefix, SharedNetwork: rules.SharedNetwork}
	for _, other := range s.Subnets {
		if findings.Hides(other, own, c.Subnets[sub.ID].Selector) {
			e.note("Kea selects the enclosing subnet %s for the clients that it admits. The answer for %s does not apply to them.",
				other.Prefix, sub.Prefix)
		}
	}
	network := c.NetworkClasses[rules.SharedNetwork].Admitted
	for _, u := range findings.UnusableClasses(c.Globals, rules, network) {
		if u.ServesNobody {
			e.note("Subnet %s serves no client, because client class %q %s.", sub.Prefix, u.Class, u.Problem)
			return false
		}
	}
	for _, class := range slices.Concat(rules.Admitted, network) {
		e.note("The answer for %s assumes that the client belongs to class %q.", sub.Prefix, class)
	}
	return true
}

// noteAssumptions notes the limits of package selection that concern a site.
func (e explainer) noteAssumptions(s *findings.Server, machine *selection.Machine) {
	globals := machine.Site.Globals
	for _, class := range globals.DenyingClasses() {
		if globals.DependsOnRequest(class) {
			e.note("The answer assumes that the client does not belong to class %s.", class)
		}
	}
	for _, sub := range machine.Site.Subnets {
		for _, p := range sub.Pools {
			if slices.ContainsFunc(p.Admitted, globals.DependsOnRequest) {
				e.note("The answer assumes that pool %s admits the client, which depends on the classes %q.", p.Range, p.Admitted)
			}
		}
	}
	for _, h := range s.AllHosts() {
		inSite := isGlobal(h) || slices.ContainsFunc(machine.Site.Subnets, func(sub selection.Subnet) bool { return sub.ID == h.SubnetID })
		t := h.Identifier.Type
		if !inSite || t.InLeases() {
			continue
		}
		isLookedUp := slices.Contains(machine.Site.Identifiers, t.String())
		if isLookedUp && !machine.Sends(h.Identifier) {
			e.note("The answer assumes that no reservation by %s matches the client, because leases do not show that identifier.", t)
			return
		}
	}
}

// add merges an answer with an equal answer for other servers or subnets.
func (d *Device) add(a Answer) {
	for i := range d.Answers {
		known := &d.Answers[i]
		if !sameResult(*known, a) {
			continue
		}
		hasServer := slices.Contains(known.Servers, a.Servers[0])
		hasSubnet := slices.Contains(known.Subnets, a.Subnets[0])
		if !hasServer && !hasSubnet {
			continue
		}
		if !hasServer {
			known.Servers = append(known.Servers, a.Servers[0])
		}
		if !hasSubnet {
			known.Subnets = append(known.Subnets, a.Subnets[0])
		}
		return
	}
	d.Answers = append(d.Answers, a)
}

// sameResult reports whether two answers are equal except for their servers and subnets.
func sameResult(a, b Answer) bool {
	return reflect.DeepEqual(a.Client, b.Client) &&
		reflect.DeepEqual(a.Offers, b.Offers) &&
		reflect.DeepEqual(a.Reservations, b.Reservations)
}

func (e explainer) reservation(v selection.Verdict) Reservation {
	h := v.Host
	return Reservation{
		Identifier: kea.Printable(h.Identifier.String()),
		SubnetID:   h.SubnetID,
		Addresses:  h.Addresses(),
		Hostname:   kea.Printable(h.Hostname),
		Used:       v.Used,
		Reason:     v.Reason,
		Owner:      OwnerOf(h.UserContext, e.kind),
	}
}

// OwnerOf returns the owner in a user-context, or nil if there is no marker. kind applies if the marker names no kind.
func OwnerOf(userContext map[string]any, kind string) *Owner {
	owner, marked := ownership.MarkOf(userContext)
	if !marked {
		return nil
	}
	hold, _ := ownership.HoldOf(userContext)
	return &Owner{
		Kind:      kea.Printable(cmp.Or(owner.Kind, kind)),
		Resource:  kea.Printable(owner.Resource),
		Cluster:   kea.Printable(owner.Cluster),
		HeldUntil: hold.Until,
	}
}

func (e explainer) lease(l kea.Lease) Lease {
	out := Lease{
		Address:  l.IPAddress,
		Client:   identifiers(slices.Collect(l.Identifiers())),
		Hostname: kea.Printable(l.Hostname),
		Active:   l.Active(e.now),
		Declined: l.State == kea.LeaseStateDeclined,
	}
	if end, ends := l.Expires(); ends {
		out.Expires = end.UTC().Truncate(time.Second)
	}
	return out
}

func identifiers(ids []kea.Identifier) []string {
	return convert.Each(ids, func(id kea.Identifier) string { return kea.Printable(id.String()) })
}
