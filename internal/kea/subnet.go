// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
)

// Subnet is one configured IPv4 subnet.
type Subnet struct {
	// ID is Kea's subnet-id, never 0. Ids of one prefix may differ between servers.
	ID uint32 `json:"id"`
	// Prefix is the subnet, masked.
	Prefix netip.Prefix `json:"subnet"`
	// SharedNetwork is the name of the shared network it is in, if any.
	SharedNetwork string `json:"shared-network-name"`
}

// SubnetRef names a subnet: by prefix, or where that is the zero value by Kea's subnet-id.
type SubnetRef struct {
	Prefix netip.Prefix
	// ID is, beside a Prefix, the subnet-id that this had when it was last seen, and Address the one that is
	// reserved there. Where Kea does not have the prefix, the subnet with this id is the same network, wider
	// or narrower than it was, if it contains the address.
	ID      uint32
	Address netip.Addr
}

// String returns the prefix, or the subnet-id.
func (r SubnetRef) String() string {
	if r.Prefix.IsValid() {
		return r.Prefix.String()
	}
	return "subnet-id " + strconv.FormatUint(uint64(r.ID), 10)
}

// Pool is a range of addresses, both ends included.
type Pool struct {
	First, Last netip.Addr
}

// Contains reports whether the address is in the pool.
func (p Pool) Contains(ip netip.Addr) bool {
	return p.First.Compare(ip) <= 0 && ip.Compare(p.Last) <= 0
}

// Subnets returns every subnet, those in shared networks included (subnet4-list). A server without
// subnets, or whose configuration has not arrived yet, returns an empty list. A *LimitError if there
// are more than 100,000.
func (c *Client) Subnets(ctx context.Context) ([]Subnet, error) {
	const command = "subnet4-list"
	var answer struct {
		Subnets []Subnet `json:"subnets"`
	}
	err := c.run(ctx, request{Command: command, limit: subnetsAnswer, entries: upTo[*Subnet](maxSubnets, command, "subnets")}, &answer)
	switch {
	case errors.Is(err, ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, err
	case answer.Subnets == nil:
		return nil, shapeError(command, errors.New("there are no subnets"))
	}
	for i := range answer.Subnets {
		if err := answer.Subnets[i].normalize(); err != nil {
			return nil, shapeError(command, err)
		}
	}
	return answer.Subnets, nil
}

// normalize masks the prefix. An error if the subnet has none, or no id.
func (s *Subnet) normalize() error {
	switch {
	case !s.Prefix.IsValid():
		return errors.New("cannot find the prefix of a subnet")
	case s.ID == 0:
		return errors.New("cannot find the id of a subnet")
	}
	s.Prefix, s.SharedNetwork = s.Prefix.Masked(), Printable(s.SharedNetwork, maxName)
	return nil
}

// errNoRange is the error for a pool without its addresses.
var errNoRange = errors.New("cannot find the range of a pool")

// String returns the pool as Kea writes it: as a prefix where it is one ("10.0.0.64/28"), else as its ends
// ("10.0.0.100-10.0.0.200").
func (p Pool) String() string {
	for bits := range p.First.BitLen() + 1 {
		prefix := netip.PrefixFrom(p.First, bits)
		if prefix.Masked().Addr() == p.First && prefix.Contains(p.Last) && !prefix.Contains(p.Last.Next()) {
			return prefix.String()
		}
	}
	return p.First.String() + "-" + p.Last.String()
}

// MarshalText returns the pool as Kea writes it.
func (p Pool) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText reads a pool in each form that Kea takes.
func (p *Pool) UnmarshalText(text []byte) error {
	s := string(text)
	if prefix, err := netip.ParsePrefix(s); err == nil {
		*p = Pool{First: prefix.Masked().Addr(), Last: LastAddress(prefix)}
		return nil
	}
	from, to, _ := strings.Cut(s, "-")
	first, err1 := netip.ParseAddr(strings.TrimSpace(from))
	last, err2 := netip.ParseAddr(strings.TrimSpace(to))
	if err := cmp.Or(err1, err2); err != nil {
		return fmt.Errorf("cannot read a pool: %w", err)
	}
	*p = Pool{First: first, Last: last}
	return nil
}

// LastAddress returns the highest address of a prefix.
func LastAddress(p netip.Prefix) netip.Addr {
	raw := p.Addr().AsSlice()
	for bit := p.Bits(); bit < len(raw)*8; bit++ {
		raw[bit/8] |= 1 << (7 - bit%8)
	}
	last, _ := netip.AddrFromSlice(raw)
	return last
}

// SubnetOptions are the DHCP options that every device with a reservation in a subnet gets. A nil list is not known, and an
// empty one is none. Addresses are four bytes and equal lists are one, as there may be 100,000 subnets:
// lists must not be modified.
type SubnetOptions struct {
	Routers    [][4]byte
	DNSServers [][4]byte
}

// Or returns the options, and others where these are not known.
func (o SubnetOptions) Or(others SubnetOptions) SubnetOptions {
	if o.Routers == nil {
		o.Routers = others.Routers
	}
	if o.DNSServers == nil {
		o.DNSServers = others.DNSServers
	}
	return o
}

// SubnetOptions returns the options that a subnet sets itself (subnet4-get). Whether it inherits the others
// is not known; Configuration has that. ErrNotFound if there is no such subnet.
func (c *Client) SubnetOptions(ctx context.Context, subnetID uint32) (SubnetOptions, error) {
	subnet, err := c.SubnetConfig(ctx, subnetID)
	if err != nil {
		return SubnetOptions{}, err
	}
	var options levelOptions
	for _, o := range subnet.OptionData {
		options.add(o)
	}
	return options.forAll(addressLists{}), nil
}

// The codes of options (RFC 2132).
const (
	codeRouters    = 3
	codeDNSServers = 6
	codeBootServer = 66
	codeBootFile   = 67
)

// Routers returns the addresses in the routers options of a list, or nil if it has no such option.
func Routers(options []OptionData) []netip.Addr {
	var out []netip.Addr
	for _, o := range options {
		if o.Space == DefaultSpace && o.Code == codeRouters {
			out = append([]netip.Addr{}, out...)
			for _, a := range o.addresses() {
				out = append(out, netip.AddrFrom4(a))
			}
		}
	}
	return out
}

// levelOptions are the options of a level of the configuration, as far as this package needs them.
type levelOptions struct {
	routers, dnsServers *OptionData
	// boots is whether an option names a boot server or a boot file.
	boots bool
	// opaque has up to maxOpaque options.
	opaque []OptionData
}

// UnmarshalJSONFrom reads a list of options.
func (l *levelOptions) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return eachEntry(d, func() error {
		var o OptionData
		if err := json.UnmarshalDecode(d, &o); err != nil {
			return err
		}
		l.add(o)
		return nil
	})
}

// add adds the next option of the level. A device gets the first option of a code at the most specific level that
// has one. That goes for an empty one, and for one with never-send, which Kea sends all the same. (Pinned by the
// contract suite, "SubnetOptions".)
func (l *levelOptions) add(o OptionData) {
	if o.Opaque() && len(l.opaque) < maxOpaque {
		l.opaque = append(l.opaque, o)
	}
	l.boots = l.boots || o.Space == DefaultSpace && (o.Code == codeBootServer || o.Code == codeBootFile)
	switch {
	case o.Space != DefaultSpace || !o.isForAll():
	case o.Code == codeRouters && l.routers == nil:
		l.routers = &o
	case o.Code == codeDNSServers && l.dnsServers == nil:
		l.dnsServers = &o
	}
}

// forAll returns the options that every device with a reservation gets.
func (l *levelOptions) forAll(lists addressLists) SubnetOptions {
	return SubnetOptions{Routers: lists.of(l.routers), DNSServers: lists.of(l.dnsServers)}
}

// isForAll reports whether every device with a reservation gets the option: it is in the built-in client
// classes ALL and KNOWN.
func (o OptionData) isForAll() bool {
	return len(o.ClientClasses) == 0 || slices.Contains(o.ClientClasses, "ALL") || slices.Contains(o.ClientClasses, "KNOWN")
}

// addressLists has each list of addresses once, by the data of its option.
type addressLists map[string][][4]byte

// of returns the addresses of an option; nil for none.
func (l addressLists) of(d *OptionData) [][4]byte {
	if d == nil {
		return nil
	}
	list, known := l[d.Data]
	if !known {
		list = d.addresses()
		l[d.Data] = list
	}
	return list
}

// maxAddresses is how many addresses fit into an option, which has 255 bytes (RFC 2132, section 2).
const maxAddresses = 63

// addresses returns the addresses that an option consists of.
func (o OptionData) addresses() [][4]byte {
	out := [][4]byte{}
	if o.CSVFormat != nil && !*o.CSVFormat {
		raw, _ := hex.DecodeString(o.Data) // Kea writes nothing else.
		for len(raw) >= 4 && len(out) < maxAddresses {
			out, raw = append(out, [4]byte(raw)), raw[4:]
		}
		return out
	}
	for field := range strings.SplitSeq(o.Data, ",") {
		if ip, err := netip.ParseAddr(strings.TrimSpace(field)); err == nil && ip.Is4() && len(out) < maxAddresses {
			out = append(out, ip.As4())
		}
	}
	return out
}
