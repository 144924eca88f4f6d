// SPDX-License-Identifier: Apache-2.0

package subnet

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/option"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// FieldHAServer is the member of the user-context that names the server of a relationship which serves the subnet.
const FieldHAServer = "ha-server-name"

const (
	fieldPools         = "pools"
	fieldClientClasses = "client-classes"
	fieldValidLifetime = "valid-lifetime"
)

// A field of a subnet that a resource can manage, by Kea's own name for it, which marks have.
type field struct {
	name string
	copy func(to, from *kea.SubnetConfig)
}

func fieldOf[T any](name string, of func(*kea.SubnetConfig) *T) field {
	return field{name, func(to, from *kea.SubnetConfig) { *of(to) = *of(from) }}
}

// fields are all of them but pools and options.
var fields = []field{
	fieldOf(fieldValidLifetime, func(s *kea.SubnetConfig) **uint32 { return &s.ValidLifetime }),
	fieldOf("min-valid-lifetime", func(s *kea.SubnetConfig) **uint32 { return &s.MinValidLifetime }),
	fieldOf("max-valid-lifetime", func(s *kea.SubnetConfig) **uint32 { return &s.MaxValidLifetime }),
	fieldOf("renew-timer", func(s *kea.SubnetConfig) **uint32 { return &s.RenewTimer }),
	fieldOf("rebind-timer", func(s *kea.SubnetConfig) **uint32 { return &s.RebindTimer }),
	fieldOf("next-server", func(s *kea.SubnetConfig) *string { return &s.NextServer }),
	fieldOf("server-hostname", func(s *kea.SubnetConfig) *string { return &s.ServerHostname }),
	fieldOf("boot-file-name", func(s *kea.SubnetConfig) *string { return &s.BootFileName }),
	fieldOf("relay", func(s *kea.SubnetConfig) *[]netip.Addr { return &s.RelayAddresses }),
	fieldOf(fieldClientClasses, func(s *kea.SubnetConfig) *[]string { return &s.ClientClasses }),
	fieldOf("evaluate-additional-classes", func(s *kea.SubnetConfig) *[]string { return &s.AdditionalClasses }),
	fieldOf("match-client-id", func(s *kea.SubnetConfig) **bool { return &s.MatchClientID }),
	fieldOf("reservations-global", func(s *kea.SubnetConfig) **bool { return &s.ReservationsGlobal }),
	fieldOf("reservations-in-subnet", func(s *kea.SubnetConfig) **bool { return &s.ReservationsInSubnet }),
	fieldOf("reservations-out-of-pool", func(s *kea.SubnetConfig) **bool { return &s.ReservationsOutOfPool }),
	{FieldHAServer, func(to, from *kea.SubnetConfig) {
		if name, ok := from.UserContext[FieldHAServer]; ok {
			to.UserContext[FieldHAServer] = name
		} else {
			delete(to.UserContext, FieldHAServer)
		}
	}},
}

// merged returns base with the desired state applied. base is the zero value if no server has the
// subnet. Managed fields get their desired values, fields that are no longer managed revert to Kea's
// defaults, and all other fields are unchanged. Pools are divided between load-balancing peers.
func merged(base kea.SubnetConfig, id uint32, desired Desired, owner ownership.Owner, peers []string) kea.SubnetConfig {
	out := base.Clone()
	out.ID, out.Prefix = id, desired.Prefix
	before := ownership.ManagedIn(base.UserContext)
	out.OptionData = option.Merge(base.OptionData, desired.Want.OptionData, before)
	manages := slices.Concat(desired.Manages, option.Marks(out.OptionData, desired.Want.OptionData), optionsDigest(desired.Want.OptionData))
	out.UserContext = ownership.WithMark(base.UserContext, owner, manages)
	for _, f := range fields {
		switch {
		case slices.Contains(desired.Manages, f.name):
			f.copy(&out, &desired.Want)
		case slices.Contains(before, f.name):
			f.copy(&out, &kea.SubnetConfig{})
		}
	}
	for name, bound := range map[string]**uint32{"min-valid-lifetime": &out.MinValidLifetime, "max-valid-lifetime": &out.MaxValidLifetime} {
		if slices.Contains(slices.Concat(desired.Manages, before), fieldValidLifetime) && !slices.Contains(desired.Manages, name) {
			*bound = nil // Kea has copied it from somewhere, and would refuse a lifetime beyond it.
		}
	}
	switch {
	case slices.Contains(desired.Manages, fieldPools):
		out.Pools = poolsOf(base.Pools, desired.Want.Pools, peers)
	case slices.Contains(before, fieldPools):
		out.Pools = nil
	}
	return out
}

// optionsDigest returns a mark of the wanted options. Kea does not return the content of some, so that only the mark tells
// whether it has these.
func optionsDigest(want []kea.OptionData) []string {
	if !slices.ContainsFunc(want, func(o kea.OptionData) bool { return o.CSVFormat != nil && !*o.CSVFormat }) {
		return nil
	}
	raw, _ := json.Marshal(want) // It consists of text and numbers.
	sum := sha256.Sum256(raw)
	return []string{"option-data#" + hex.EncodeToString(sum[:4])}
}

// poolsOf returns the wanted pools. Each keeps what Kea's pool of the same range has beside that.
func poolsOf(observed, want []kea.PoolConfig, peers []string) []kea.PoolConfig {
	out := divided(want, peers)
	for i := range out {
		p := &out[i]
		if h := slices.IndexFunc(observed, func(h kea.PoolConfig) bool { return h.Range == p.Range }); h >= 0 {
			p.OptionData, p.UserContext, p.Extra = observed[h].OptionData, observed[h].UserContext, observed[h].Extra
			if p.AdditionalClasses == nil {
				p.AdditionalClasses = observed[h].AdditionalClasses
			}
		}
	}
	return out
}

// divided splits each pool that has no classes between the load-balancing peers, if there are any,
// and returns the resulting pools. Each server leases the addresses of one half. If both servers
// used one pool, some addresses would go to two devices.
func divided(pools []kea.PoolConfig, peers []string) []kea.PoolConfig {
	var out []kea.PoolConfig
	for _, p := range pools {
		if len(peers) == 0 || len(p.ClientClasses) > 0 {
			out = append(out, p)
			continue
		}
		for i, r := range halves(p.Range) {
			half := p
			half.Range, half.ClientClasses = r, []string{"HA_" + peers[i]}
			out = append(out, half)
		}
	}
	return out
}

// halves returns the two halves of a pool; a pool of one address is its own first half.
func halves(p kea.Pool) []kea.Pool {
	if p.First == p.Last {
		return []kea.Pool{p}
	}
	first, last := p.First.As4(), p.Last.As4()
	a, b := binary.BigEndian.Uint32(first[:]), binary.BigEndian.Uint32(last[:])
	var middle [4]byte
	binary.BigEndian.PutUint32(middle[:], a+(b-a)/2)
	end := netip.AddrFrom4(middle)
	return []kea.Pool{{First: p.First, Last: end}, {First: end.Next(), Last: p.Last}}
}

// Same reports whether a server has a subnet as it was written, in the form that Kea has given it: it adds lifetimes, names and
// codes of options, and other members that were not set.
func Same(observed, want kea.SubnetConfig) bool {
	want = want.Clone()
	for to, from := range map[**uint32]*uint32{
		&want.ValidLifetime: observed.ValidLifetime, &want.MinValidLifetime: observed.MinValidLifetime, &want.MaxValidLifetime: observed.MaxValidLifetime,
		&want.RenewTimer: observed.RenewTimer, &want.RebindTimer: observed.RebindTimer,
	} {
		*to = cmp.Or(*to, from)
	}
	want.OptionData = option.Merge(observed.OptionData, want.OptionData, option.Marks(observed.OptionData, observed.OptionData))
	want.Pools, want.Extra = poolsOf(observed.Pools, want.Pools, nil), observed.Extra
	return len(differences(observed, want)) == 0
}

// differences names the members in which two configurations differ. The content of an option that Kea does not return counts as
// equal: the mark tells whether it is.
func differences(observed, want kea.SubnetConfig) []string {
	want = want.Clone()
	for i, w := range want.OptionData {
		for _, h := range observed.OptionData {
			if h.Opaque() && option.Same(h, w) {
				want.OptionData[i] = h
			}
		}
	}
	a, b := members(observed), members(want)
	var out []string
	for name, value := range b {
		if !bytes.Equal(a[name], value) {
			out = append(out, name)
		}
	}
	for name := range a {
		if _, ok := b[name]; !ok {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}

// members returns a configuration as Kea keeps it, by member.
func members(s kea.SubnetConfig) map[string]json.RawMessage {
	raw, err := json.Marshal(s.AsKept())
	out := map[string]json.RawMessage{}
	if err == nil {
		err = json.Unmarshal(raw, &out)
	}
	if err != nil {
		panic(fmt.Sprintf("a subnet's configuration is not JSON: %v", err)) // It was read as JSON.
	}
	return out
}

// opaque returns the options of a configuration whose content a write of it would erase.
func opaque(s kea.SubnetConfig, desired Desired) []kea.OptionData {
	out := option.Lost(s.OptionData, desired.Want.OptionData)
	for _, p := range s.Pools {
		out = append(out, option.Lost(p.OptionData, nil)...)
	}
	return out
}
