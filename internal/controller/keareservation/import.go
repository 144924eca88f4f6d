// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A host is one reservation on all servers.
type host struct {
	hostKey

	// copies are in the order of the servers, and then in the order in which Kea looks them up.
	copies []hostCopy
	// sharers are the other reservations that Kea lets have the same address.
	sharers []decide.Sharer
}

// hostKey identifies a reservation as a KeaReservation does: by the prefix of its subnet, or by the
// subnet ID if prefix is the zero value.
type hostKey struct {
	prefix   netip.Prefix
	subnetID uint32
	device   kea.Identifier
}

// hostCopy is a reservation in one store.
type hostCopy struct {
	*kea.Host

	server *imports.Server
	place  kea.OperationTarget
}

func (c hostCopy) where() string { return fmt.Sprintf("server %s (%s)", c.server.Name, c.place) }

// String names the reservation in a Note.
func (h *host) String() string {
	text := "reservation " + h.device.String()
	if address := h.copies[0].IPAddress; address.IsValid() {
		text += " (" + address.String() + ")"
	}
	if h.copies[0].SubnetID == 0 {
		return "global " + text
	}
	return text + " in " + kea.SubnetRef{Prefix: h.prefix, ID: h.subnetID}.String()
}

// An importer imports or checks some of a source's reservations.
type importer struct {
	*imports.Source
	imports.Result

	problems []imports.Problem
}

// Import implements lifecycle.Kind.
func (*kind) Import(ctx context.Context, from *imports.Source) (out imports.Result, _ error) {
	parts := eachHost(ctx, from, func(im *importer, h *host) {
		if err := im.importReservation(h); err != nil {
			im.Skip(h.String(), err)
		}
	})
	for _, part := range parts {
		out.Merge(part.Result)
	}
	if from.Leases {
		if err := importLeases(ctx, from, &out); err != nil {
			return out, err
		}
	}
	return out, ctx.Err()
}

// eachHost visits the selected reservations, which are sorted by subnet and address.
func eachHost(ctx context.Context, from *imports.Source, visit func(*importer, *host)) []*importer {
	return inParallel(ctx, from, (&importer{Source: from}).hosts(), visit)
}

// inParallel divides a list between the CPUs, and returns an importer for each part, in order.
func inParallel[T any](ctx context.Context, from *imports.Source, all []T, visit func(*importer, T)) (parts []*importer) {
	var wg sync.WaitGroup
	for chunk := range slices.Chunk(all, len(all)/runtime.GOMAXPROCS(0)+1) {
		part := &importer{Source: from}
		parts = append(parts, part)
		wg.Go(func() {
			for _, h := range chunk {
				if ctx.Err() == nil {
					visit(part, h)
				}
			}
		})
	}
	wg.Wait()
	return parts
}

// hosts returns the selected reservations, sorted by subnet and address.
func (im *importer) hosts() []*host {
	all := map[hostKey]*host{}
	for _, s := range im.Servers {
		stores := im.Set.Mirror.AllHosts(s.Name)
		for _, place := range []kea.OperationTarget{kea.TargetMemory, kea.TargetDatabase} {
			for i := range stores[place] {
				c := hostCopy{Host: &stores[place][i], server: s, place: place}
				if !im.Selects(c.SubnetID, s.Prefixes[c.SubnetID]) {
					continue
				}
				key := im.keyOf(s, c.SubnetID, c.Identifier)
				if all[key] == nil {
					all[key] = &host{hostKey: key}
				}
				all[key].copies = append(all[key].copies, c)
			}
		}
	}
	sorted := slices.SortedFunc(maps.Values(all), func(a, b *host) int {
		return cmp.Or(a.prefix.Compare(b.prefix), cmp.Compare(a.subnetID, b.subnetID),
			a.copies[0].IPAddress.Compare(b.copies[0].IPAddress), a.device.Compare(b.device))
	})
	if im.Set.Family() == kea.DHCPv4 && apply.AllowsSharing(im.Set) {
		linkSharers(sorted)
	}
	return sorted
}

// linkSharers fills in the sharers of hosts that are sorted by subnet and address.
func linkSharers(sorted []*host) {
	for i, a := range sorted {
		for _, b := range sorted[i+1:] {
			if !a.hasAddressOf(b) {
				break
			}
			a.sharers = append(a.sharers, decide.Sharer{Device: b.device})
			b.sharers = append(b.sharers, decide.Sharer{Device: a.device})
		}
	}
}

// hasAddressOf reports whether two hosts of one subnet have the same address.
func (h *host) hasAddressOf(other *host) bool {
	own := h.copies[0]
	inOneSubnet := h.prefix == other.prefix && h.subnetID == other.subnetID && own.SubnetID != mirror.GlobalSubnetID
	return inOneSubnet && own.IPAddress.IsValid() && own.IPAddress == other.copies[0].IPAddress
}

// keyOf uses the subnet's prefix if every server can resolve that prefix to one subnet.
func (im *importer) keyOf(on *imports.Server, subnetID uint32, device kea.Identifier) hostKey {
	prefix, known := on.Prefixes[subnetID]
	cannotResolve := func(s *imports.Server) bool { return !s.ResolvesPrefixes() || s.Uses[prefix] > 1 }
	if known && !slices.ContainsFunc(im.Servers, cannotResolve) {
		return hostKey{prefix: prefix, device: device}
	}
	return hostKey{subnetID: subnetID, device: device}
}

// importReservation adds the manifest of a reservation, or returns the reason to skip it. The reservation of a
// resource is exported in whatever state it is, because the result is a backup.
func (im *importer) importReservation(h *host) error {
	var userContexts []map[string]any
	var keys []imports.Key
	for _, c := range h.copies {
		byPrefix := kea.SubnetRef{Prefix: c.server.Prefixes[c.SubnetID]}
		byID := kea.SubnetRef{ID: c.SubnetID}
		userContexts = append(userContexts, c.UserContext())
		keys = append(keys, imports.Key{Subnet: byPrefix, Device: h.device}, imports.Key{Subnet: byID, Device: h.device})
	}
	owner, err := im.OwnerOf(v1alpha1.KeaReservationKind, userContexts, keys...)
	if err != nil {
		return err
	}
	first := h.copies[0]
	r := first.Reservation()
	if err := h.checkAgreement(&r); err != nil {
		if owner.Resource == "" {
			return err
		}
		im.Note(imports.Caution, h.String(), err.Error()+"; the manifest has the values of the former")
	}
	if r.SubnetID != 0 && !first.server.MayHave(kea.SubnetRef{ID: r.SubnetID}) {
		return fmt.Errorf("server %s has no subnet with this ID", first.server.Name)
	}
	mg, spec, omitted, err := ImportReservation(im.Set.Family(), r, h.prefix, first.server.Definitions(), im.Validate)
	if err != nil {
		return err
	}
	if parameters, isIPv4 := spec.(*v1alpha1.KeaReservationParameters); isIPv4 {
		parameters.SharedAddress = len(h.sharers) > 0
	}
	if owner.Resource == "" {
		destination, err := im.checkReserved(mg, h.sharers...)
		if err != nil {
			return err
		}
		im.noteMove(h, destination)
	}
	if len(omitted) > 0 {
		im.NoteOmissions(h.String(), omitted)
		im.NoteUnmarkable(im.Source, h.String(), r.OptionData)
	}
	im.DependOnContext("reservations", r.UserContext)
	inMemory := slices.ContainsFunc(h.copies, func(c hostCopy) bool { return c.place == kea.TargetMemory })
	im.Specs = append(im.Specs, imports.Spec{
		Name:         reservationName(h.hostKey, r.Hostname),
		ExternalName: h.device.ExternalName(),
		ForProvider:  spec,
		Owner:        owner,
		InMemory:     inMemory,
	})
	return nil
}

// noteMove warns that the provider would write a reservation to another store than the one that contains it.
func (im *importer) noteMove(h *host, destination kea.OperationTarget) {
	if destination == kea.TargetDatabase {
		im.Note(imports.Caution, h.String(), "the provider moves it from Kea's memory to the hosts-database once managementPolicies allows changes: "+
			"to prevent that, do not apply its manifest")
	}
	if destination == kea.TargetMemory {
		im.Note(imports.Caution, h.String(), "the provider copies it from the hosts-database to Kea's memory once managementPolicies allows changes, "+
			"and never deletes the row: to manage the row instead, set "+storageSetting[im.Set.Family()]+" to Auto")
	}
}

var storageSetting = [...]string{
	kea.DHCPv4: "hosts.storage (KEA_HOSTS_STORAGE)",
	kea.DHCPv6: "dhcp6.hosts.storage (KEA_DHCP6_HOSTS_STORAGE)",
}

// checkAgreement returns an error unless all copies equal the first.
func (h *host) checkAgreement(first *kea.Reservation) error {
	for _, c := range h.copies[1:] {
		if differences := decide.FieldDifferences(first, c.Reservation(), decide.Desired{}); len(differences) > 0 {
			return fmt.Errorf("%s and %s disagree on %s", h.copies[0].where(), c.where(), fieldNames(differences))
		}
	}
	return nil
}

func fieldNames(differences []kea.Difference) string {
	var names []string
	for _, d := range differences {
		names = append(names, d.Field)
	}
	return strings.Join(names, ", ")
}

func outranked(device kea.Identifier) string {
	return "Kea can prefer another reservation of the same machine: run the command explain " + device.ExternalName() + ", and delete the reservation that the machine should not use"
}

const noSuchDevice = "no device has this hardware address"

func matchesNoDevice(id kea.Identifier) bool {
	if id.Type != kea.TypeHWAddress {
		return false
	}
	return id.IsGroup() || id.Value == "00:00:00:00:00:00"
}

// checkReserved returns an error unless the provider would report a resource as Ready without changing
// the reservation's content on any server. destination is the other store to which the provider
// would write the reservation, or "".
func (im *importer) checkReserved(r lifecycle.Resource, sharers ...decide.Sharer) (destination kea.OperationTarget, _ error) {
	desired, err := specified(Parse(r))
	if err != nil {
		return "", err
	}
	if matchesNoDevice(desired.Device) {
		return "", errors.New(noSuchDevice)
	}
	desired.Others.Sharers = sharers
	o, err := apply.Observe(im.Set, desired)
	switch {
	case err != nil:
		return "", err
	case o.Outranked:
		return "", errors.New(outranked(desired.Device))
	case o.State != decide.Reserved && o.State != decide.Pending:
		return "", errors.New(o.Message)
	case o.Ignored != "":
		return "", errors.New(o.Ignored)
	}
	for _, s := range o.Servers {
		// The plan reports this problem only once the ownership marker is written.
		hasOtherID := s.SubnetID != 0 && s.SubnetID != o.Subnet.ID
		if im.Set.Mirror.Settings(s.Name).Shared && hasOtherID {
			return "", fmt.Errorf("server %s shares the hosts-database, but has another ID for the subnet and ignores the reservation", s.Name)
		}
		if s.State == decide.Pending && !s.Exists {
			return "", imports.MissingOn(s.Name)
		}
	}
	for _, step := range o.Steps {
		if step.Action != decide.Update {
			destination = im.Set.Mirror.Settings(step.Server).Primary
		} else if differences := decide.FieldDifferences(step.Old, step.Want, desired); len(differences) > 0 {
			return "", errors.New("the provider would change " + fieldNames(differences))
		}
	}
	return destination, nil
}
