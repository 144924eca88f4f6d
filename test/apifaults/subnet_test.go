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
	commands:      "subnet4-",
	owned:         ownedSubnets,
	scripts: []script{{
		name: "Create", what: "A subnet is created.",
		act:  createSubnet("a"),
		want: "ns/a 169083008 routers=10.20.0.1", ready: xpv2.ReasonAvailable,
	}, {
		name: "Adopt", what: "An unowned subnet is adopted with its ID and settings.",
		before: addSubnetByHand(nil), act: createSubnet("a"),
		want: "ns/a 7 routers=10.20.0.1 by-hand.efi", ready: xpv2.ReasonAvailable, never: "subnet4-del",
	}, {
		name: "AdoptAnnotated", what: "The adopt annotation takes over another cluster's subnet.",
		before: addSubnetByHand(ownership.WithMark(nil, ownership.Owner{Cluster: "c2", Resource: "ns/a"}, nil)),
		act:    createSubnet("a", withAdoptAnnotation),
		want:   "ns/a 7 routers=10.20.0.1 by-hand.efi", ready: xpv2.ReasonAvailable, never: "subnet4-del",
	}, {
		name: "Update", what: "An option changes.",
		before: createSubnet("a"), act: update(router("10.20.0.2")),
		want: "ns/a 169083008 routers=10.20.0.2", ready: xpv2.ReasonAvailable, never: "subnet4-del",
	}, {
		name: "Refusal", what: "Kea refuses a new option, and keeps the subnet.",
		before: createSubnet("a"),
		act:    update(func(mg *v1alpha1.KeaSubnet) { mg.Spec.ForProvider.OptionData = refusedOptions }),
		want:   "ns/a 169083008 routers=10.20.0.1", ready: v1alpha1.ReasonRefused, never: "subnet4-del",
	}, {
		name: "Rename", what: "The resource is deleted, and a new resource inherits the subnet.",
		before: steps(addSubnetByHand(nil), createSubnet("a")), act: steps(deleteA, createSubnet("b")),
		want: "ns/b 7 routers=10.20.0.1 by-hand.efi", ready: xpv2.ReasonAvailable, never: "subnet4-del",
	}, {
		name: "RenameSlowly", what: "The new resource waits for 10 s until the old resource is deleted.",
		before: steps(addSubnetByHand(nil), createSubnet("a")), act: steps(createSubnet("b"), settle, deleteA),
		want: "ns/b 7 routers=10.20.0.1 by-hand.efi", ready: xpv2.ReasonAvailable, never: "subnet4-del",
	}, {
		name: "RenameAndDelete", what: "The new resource is deleted 10 s after a rename.",
		before: createSubnet("a"), act: steps(deleteA, createSubnet("b"), settle, deleteB),
	}, {
		name: "Delete", what: "The subnet is deleted.",
		before: createSubnet("a"), act: deleteA,
	}, {
		name: "CreateAndDelete", what: "The resource is deleted 10 s after its creation. A 30 s fault keeps its status empty until then.",
		act: steps(createSubnet("a"), settle, deleteA),
	}, {
		name: "CatchUp", what: "A server returns after missing an update.", servers: 2,
		before: steps(createSubnet("a"), whileKea2IsDown(update(router("10.20.0.2")))), act: kea2Returns,
		want: "ns/a 169083008 routers=10.20.0.2", ready: xpv2.ReasonAvailable, never: "subnet4-del",
	}},
}

// ownedSubnets describes subnets by owner, ID, options and boot file.
func ownedSubnets(fx *fixture, server int) (out []string) {
	for _, s := range fx.subnets(server) {
		if owner, _ := ownership.MarkOf(s.UserContext); owner.Cluster == cluster {
			text := fmt.Sprintf("%s %d", owner.Resource, s.ID)
			for _, o := range s.OptionData {
				text += " " + o.Name + "=" + o.Data
			}
			out = append(out, strings.TrimSpace(text+" "+s.BootFileName))
		}
	}
	return out
}

// createSubnet returns a step that creates a KeaSubnet.
func createSubnet(name string, changes ...func(*v1alpha1.KeaSubnet)) func(*fixture) {
	return func(fx *fixture) {
		mg := &v1alpha1.KeaSubnet{}
		mg.Spec.ForProvider = v1alpha1.KeaSubnetParameters{Subnet: prefix, Pools: []v1alpha1.SubnetPool{{First: "10.20.0.100", Last: "10.20.0.200"}}}
		router("10.20.0.1")(mg)
		for _, change := range changes {
			change(mg)
		}
		fx.create(name, mg)
	}
}

func router(address string) func(*v1alpha1.KeaSubnet) {
	return func(mg *v1alpha1.KeaSubnet) {
		mg.Spec.ForProvider.OptionData = []v1alpha1.OptionData{{Name: "routers", Data: address}}
	}
}

// addSubnetByHand returns a step that adds the subnet to each server, with an ID and a boot file
// that no KeaSubnet specifies.
func addSubnetByHand(userContext map[string]any) func(*fixture) {
	return func(fx *fixture) {
		config := kea.SubnetConfig{ID: 7, Prefix: netip.MustParsePrefix(prefix), BootFileName: "by-hand.efi", UserContext: userContext}
		for i := range fx.keas {
			fx.onKea(i, func(c *kea.Client) error { return c.AddSubnet(fx.t.Context(), config) })
		}
	}
}
