// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestKeaReservationAllocate(t *testing.T) {
	for name, c := range map[string]check{
		"Pools":         {object: `{}`},
		"Range":         {object: `{first: 10.123.0.9, last: 10.123.1.8}`},
		"OneAddress":    {object: `{first: 10.123.0.9, last: 10.123.0.9}`},
		"OnlyFirst":     {object: `{first: 10.123.0.9}`, want: "set both first and last"},
		"Reversed":      {object: `{first: 10.123.0.10, last: 10.123.0.9}`, want: "first must not be greater than last"},
		"OutsideSubnet": {object: `{first: 10.123.0.9, last: 10.124.0.1}`, want: "must be inside the subnet"},
		"NoAddress":     {object: `{first: 10.123.0.9, last: "99"}`, want: "last must be an IPv4 address"},
		"IPv6":          {object: `{first: "2001:db8::1", last: 10.123.0.9}`, want: "first must be an IPv4 address", more: true},
	} {
		t.Run(name, func(t *testing.T) {
			try(t, reservation(t, `{subnet: 10.123.0.0/16, hwAddress: "00:02:12:34:56:78", allocate: `+c.object+"}"), c)
		})
	}
}

// specWithIdentifier returns a spec with an identifier and additional fields in YAML.
func specWithIdentifier(kind, value, fields string) string {
	return fmt.Sprintf("{subnetId: 1, identifier: {type: %s, value: %q}, %s}", kind, value, fields)
}

func TestKeaReservationIdentifier(t *testing.T) {
	const wantBytes, wantAddress, allocate = "whole hexadecimal bytes", "set ipAddress or allocate", "allocate: {}"
	cases := map[string]check{
		"Colons":            {object: specWithIdentifier("client-id", "01:02:03:aa", "")},
		"Prefixed":          {object: specWithIdentifier("duid", "0x0003AB", "")},
		"Text":              {object: specWithIdentifier("circuit-id", "'eth0/1'", "ipAddress: 10.123.0.9")},
		"HalfByte":          {object: specWithIdentifier("client-id", "010", ""), want: wantBytes},
		"HalfByteInColons":  {object: specWithIdentifier("client-id", "1:02", ""), want: wantBytes},
		"Unquoted":          {object: specWithIdentifier("client-id", "eth0", ""), want: wantBytes},
		"Empty":             {object: specWithIdentifier("client-id", "", ""), want: wantBytes},
		"ShortDUID":         {object: specWithIdentifier("duid", "00:03", ""), want: "at least 3 bytes"},
		"ShortPrefixedDUID": {object: specWithIdentifier("duid", "0x0003", ""), want: "at least 3 bytes"},
		"ShortTextDUID":     {object: specWithIdentifier("duid", "'ab'", ""), want: "at least 3 bytes"},
		"ShortFlexID":       {object: specWithIdentifier("flex-id", "'ab'", allocate), want: "at least 3 bytes"},
		"UnknownType":       {object: specWithIdentifier("remote-id", "01", allocate), want: "Unsupported value"},
		"CircuitIDAlone":    {object: specWithIdentifier("circuit-id", "01", ""), want: wantAddress},
		"FlexIDAlone":       {object: specWithIdentifier("flex-id", "010203", ""), want: wantAddress},
		"WithHWAddress": {
			object: specWithIdentifier("client-id", "01", `hwAddress: "00:02:12:34:56:78"`),
			want:   "set exactly one of hwAddress",
		},
	}
	for kind, most := range map[string]int{"client-id": 255, "duid": 130, "circuit-id": 128, "flex-id": 128} {
		longest := strings.Repeat("ab:", most-1) + "ab"
		cases["Longest-"+kind] = check{object: specWithIdentifier(kind, longest, allocate)}
		cases["TooLong-"+kind] = check{object: specWithIdentifier(kind, longest+":ab", allocate), want: "value is too long"}
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, reservation(t, c.object), c) })
	}
}

func TestKeaReservationIdentifierUpdate(t *testing.T) {
	u := reservation(t, specWithIdentifier("client-id", "01:02:03", ""))
	create(t, u)
	for name, c := range map[string]check{
		"OtherFields": {object: specWithIdentifier("client-id", "01:02:03", "allocate: {}, hostname: vm01")},
		"OtherValue":  {object: specWithIdentifier("client-id", "01:02:04", ""), want: "identifier is immutable"},
		"OtherType":   {object: specWithIdentifier("duid", "01:02:03", ""), want: "identifier is immutable"},
		"HWAddress":   {object: `{subnetId: 1, hwAddress: "00:02:12:34:56:78"}`, want: "cannot replace each other"},
	} {
		t.Run(name, func(t *testing.T) {
			changed := u.DeepCopy()
			setSpec(t, changed, "forProvider: "+c.object)
			checkResponse(t, kube.Update(t.Context(), changed, client.DryRunAll), c)
		})
	}
}
