// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Kinds of identifiers, and other names of members that occur in several places.
const (
	kindHWAddress = "hw-address"
	kindDUID      = "duid"
	kindClientID  = "client-id"
	kindCircuitID = "circuit-id"
	kindFlexID    = "flex-id"

	memberCount      = "count"
	memberHosts      = "hosts"
	memberName       = "name"
	memberNetworks   = "shared-networks"
	memberOptionData = "option-data"
	memberPrefixes   = "prefixes"
	memberSubnets    = "subnet4"
)

// canonicalIdentifier converts an identifier to the format that Kea returns: lower case with colons
// for hardware addresses and DUIDs, upper case without separators for other types. It accepts
// hexadecimal with or without colons, and 'quoted text', of any length.
func canonicalIdentifier(kind, value string) (string, error) {
	raw, err := identifierBytes(value)
	if err != nil || len(raw) == 0 {
		return "", fmt.Errorf("invalid host identifier value '%s'", value)
	}
	if kind != kindHWAddress && kind != kindDUID {
		return strings.ToUpper(hex.EncodeToString(raw)), nil
	}
	parts := make([]string, len(raw))
	for i, b := range raw {
		parts[i] = hex.EncodeToString([]byte{b})
	}
	return strings.Join(parts, ":"), nil
}

func identifierBytes(s string) ([]byte, error) {
	if len(s) > 2 && s[0] == '\'' && s[len(s)-1] == '\'' {
		return []byte(s[1 : len(s)-1]), nil
	}
	if !strings.Contains(s, ":") {
		return hex.DecodeString(s)
	}
	var out []byte
	for part := range strings.SplitSeq(s, ":") {
		if len(part) == 1 {
			part = "0" + part // Kea reads 0:2:12:34:56:78 too.
		}
		b, err := hex.DecodeString(part)
		if err != nil || len(b) != 1 {
			return nil, fmt.Errorf("invalid part %q", part)
		}
		out = append(out, b...)
	}
	return out, nil
}

// canonical normalizes a host as Kea does when it stores it.
func (o *Options) canonical(r *kea.Reservation) error {
	if !r.Identifier.IsZero() {
		value, err := canonicalIdentifier(r.Identifier.Type.String(), r.Identifier.Value)
		if err != nil {
			return err
		}
		r.Identifier.Value = value
	}
	r.ClientClasses = kea.ClassNames(r.ClientClasses)
	r.OptionData = slices.Clone(r.OptionData)
	for i := range r.OptionData {
		if err := o.canonicalOption(&r.OptionData[i]); err != nil {
			return fmt.Errorf("%w (<string>:1:146)", err) // Kea appends the error's position.
		}
	}
	return nil
}

// parseHost reads a host as Kea's parser does.
func (o *Options) parseHost(raw json.RawMessage) (r kea.Reservation, hasSubnet bool, err error) {
	var m map[string]json.RawMessage
	if err := json.Unmarshal(raw, &m); err != nil {
		return r, false, errors.New("reservation must be a map")
	}
	if err := json.Unmarshal(raw, &r); err != nil {
		return r, false, err
	}
	for name := range m {
		_, isExtra := r.Extra[name]
		isUnknown := isExtra && !isPrefixMember(name)
		if isUnknown || o.refusesMember(name) {
			return r, false, fmt.Errorf("unsupported configuration parameter '%s'", name)
		}
	}
	if hasDuplicates(r.Addresses()) {
		return r, false, errors.New("failed on attempt to add a duplicated reservation for an address")
	}
	var kinds []string
	for _, kind := range []string{kindHWAddress, kindDUID, kindClientID, kindCircuitID, kindFlexID} {
		if _, ok := m[kind]; ok {
			kinds = append(kinds, kind)
		}
	}
	switch {
	case len(kinds) == 0:
		return r, false, errors.New("one of the supported identifiers must be specified for host reservation: circuit-id, client-id, duid, flex-id, hw-address")
	case len(kinds) > 1:
		return r, false, fmt.Errorf("the '%s' and '%s' are mutually exclusive", kinds[0], kinds[1])
	case string(m["ip-address"]) == `"0.0.0.0"`:
		return r, false, errors.New("must not make reservation for the '0.0.0.0' address")
	}
	_, hasSubnet = m["subnet-id"]
	return r, hasSubnet, o.canonical(&r)
}

func hasDuplicates(addresses []netip.Addr) bool {
	sorted := slices.SortedFunc(slices.Values(addresses), netip.Addr.Compare)
	return len(slices.Compact(sorted)) < len(addresses)
}

// hostObject returns a host as Kea does, with all defaults filled in.
func (o *Options) hostObject(h host) object {
	r := h.Reservation
	options := make([]object, 0, len(r.OptionData))
	for _, d := range r.OptionData {
		options = append(options, o.optionObject(d))
	}
	out := object{
		r.Identifier.Type.String(): r.Identifier.Value,
		"client-classes":           append([]string{}, r.ClientClasses...),
		memberOptionData:           options,
		"subnet-id":                r.SubnetID,
	}
	for _, f := range r.TextFields() {
		out[f.Name] = *f.Text
	}
	if r.NextServer == "" {
		out["next-server"] = "0.0.0.0"
	}
	if r.IPAddress.IsValid() {
		out["ip-address"] = r.IPAddress
	}
	out["ip-addresses"] = append([]netip.Addr{}, r.Addresses()...)
	out[memberPrefixes] = []string{}
	maps.DeleteFunc(out, func(name string, _ any) bool { return o.refusesMember(name) })
	if len(r.UserContext) > 0 {
		out["user-context"] = r.UserContext
	}
	for name, raw := range maps.All(r.Extra) {
		out[name] = raw
	}
	if h.unreadable {
		out["client-classes"] = "not a list"
	}
	return out
}
