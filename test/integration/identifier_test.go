// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// Codes of the DHCP options that identify a client (RFC 2132 and RFC 3046).
const optionHostname, optionClientID, optionRelayAgent = 12, 61, 82

// Kea honors a reservation by each type of identifier, and the client's own lease is no conflict.
func TestIdentifiers(t *testing.T) {
	t.Parallel()
	const flexID = "libdhcp_flex_id.so"
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{
		Hooks:          []string{testenv.HookHostCmds, testenv.HookSubnetCmds, testenv.HookLeaseCmds, flexID},
		HookParameters: jsonObject{flexID: jsonObject{"identifier-expression": "option[12].hex"}},
		Extra:          jsonObject{"host-reservation-identifiers": []string{"client-id", "duid", "circuit-id", "flex-id"}},
	}
	relay.Configure(0, &options)
	fx := newFixture(t, options)
	matches := leaseConfirmed(corev1.ConditionTrue, v1alpha1.ReasonLeaseMatches, "")
	unknown := leaseConfirmed(corev1.ConditionUnknown, v1alpha1.ReasonLeasesUnknown, "do not show this type")
	// A client-id of type 255 has an IAID of four bytes before the DUID (RFC 4361).
	withDUID := func(duid ...byte) []byte { return append([]byte{255, 0, 0, 0, 7}, duid...) }
	for i, c := range []struct {
		kind                v1alpha1.IdentifierType
		value, externalName string
		sends               testenv.DHCPOption
		want                condition
	}{
		{v1alpha1.IdentifierTypeClientID, "010203AA", "client-id=01:02:03:aa", testenv.DHCPOption{
			Code: optionClientID,
			Data: []byte{1, 2, 3, 0xaa},
		}, matches},
		{v1alpha1.IdentifierTypeDUID, "0x000300AB", "duid=00:03:00:ab", testenv.DHCPOption{
			Code: optionClientID,
			Data: withDUID(0, 3, 0, 0xab),
		}, matches},
		{v1alpha1.IdentifierTypeCircuitID, "'e/1'", "circuit-id=65:2f:31", testenv.DHCPOption{
			Code: optionRelayAgent,
			Data: []byte("\x01\x03e/1"),
		}, unknown},
		{v1alpha1.IdentifierTypeFlexID, "76:6D:31", "flex-id=76:6d:31", testenv.DHCPOption{
			Code: optionHostname,
			Data: []byte("vm1"),
		}, unknown},
	} {
		r := fx.createReservationByIdentifier(string(c.kind), c.kind, c.value, reservationParams{Allocate: new(allocateBetween(10+i, 10+i))})
		fx.awaitAddress(r, addressOf(10+i))
		expectEqual(t, "the lease by "+r.Name, awaitLease(t, relay, macOf(i), c.sends), addressOf(10+i))
		defer func() { // The provider has read all leases by then.
			fx.awaitRequestedReconciles(r)
			fx.awaitConditions(r, isReady, c.want)
			expectEqual(t, "the external name", meta.GetExternalName(r), c.externalName)
		}()
	}

	// Without an address, a reservation by client-id or DUID pins the client's lease.
	byClientID := fx.createReservationByIdentifier("pin-client-id", v1alpha1.IdentifierTypeClientID, "01:bb", reservationParams{})
	byDUID := fx.createReservationByIdentifier("pin-duid", v1alpha1.IdentifierTypeDUID, "00:03:cc", reservationParams{})
	fx.awaitConditions(byClientID, syncedButNotReady(v1alpha1.ReasonAwaitingLease, "")...)
	fx.awaitConditions(byDUID, syncedButNotReady(v1alpha1.ReasonAwaitingLease, "")...)
	fx.awaitAddress(byClientID, awaitLease(t, relay, macOf(10), testenv.DHCPOption{Code: optionClientID, Data: []byte{1, 0xbb}}))
	fx.awaitAddress(byDUID, awaitLease(t, relay, macOf(11), testenv.DHCPOption{Code: optionClientID, Data: withDUID(0, 3, 0xcc)}))
}

// Kea's configuration can make it ignore a type of identifier, or keep the client-id out of leases.
func TestIdentifiersThatKeaDoesNotUse(t *testing.T) {
	t.Parallel()
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{Extra: jsonObject{"match-client-id": false}}
	relay.Configure(0, &options)
	fx := newFixture(t, options)
	fx.awaitConditions(fx.createReservationByIdentifier("unlisted", v1alpha1.IdentifierTypeFlexID, "'vm1'", reservationParams{IPAddress: addressOf(10)}),
		syncedButNotReady(v1alpha1.ReasonIgnoredByKea, "host-reservation-identifiers does not include flex-id")...)

	r := fx.createReservationByIdentifier("client", v1alpha1.IdentifierTypeClientID, "01:bb", reservationParams{})
	fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonNoLeaseToPin, "match-client-id is false")...)
	fx.updateObject(r, withAddress(addressOf(11)))
	fx.awaitAddress(r, addressOf(11))
	expectEqual(t, "the lease", awaitLease(t, relay, mac, testenv.DHCPOption{Code: optionClientID, Data: []byte{1, 0xbb}}), addressOf(11))
	fx.awaitSnapshots(2)
	fx.awaitRequestedReconciles(r)
	fx.awaitConditions(r, isReady, leaseConfirmed(corev1.ConditionUnknown, v1alpha1.ReasonLeasesUnknown, "do not show this type"))
}
