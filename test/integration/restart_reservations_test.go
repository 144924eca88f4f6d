// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"maps"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file contains the reservations of TestRestartChangesNothing.

const (
	exemptTransient = "The reason ends with the next reconcile."
	exemptBrokenKea = "The reason needs a broken or unreachable Kea, which TestRepairChangesNothing covers."
	exemptDatabase  = "The reason needs a hosts database, which loses nothing in a restart."
)

var reservationRestartExemptions = map[string]string{
	"":               exemptTransient,
	"Creating":       exemptTransient,
	"Deleting":       "On a working Kea, the deletion of a reservation waits at most for a successor.",
	"AwaitingServer": exemptBrokenKea,
	"HookMissing":    exemptBrokenKea,
	"MayServeDHCPv4": exemptDatabase,
	"MayServeDHCPv6": exemptDatabase,
}

var (
	unknownOption = jsonObject{"optionData": []jsonObject{{"name": "no-such-option", "data": "1"}}}
	opaqueOptions = []jsonObject{{"code": 43, "csv-format": false, "data": vendorData}}
	withoutCreate = xpv2.ManagementPolicies{xpv2.ManagementActionObserve, xpv2.ManagementActionUpdate}
)

func fileWithSubnet(n testNetwork) []testenv.Subnet { return []testenv.Subnet{n.newFileSubnet()} }

// fileWithHost returns a file that reserves the address 11 for machine 1, with more members in the host.
func fileWithHost(members jsonObject) func(testNetwork) []testenv.Subnet {
	return func(n testNetwork) []testenv.Subnet {
		host := n.newHandMadeHost(1, 11)
		maps.Copy(host, members)
		return []testenv.Subnet{n.newFileSubnet(host)}
	}
}

// createOwner creates or adopts the Ready reservation of machine 1 with the address 11.
func createOwner(n testNetwork) lifecycle.Resource {
	return n.createResource(named(n.newMachineReservation("owner", 1, n.addressField(11))), isReady)
}

// identifierField returns the fields that name machine 1 by its client ID or DUID.
func identifierField(n testNetwork) jsonObject {
	return jsonObject{
		"hwAddress": nil,
		"identifier": byFamily(n.family,
			jsonObject{"type": "client-id", "value": "01:" + n.mac(1)},
			jsonObject{"type": "duid", "value": n.device6(1).DUID}),
	}
}

// giveAddressAway moves the address 11 from machine 2 to machine 1 by hand, and lets a resource adopt the
// result. It returns the resource of machine 2.
func giveAddressAway(n testNetwork) lifecycle.Resource {
	n.createHandMadeHost(2, 11)
	former := n.createResource(named(n.newMachineReservation("former", 2, n.addressField(11))), readyOnAllServers...)
	n.pauseResources(former) // The provider would restore the host between the two commands.
	n.sendCommand("reservation-del", jsonObject{"subnet-id": n.id, "ip-address": n.address(11), "operation-target": inMemory})
	n.createHandMadeHost(1, 11)
	n.awaitSnapshots(2)
	n.resumeResources(former)
	n.awaitReason(former, v1alpha1.ReasonAddressConflict)
	createOwner(n)
	return former
}

var reservationRestartCases = []reasonCase{
	{
		reason:   v1alpha1.ReasonReserved,
		file:     fileWithHost(nil),
		machines: []int{1, 2, 3, 4},
		create: func(n testNetwork) lifecycle.Resource {
			n.createHandMadeHost(2, 12)
			n.bootMachine(3)
			n.createResource(named(n.newMachineReservation("from-file", 1)), isReady)
			n.createResource(named(n.newMachineReservation("from-memory", 2)), isReady)
			n.createResource(n.newMachineReservation("pinned", 3), isReady)
			return n.createResource(n.newMachineReservation("static", 4, n.addressField(14)))
		},
	},
	{
		reason:   v1alpha1.ReasonReserved,
		variant:  "with a new lease after a conflict",
		file:     fileWithSubnet,
		machines: []int{1, 2},
		create: func(n testNetwork) lifecycle.Resource {
			former := giveAddressAway(n)
			leased := n.bootMachine(2)
			n.updateFields(former, jsonObject{byFamily(n.family, "ipAddress", "ipAddresses"): nil})
			n.awaitConditions(former, isReady)
			expectEqual(n.t, "the pinned address", n.getOffer(2).Address, leased)
			expectEqual(n.t, "the hand-made DNS server", n.getOffer(2).DNSServer, n.getOffer(1).DNSServer)
			return former
		},
	},
	{
		reason:   v1alpha1.ReasonReserved,
		variant:  "with an address that the file gives to a neighbor",
		file:     fileWithHost(nil),
		machines: []int{1, 2},
		create: func(n testNetwork) lifecycle.Resource {
			n.awaitConditions(n.updateFields(createOwner(n), n.addressField(12)), isReady)
			n.createHandMadeHost(2, 11)
			r := named(n.newMachineReservation("only-in-status", 2))
			r.SetManagementPolicies(xpv2.ManagementPolicies{
				xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionDelete,
			})
			return n.createResource(r)
		},
	},
	{
		reason: xpv2.ReasonUnavailable,
		file:   fileWithSubnet,
		create: func(n testNetwork) lifecycle.Resource {
			r := n.newMachineReservation("missing", 1, n.addressField(11))
			r.SetManagementPolicies(withoutCreate)
			return n.createResource(r)
		},
	},
	{
		reason: v1alpha1.ReasonIgnoredByKea,
		file:   fileWithHost(jsonObject{"client-classes": []string{"DROP"}}),
		create: func(n testNetwork) lifecycle.Resource {
			return n.createResource(named(n.newMachineReservation("dropped", 1)))
		},
	},
	{
		reason:   v1alpha1.ReasonNotAllowed,
		file:     fileWithSubnet,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createOwner(n)
			r := n.newMachineReservation("outsider", 1, n.addressField(12))
			r.SetNamespace(outsiderNamespace(n.fixture))
			return n.createResource(r)
		},
	},
	{
		reason: v1alpha1.ReasonAwaitingLease,
		file:   fileWithSubnet,
		create: func(n testNetwork) lifecycle.Resource {
			return n.createResource(n.newMachineReservation("off", 1, jsonObject{"hostname": "off"}))
		},
	},
	{
		reason: v1alpha1.ReasonNoLeaseToPin,
		file: func(n testNetwork) []testenv.Subnet {
			return []testenv.Subnet{{ID: n.id, Prefix: n.prefix()}}
		},
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createOwner(n)
			return n.createResource(n.newMachineReservation("without-pool", 2))
		},
	},
	{
		reason: v1alpha1.ReasonSubnetNotFound,
		create: func(n testNetwork) lifecycle.Resource {
			return n.createResource(n.newMachineReservation("without-subnet", 1, n.addressField(11)))
		},
	},
	{
		reason:   v1alpha1.ReasonOwnedByAnother,
		file:     fileWithSubnet,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createOwner(n)
			return n.createResource(n.newMachineReservation("rival", 1, n.addressField(12)))
		},
	},
	{
		reason:   v1alpha1.ReasonOwnedByAnother,
		variant:  "for a host from the file",
		file:     fileWithHost(nil),
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createOwner(n)
			return n.createResource(n.newMachineReservation("rival", 1, dnsField(n, 55)))
		},
	},
	{
		reason:   v1alpha1.ReasonAddressConflict,
		file:     fileWithSubnet,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createOwner(n)
			return n.createResource(n.newMachineReservation("rival", 2, n.addressField(11)))
		},
	},
	{
		reason:   v1alpha1.ReasonAddressConflict,
		variant:  "after an edit",
		file:     fileWithSubnet,
		machines: []int{1, 2},
		create: func(n testNetwork) lifecycle.Resource {
			createOwner(n)
			edited := n.createResource(n.newMachineReservation("edited", 2, n.addressField(12)), isReady)
			return n.updateFields(edited, n.addressField(11))
		},
	},
	{
		reason:   v1alpha1.ReasonAddressConflict,
		variant:  "after a move by hand",
		file:     fileWithSubnet,
		machines: []int{1},
		create:   giveAddressAway,
	},
	{
		reason:   v1alpha1.ReasonAlreadyExists,
		file:     fileWithHost(nil),
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			return n.createResource(n.newMachineReservation("unnamed", 1, n.addressField(11)))
		},
	},
	{
		reason:   v1alpha1.ReasonAddressDiffers,
		file:     fileWithHost(nil),
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			return n.createResource(n.newMachineReservation("differs", 1, n.addressField(12)))
		},
	},
	{
		reason:   v1alpha1.ReasonAddressNotInSubnet,
		file:     fileWithSubnet,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			byID := jsonObject{"subnet": nil, "subnetId": n.id} // The API server checks an address against a prefix.
			edited := n.createResource(n.newMachineReservation("edited", 1, byID, n.addressField(11)), isReady)
			return n.updateFields(edited, secondNetwork(n).addressField(11))
		},
	},
	{
		reason:     v1alpha1.ReasonNoFreeAddress,
		onlyDHCPv4: "A KeaReservation6 allocates no address.",
		file:       fileWithSubnet,
		machines:   []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			oneAddress := jsonObject{"allocate": jsonObject{"first": n.address(11), "last": n.address(11)}}
			n.createResource(n.newMachineReservation("owner", 1, oneAddress), isReady)
			return n.createResource(n.newMachineReservation("rival", 2, oneAddress))
		},
	},
	{
		reason:     v1alpha1.ReasonOpaqueOption,
		onlyDHCPv4: "DHCPv6 has no option 43.",
		file:       fileWithHost(jsonObject{"option-data": opaqueOptions}),
		machines:   []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			return n.updateFields(createOwner(n), jsonObject{"hostname": "phone"})
		},
	},
	{
		reason:   v1alpha1.ReasonOtherReservation,
		variant:  "that it would hide",
		file:     fileWithSubnet,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			n.createResource(n.newMachineReservation("owner", 1, identifierField(n), n.addressField(11)), isReady)
			return n.createResource(n.newMachineReservation("rival", 1, n.addressField(12)))
		},
	},
	{
		reason:   v1alpha1.ReasonOtherReservation,
		variant:  "that Kea prefers",
		file:     fileWithSubnet,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createOwner(n)
			return n.createResource(n.newMachineReservation("rival", 1, identifierField(n), n.addressField(12)))
		},
	},
	{
		reason:   v1alpha1.ReasonRefused,
		file:     fileWithSubnet,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			return n.updateFields(createOwner(n), unknownOption)
		},
	},
	{
		reason: v1alpha1.ReasonWouldLoseAddress,
		file: func(n testNetwork) []testenv.Subnet {
			guests := n.newFileSubnet()
			guests.Extra["pools"] = []jsonObject{{"pool": n.pool(), "client-classes": []string{"UNKNOWN"}}}
			return []testenv.Subnet{guests}
		},
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			expectEqual(n.t, "the guest's address", n.bootMachine(1), n.address(100))
			n.awaitSnapshots(2)
			return n.createResource(n.newMachineReservation("leased-to-guest", 2, n.addressField(100)))
		},
	},
}
