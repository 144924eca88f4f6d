// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// FieldHAServer is the user-context member that selects the high-availability relationship.
const FieldHAServer = kea.MemberHAServer

// FieldRelay is the member that lists a subnet's relay addresses.
const FieldRelay = "relay"

// Kea's names for members, which are also their names in the ownership marker.
const (
	fieldPools             = "pools"
	fieldClientClasses     = "client-classes"
	fieldAdditionalClasses = "evaluate-additional-classes"
)

// merged returns base with the desired state applied. base is the zero value if nothing is known
// about the subnet. Managed fields get their desired values, fields that are no longer managed are
// removed, and all other fields are unchanged. Pools are divided between load-balancing peers.
func merged(base kea.SubnetConfig, id uint32, desired Desired, owner ownership.Owner, d *division) kea.SubnetConfig {
	before := desired.Past.History.Managed(base.UserContext, owner)
	out := withMembers(base, desired.Want, desired.Manages, before)
	out.ID = id
	out.Prefix = desired.Prefix
	if base.Prefix.Masked() == desired.Prefix {
		out.Prefix = base.Prefix // Kea identifies a subnet by its text, including any host bits.
	}
	out.OptionData = option.Merge(base.OptionData, desired.Want.OptionData, before)
	marks := slices.Concat(desired.Manages, optionMarks(out.OptionData, desired.Want.OptionData))
	switch {
	case slices.Contains(desired.Manages, fieldPools):
		var poolMarks []string
		out.Pools, poolMarks = mergedPools(base.Clone().Pools, desired.Want.Pools, before, d)
		marks = append(marks, poolMarks...)
	case !slices.Contains(before, fieldPools):
		out.Pools = base.Clone().Pools
	}
	followBroadcastAddress(&out, base.Prefix, desired)
	out.UserContext = ownership.WithMark(out.UserContext, owner, marks)
	return out
}

// followBroadcastAddress updates the options broadcast-address of a resized subnet that matched its former prefix,
// unless the spec sets them.
func followBroadcastAddress(config *kea.SubnetConfig, former netip.Prefix, desired Desired) {
	if !former.Addr().Is4() || former.Masked() == desired.Prefix {
		return
	}
	follow := func(options, want []kea.OptionData) {
		for i, o := range options {
			isManaged := slices.ContainsFunc(want, func(w kea.OptionData) bool { return option.Same(o, w) })
			if !isManaged && o.BroadcastAddress() == kea.LastAddress(former.Masked()) {
				options[i].Data = kea.LastAddress(desired.Prefix).String()
				options[i].CSVFormat = new(true)
			}
		}
	}
	follow(config.OptionData, desired.Want.OptionData)
	for _, p := range config.Pools {
		follow(p.OptionData, desired.poolOptions(p.Range))
	}
}

// withMembers returns base without its pools and options. The members in manages are copied from
// want, and the other members in before are removed.
func withMembers(base, want kea.SubnetConfig, manages, before []string) kea.SubnetConfig {
	base.Pools = nil
	base.OptionData = nil
	want.Pools = nil
	want.OptionData = nil
	members := base.Members()
	wanted := want.Members()
	for _, name := range slices.Concat(withDisplaced(manages), withBounds(before)) {
		delete(members, name)
	}
	for _, name := range manages {
		if value, ok := wanted[name]; ok {
			members[name] = value
		}
	}
	out, err := members.Subnet()
	if err != nil {
		panic(fmt.Sprintf("cannot combine the members of two valid subnets: %v", err))
	}
	return out
}

// withDisplaced returns managed members together with the members that Kea does not accept beside them.
func withDisplaced(managed []string) []string {
	// Kea accepts either a fixed DNS TTL or the settings that compute one.
	computed := []string{"ddns-ttl-percent", "ddns-ttl-min", "ddns-ttl-max"}
	switch {
	case slices.Contains(managed, "ddns-ttl"):
		return slices.Concat(withBounds(managed), computed)
	case slices.ContainsFunc(managed, func(name string) bool { return slices.Contains(computed, name) }):
		return append(withBounds(managed), "ddns-ttl")
	default:
		return withBounds(managed)
	}
}

// withBounds returns managed members together with the bounds of the lifetimes among them. Kea has filled in the bounds
// from the previous lifetime, and would reject a lifetime outside them.
func withBounds(managed []string) []string {
	out := slices.Clone(managed)
	for _, name := range managed {
		out = append(out, kea.LifetimeBounds[name]...)
	}
	return out
}

// optionMarks returns the marker's entries for the desired options, which are among all. Kea does
// not return the data of some binary options, so a digest records which data was written.
func optionMarks(all, want []kea.OptionData) []string {
	marks := option.Marks(all, want)
	if !slices.ContainsFunc(want, func(o kea.OptionData) bool { return o.CSVFormat != nil && !*o.CSVFormat }) {
		return marks
	}
	return append(marks, digestOf(want))
}

// digestPrefix precedes the digest of a list of options in the marker.
const digestPrefix = "option-data#"

func digestOf(options []kea.OptionData) string {
	raw, _ := json.Marshal(options) // Options consist of strings and numbers.
	sum := sha256.Sum256(raw)
	return digestPrefix + hex.EncodeToString(sum[:4])
}

// Same reports whether observed is the result of writing want. It allows for the values that Kea
// adds: lifetimes, the names and codes of options, and other members that were not set.
func Same(observed, want kea.SubnetConfig) bool {
	want = want.Clone().WithLifetimesOf(observed)
	want.RapidCommit = cmp.Or(want.RapidCommit, observed.RapidCommit)
	adjustOptions(&want, observed, func(observed, want []kea.OptionData) []kea.OptionData {
		return option.Merge(observed, want, option.Marks(observed, observed))
	})
	extra := map[string]json.RawMessage{}
	maps.Copy(extra, observed.Extra)
	for _, name := range ownership.ManagedIn(want.UserContext) {
		if value, ok := want.Extra[name]; ok {
			extra[name] = value
		}
	}
	want.Extra = extra
	return len(differences(observed, want)) == 0
}

// differences returns the sorted names of the members in which two configurations differ. An option
// whose data Kea does not return counts as equal, because the marker's digest reveals a change.
func differences(observed, want kea.SubnetConfig) []string {
	want = want.Clone()
	adjustOptions(&want, observed, func(observed, want []kea.OptionData) []kea.OptionData {
		for i, w := range want {
			for _, o := range observed {
				if o.Opaque() && option.Same(o, w) && slices.Equal(o.ClientClasses, w.ClientClasses) {
					want[i] = o
				}
			}
		}
		return want
	})
	a := observed.AsKept().Members()
	b := want.AsKept().Members()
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

// adjustOptions replaces the options of want and of its pools with the result of adjust, which
// also gets the options of the observed subnet or of its pool with the same range.
func adjustOptions(want *kea.SubnetConfig, observed kea.SubnetConfig, adjust func(observed, want []kea.OptionData) []kea.OptionData) {
	want.OptionData = adjust(observed.OptionData, want.OptionData)
	for i, w := range want.Pools {
		if j := indexOfRange(observed.Pools, w.Range); j >= 0 {
			want.Pools[i].OptionData = adjust(observed.Pools[j].OptionData, w.OptionData)
		}
	}
}

// opaque returns the options whose data would be erased by writing s.
func opaque(s kea.SubnetConfig, desired Desired) []kea.OptionData {
	out := option.Lost(s.OptionData, desired.Want.OptionData)
	for _, p := range s.Pools {
		out = append(out, option.Lost(p.OptionData, desired.poolOptions(p.Range))...)
	}
	for _, p := range s.PrefixPools() {
		out = append(out, option.Lost(p.OptionData, nil)...)
	}
	return out
}
