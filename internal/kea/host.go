// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"net/netip"
	"reflect"
	"strings"
)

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
	return Host{
		SubnetID:   r.SubnetID,
		more:       uint32(len(r.MoreAddresses)), //nolint:gosec // Bounded by maxHostValues.
		Identifier: r.Identifier,
		IPAddress:  r.IPAddress,
		json:       string(raw),
	}
}

// Reservation parses the host. The caller may modify the result.
func (h *Host) Reservation() Reservation {
	var r Reservation
	_ = r.UnmarshalJSON([]byte(h.json)) // The JSON was validated when h was created.
	r.SubnetID = h.SubnetID
	r.Identifier = h.Identifier
	r.IPAddress = h.IPAddress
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
