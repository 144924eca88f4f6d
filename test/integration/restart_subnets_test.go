// SPDX-License-Identifier: Apache-2.0

package integration

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file contains the subnets of TestRestartChangesNothing.

var subnetRestartExemptions = map[string]string{
	"":               exemptTransient,
	"Creating":       exemptTransient,
	"AwaitingServer": exemptBrokenKea,
	"HookMissing":    exemptBrokenKea,
}

// dnsField returns the field of spec.forProvider that sets a DNS server.
func dnsField(n testNetwork, host int) jsonObject {
	return jsonObject{"optionData": []jsonObject{n.dnsOption(host)}}
}

// createServedSubnet creates or adopts a Ready subnet with the reservation of machine 1, and returns the subnet.
func createServedSubnet(n testNetwork) lifecycle.Resource {
	s := n.createResource(named(n.newNetworkSubnet("owner", jsonObject{"subnetId": n.id}, dnsField(n, 56))), isReady)
	createOwner(n)
	return s
}

// createHandMadeSubnet adds the network to Kea's memory.
func createHandMadeSubnet(n testNetwork) {
	s := n.newFileSubnet().Extra
	s["id"] = n.id
	s["subnet"] = n.prefix()
	n.sendCommand(n.family.Name("subnet4-add"), jsonObject{n.family.Name("subnet4"): []jsonObject{s}})
}

// replaceSubnetByHand creates a subnet, replaces it by hand with the network's subnet, and lets a resource adopt
// the result. It returns the resource of the replaced subnet.
func replaceSubnetByHand(n testNetwork, prefix string, id int) lifecycle.Resource {
	former := n.createResource(n.newNetworkSubnet("former", jsonObject{"subnet": prefix, "subnetId": id}), isReady)
	n.pauseResources(former) // The provider would restore the subnet between the two commands.
	n.sendCommand(n.family.Name("subnet4-del"), jsonObject{"id": id})
	createHandMadeSubnet(n)
	n.awaitSnapshots(2)
	createServedSubnet(n)
	n.resumeResources(former)
	return former
}

var subnetRestartCases = []reasonCase{
	{
		reason:   xpv2.ReasonAvailable,
		machines: []int{1},
		create:   createServedSubnet,
	},
	{
		reason:   xpv2.ReasonAvailable,
		variant:  "adopted from memory",
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createHandMadeSubnet(n)
			return createServedSubnet(n)
		},
	},
	{
		reason: xpv2.ReasonUnavailable,
		create: func(n testNetwork) lifecycle.Resource {
			s := n.newNetworkSubnet("missing")
			s.SetManagementPolicies(withoutCreate)
			return n.createResource(s)
		},
	},
	{
		reason:   xpv2.ReasonDeleting,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			// After a joint restart, only a lease blocks the deletion. The lease is in a pool, because kea-dhcp6
			// deletes any other lease if its client asks while the reservation is lost.
			pool := byFamily(n.family, jsonObject{"first": n.address(11), "last": n.address(11)}, jsonObject{"pool": n.address(11) + "/128"})
			s := n.updateFields(createServedSubnet(n), jsonObject{"pools": []jsonObject{pool}})
			n.awaitConditions(s, readyOnAllServers...)
			n.bootMachine(1)
			n.deleteObject(s)
			return s
		},
	},
	{
		reason: v1alpha1.ReasonIgnoredByKea,
		file: func(n testNetwork) []testenv.Subnet {
			closed := n.newFileSubnet()
			closed.Extra["client-classes"] = []string{"undefined"}
			return []testenv.Subnet{closed}
		},
		create: func(n testNetwork) lifecycle.Resource {
			return n.createResource(named(n.newNetworkSubnet("closed")))
		},
	},
	{
		reason:   v1alpha1.ReasonNotAllowed,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createServedSubnet(n)
			s := n.newNetworkSubnet("outsider")
			s.SetNamespace(outsiderNamespace(n.fixture))
			return n.createResource(s)
		},
	},
	{
		reason:   v1alpha1.ReasonSubnetIDInUse,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createServedSubnet(n)
			return n.createResource(secondNetwork(n).newNetworkSubnet("rival", jsonObject{"subnetId": n.id}))
		},
	},
	{
		reason:   v1alpha1.ReasonSubnetIDInUse,
		variant:  "after a replacement by hand",
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			return replaceSubnetByHand(n, secondNetwork(n).prefix(), n.id)
		},
	},
	{
		reason:   v1alpha1.ReasonAlreadyExists,
		file:     fileWithSubnet,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createOwner(n)
			return n.createResource(n.newNetworkSubnet("unnamed", dnsField(n, 55)))
		},
	},
	{
		reason:   v1alpha1.ReasonSubnetIDsDiffer,
		file:     fileWithSubnet,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createOwner(n)
			return n.createResource(n.newNetworkSubnet("other-id", jsonObject{"subnetId": secondNetwork(n).id}))
		},
	},
	{
		reason:   v1alpha1.ReasonSubnetOverlaps,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createServedSubnet(n)
			return n.createResource(n.newNetworkSubnet("rival", jsonObject{"subnet": n.widerPrefix()}))
		},
	},
	{
		reason:   v1alpha1.ReasonSubnetOverlaps,
		variant:  "after a replacement by hand",
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			return replaceSubnetByHand(n, n.widerPrefix(), secondNetwork(n).id)
		},
	},
	{
		reason:     v1alpha1.ReasonOpaqueOption,
		onlyDHCPv4: "DHCPv6 has no option 43.",
		file: func(n testNetwork) []testenv.Subnet {
			phones := n.newFileSubnet()
			phones.Extra["option-data"] = opaqueOptions
			return []testenv.Subnet{phones}
		},
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createOwner(n)
			return n.createResource(named(n.newNetworkSubnet("phones", dnsField(n, 55))))
		},
	},
	{
		reason:   v1alpha1.ReasonOwnedByAnother,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createServedSubnet(n)
			return n.createResource(n.newNetworkSubnet("rival", dnsField(n, 55)))
		},
	},
	{
		reason:   v1alpha1.ReasonOwnedByAnother,
		variant:  "for a subnet from the file",
		file:     fileWithSubnet,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			createServedSubnet(n)
			return n.createResource(n.newNetworkSubnet("rival", dnsField(n, 55)))
		},
	},
	{
		reason:   v1alpha1.ReasonRefused,
		machines: []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			return n.updateFields(createServedSubnet(n), unknownOption)
		},
	},
	{
		reason: v1alpha1.ReasonSettingsUnknown,
		create: func(n testNetwork) lifecycle.Resource {
			s := n.newNetworkSubnet("from-backup")
			s.SetAnnotations(map[string]string{v1alpha1.AnnotationKeySettingsInKea: "pools"})
			return n.createResource(s)
		},
	},
	{
		reason:     v1alpha1.ReasonSharedNetworkNotFound,
		onlyDHCPv4: "A KeaSubnet6 has no sharedNetworkName.",
		machines:   []int{1},
		create: func(n testNetwork) lifecycle.Resource {
			return n.updateFields(createServedSubnet(n), jsonObject{"sharedNetworkName": "missing"})
		},
	},
}
