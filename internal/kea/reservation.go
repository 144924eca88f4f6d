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

// Target is where a host reservation is kept: Kea's operation-target. Kea knows "all" and "default"
// too. A write to "all" can change one store and fail in the other, and the meaning of "default" depends
// on the command, so they are not offered.
type Target string

const (
	// TargetMemory is the running configuration. Its host reservations are lost on restart and
	// reload unless they are written to the file.
	TargetMemory Target = "memory"
	// TargetDatabase is the hosts-database.
	TargetDatabase Target = "database"
)

// Reservation is one host reservation. Strings hold exactly the bytes that Kea has, which need not be
// UTF-8.
//
// encoding/json decodes into a pointer and encodes a value.
type Reservation struct {
	// SubnetID is Kea's subnet-id; 0 is a global reservation.
	SubnetID uint32 `json:"subnet-id"`
	// Identifier is the device's. This project writes hardware addresses only.
	Identifier Identifier `json:"-"` // wireReservation has it.
	// IPAddress is the reserved address; the zero Addr if none is.
	IPAddress     netip.Addr `json:"ip-address,omitzero"`
	Hostname      string     `json:"hostname,omitempty"`
	ClientClasses []string   `json:"client-classes,omitempty"`
	// OptionData can have several entries with the same code.
	OptionData []OptionData `json:"option-data,omitempty"`
	// NextServer is an IPv4 address; Kea's "0.0.0.0" reads as "".
	NextServer     string `json:"next-server,omitempty"`
	ServerHostname string `json:"server-hostname,omitempty"`
	BootFileName   string `json:"boot-file-name,omitempty"`
	// UserContext is any JSON object; numbers are json.Number, so that they go back as they came.
	UserContext map[string]any `json:"user-context,omitempty"`
	// Extra holds members that this client does not know, so that an update does not erase them.
	Extra map[string]stdjson.RawMessage `json:",embed"`
}

// TextField is a text field of a host reservation, with its name in Kea's JSON.
type TextField struct {
	Name string
	Text *string
}

// TextFields returns all text fields, in the order in which messages name them.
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

// cloneValue copies a decoded JSON value. Those other than maps and slices need no copy.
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

// noAddress is the answer of Kea for a next-server that is not set.
const noAddress = "0.0.0.0"

// wireReservation is a host reservation as Kea writes it.
type wireReservation struct {
	identifiers
	plainReservation
}

// plainReservation is a Reservation without its methods.
type plainReservation Reservation

// UnmarshalJSON reads a host reservation as Kea writes it. Empty lists and maps become nil, so that
// a value that was never set and the default of Kea compare. It does not judge the identifier.
func (r *Reservation) UnmarshalJSON(raw []byte) error {
	var w wireReservation
	if err := decode(raw, &w); err != nil {
		return fmt.Errorf("cannot read a host reservation: %w", err)
	}
	out := Reservation(w.plainReservation)
	out.Identifier = w.identifier()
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

// MarshalJSON writes a host reservation as Kea reads it, without members that are not set.
func (r Reservation) MarshalJSON() ([]byte, error) {
	return encode(wireReservation{identifiersOf(r.Identifier), plainReservation(r)})
}

// Host is a host reservation as a listing has it: its keys, and all of it as JSON. It takes
// a third of the memory of a Reservation, and can be parsed at any time. It is comparable, and can be
// used by several goroutines at once.
type Host struct {
	// SubnetID, Identifier and IPAddress are those of the Reservation.
	SubnetID   uint32
	Identifier Identifier
	IPAddress  netip.Addr

	// json is an object that reads as the reservation. Members that are not set are left out: they are half
	// of the text that Kea writes.
	json string
}

// HostOf returns a reservation as a Host. It must be one that can be written as JSON, as all are that
// were read from a server.
func HostOf(r *Reservation) Host {
	raw, err := r.MarshalJSON()
	if err != nil {
		raw = []byte("{}")
	}
	if h, ok := new(hostParser).parse(raw); ok {
		return h
	}
	return Host{SubnetID: r.SubnetID, Identifier: r.Identifier, IPAddress: r.IPAddress, json: string(raw)}
}

// Reservation parses the host. The result is the caller's.
func (h *Host) Reservation() Reservation {
	var r Reservation
	_ = r.UnmarshalJSON([]byte(h.json)) // It has been parsed before, or checked for all that could fail.
	r.SubnetID, r.Identifier, r.IPAddress = h.SubnetID, h.Identifier, h.IPAddress
	return r
}

// UserContext parses the user-context alone; nil if there is none.
func (h *Host) UserContext() map[string]any {
	var out struct {
		UserContext map[string]any `json:"user-context"`
	}
	if strings.Contains(h.json, memberUserContext) {
		_ = decode([]byte(h.json), &out)
	}
	return out.UserContext
}

// Memory returns about how many bytes the host takes, with the maps that find it.
func (h *Host) Memory() int {
	const besideJSON = 240 // measured in the tests of the mirror
	return besideJSON + len(h.json)
}

// Size returns how many bytes there are to parse.
func (h *Host) Size() int { return len(h.json) }

// Same reports whether two hosts are the same reservation, however they are written.
func (h *Host) Same(o *Host) bool {
	if h == o || *h == *o {
		return true
	}
	if h.SubnetID != o.SubnetID || h.Identifier != o.Identifier || h.IPAddress != o.IPAddress {
		return false
	}
	return reflect.DeepEqual(h.Reservation(), o.Reservation())
}

// hostParser makes Hosts of the JSON that Kea sends, one after the other, and uses its memory again. It accepts the
// form that Kea writes. All other JSON is left to Reservation.UnmarshalJSON, which takes several times as long.
type hostParser struct {
	in   bytes.Buffer
	d    jsontext.Decoder
	text []byte
}

// parse returns the host of an object. False if that has not the form that Kea writes.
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
		}
		p.text = append(p.text, ',')
	}
	if _, err := p.d.ReadToken(); err != nil {
		return Host{}, false
	}
	h.json = string(append(bytes.TrimSuffix(p.text, []byte(",")), '}'))
	h.Identifier = readIdentifier(idType, h.json[id.from:id.to])
	if ip != (span{}) {
		var err error
		h.IPAddress, err = netip.ParseAddr(h.json[ip.from:ip.to])
		return h, err == nil
	}
	return h, true
}

// checkMember reports whether a member of a host has the form that Kea writes, and whether it is set. Half of the JSON
// of most hosts is members that have their defaults.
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

// ReservationPage is a part of the host reservations of all subnets, global ones included.
type ReservationPage struct {
	Hosts []Host
	// Unreadable has a *MalformedError for each host that cannot be parsed, and an *UnreadableError for
	// each that Kea refuses to read. The others of the page are not affected.
	Unreadable []error
	// Source is where all hosts of this page are kept.
	Source Target
	// Took is how long it took until the answer began to come: for that long Kea serves no DHCP
	// client, but for the way there and back.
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

// ReservationPages returns an iterator over all host reservations (reservation-get-page): first
// those in memory, then those in the database, never both in one page. A page has up to limit
// hosts, perhaps none, and is asked for when the consumer asks for it, so a consumer paces Kea by
// taking its time between pages. An error ends the iteration; without one the listing is complete.
// A host that is updated during the listing can be seen twice, so key what you collect. A listing
// that has too many pages, or a page with more hosts than were asked for, ends with a *LimitError.
//
// A server that lost its database and goes on answers like one without hosts; see ProbeDatabase.
//
// Rows of a database that Kea refuses to read are passed over: each is an *UnreadableError of a page. Where
// a database is shared with kea-dhcp6, a page can have more hosts; see listing.go.
func (c *Client) ReservationPages(ctx context.Context, limit int) iter.Seq2[ReservationPage, error] {
	return c.reservationPages(ctx, limit, false)
}

// MemoryPages is ReservationPages for those in memory. Where there is a database, its hosts follow,
// perhaps not all of them: Kea goes on to the next source by itself.
func (c *Client) MemoryPages(ctx context.Context, limit int) iter.Seq2[ReservationPage, error] {
	return c.reservationPages(ctx, limit, true)
}

func (c *Client) reservationPages(ctx context.Context, limit int, memoryOnly bool) iter.Seq2[ReservationPage, error] {
	return func(yield func(ReservationPage, error) bool) {
		if limit <= 0 {
			yield(ReservationPage{}, fmt.Errorf("cannot list host reservations: the limit is %d, it must be positive", limit))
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

// cursor is where a page starts: behind the host with this id, in this source. The zero cursor is
// the beginning. Kea numbers sources: 0 is memory, 1 and more are databases. Within a source, pages
// ascend by id.
type cursor struct {
	source int
	id     uint64
}

// target returns where the hosts of a source are kept.
func (c cursor) target() Target {
	if c.source == 0 {
		return TargetMemory
	}
	return TargetDatabase
}

// before reports whether c comes before d in a listing.
func (c cursor) before(d cursor) bool {
	return c.source < d.source || c.source == d.source && c.id < d.id
}

// reservationPage reads the next rows, up to limit, behind a cursor. It returns where the next page starts;
// not found if the page is empty. Kea moves to the next source only when the one before has nothing left,
// and answers with the one it came to.
func (c *Client) reservationPage(ctx context.Context, limit uint64, from cursor) (page ReservationPage, next cursor, found bool, err error) {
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
	*list = newHostList(command, int(min(limit, maxPage)), "hosts, which is more than were asked for") //nolint:gosec // It is small.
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
		return ReservationPage{}, cursor{}, false, shapeError(command, errors.New("there are no hosts or no next"))
	}
	next = cursor{source: answer.Next.SourceIndex, id: *answer.Next.From}
	if !from.before(next) {
		return ReservationPage{}, cursor{}, false, shapeError(command, errors.New("the next page is not behind this one"))
	}
	page.Hosts, page.Unreadable = list.parsed, list.unreadable
	page.Source = next.target()
	return page, next, true, nil
}

// Reservation reads the host reservation of a device in a subnet, from one store
// (reservation-get). ErrNotFound if there is none, and an *UnreadableError if Kea has one in its
// database and refuses to read it.
//
// A server that lost its hosts-database and is configured to go on (on-fail: serve-retry-continue),
// or that has none, answers "not found" to every read of the database. See ProbeDatabase.
func (c *Client) Reservation(ctx context.Context, target Target, subnetID uint32, id Identifier) (Reservation, error) {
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

// ReservationsByAddress returns the host reservations of an address in a subnet, from one store:
// none, one, or with ip-reservations-unique false several. A subnet-id that the server does not
// have is a *RejectedError. An empty list from the database can mean that Kea lost it, as with
// Reservation. A host that cannot be parsed has the address too: it is a *MalformedError, next to
// the hosts that can be parsed.
//
// This is reservation-get-by-address and not reservation-get, which answers for several hosts with
// an error (PostgreSQL) or with the first of them (memory).
func (c *Client) ReservationsByAddress(ctx context.Context, target Target, subnetID uint32, ip netip.Addr) ([]Reservation, error) {
	const command = "reservation-get-by-address"
	if err := errors.Join(checkTarget(target), checkAddress(ip)); err != nil {
		return nil, fmt.Errorf("cannot send %s: %w", command, err)
	}
	args := map[string]any{memberSubnetID: subnetID, memberIPAddress: ip, memberTarget: target}
	hosts, err := c.hosts(ctx, command, args, maxHolders)
	return hosts, c.explainRefusal(ctx, err, command, args, "a reservation of "+ip.String())
}

// ReservationsByID returns the host reservations of a device in all subnets and stores
// (reservation-get-by-id). An empty list can mean that Kea lost its database, as with Reservation.
// A host that cannot be parsed is a *MalformedError, next to the hosts that can be parsed.
func (c *Client) ReservationsByID(ctx context.Context, id Identifier) ([]Reservation, error) {
	const command = "reservation-get-by-id"
	if err := checkIdentifier(id); err != nil {
		return nil, fmt.Errorf("cannot send %s: %w", command, err)
	}
	return c.hosts(ctx, command, map[string]any{memberIdentifierType: id.Type.String(), memberIdentifier: id.Value}, maxOwned)
}

// hosts runs a command that answers with a list of up to limit hosts. None is an empty list.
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
		return nil, shapeError(command, errors.New("there are no hosts"))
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

// nameHost returns the name of a host that cannot be parsed: its hardware address and subnet-id, if they can be.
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

func checkAddress(ip netip.Addr) error {
	if !ip.Is4() {
		return errors.New("there is no IPv4 address")
	}
	return nil
}

// AddReservation adds a host reservation to one store (reservation-add). It refuses, before
// anything is sent, a reservation without a subnet-id, which Kea would take for a global one, and
// one without an identifier. Kea checks for duplicates in that one store only. A duplicate is a
// *RejectedError.
func (c *Client) AddReservation(ctx context.Context, target Target, r Reservation) error {
	return c.writeReservation(ctx, "reservation-add", target, r)
}

// UpdateReservation replaces a host reservation, found by its subnet-id and identifier
// (reservation-update). What r leaves out is erased.
//
// It is not atomic: Kea deletes the host and adds the new one, and when it refuses the new one
// (*RejectedError) the host can be gone. That happens with an address that another host has, and in
// a database with values that its columns do not take: client classes of more than 255 bytes with their
// commas, and text that is not UTF-8. So look the address up first, and after any error read again
// and put the old host back if it is missing. ErrNotFound if there is no such host: nothing has been
// deleted then.
func (c *Client) UpdateReservation(ctx context.Context, target Target, r Reservation) error {
	err := c.writeReservation(ctx, "reservation-update", target, r)
	if rejected, ok := errors.AsType[*RejectedError](err); ok && strings.Contains(rejected.Text, noSuchHost) {
		return fmt.Errorf("%w: %w", ErrNotFound, err)
	}
	return err
}

// noSuchHost is in the text with which Kea refuses to update a host that is not there, with the result
// code of any other refusal (contract suite, Update).
const noSuchHost = "Host not updated (not found)"

func (c *Client) writeReservation(ctx context.Context, command string, target Target, r Reservation) error {
	if err := errors.Join(checkTarget(target), checkSubnetID(r.SubnetID), checkIdentifier(r.Identifier)); err != nil {
		return fmt.Errorf("cannot send %s: %w", command, err)
	}
	args := map[string]any{"reservation": r, memberTarget: target}
	return c.run(ctx, request{Command: command, Arguments: args, effect: once}, nil)
}

// DeleteReservation removes a host reservation, found by its subnet-id and identifier
// (reservation-del). ErrNotFound if it is not there. The client's lease stays.
func (c *Client) DeleteReservation(ctx context.Context, target Target, subnetID uint32, id Identifier) error {
	if err := errors.Join(checkTarget(target), checkSubnetID(subnetID), checkIdentifier(id)); err != nil {
		return fmt.Errorf("cannot send %s: %w", commandDelete, err)
	}
	return c.run(ctx, request{Command: commandDelete, Arguments: byIdentifier(target, subnetID, id), effect: once}, nil)
}

// byIdentifier returns the arguments that name a host.
func byIdentifier(target Target, subnetID uint32, id Identifier) map[string]any {
	return map[string]any{memberSubnetID: subnetID, memberIdentifierType: id.Type.String(), memberIdentifier: id.Value, memberTarget: target}
}

// checkTarget refuses any other target. Kea takes an empty one for its default, which differs from command to command.
func checkTarget(t Target) error {
	if t != TargetMemory && t != TargetDatabase {
		return fmt.Errorf("the target %q is neither %q nor %q", string(t), TargetMemory, TargetDatabase)
	}
	return nil
}

// checkSubnetID refuses 0, with which Kea adds and deletes global reservations.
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

// ClassNames returns names of client classes as Kea keeps those of a reservation: without blanks around them,
// and each once, in their order. Nil stays nil.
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
