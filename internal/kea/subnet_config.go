// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"context"
	stdjson "encoding/json"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strings"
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
	for _, flag := range []**bool{&s.MatchClientID, &s.ReservationsGlobal, &s.ReservationsInSubnet, &s.ReservationsOutOfPool} {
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

// SubnetConfig reads the configuration of a subnet (subnet4-get). What it inherits is not in it, but for what Kea copies.
// ErrNotFound if there is no such subnet.
func (c *Client) SubnetConfig(ctx context.Context, subnetID uint32) (SubnetConfig, error) {
	const command = "subnet4-get"
	var answer struct {
		Subnets []SubnetConfig `json:"subnet4"`
	}
	err := c.run(ctx, request{Command: command, Arguments: bySubnetID(subnetID), limit: subnetAnswer}, &answer)
	if err != nil {
		return SubnetConfig{}, err
	}
	if len(answer.Subnets) != 1 || answer.Subnets[0].ID != subnetID || !answer.Subnets[0].Prefix.IsValid() {
		return SubnetConfig{}, shapeError(command, errors.New("the subnet is not there"))
	}
	return answer.Subnets[0], nil
}

func bySubnetID(id uint32) map[string]any { return map[string]any{"id": id} }

// AddSubnet adds a subnet (subnet4-add), which is in no shared network then. A *RejectedError if its id or its prefix is
// in use. Kea takes one that overlaps with another, and serves clients by the one with the lower id. The subnet is lost on
// restart and reload unless it is written to the file: see WriteConfig.
//
// After any error from this method or the other methods that change subnets, read the subnet again.
// While its lease database is unavailable, Kea executes the command but answers with a refusal
// (contract suite, SubnetWithoutLeases).
func (c *Client) AddSubnet(ctx context.Context, s SubnetConfig) error {
	return c.writeSubnet(ctx, "subnet4-add", s)
}

// UpdateSubnet replaces the configuration of a subnet, found by its id (subnet4-update). What s leaves out is erased. Host
// reservations, leases, and the shared network that it is in stay. ErrNotFound if there is no such subnet.
//
// This is not subnet4-delta-add or -del: they erase the content of every opaque option, whatever they change.
func (c *Client) UpdateSubnet(ctx context.Context, s SubnetConfig) error {
	err := c.writeSubnet(ctx, "subnet4-update", s)
	if rejected, ok := errors.AsType[*RejectedError](err); ok && strings.HasPrefix(rejected.Text, noSuchSubnet) {
		return fmt.Errorf("%w: %w", ErrNotFound, err)
	}
	return err
}

// noSuchSubnet begins the text with which Kea refuses to update a subnet that is not there, with the result code of any
// other refusal (contract suite, UpdateSubnet).
const noSuchSubnet = "Can't find subnet"

func (c *Client) writeSubnet(ctx context.Context, command string, s SubnetConfig) error {
	return c.run(ctx, request{Command: command, Arguments: map[string]any{"subnet4": []SubnetConfig{s.AsKept()}}, effect: once}, nil)
}

// DeleteSubnet deletes a subnet with its host reservations in memory, whatever is in it (subnet4-del). Its leases and its
// host reservations in a database stay, and are those of the next subnet with this id. ErrNotFound if it is not there.
func (c *Client) DeleteSubnet(ctx context.Context, subnetID uint32) error {
	return c.run(ctx, request{Command: "subnet4-del", Arguments: bySubnetID(subnetID), effect: once}, nil)
}

// AddToSharedNetwork puts a subnet into a shared network (network4-subnet-add). ErrNotFound if one of them is not there,
// and a *RejectedError if the subnet is in a shared network already, be it this one.
func (c *Client) AddToSharedNetwork(ctx context.Context, name string, subnetID uint32) error {
	return c.run(ctx, request{Command: "network4-subnet-add", Arguments: inNetwork(name, subnetID), effect: once}, nil)
}

// RemoveFromSharedNetwork takes a subnet out of a shared network (network4-subnet-del). ErrNotFound if it is not in it.
func (c *Client) RemoveFromSharedNetwork(ctx context.Context, name string, subnetID uint32) error {
	return c.run(ctx, request{Command: "network4-subnet-del", Arguments: inNetwork(name, subnetID), effect: once}, nil)
}

func inNetwork(name string, subnetID uint32) map[string]any {
	return map[string]any{memberName: name, "id": subnetID}
}

// TemporaryNetwork is the name of the shared network that subnets are in while AddSubnets adds them. If it is there at any
// other time, a client has ended in between, and devices of one member get addresses of another: dissolve it.
const TemporaryNetwork = "provider-kea-temporary"

// AddSubnets adds many subnets at once, as members of a temporary shared network that it dissolves. One after the other,
// each would cost Kea the time to count all subnets and leases: 1,000 take 8.5 s, and 0.2 s in this way. Meanwhile DHCP is
// disabled, as the members would share their addresses; Kea enables it by itself if the client ends in between.
//
// After a *RejectedError, some of them can be there. Kea refuses all of them for a subnet that it cannot read, and for an id
// or a prefix that is in use it leaves out those with a higher id. Once DHCP is disabled, the end of ctx ends only the
// command that is under way. DHCP that somebody else has disabled is enabled, too.
func (c *Client) AddSubnets(ctx context.Context, subnets []SubnetConfig) error {
	members := make([]SubnetConfig, 0, len(subnets))
	for _, s := range subnets {
		members = append(members, s.AsKept())
	}
	network := map[string]any{memberName: TemporaryNetwork, "subnet4": members}
	add := request{Command: "network4-add", Arguments: map[string]any{"shared-networks": []any{network}}, effect: once}
	period := int(math.Ceil((2 * c.timeout).Seconds())) // That is for two commands.
	disable := request{Command: "dhcp-disable", Arguments: map[string]int{"max-period": period}, effect: once}
	return c.admitted(ctx, disable, func() error {
		// What was begun is ended also where the caller has given up, or where it is not known whether a command arrived.
		ending := context.WithoutCancel(ctx)
		err := c.send(ctx, disable, nil)
		if err == nil {
			err = c.send(ctx, add, nil)
			if dissolved := c.send(ending, dissolve, nil); !errors.Is(dissolved, ErrNotFound) {
				err = errors.Join(err, dissolved)
			}
		}
		if enabled := c.send(ending, request{Command: "dhcp-enable"}, nil); enabled != nil {
			err = errors.Join(err, fmt.Errorf("DHCP may be disabled for up to %d s: %w", period, enabled))
		}
		return err
	})
}

// dissolve keeps the members of the temporary network. (To delete them would delete other subnets with their ids.)
var dissolve = request{Command: "network4-del", Arguments: map[string]string{memberName: TemporaryNetwork, "subnets-action": "keep"}, effect: once}

// DissolveTemporaryNetwork makes plain subnets of the members of the TemporaryNetwork (network4-del). ErrNotFound if it is
// not there.
func (c *Client) DissolveTemporaryNetwork(ctx context.Context) error {
	return c.run(ctx, dissolve, nil)
}
