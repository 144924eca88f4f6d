// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

const prefix = "10.20.0.0/24"

var subnets = kind{
	name:          v1alpha1.KeaSubnetKind,
	newList:       func() resource.ManagedList { return &v1alpha1.KeaSubnetList{} },
	newController: controllerOf(keasubnet.V4),
	commandPrefix: "subnet4-",
	owned:         ownedSubnets,
	scripts: []script{{
		name:  "Create",
		what:  "A subnet is created.",
		act:   createSubnet("a"),
		want:  "ns/a 169083008 routers=10.20.0.1",
		ready: xpv2.ReasonAvailable,
	}, {
		name:   "Adopt",
		what:   "An unowned subnet is adopted with its ID and settings.",
		before: addSubnetByHand(nil),
		act:    createSubnet("a", withExternalName),
		want:   "ns/a 7 routers=10.20.0.1 by-hand.efi",
		ready:  xpv2.ReasonAvailable,
		never:  "subnet4-del",
	}, {
		name:  "AlreadyExists",
		what:  "The first write of a resource without an external name finds an unowned subnet.",
		act:   steps(addSubnetByHand(nil), createSubnet("a")),
		ready: v1alpha1.ReasonAlreadyExists,
		never: "subnet4-update",
	}, {
		name:   "AdoptAnnotated",
		what:   "The adopt annotation takes over another cluster's subnet.",
		before: addSubnetByHand(ownership.WithMark(nil, ownership.Owner{Cluster: "c2", Resource: "ns/a"}, nil)),
		act:    createSubnet("a", withAdoptAnnotation),
		want:   "ns/a 7 routers=10.20.0.1 by-hand.efi",
		ready:  xpv2.ReasonAvailable,
		never:  "subnet4-del",
	}, {
		name:   "Update",
		what:   "An option changes.",
		before: createSubnet("a"),
		act:    update(router("10.20.0.2")),
		want:   "ns/a 169083008 routers=10.20.0.2",
		ready:  xpv2.ReasonAvailable,
		never:  "subnet4-del",
	}, {
		name:   "Refusal",
		what:   "Kea refuses a new option, and keeps the subnet.",
		before: createSubnet("a"),
		act:    update(subnetOption(refusedOptions[0])),
		want:   "ns/a 169083008 routers=10.20.0.1",
		ready:  v1alpha1.ReasonRefused,
		never:  "subnet4-del",
	}, {
		name:   "Rename",
		what:   "The resource is deleted, and a new resource inherits the subnet.",
		before: steps(addSubnetByHand(nil), createSubnet("a", withExternalName)),
		act:    steps(deleteA, createSubnet("b")),
		want:   "ns/b 7 routers=10.20.0.1 by-hand.efi",
		ready:  xpv2.ReasonAvailable,
		never:  "subnet4-del",
	}, {
		name:   "RenameSlowly",
		what:   "The new resource waits for 10 s until the old resource is deleted.",
		before: steps(addSubnetByHand(nil), createSubnet("a", withExternalName)),
		act:    steps(createSubnet("b"), settle, deleteA),
		want:   "ns/b 7 routers=10.20.0.1 by-hand.efi",
		ready:  xpv2.ReasonAvailable,
		never:  "subnet4-del",
	}, {
		name:   "RenameAndDelete",
		what:   "The new resource is deleted 10 s after a rename.",
		before: createSubnet("a"),
		act:    steps(deleteA, createSubnet("b"), settle, deleteB),
	}, {
		name:   "Delete",
		what:   "The subnet is deleted.",
		before: createSubnet("a"),
		act:    deleteA,
	}, {
		name: "CreateAndDelete",
		what: "The resource is deleted 10 s after its creation. A 30 s fault keeps its status empty until then.",
		act:  steps(createSubnet("a"), settle, deleteA),
	}, {
		name:    "CatchUp",
		what:    "A server returns after missing an update.",
		servers: 2,
		before:  steps(createSubnet("a"), whileKea2IsDown(update(router("10.20.0.2")))),
		act:     kea2Returns,
		want:    "ns/a 169083008 routers=10.20.0.2",
		ready:   xpv2.ReasonAvailable,
		never:   "subnet4-del",
	}},
}

// subnets6 runs the scripts of KeaSubnet, whose steps adapt to the fixture's family.
var subnets6 = kind{
	name:          v1alpha1.KeaSubnet6Kind,
	family:        kea.DHCPv6,
	newList:       func() resource.ManagedList { return &v1alpha1.KeaSubnet6List{} },
	newController: controllerOf(keasubnet.V6),
	commandPrefix: "subnet6-",
	owned:         ownedSubnets,
	scripts:       subnets.scripts,
}

// ownedSubnets describes subnets by owner, ID, options, and boot file or interface-id.
func ownedSubnets(fx *fixture, server int) (out []string) {
	for _, s := range fx.subnets(server) {
		if owner, _ := ownership.MarkOf(s.UserContext); owner.Cluster == cluster {
			text := fmt.Sprintf("%s %d", owner.Resource, s.ID)
			for _, o := range s.OptionData {
				text += " " + o.Name + "=" + o.Data
			}
			out = append(out, strings.TrimSpace(text+" "+s.BootFileName+s.InterfaceID))
		}
	}
	return out
}

// createSubnet returns a step that creates a KeaSubnet or a KeaSubnet6, depending on the fixture.
func createSubnet(name string, changes ...func(resource.Managed)) func(*fixture) {
	return func(fx *fixture) {
		var mg resource.ModernManaged = &v1alpha1.KeaSubnet{Spec: v1alpha1.KeaSubnetSpec{
			ForProvider: v1alpha1.KeaSubnetParameters{
				Subnet: prefix,
				Pools:  []v1alpha1.SubnetPool{{First: "10.20.0.100", Last: "10.20.0.200"}},
			},
		}}
		if fx.kind.family == kea.DHCPv6 {
			mg = &v1alpha1.KeaSubnet6{Spec: v1alpha1.KeaSubnet6Spec{
				ForProvider: v1alpha1.KeaSubnet6Parameters{
					Subnet: fx.prefix().String(),
					Pools:  []v1alpha1.SubnetPool6{{Pool: "2001:db8:20::100 - 2001:db8:20::200"}},
				},
			}}
		}
		router("10.20.0.1")(mg)
		for _, change := range changes {
			change(mg)
		}
		fx.create(name, mg)
	}
}

// prefix returns the prefix of the scripts' subnet in the fixture's family.
func (fx *fixture) prefix() netip.Prefix {
	return netip.MustParsePrefix(inFamily(fx.kind.family, prefix))
}

func router(address string) func(resource.Managed) {
	return subnetOption(v1alpha1.OptionData{Name: "routers", Data: address})
}

// subnetOption makes a DHCPv4 option, or its translation, the only option of a subnet.
func subnetOption(o v1alpha1.OptionData) func(resource.Managed) {
	return func(mg resource.Managed) {
		switch mg := mg.(type) {
		case *v1alpha1.KeaSubnet:
			mg.Spec.ForProvider.OptionData = []v1alpha1.OptionData{o}
		case *v1alpha1.KeaSubnet6:
			mg.Spec.ForProvider.OptionData = []v1alpha1.OptionData6{{Name: toDHCPv6.Replace(o.Name), Data: toDHCPv6.Replace(o.Data)}}
		}
	}
}

// onlyPrefix removes everything but the prefix from the spec of a subnet.
func onlyPrefix(mg resource.Managed) {
	switch mg := mg.(type) {
	case *v1alpha1.KeaSubnet:
		mg.Spec.ForProvider = v1alpha1.KeaSubnetParameters{Subnet: mg.Spec.ForProvider.Subnet}
	case *v1alpha1.KeaSubnet6:
		mg.Spec.ForProvider = v1alpha1.KeaSubnet6Parameters{Subnet: mg.Spec.ForProvider.Subnet}
	}
}

// addSubnetByHand returns a step that adds the subnet to each server, with an ID and a boot file
// that no resource specifies. A DHCPv6 subnet has no boot file, and gets an interface-id instead.
func addSubnetByHand(userContext map[string]any) func(*fixture) {
	return func(fx *fixture) {
		config := kea.SubnetConfig{ID: 7, Prefix: fx.prefix(), BootFileName: "by-hand.efi", UserContext: userContext}
		if fx.kind.family == kea.DHCPv6 {
			config.InterfaceID = config.BootFileName
			config.BootFileName = ""
		}
		for i := range fx.keas {
			fx.onKea(i, func(c *kea.Client) error { return c.AddSubnet(fx.t.Context(), config) })
		}
	}
}
