// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
)

// An activeLease is a lease with the key of its future reservation.
type activeLease struct {
	kea.Lease
	hostKey

	server *imports.Server
	// conflict is set if another lease of the same device or address prevents the reservation.
	conflict error
}

// String names the lease in a Note.
func (l *activeLease) String() string { return fmt.Sprintf("lease %s of %s", l.IPAddress, l.device) }

// importLeases adds a reservation for each active lease that has none.
func importLeases(ctx context.Context, from *imports.Source, out *imports.Result) error {
	for _, s := range from.Servers {
		if !from.Set.Mirror.Settings(s.Name).LeasesKnown || s.Document() == nil {
			return fmt.Errorf("cannot use --leases, because server %s does not return both its leases and its configuration: load %s, and allow config-get",
				s.Name, kea.HookLeaseCmds)
		}
	}
	now := time.Now()
	im := &importer{Source: from}
	leases := im.leases(now)
	im.noteSideEffects(leases)
	out.Merge(im.Result)
	parts := inParallel(ctx, from, leases, func(im *importer, l *activeLease) {
		if err := im.importLease(l, now); err != nil {
			im.Skip(l.String(), err)
		}
	})
	for _, part := range parts {
		out.Merge(part.Result)
	}
	return nil
}

// leases returns the selected active leases of all servers without their copies, sorted by address.
func (im *importer) leases(now time.Time) []*activeLease {
	var all []*activeLease
	for _, s := range im.Servers {
		for _, l := range im.Set.Mirror.AllLeases(s.Name) {
			if l.Active(now) {
				all = append(all, &activeLease{Lease: l, hostKey: im.keyOf(s, l.SubnetID, deviceOf(l)), server: s})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *activeLease) int {
		return cmp.Or(a.IPAddress.Compare(b.IPAddress), b.CLTT.Compare(a.CLTT))
	})

	var out []*activeLease
	var holder *activeLease
	byDevice := map[deviceOnLink][]*activeLease{}
	// In DHCPv6, the firmware and the operating system of one interface have different DUIDs.
	byInterface := map[deviceOnLink][]*activeLease{}
	for _, l := range all {
		switch {
		case holder == nil || holder.IPAddress != l.IPAddress:
			holder = l
		case holder.device == l.device:
			continue // This is another server's copy.
		default:
			l.conflict = fmt.Errorf("%s is newer, and only one of them can be reserved", holder)
		}
		key := l.onLink(l.device)
		byDevice[key] = append(byDevice[key], l)
		if l.IPAddress.Is6() && !l.HWAddress.IsZero() {
			key := l.onLink(l.HWAddress)
			byInterface[key] = append(byInterface[key], l)
		}
		if im.Selects(l.SubnetID, l.server.Prefixes[l.SubnetID]) {
			out = append(out, l)
		}
	}
	for _, leases := range byDevice {
		im.rejectUnused(leases, now)
	}
	for _, leases := range byInterface {
		im.rejectUnused(leases, now)
	}
	return out
}

// A deviceOnLink identifies a device in a subnet, or in a shared network. Kea uses only one reservation of
// a device in a shared network.
type deviceOnLink struct {
	hostKey

	network string
}

// onLink returns the key of a device on the link of the lease.
func (l *activeLease) onLink(device kea.Identifier) deviceOnLink {
	if network := l.server.Configuration.Subnets[l.SubnetID].SharedNetwork; network != "" {
		return deviceOnLink{hostKey{device: device}, network}
	}
	key := l.hostKey
	key.device = device
	return deviceOnLink{hostKey: key}
}

// rejectUnused sets the conflict of each lease of one device, except for the lease that is known to be in use.
func (im *importer) rejectUnused(leases []*activeLease, now time.Time) {
	if len(leases) < 2 {
		return
	}
	var byUse []kea.Lease
	for _, l := range leases {
		machine := im.Set.Mirror.Machine(l.server.Name, l.SubnetID, l.device, now)
		byUse = append(byUse, machine.WithoutReservedNames([]kea.Lease{l.Lease})...)
	}
	certain := kea.SortByUse(byUse, leases[0].server.Configuration)
	used := byUse[0].IPAddress
	for _, l := range leases {
		switch {
		case !certain:
			l.conflict = fmt.Errorf("the machine has %d active leases, and Kea's records do not show which one is in use: "+
				"import again after the machine has renewed its lease, or create a reservation with the machine's address", len(leases))
		case l.IPAddress != used:
			l.conflict = fmt.Errorf("the machine uses its lease of %s, and only one address can be reserved", used)
		}
	}
}

// noteSideEffects adds cautions about the effects that depend on the clients' requests.
func (im *importer) noteSideEffects(leases []*activeLease) {
	noted := map[imports.Note]bool{}
	caution := func(applies bool, subject, reason string) {
		if n := (imports.Note{Kind: imports.Caution, Subject: subject, Reason: reason}); applies && !noted[n] {
			noted[n] = true
			im.Notes = append(im.Notes, n)
		}
	}
	const changes = "a reservation moves a machine from the class UNKNOWN to KNOWN, which can change its options and boot file: check that before you apply the reservations for leases"
	namesKnown := func(text string) bool { return strings.Contains(strings.ToUpper(text), "KNOWN") }
	sameSubnet := func(a, b *activeLease) bool { return a.server == b.server && a.SubnetID == b.SubnetID }
	for _, l := range slices.CompactFunc(slices.Clone(leases), sameSubnet) {
		d := l.server.Document()
		subnet := d.Subnets[l.SubnetID]
		network := l.server.Configuration.Subnets[l.SubnetID].SharedNetwork
		options := slices.Concat(d.Global.Options, d.Networks[network].Options, subnet.OptionData)
		for _, p := range subnet.Pools {
			options = append(options, p.OptionData...)
		}
		for _, class := range d.Classes {
			options = append(options, class.Options...)
			testsKnown := namesKnown(class.Test) || namesKnown(class.TemplateTest)
			dependsOnKnown := testsKnown || class.Name == "KNOWN" || class.Name == "UNKNOWN"
			caution(dependsOnKnown, "client class "+class.Name, changes)
		}
		for _, o := range options {
			caution(slices.ContainsFunc(o.ClientClasses, namesKnown), kea.OptionName(o), changes)
		}
		delegatesPrefixes := bytes.ContainsRune(subnet.Extra["pd-pools"], '{')
		caution(delegatesPrefixes, "subnet "+subnet.Prefix.String(), "the leases of delegated prefixes get no reservation")
	}
	for _, h := range im.hosts() {
		mayBeHidden := !h.device.Type.InLeases() && !h.copies[0].IPAddress.IsValid()
		caution(mayBeHidden, h.String(), "the reservation for the lease of the same machine would hide it: remove that machine's manifest")
	}
}

// deviceOf returns the identifier that the client of a lease sends in every request.
func deviceOf(l kea.Lease) kea.Identifier {
	switch {
	case l.IPAddress.Is6():
		return l.Identifier(kea.TypeDUID)
	case len(l.HWAddress.Value) != len("00:02:12:34:56:78") || matchesNoDevice(l.HWAddress):
		return cmp.Or(l.Identifier(kea.TypeClientID), l.HWAddress)
	default:
		return l.HWAddress
	}
}

// importLease adds the manifest for a lease, or returns the reason to skip it. The client has chosen the lease's
// hostname, and a reserved hostname can become a DNS name, so only the resource's name uses it.
func (im *importer) importLease(l *activeLease, now time.Time) error {
	machine := im.Set.Mirror.Machine(l.server.Name, l.SubnetID, l.device, now)
	if machine == nil || !l.server.Prefixes[l.SubnetID].Contains(l.IPAddress) {
		return fmt.Errorf("server %s has no subnet %d that contains the address", l.server.Name, l.SubnetID)
	}
	reserved := slices.DeleteFunc(slices.Clone(machine.Site.Hosts), func(h kea.Reservation) bool { return !machine.Sends(h.Identifier) })
	byPrefix := imports.Key{Subnet: kea.SubnetRef{Prefix: l.prefix}, Device: l.device}
	byID := imports.Key{Subnet: kea.SubnetRef{ID: l.SubnetID}, Device: l.device}
	manager := cmp.Or(im.Managers[byPrefix], im.Managers[byID])
	hasAddress := func(h kea.Reservation) bool { return h.HasAddress(l.IPAddress) }
	hasAddressForUnknownDevice := func(h kea.Reservation) bool { return hasAddress(h) && !h.Identifier.Type.InLeases() }
	switch {
	case slices.ContainsFunc(reserved, hasAddress):
		return nil
	case slices.ContainsFunc(machine.Site.Hosts, hasAddressForUnknownDevice):
		return errors.New("the address is already reserved by circuit-id or flex-id, which a lease does not show")
	case len(reserved) > 0:
		return errors.New("the machine already has a reservation without this address: run provider explain " + l.IPAddress.String())
	case bytes.Contains(l.server.Document().Subnets[l.SubnetID].Extra["pd-pools"], []byte(`"UNKNOWN"`)):
		return errors.New("a reservation would make the machine a member of the class KNOWN, which a pool in pd-pools does not admit")
	case manager != "":
		return fmt.Errorf("%s %s already manages the machine", im.Kind, manager)
	case l.conflict != nil:
		return l.conflict
	}
	r := kea.Reservation{SubnetID: l.SubnetID, Identifier: l.device}
	r.SetAddresses(l.IPAddress)
	mg, spec, _, err := ImportReservation(im.Set.Family(), r, l.prefix, nil, im.Validate)
	if err != nil {
		return err
	}
	desired, err := specified(Parse(mg))
	if err != nil {
		return err
	}
	o, err := apply.Observe(im.Set, desired)
	switch {
	case err != nil:
		return err
	case o.State != decide.Pending:
		return errors.New(o.Message)
	case o.Exists:
		return errors.New(imports.ServersDisagree + ": another server has a reservation for the machine")
	case len(o.Cautions) > 0:
		return errors.New(o.Cautions[0].Message)
	case !survivesLossOfLeases(machine, r):
		return errors.New("Kea would not use the reservation: run provider doctor to find the setting that disables it")
	}
	im.Specs = append(im.Specs, imports.Spec{Name: reservationName(l.hostKey, l.Hostname), ForProvider: spec})
	return nil
}

// survivesLossOfLeases reports whether a reservation gives a machine its address from a Kea without leases.
func survivesLossOfLeases(machine *selection.Machine, r kea.Reservation) bool {
	site := machine.Site.With(r)
	site.Leases = nil
	return slices.ContainsFunc(machine.Clients, func(c selection.Client) bool {
		p := selection.Predict(site, c)
		return p.Served() && !slices.ContainsFunc(p, func(o selection.Outcome) bool { return o.Address != r.IPAddress })
	})
}
