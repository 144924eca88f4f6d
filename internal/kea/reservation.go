// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"bytes"
	"context"
	stdjson "encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"net/netip"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
)

// OperationTarget is Kea's operation-target: the store that a reservation command applies to. Kea's "all"
// and "default" are not offered, because a write to "all" can succeed in one store and fail in the
// other, and "default" means different stores for different commands.
type OperationTarget string

const (
	// TargetMemory is the running configuration. Its host reservations are lost on a restart or
	// reload unless they were saved with config-write.
	TargetMemory OperationTarget = "memory"
	// TargetDatabase is the hosts-database.
	TargetDatabase OperationTarget = "database"
)

// Reservation is a host reservation. Its strings contain exactly the bytes that Kea stores, which
// may not be valid UTF-8.
//
// UnmarshalJSON has a pointer receiver, and MarshalJSON a value receiver.
type Reservation struct {
	// SubnetID is Kea's subnet-id; 0 is a global reservation.
	SubnetID uint32 `json:"subnet-id"`
	// Identifier identifies the device.
	Identifier Identifier `json:"-"` // encoded by wireReservation
	// IPAddress is the first reserved address, or the zero Addr if there is none. MoreAddresses
	// contains the others, which only DHCPv6 allows. See Addresses and SetAddresses.
	IPAddress     netip.Addr   `json:"ip-address,omitzero"`
	MoreAddresses []netip.Addr `json:"-"` // encoded by wireReservation
	Hostname      string       `json:"hostname,omitempty"`
	ClientClasses []string     `json:"client-classes,omitempty"`
	// OptionData can have several entries with the same code.
	OptionData []OptionData `json:"option-data,omitempty"`
	// NextServer is an IPv4 address. Kea's "0.0.0.0" is decoded as "". kea-dhcp6 refuses this field
	// and the next two.
	NextServer     string `json:"next-server,omitempty"`
	ServerHostname string `json:"server-hostname,omitempty"`
	BootFileName   string `json:"boot-file-name,omitempty"`
	// UserContext is an arbitrary JSON object. Numbers are json.Number so that they round-trip.
	UserContext map[string]any `json:"user-context,omitempty"`
	// Extra holds members that this client does not know, so that an update does not erase them.
	// They include the delegated prefixes of a DHCPv6 host (prefixes and excluded-prefixes).
	Extra map[string]stdjson.RawMessage `json:",embed"`
}

// Addresses returns all reserved addresses in Kea's order. The caller may modify the result.
func (r *Reservation) Addresses() []netip.Addr {
	if !r.IPAddress.IsValid() {
		return nil
	}
	return append([]netip.Addr{r.IPAddress}, r.MoreAddresses...)
}

// SetAddresses replaces all reserved addresses.
func (r *Reservation) SetAddresses(addresses ...netip.Addr) {
	r.IPAddress, r.MoreAddresses = netip.Addr{}, nil
	if len(addresses) > 0 {
		r.IPAddress, r.MoreAddresses = addresses[0], orNil(slices.Clone(addresses[1:]))
	}
}

// HasAddress reports whether an address is one of the reserved addresses.
func (r *Reservation) HasAddress(a netip.Addr) bool {
	return a.IsValid() && (r.IPAddress == a || slices.Contains(r.MoreAddresses, a))
}

// TextField is a text field of a host reservation, with its name in Kea's JSON.
type TextField struct {
	Name string
	Text *string
}

// TextFields returns all text fields, in the order in which messages list them.
func (r *Reservation) TextFields() []TextField {
	return []TextField{
		{"hostname", &r.Hostname},
		{"next-server", &r.NextServer},
		{"server-hostname", &r.ServerHostname},
		{"boot-file-name", &r.BootFileName},
	}
}

// Clone returns a deep copy.
func (r Reservation) Clone() Reservation {
	r.MoreAddresses = slices.Clone(r.MoreAddresses)
	r.ClientClasses = slices.Clone(r.ClientClasses)
	r.OptionData = cloneOptions(r.OptionData)
	r.UserContext = cloneMap(r.UserContext)
	r.Extra = cloneExtra(r.Extra)
	return r
}

func cloneExtra(in map[string]stdjson.RawMessage) map[string]stdjson.RawMessage {
	out := maps.Clone(in)
	for k, v := range out {
		out[k] = bytes.Clone(v)
	}
	return out
}

func cloneMap(in map[string]any) map[string]any {
	out := maps.Clone(in)
	for k, v := range out {
		out[k] = cloneValue(v)
	}
	return out
}

// cloneValue returns a deep copy of a decoded JSON value.
func cloneValue(v any) any {
	switch t := v.(type) {
	case map[string]any:
		return cloneMap(t)
	case []any:
		out := slices.Clone(t)
		for i := range out {
			out[i] = cloneValue(out[i])
		}
		return out
	default:
		return v
	}
}

// noAddress is what Kea returns for an unset next-server.
const noAddress = "0.0.0.0"

// wireReservation is a host reservation as Kea writes it.
type wireReservation struct {
	identifiers
	wireAddresses
	plainReservation
}

// wireAddresses replaces ip-address in DHCPv6.
type wireAddresses struct {
	IPAddresses []netip.Addr `json:"ip-addresses,omitempty"`
}

// plainReservation is a Reservation without its methods.
type plainReservation Reservation

// UnmarshalJSON decodes a host reservation from Kea's JSON. Empty lists and maps become nil, so
// that an unset value equals Kea's default. The identifier is not validated.
func (r *Reservation) UnmarshalJSON(raw []byte) error {
	var w wireReservation
	if err := decode(raw, &w); err != nil {
		return fmt.Errorf("cannot read a host reservation: %w", err)
	}
	out := Reservation(w.plainReservation)
	out.Identifier = w.identifier()
	if len(w.IPAddresses) > 0 {
		if !allIPv6(w.IPAddresses) {
			return errors.New("cannot read a host reservation: ip-addresses contains a value that is not an IPv6 address")
		}
		out.SetAddresses(w.IPAddresses...)
	}
	if string(out.Extra[memberPrefixes]) == "[]" {
		if delete(out.Extra, memberPrefixes); len(out.Extra) == 0 {
			out.Extra = nil
		}
	}
	if out.NextServer == noAddress {
		out.NextServer = ""
	}
	if out.IPAddress == netip.IPv4Unspecified() {
		out.IPAddress = netip.Addr{}
	}
	out.ClientClasses, out.OptionData = orNil(out.ClientClasses), orNil(out.OptionData)
	if len(out.UserContext) == 0 {
		out.UserContext = nil
	}
	*r = out
	return nil
}

// MarshalJSON encodes a host reservation for Kea, omitting unset members.
func (r Reservation) MarshalJSON() ([]byte, error) { return encode(r.wire()) }

func (r Reservation) wire() *wireReservation {
	var addresses wireAddresses
	if r.IPAddress.Is6() {
		addresses.IPAddresses, r.IPAddress = r.Addresses(), netip.Addr{}
	}
	return &wireReservation{identifiersOf(r.Identifier), addresses, plainReservation(r)}
}

// Host is the compact form of a host reservation that listings return: its keys, plus its JSON for
// parsing on demand. It uses a third of the memory of a Reservation. It is comparable and safe for
// concurrent use.
type Host struct {
	// SubnetID, Identifier and IPAddress are the same as in the Reservation.
	SubnetID   uint32
	more       uint32 // the number of MoreAddresses
	Identifier Identifier
	IPAddress  netip.Addr

	// json is the encoded reservation without unset members, which make up half of Kea's output.
	json string
}

// HostOf converts a Reservation to a Host. r must be encodable as JSON, which is true of every
// reservation that was read from a server.
func HostOf(r *Reservation) Host {
	raw, err := r.MarshalJSON()
	if err != nil {
		raw = []byte("{}")
	}
	if h, ok := new(hostParser).parse(raw); ok {
		return h
	}
	return Host{SubnetID: r.SubnetID, more: uint32(len(r.MoreAddresses)), Identifier: r.Identifier, IPAddress: r.IPAddress, json: string(raw)} //nolint:gosec // Bounded by maxHost.
}

// Reservation parses the host. The caller may modify the result.
func (h *Host) Reservation() Reservation {
	var r Reservation
	_ = r.UnmarshalJSON([]byte(h.json)) // The JSON was validated when h was created.
	r.SubnetID, r.Identifier, r.IPAddress = h.SubnetID, h.Identifier, h.IPAddress
	return r
}

// Addresses returns all reserved addresses in Kea's order.
func (h *Host) Addresses() []netip.Addr {
	if h.more == 0 && h.IPAddress.IsValid() {
		return []netip.Addr{h.IPAddress} // Inlining keeps this common case off the heap.
	}
	return h.parseAddresses()
}

func (h *Host) parseAddresses() []netip.Addr {
	if h.more == 0 {
		return nil
	}
	var w wireAddresses
	_ = decode([]byte(h.json), &w) // The JSON was validated when h was created.
	return w.IPAddresses
}

// UserContext parses only the user-context. It returns nil if there is none.
func (h *Host) UserContext() map[string]any {
	var out struct {
		UserContext map[string]any `json:"user-context"`
	}
	if strings.Contains(h.json, memberUserContext) {
		_ = decode([]byte(h.json), &out)
	}
	return out.UserContext
}

// HasOptions reports whether the host may have options, without parsing it.
func (h *Host) HasOptions() bool { return strings.Contains(h.json, memberOptionData) }

// Memory estimates the bytes that the host uses, including its entries in the mirror's indexes.
func (h *Host) Memory() int {
	const besideJSON = 240 // measured in the tests of the mirror
	const eachMoreAddress = 80
	return besideJSON + len(h.json) + int(h.more)*eachMoreAddress
}

// Size returns the length of the host's JSON.
func (h *Host) Size() int { return len(h.json) }

// Same reports whether two hosts describe the same reservation, regardless of JSON formatting.
func (h *Host) Same(o *Host) bool {
	if h == o || *h == *o {
		return true
	}
	if h.SubnetID != o.SubnetID || h.Identifier != o.Identifier || h.IPAddress != o.IPAddress {
		return false
	}
	return reflect.DeepEqual(h.Reservation(), o.Reservation())
}

// hostParser is the fast path from Kea's JSON to a Host, and reuses its buffers between hosts. It
// accepts only the form that Kea writes. Other JSON falls back to Reservation.UnmarshalJSON, which
// is several times slower.
type hostParser struct {
	in   bytes.Buffer
	d    jsontext.Decoder
	text []byte
}

// parse parses one host. It returns false if raw is not in the form that Kea writes.
func (p *hostParser) parse(raw []byte) (h Host, ok bool) {
	p.in = *bytes.NewBuffer(raw)
	p.d.Reset(&p.in)
	if t, err := p.d.ReadToken(); err != nil || t.Kind() != jsontext.KindBeginObject {
		return Host{}, false
	}
	type span struct{ from, to int }
	var id, ip span
	var idType IdentifierType
	p.text = append(p.text[:0], '{')
	for p.d.PeekKind() == jsontext.KindString {
		start := len(p.text)
		name, err := p.d.ReadValue()
		if err != nil {
			return Host{}, false
		}
		p.text = append(append(p.text, name...), ':')
		from := len(p.text)
		value, err := p.d.ReadValue()
		if err != nil {
			return Host{}, false
		}
		p.text = append(p.text, value...)
		member := string(p.text[start+1 : from-2])
		isSet, ok := checkMember(member, value)
		if !ok {
			return Host{}, false
		}
		if !isSet {
			p.text = p.text[:start]
			continue
		}
		switch member {
		case memberSubnetID:
			id, err := strconv.ParseUint(string(value), 10, 32)
			if err != nil {
				return Host{}, false
			}
			h.SubnetID = uint32(id)
		case memberHWAddress, memberClientID, memberDUID, memberCircuitID, memberFlexID:
			if id != (span{}) {
				return Host{}, false
			}
			id = span{from + 1, len(p.text) - 1}
			idType = identifierType(member)
		case memberIPAddress:
			ip = span{from + 1, len(p.text) - 1}
		case memberIPAddresses:
			var addresses []netip.Addr
			if decode(p.text[from:], &addresses) != nil || !allIPv6(addresses) {
				return Host{}, false
			}
			h.IPAddress, h.more = addresses[0], uint32(len(addresses)-1) //nolint:gosec // Bounded by maxHost.
		}
		p.text = append(p.text, ',')
	}
	if _, err := p.d.ReadToken(); err != nil {
		return Host{}, false
	}
	h.json = string(append(bytes.TrimSuffix(p.text, []byte(",")), '}'))
	h.Identifier = readIdentifier(idType, h.json[id.from:id.to])
	if ip != (span{}) {
		a, err := netip.ParseAddr(h.json[ip.from:ip.to])
		if err != nil || h.IPAddress.IsValid() {
			return Host{}, false
		}
		h.IPAddress = a
	}
	return h, true
}

func allIPv6(addresses []netip.Addr) bool {
	return !slices.ContainsFunc(addresses, func(a netip.Addr) bool { return !a.Is6() })
}

// checkMember reports whether a member of a host has a non-default value, and whether it is in the
// form that Kea writes.
func checkMember(name string, value jsontext.Value) (isSet, ok bool) {
	kind := value.Kind()
	isSet = len(value) > len(`""`)
	if kind == jsontext.KindBeginArray || kind == jsontext.KindBeginObject {
		isSet = len(bytes.TrimSpace(value[1:])) > 1 // Kea writes blanks between the brackets.
	}
	switch name {
	case memberSubnetID:
		return true, kind == jsontext.KindNumber
	case memberHWAddress, memberClientID, memberDUID, memberCircuitID, memberFlexID, memberIPAddress, "next-server":
		return isSet && string(value) != `"`+noAddress+`"`, kind == jsontext.KindString && isPlain(value)
	case memberClientClasses:
		return isSet, kind == jsontext.KindBeginArray && (!isSet || decode(value, new([]string)) == nil)
	case memberOptionData:
		return isSet, kind == jsontext.KindBeginArray && (!isSet || decode(value, new([]OptionData)) == nil)
	case memberIPAddresses, memberPrefixes:
		return isSet, kind == jsontext.KindBeginArray
	case memberUserContext:
		return isSet, kind == jsontext.KindBeginObject
	default:
		for _, f := range new(Reservation).TextFields() {
			if f.Name == name {
				return isSet, kind == jsontext.KindString
			}
		}
		return true, isPlain([]byte(name))
	}
}

// ReservationPage is one page of the host reservations of all subnets, including global ones.
type ReservationPage struct {
	// Hosts is overwritten by the next page.
	Hosts []Host
	// Unreadable contains a *MalformedError for each host that cannot be parsed, and an
	// *UnreadableError for each host that Kea cannot read. The rest of the page is still valid.
	Unreadable []error
	// Source is the store that all hosts of this page come from.
	Source OperationTarget
	// Took is the time to the first byte of the response. Apart from network latency, this is how
	// long Kea served no DHCP clients.
	Took time.Duration
}

// Reservations parses the hosts.
func (p ReservationPage) Reservations() []Reservation {
	out := make([]Reservation, 0, len(p.Hosts))
	for i := range p.Hosts {
		out = append(out, p.Hosts[i].Reservation())
	}
	return out
}

// ReservationPages returns an iterator over all host reservations (reservation-get-page), first
// from memory and then from the database. A page never mixes the two, has up to limit hosts and may
// be empty. Pages are fetched on demand, so the consumer can pause between them to limit the load
// on Kea.
//
// The listing is complete unless it ends with an error. Too many pages, or a page with more hosts
// than requested, cause a *LimitError. A host that is updated during the listing can appear twice.
// A server that has lost its database connection may list no hosts; see ProbeDatabase.
//
// Database rows that Kea cannot read are skipped and reported in Unreadable. If the database is
// shared with the other daemon, a page can exceed limit; see listing.go.
func (c *Client) ReservationPages(ctx context.Context, limit int) iter.Seq2[ReservationPage, error] {
	return c.reservationPages(ctx, limit, false)
}

// MemoryPages is like ReservationPages but stops after the hosts in memory. It may also return some
// hosts from the database, because Kea moves on to the next source by itself.
func (c *Client) MemoryPages(ctx context.Context, limit int) iter.Seq2[ReservationPage, error] {
	return c.reservationPages(ctx, limit, true)
}

func (c *Client) reservationPages(ctx context.Context, limit int, memoryOnly bool) iter.Seq2[ReservationPage, error] {
	return func(yield func(ReservationPage, error) bool) {
		if limit <= 0 {
			yield(ReservationPage{}, fmt.Errorf("cannot list host reservations: the limit is %d, but must be positive", limit))
			return
		}
		l := &listing{client: c, limit: uint64(limit), size: uint64(limit), memoryOnly: memoryOnly}
		for range maxPages {
			page, found, err := l.next(ctx)
			if err != nil {
				yield(ReservationPage{}, err)
				return
			}
			if !found || !yield(page, nil) {
				return
			}
		}
		yield(ReservationPage{}, endless(commandHostPage))
	}
}

// cursor is the position after which a page starts. The zero cursor is the beginning. Source 0 is
// memory and higher numbers are databases. Within a source, hosts are ordered by id.
type cursor struct {
	source int
	id     uint64
}

// target returns the store of the cursor's source.
func (c cursor) target() OperationTarget {
	if c.source == 0 {
		return TargetMemory
	}
	return TargetDatabase
}

// before reports whether c comes before d in a listing.
func (c cursor) before(d cursor) bool {
	return c.source < d.source || c.source == d.source && c.id < d.id
}

// reservationPage reads up to limit rows after from, and returns the cursor for the next page.
// found is false if the page is empty. Kea moves to the next source when the current one is
// exhausted, and reports which source it used. The page reuses the memory of previous, which may be
// nil.
func (c *Client) reservationPage(ctx context.Context, limit uint64, from cursor, previous []Host) (page ReservationPage, next cursor, found bool, err error) {
	const command = commandHostPage
	args := map[string]any{"limit": limit}
	if from != (cursor{}) {
		args["from"], args["source-index"] = from.id, from.source
	}
	var answer struct {
		Hosts hostList `json:"hosts"`
		Next  struct {
			From        *uint64 `json:"from"`
			SourceIndex int     `json:"source-index"`
		} `json:"next"`
	}
	list := &answer.Hosts
	*list = newHostList(command, int(min(limit, maxPage)), memberHosts) //nolint:gosec // Bounded by maxPage.
	list.parsed = previous[:0]
	err = c.run(ctx, request{
		Command: command, Arguments: args, limit: min(pageAnswer+int64(list.limit)*hostAnswer, hostsAnswer), took: &page.Took,
	}, &answer)
	if errors.Is(err, ErrNotFound) {
		return ReservationPage{Took: page.Took}, from, false, nil
	}
	if err != nil {
		return ReservationPage{}, cursor{}, false, err
	}
	if !list.found || answer.Next.From == nil {
		return ReservationPage{}, cursor{}, false, shapeError(command, errors.New("the hosts or next member is missing"))
	}
	next = cursor{source: answer.Next.SourceIndex, id: *answer.Next.From}
	if !from.before(next) {
		return ReservationPage{}, cursor{}, false, shapeError(command, errors.New("the page cursor did not advance"))
	}
	page.Hosts, page.Unreadable = list.parsed, list.unreadable
	page.Source = next.target()
	return page, next, true, nil
}

// Reservation reads a device's host reservation in a subnet from one store (reservation-get). It
// returns ErrNotFound if there is none, and an *UnreadableError if the reservation is in the
// database but Kea cannot read it.
//
// A server answers "not found" to every database read if it has no hosts-database, or has lost the
// connection and uses on-fail: serve-retry-continue. See ProbeDatabase.
func (c *Client) Reservation(ctx context.Context, target OperationTarget, subnetID uint32, id Identifier) (Reservation, error) {
	const command = commandGet
	if err := errors.Join(checkTarget(target), checkIdentifier(id)); err != nil {
		return Reservation{}, fmt.Errorf("cannot send %s: %w", command, err)
	}
	var raw jsontext.Value
	args := byIdentifier(target, subnetID, id)
	if err := c.run(ctx, request{Command: command, Arguments: args}, &raw); err != nil {
		return Reservation{}, c.explainRefusal(ctx, err, command, args, "a reservation of "+id.String())
	}
	list := newHostList(command, 1, "")
	list.add(raw)
	if len(list.unreadable) > 0 {
		return Reservation{}, list.unreadable[0]
	}
	if list.parsed[0].Identifier.IsZero() {
		return Reservation{}, shapeError(command, errors.New("the host has no identifier"))
	}
	return list.parsed[0].Reservation(), nil
}

// ReservationsByAddress returns the host reservations for an address in a subnet from one store.
// There can be several if ip-reservations-unique is false. An unknown subnet-id causes a
// *RejectedError. As with Reservation, an empty result can mean that Kea has lost its database
// connection. If some hosts cannot be parsed, it returns the others together with a
// *MalformedError; the unparsable hosts also have the address.
//
// It uses reservation-get-by-address because reservation-get cannot return several hosts: it fails
// with PostgreSQL, and returns only the first from memory.
func (c *Client) ReservationsByAddress(ctx context.Context, target OperationTarget, subnetID uint32, ip netip.Addr) ([]Reservation, error) {
	const command = "reservation-get-by-address"
	if err := errors.Join(checkTarget(target), c.checkAddress(ip)); err != nil {
		return nil, fmt.Errorf("cannot send %s: %w", command, err)
	}
	args := map[string]any{memberSubnetID: subnetID, memberIPAddress: ip, memberTarget: target}
	hosts, err := c.hosts(ctx, command, args, maxHolders)
	return hosts, c.explainRefusal(ctx, err, command, args, "a reservation of "+ip.String())
}

// ReservationsByID returns a device's host reservations in all subnets and stores
// (reservation-get-by-id). As with Reservation, an empty result can mean that Kea has lost its
// database connection. If some hosts cannot be parsed, it returns the others together with a
// *MalformedError.
func (c *Client) ReservationsByID(ctx context.Context, id Identifier) ([]Reservation, error) {
	const command = "reservation-get-by-id"
	if err := checkIdentifier(id); err != nil {
		return nil, fmt.Errorf("cannot send %s: %w", command, err)
	}
	return c.hosts(ctx, command, map[string]any{memberIdentifierType: id.Type.String(), memberIdentifier: id.Value}, maxOwned)
}

// hosts runs a command that returns up to limit hosts, treating "not found" as an empty list.
func (c *Client) hosts(ctx context.Context, command string, args map[string]any, limit int) ([]Reservation, error) {
	var answer struct {
		Hosts hostList `json:"hosts"`
	}
	answer.Hosts = newHostList(command, limit, memberHosts)
	err := c.run(ctx, request{Command: command, Arguments: args, limit: pageAnswer + int64(limit)*hostAnswer}, &answer)
	switch {
	case errors.Is(err, ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, err
	case !answer.Hosts.found:
		return nil, shapeError(command, errors.New("the hosts member is missing"))
	}
	page := ReservationPage{Hosts: answer.Hosts.parsed}
	return page.Reservations(), errors.Join(answer.Hosts.unreadable...)
}

type hostList = entries[Host]

func newHostList(command string, limit int, kind string) hostList {
	p := new(hostParser)
	return hostList{command: command, limit: limit, kind: kind, name: nameHost, parse: func(raw []byte) (Host, error) {
		if len(raw) > maxHost {
			return Host{}, fmt.Errorf("it is larger than %s", size(maxHost))
		}
		if h, ok := p.parse(raw); ok {
			return h, nil
		}
		var r Reservation
		if err := r.UnmarshalJSON(raw); err != nil {
			return Host{}, err
		}
		return HostOf(&r), nil
	}}
}

// nameHost describes an unparsable host for an error message, by its hardware address and subnet-id
// if possible.
func nameHost(raw []byte) string {
	if len(raw) > maxHost {
		return "a host reservation larger than " + size(maxHost)
	}
	var host struct {
		HWAddress jsontext.Value `json:"hw-address"`
		SubnetID  jsontext.Value `json:"subnet-id"`
	}
	if json.Unmarshal(raw, &host, answerOptions) != nil || host.HWAddress == nil {
		return "a host reservation"
	}
	return fmt.Sprintf("the host reservation of %s in the subnet with id %s",
		Printable(string(host.HWAddress), maxName), Printable(string(host.SubnetID), maxName))
}

func (c *Client) checkAddress(ip netip.Addr) error {
	if !c.family.Has(ip) {
		return errors.New("there is no " + c.family.Name("IPv4") + " address")
	}
	return nil
}

// AddReservation adds a host reservation to one store (reservation-add). It fails without sending
// anything if r has no identifier, or no subnet-id, which Kea would treat as a global reservation.
// A duplicate causes a *RejectedError, but Kea checks for duplicates only in the target store.
func (c *Client) AddReservation(ctx context.Context, target OperationTarget, r Reservation) error {
	return c.writeReservation(ctx, "reservation-add", target, r)
}

// UpdateReservation replaces the host reservation with r's subnet-id and identifier
// (reservation-update). Fields that r omits are erased. If there is no such host, it returns
// ErrNotFound and nothing is deleted.
//
// The update is not atomic. Kea deletes the old host before it adds the new one, so after a
// *RejectedError the host may be gone. This happens if another host has the address, or if a value
// does not fit the database (client classes longer than 255 bytes including commas, or text that is
// not UTF-8). Check the address first, and after any error read again and restore the old host if
// it is missing.
func (c *Client) UpdateReservation(ctx context.Context, target OperationTarget, r Reservation) error {
	if c.family == DHCPv6 && target == TargetMemory {
		// If the identifier has a host in another subnet, kea-dhcp6 deletes a wrong host or crashes
		// (CfgHosts::update in 3.0.3 and 3.3.0; TestUpdateBesideOtherSubnet).
		all, err := c.ReservationsByID(ctx, r.Identifier)
		if _, unreachable := errors.AsType[*UnreachableError](err); unreachable {
			return err
		}
		if err != nil || slices.ContainsFunc(all, func(o Reservation) bool { return o.SubnetID != r.SubnetID }) {
			if err := c.DeleteReservation(ctx, target, r.SubnetID, r.Identifier); err != nil {
				return err
			}
			return c.AddReservation(ctx, target, r)
		}
	}
	err := c.writeReservation(ctx, "reservation-update", target, r)
	if rejected, ok := errors.AsType[*RejectedError](err); ok && strings.Contains(rejected.Text, noSuchHost) {
		return fmt.Errorf("%w: %w", ErrNotFound, err)
	}
	return err
}

// noSuchHost identifies Kea's refusal to update a missing host, which has no result code of its own
// (contract test Update).
const noSuchHost = "Host not updated (not found)"

func (c *Client) writeReservation(ctx context.Context, command string, target OperationTarget, r Reservation) error {
	if err := errors.Join(checkTarget(target), checkSubnetID(r.SubnetID), checkIdentifier(r.Identifier)); err != nil {
		return fmt.Errorf("cannot send %s: %w", command, err)
	}
	args := map[string]any{"reservation": r.wire(), memberTarget: target}
	return c.run(ctx, request{Command: command, Arguments: args, effect: once}, nil)
}

// DeleteReservation deletes the host reservation with a subnet-id and identifier (reservation-del).
// It returns ErrNotFound if there is none. The client's lease is not affected.
func (c *Client) DeleteReservation(ctx context.Context, target OperationTarget, subnetID uint32, id Identifier) error {
	if err := errors.Join(checkTarget(target), checkSubnetID(subnetID), checkIdentifier(id)); err != nil {
		return fmt.Errorf("cannot send %s: %w", commandDelete, err)
	}
	return c.run(ctx, request{Command: commandDelete, Arguments: byIdentifier(target, subnetID, id), effect: once}, nil)
}

// byIdentifier returns the arguments that name a host.
func byIdentifier(target OperationTarget, subnetID uint32, id Identifier) map[string]any {
	return map[string]any{memberSubnetID: subnetID, memberIdentifierType: id.Type.String(), memberIdentifier: id.Value, memberTarget: target}
}

// checkTarget rejects unknown targets. Kea would treat an empty target as "default".
func checkTarget(t OperationTarget) error {
	if t != TargetMemory && t != TargetDatabase {
		return fmt.Errorf("the target %q is neither %q nor %q", string(t), TargetMemory, TargetDatabase)
	}
	return nil
}

// checkSubnetID rejects 0, which would add or delete a global reservation.
func checkSubnetID(id uint32) error {
	if id == 0 {
		return errors.New("there is no subnet-id: Kea would take it for a global reservation")
	}
	return nil
}

func checkIdentifier(id Identifier) error {
	if id.IsZero() {
		return errors.New("there is no identifier, such as a hardware address")
	}
	return nil
}

// ClassNames normalizes client class names as Kea does for a reservation: it trims white space and
// drops empty names and duplicates, keeping the order. It returns nil for nil.
func ClassNames(names []string) []string {
	if names == nil {
		return nil
	}
	out := make([]string, 0, len(names))
	for _, name := range names {
		if name = strings.Trim(name, " \t\n"); name != "" && !slices.Contains(out, name) {
			out = append(out, name)
		}
	}
	return out
}
