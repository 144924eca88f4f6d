// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	stdjson "encoding/json"
	"fmt"
	"net/netip"
	"slices"
)

// SubnetConfig is the configuration of one subnet, as Kea's commands take and return it. What is nil or empty is not
// set: the subnet has it from its shared network or the global level. Strings hold exactly the bytes that Kea has.
//
// encoding/json decodes into a pointer and encodes a value.
type SubnetConfig struct {
	// ID is Kea's subnet-id, never 0.
	ID uint32 `json:"id"`
	// Prefix is not masked: to Kea, 10.0.0.7/24 is another one than 10.0.0.0/24.
	Prefix netip.Prefix `json:"subnet"`
	Pools  []PoolConfig `json:"pools,omitempty"`
	// OptionData can have an Opaque one, whose content an update with what was read erases.
	OptionData []OptionData `json:"option-data,omitempty"`

	// Lifetimes and timers are in seconds. Kea copies those that are not set from the global level when the subnet is
	// added or updated, and returns them as the subnet's own from then on.
	ValidLifetime *uint32 `json:"valid-lifetime,omitzero"`
	// MinValidLifetime and MaxValidLifetime are ValidLifetime where that alone is set. Kea refuses a ValidLifetime that is
	// not between them, so whoever changes that of a subnet that was read must change them, too.
	MinValidLifetime *uint32 `json:"min-valid-lifetime,omitzero"`
	MaxValidLifetime *uint32 `json:"max-valid-lifetime,omitzero"`
	RenewTimer       *uint32 `json:"renew-timer,omitzero"`
	RebindTimer      *uint32 `json:"rebind-timer,omitzero"`

	// NextServer is an IPv4 address. "0.0.0.0" is one: it hides that of the global level.
	NextServer     string `json:"next-server,omitempty"`
	ServerHostname string `json:"server-hostname,omitempty"`
	BootFileName   string `json:"boot-file-name,omitempty"`
	// RelayAddresses are those of the relays whose clients the subnet is for, beside those inside of the prefix.
	RelayAddresses []netip.Addr `json:"-"` // wireSubnetConfig has them.
	// ClientClasses are those whose clients the subnet serves; nil means all clients.
	ClientClasses []string `json:"client-classes,omitempty"`
	// AdditionalClasses are evaluated once the subnet is chosen. They do not restrict who is served.
	AdditionalClasses []string `json:"evaluate-additional-classes,omitempty"`
	MatchClientID     *bool    `json:"match-client-id,omitzero"`
	// Interface is the network interface of the Kea host whose directly connected clients select the
	// subnet. Kea refuses a name that the host does not have.
	Interface string `json:"interface,omitempty"`
	// Authoritative makes Kea answer a request for an unknown address with DHCPNAK.
	Authoritative *bool `json:"authoritative,omitzero"`

	// The modes of host reservations: see SubnetPolicy.
	ReservationsGlobal    *bool `json:"reservations-global,omitzero"`
	ReservationsInSubnet  *bool `json:"reservations-in-subnet,omitzero"`
	ReservationsOutOfPool *bool `json:"reservations-out-of-pool,omitzero"`

	// UserContext is any JSON object; numbers are json.Number.
	UserContext map[string]any `json:"user-context,omitempty"`
	// Extra holds members that this client does not know, so that an update does not erase them.
	Extra map[string]stdjson.RawMessage `json:",embed"`
}

// PoolConfig is the configuration of one pool. Its fields mean the same as those of SubnetConfig.
type PoolConfig struct {
	Range             Pool                          `json:"pool"`
	OptionData        []OptionData                  `json:"option-data,omitempty"`
	ClientClasses     []string                      `json:"client-classes,omitempty"`
	AdditionalClasses []string                      `json:"evaluate-additional-classes,omitempty"`
	UserContext       map[string]any                `json:"user-context,omitempty"`
	Extra             map[string]stdjson.RawMessage `json:",embed"`
}

// Clone returns a deep copy.
func (s SubnetConfig) Clone() SubnetConfig {
	s.Pools = slices.Clone(s.Pools)
	for i := range s.Pools {
		p := &s.Pools[i]
		p.OptionData, p.UserContext, p.Extra = cloneOptions(p.OptionData), cloneMap(p.UserContext), cloneExtra(p.Extra)
		p.ClientClasses, p.AdditionalClasses = slices.Clone(p.ClientClasses), slices.Clone(p.AdditionalClasses)
	}
	for _, seconds := range []**uint32{&s.ValidLifetime, &s.MinValidLifetime, &s.MaxValidLifetime, &s.RenewTimer, &s.RebindTimer} {
		*seconds = clonePointer(*seconds)
	}
	for _, flag := range []**bool{&s.MatchClientID, &s.Authoritative, &s.ReservationsGlobal, &s.ReservationsInSubnet, &s.ReservationsOutOfPool} {
		*flag = clonePointer(*flag)
	}
	s.RelayAddresses = slices.Clone(s.RelayAddresses)
	s.ClientClasses, s.AdditionalClasses = slices.Clone(s.ClientClasses), slices.Clone(s.AdditionalClasses)
	s.OptionData, s.UserContext, s.Extra = cloneOptions(s.OptionData), cloneMap(s.UserContext), cloneExtra(s.Extra)
	return s
}

// AsKept returns the subnet in the form in which Kea returns it once it is written, so that the two compare. All that is
// set is in it, and Kea adds to that: the lifetimes that it copies, members of Extra, and the members of options that are
// not set. The form differs in these points (contract suite, SubnetConfig):
//   - Pools are sorted by address. (Kea also writes a range that is a prefix as one, which Pool reads alike.)
//   - ValidLifetime alone sets its minimum and maximum.
//   - Names of client classes are there once. Blanks around them, with which no class would match, are not sent.
func (s SubnetConfig) AsKept() SubnetConfig {
	s = s.Clone()
	slices.SortFunc(s.Pools, func(a, b PoolConfig) int { return a.Range.First.Compare(b.Range.First) })
	for i := range s.Pools {
		p := &s.Pools[i]
		p.ClientClasses, p.AdditionalClasses = ClassNames(p.ClientClasses), ClassNames(p.AdditionalClasses)
	}
	s.ClientClasses, s.AdditionalClasses = ClassNames(s.ClientClasses), ClassNames(s.AdditionalClasses)
	s.MinValidLifetime = clonePointer(cmp.Or(s.MinValidLifetime, s.ValidLifetime))
	s.MaxValidLifetime = clonePointer(cmp.Or(s.MaxValidLifetime, s.ValidLifetime))
	return s
}

// wireSubnetConfig is the configuration of a subnet as Kea writes it.
type wireSubnetConfig struct {
	Relay wireRelay `json:"relay,omitzero"`
	plainSubnetConfig
}

type wireRelay struct {
	Addresses []netip.Addr `json:"ip-addresses"`
}

// IsZero reports whether there is no address.
func (r wireRelay) IsZero() bool { return len(r.Addresses) == 0 }

// plainSubnetConfig is a SubnetConfig without its methods.
type plainSubnetConfig SubnetConfig

// UnmarshalJSON reads a subnet as Kea writes it. Empty lists and maps become nil. Host reservations, which config-get
// has with the subnet, are left out: no command that changes a subnet takes them.
func (s *SubnetConfig) UnmarshalJSON(raw []byte) error {
	var w wireSubnetConfig
	if err := decode(raw, &w); err != nil {
		return fmt.Errorf("cannot read a subnet: %w", err)
	}
	out := SubnetConfig(w.plainSubnetConfig)
	out.RelayAddresses = orNil(w.Relay.Addresses)
	out.Pools, out.OptionData = orNil(out.Pools), orNil(out.OptionData)
	out.ClientClasses, out.AdditionalClasses = orNil(out.ClientClasses), orNil(out.AdditionalClasses)
	for i := range out.Pools {
		p := &out.Pools[i]
		if p.Range == (Pool{}) {
			return errNoRange
		}
		p.OptionData, p.ClientClasses, p.AdditionalClasses = orNil(p.OptionData), orNil(p.ClientClasses), orNil(p.AdditionalClasses)
		if len(p.UserContext) == 0 {
			p.UserContext = nil
		}
	}
	if len(out.UserContext) == 0 {
		out.UserContext = nil
	}
	delete(out.Extra, "reservations")
	*s = out
	return nil
}

// MarshalJSON writes a subnet as Kea reads it, without members that are not set.
func (s SubnetConfig) MarshalJSON() ([]byte, error) {
	return encode(wireSubnetConfig{wireRelay{s.RelayAddresses}, plainSubnetConfig(s)})
}
