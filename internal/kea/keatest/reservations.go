// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Kea's own error texts.
const (
	textNoDatabase   = "Unable to %s because there is no hosts-database configured."
	textConnectivity = "fatal database error or connectivity lost"
	textReadOnly     = "PostgreSQL host database backend is configured to operate in read only mode"
)

// writeArguments contains the arguments of reservation-add and reservation-update.
type writeArguments struct {
	Target      string          `json:"operation-target"`
	Reservation json.RawMessage `json:"reservation"`
}

func (s *Server) reservationAdd(raw json.RawMessage) answer {
	r, args, hasSubnet, err := s.options.parseWrite(raw)
	switch {
	case err != nil:
		return failure("%s", err)
	case !hasSubnet && r.IPAddress.IsValid():
		return failure("Mandatory 'subnet-id' parameter missing.")
	}
	places, err := s.places(args.Target, kea.TargetDatabase, "add new host")
	if err != nil {
		return failure("%s", err)
	}
	if err := s.checkSubnet(r); err != nil {
		return failure("%s", err)
	}
	// Like Kea, write to the stores in turn, with no rollback.
	for _, p := range places {
		if err := s.addTo(p, r); err != nil {
			return failure("%s", err)
		}
	}
	if !hasSubnet {
		return success("Host added. subnet-id not specified, assumed global (subnet-id 0).", nil)
	}
	return success("Host added.", nil)
}

// reservationUpdate deletes the host and adds it again, as Kea does. If the new version conflicts
// with another host, the host is lost.
func (s *Server) reservationUpdate(raw json.RawMessage) answer {
	r, args, hasSubnet, err := s.options.parseWrite(raw)
	switch {
	case err != nil:
		return failure("%s", err)
	case !hasSubnet:
		return failure("Mandatory 'subnet-id' parameter missing.")
	}
	places, err := s.places(args.Target, kea.TargetDatabase, "update existing host")
	if err != nil {
		return failure("%s", err)
	}
	if err := s.checkSubnet(r); err != nil {
		return failure("%s", err)
	}
	for _, p := range places {
		if p == s.cache && p.empty() { // Kea looks for ID 0, which all cached hosts have.
			return failure("host ID 0 not found")
		}
		n := p.remove(func(h kea.Reservation) bool { return h.SubnetID == r.SubnetID && h.Identifier == r.Identifier })
		if n == 0 && p != s.cache {
			return failure("Host not updated (not found).")
		}
		if err := s.addTo(p, r); err != nil {
			return failure("%s", err)
		}
	}
	return success("Host updated.", nil)
}

// addTo adds a host to one store. PostgreSQL does not keep the client classes of options.
func (s *Server) addTo(p *store, r kea.Reservation) error {
	if p == s.memory && s.options.DHCPv6 {
		return s.addToMemory6(r)
	}
	h := host{Reservation: r}
	if p != s.memory && p != s.cache {
		if err := checkColumns(r); err != nil {
			return err
		}
		h = host{Reservation: r.Clone(), refusal: s.options.refusalOf(r)}
		for i := range h.OptionData {
			h.OptionData[i].ClientClasses = nil
		}
	}
	result := p.add(h, s.options.AddressesNotUnique)
	return s.clashError(result, p, r)
}

func (o *Options) parseWrite(raw json.RawMessage) (kea.Reservation, writeArguments, bool, error) {
	var args writeArguments
	if err := json.Unmarshal(raw, &args); err != nil || args.Reservation == nil {
		return kea.Reservation{}, args, false, errors.New("reservation must be specified")
	}
	r, hasSubnet, err := o.parseHost(args.Reservation)
	return r, args, hasSubnet, err
}

// checkSubnet performs the subnet checks that Kea runs before it changes any host.
func (s *Server) checkSubnet(r kea.Reservation) error {
	if r.SubnetID == 0 {
		return nil // global
	}
	subnet := s.subnetByID(r.SubnetID)
	if subnet == nil {
		return s.errNoSubnet(r.SubnetID)
	}
	for _, a := range r.Addresses() {
		if !subnet.Prefix.Contains(a) {
			return fmt.Errorf("specified reservation '%s' is not matching the %s subnet prefix '%s'",
				a, s.options.family().Name("IPv4"), subnet.Prefix)
		}
	}
	return nil
}

func (s *Server) errNoSubnet(id uint32) error {
	return fmt.Errorf("%s subnet with ID of '%d' is not configured", s.options.family().Name("IPv4"), id)
}

// clashError returns the error that the store p reports for a conflict.
func (s *Server) clashError(c clash, p *store, r kea.Reservation) error {
	switch {
	case c == noClash:
		return nil
	case p == s.cache:
		return errors.New("Host cache duplicate entry error")
	case p != s.memory:
		return errors.New("Database duplicate entry error")
	case c == sameIdentifier:
		return fmt.Errorf("failed to add new host using the HW address '%s' to the %s subnet id '%d' "+
			"as this host has already been added", r.Identifier, s.options.family().Name("IPv4"), r.SubnetID)
	default:
		return fmt.Errorf("failed to add new host using the HW address '%s and DUID '(null)' to the IPv4 subnet id '%d' "+
			"for the address %s: There's already a reservation for this address", r.Identifier, r.SubnetID, r.IPAddress)
	}
}

// selector contains the arguments with which a command selects hosts.
type selector struct {
	Target    string  `json:"operation-target"`
	SubnetID  *uint32 `json:"subnet-id"`
	IPAddress string  `json:"ip-address"`
	Kind      string  `json:"identifier-type"`
	Value     string  `json:"identifier"`
}

// parseSelector returns the selector and a function that reports whether a host matches it.
func parseSelector(raw json.RawMessage) (selector, func(kea.Reservation) bool, error) {
	var a selector
	if err := json.Unmarshal(raw, &a); err != nil {
		return a, nil, fmt.Errorf("bad arguments: %w", err)
	}
	if a.SubnetID != nil && *a.SubnetID == math.MaxUint32 {
		return a, nil, fmt.Errorf("The 'subnet-id' value (%d) is not within expected range: (0 - 4294967294)", *a.SubnetID)
	}
	inSubnet := func(r kea.Reservation) bool { return a.SubnetID == nil || r.SubnetID == *a.SubnetID }
	if a.IPAddress != "" {
		ip, err := netip.ParseAddr(a.IPAddress)
		if err != nil {
			return a, nil, fmt.Errorf("Failed to convert string to address '%s': Invalid argument", a.IPAddress)
		}
		return a, func(r kea.Reservation) bool { return inSubnet(r) && r.HasAddress(ip) }, nil
	}
	value, err := canonicalIdentifier(a.Kind, a.Value)
	if err != nil {
		return a, nil, err
	}
	return a, func(r kea.Reservation) bool {
		return inSubnet(r) && r.Identifier.Type.String() == a.Kind && r.Identifier.Value == value
	}, nil
}

func (s *Server) reservationDel(raw json.RawMessage) answer {
	args, fits, err := parseSelector(raw)
	if err != nil {
		return failure("%s", err)
	}
	if args.SubnetID == nil {
		return failure("missing parameter 'subnet-id'")
	}
	places, err := s.places(args.Target, kea.TargetDatabase, "delete a host")
	if err != nil {
		return failure("%s", err)
	}
	deleted := 0
	for _, p := range places {
		n := p.remove(fits)
		if p != s.cache { // The cache does not report what it deleted.
			deleted += n
		}
	}
	if deleted == 0 {
		return empty("Host not deleted (not found).", nil)
	}
	return success("Host deleted.", nil)
}

// places returns the stores that a command applies to, memory first. doing is empty for a read. A
// write to a missing database fails unless it also targets memory. Without a database, the host
// cache acts as one.
func (s *Server) places(target string, byDefault kea.OperationTarget, doing string) ([]*store, error) {
	if target == "" || target == "default" {
		target = string(byDefault)
	}
	var out []*store
	switch target {
	case string(kea.TargetMemory), string(kea.TargetDatabase), targetAll:
	default:
		return nil, fmt.Errorf("The 'operation-target' value (%s) is not within expected set: (memory, database, all, default)", target)
	}
	if target != string(kea.TargetDatabase) {
		out = append(out, s.memory)
	}
	if target == string(kea.TargetMemory) {
		return out, nil
	}
	database, err := s.databasePlace(doing)
	switch {
	case err != nil:
		return nil, err
	case len(database) == 0 && doing != "" && target == string(kea.TargetDatabase):
		//nolint:staticcheck // Kea ends it with a full stop.
		return nil, fmt.Errorf(textNoDatabase, doing)
	}
	return append(out, database...), nil
}

// databasePlace returns the store that acts as the database, if any.
func (s *Server) databasePlace(doing string) ([]*store, error) {
	d := &s.database
	switch {
	case d.of == nil && s.options.HostCache: // It takes the place of a database.
		return []*store{s.cache}, nil
	case d.of == nil:
		return nil, nil
	case d.breaking:
		d.breaking = false
		d.lost = true
		return nil, errors.New(textConnectivity)
	case s.options.DatabaseReadOnly && doing != "":
		return nil, errors.New(textReadOnly)
	case d.lost:
		return nil, nil
	default:
		return []*store{d.of.store(s.options.family())}, nil
	}
}

const targetAll = "all"

// readFrom returns the matching hosts of each store that a read applies to. A missing database
// reads as empty.
func (s *Server) readFrom(target string, fits func(kea.Reservation) bool) ([][]host, error) {
	places, err := s.places(target, targetAll, "")
	if err != nil {
		return nil, err
	}
	var out [][]host
	for _, p := range places {
		out = append(out, p.find(fits))
	}
	return out, nil
}

func (s *Server) reservationGet(raw json.RawMessage) answer {
	args, fits, err := parseSelector(raw)
	switch {
	case err != nil:
		return failure("%s", err)
	case args.SubnetID == nil:
		return failure("missing parameter 'subnet-id'")
	}
	found, err := s.readFrom(args.Target, fits)
	if err != nil {
		return failure("%s", err)
	}
	for i, hosts := range found {
		inDatabase := i > 0 || args.Target == string(kea.TargetDatabase)
		switch {
		case len(hosts) > 1 && inDatabase:
			return failure("multiple records were found in the database where only one was expected for query get_host_subid_addr")
		case len(hosts) > 0 && hosts[0].refusal != "":
			return failure("%s", hosts[0].refusal)
		case len(hosts) > 0:
			return success("Host found.", s.options.hostObject(hosts[0]))
		}
	}
	return empty("Host not found.", nil)
}

func (s *Server) reservationGetAll(raw json.RawMessage) answer {
	var args selector
	switch err := json.Unmarshal(raw, &args); {
	case err != nil:
		return failure("bad arguments: %v", err)
	case args.SubnetID == nil:
		return failure("missing parameter 'subnet-id'")
	case s.subnetByID(*args.SubnetID) == nil:
		return failure("%s", s.errNoSubnet(*args.SubnetID))
	}
	return s.hostList(args.Target, func(r kea.Reservation) bool { return r.SubnetID == *args.SubnetID }, nil)
}

func (s *Server) reservationGetByAddress(raw json.RawMessage) answer {
	args, fits, err := parseSelector(raw)
	switch {
	case err != nil:
		return failure("%s", err)
	case args.SubnetID != nil && *args.SubnetID != 0 && s.subnetByID(*args.SubnetID) == nil:
		return failure("%s", s.errNoSubnet(*args.SubnetID))
	}
	ip, _ := netip.ParseAddr(args.IPAddress)
	return s.hostList(args.Target, fits, func(h host) bool { return !h.isFoundBy(ip) })
}

func (s *Server) reservationGetByID(raw json.RawMessage) answer {
	args, fits, err := parseSelector(raw)
	if err != nil {
		return failure("%s", err)
	}
	return s.hostList(args.Target, fits, nil)
}

// hostList responds with all matching hosts, except the hidden hosts. hidden may be nil.
func (s *Server) hostList(target string, fits func(kea.Reservation) bool, hidden func(host) bool) answer {
	places, err := s.places(target, targetAll, "")
	if err != nil {
		return failure("%s", err)
	}
	var found [][]host
	for _, p := range places {
		if p != s.cache { // The cache lists nothing.
			found = append(found, p.find(fits))
		}
	}
	list := []object{}
	for _, h := range slices.Concat(found...) {
		if hidden != nil && hidden(h) {
			continue
		}
		if h.refusal != "" {
			return failure("%s", h.refusal)
		}
		list = append(list, s.options.hostObject(h))
	}
	text := fmt.Sprintf("%d IPv4 host(s) found.", len(list))
	if len(list) == 0 {
		return empty(text, object{memberHosts: list})
	}
	return success(text, object{memberHosts: list})
}

// reservationGetPage moves to the next source when one is exhausted. It ignores operation-target.
func (s *Server) reservationGetPage(raw json.RawMessage) answer {
	var args struct {
		Limit  int    `json:"limit"`
		From   uint64 `json:"from"`
		Source int    `json:"source-index"`
	}
	if err := json.Unmarshal(raw, &args); err != nil {
		return failure("bad arguments: %v", err)
	}
	if args.Limit <= 0 {
		return failure("page size of retrieved hosts must not be 0")
	}
	places, err := s.places(targetAll, targetAll, "")
	if err != nil {
		return failure("%s", err)
	}
	for source, from := args.Source, args.From; source < len(places); source, from = source+1, 0 {
		if places[source] == s.cache { // The cache lists nothing.
			continue
		}
		page := places[source].page(from, args.Limit, func(host) bool { return true })
		if len(page) > 0 {
			return s.options.hostPage(page, places[source].family, source)
		}
	}
	return noHosts
}

var noHosts = empty("0 IPv4 host(s) found.", object{memberHosts: []object{}, memberCount: 0})

// hostPage omits hosts of the other family after they have counted towards the page size, as Kea
// does.
func (o *Options) hostPage(page []host, family kea.Family, source int) answer {
	list := make([]object, 0, len(page))
	var last uint64
	for _, h := range page {
		if h.refusal != "" {
			return failure("%s", h.refusal)
		}
		if h.family == family {
			list = append(list, o.hostObject(h))
			last = h.id
		}
	}
	if len(list) == 0 {
		return noHosts
	}
	return success(fmt.Sprintf("%d IPv4 host(s) found.", len(list)), object{
		memberHosts: list,
		memberCount: len(list),
		"next":      object{"from": last, "source-index": source},
	})
}
