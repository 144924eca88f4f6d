// SPDX-License-Identifier: Apache-2.0

package expand_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestAssignmentOf(t *testing.T) {
	type args struct {
		policy   expand.Policy
		nc       *vitistack.NetworkConfiguration
		networks []vitistack.NetworkNamespace
	}
	byDefault := expand.Policy{Config: ClusterConfig("default")}
	strict := expand.Policy{Strict: true, StrictNetworks: true, Config: ClusterConfig("default")}
	one := []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}
	dhcp := []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0, Allocation("dhcp", ""))}
	placed := func(p *expand.Target) expand.Assignment { return expand.Assignment{Ours: true, Target: p} }

	cases := map[string]struct {
		reason string
		args   args
		want   expand.Assignment
	}{
		"ProviderUnset": {
			reason: "A NetworkConfiguration without a provider is ours by default",
			args:   args{policy: byDefault, nc: Machine("vm", nil), networks: one},
			want:   placed(At("10.0.0.0/24")),
		},
		"ProviderUnsetStrict": {
			reason: "A strict policy refuses a NetworkConfiguration without a provider",
			args:   args{policy: strict, nc: Machine("vm", nil), networks: dhcp},
			want:   expand.Assignment{Ours: true, Wrong: "spec.provider is not set, but --strict-provider requires it: set spec.provider to kea"},
		},
		"ProviderUnsetStrictStatic": {
			reason: "What is another component's is not refused",
			args: args{policy: strict, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Allocation("static", "")),
			}},
		},
		"ProviderUnsetStrictNoNetwork": {
			reason: "Whose it is depends on the network",
			args:   args{policy: strict, nc: Machine("vm", nil)},
			want:   expand.Assignment{Ours: true, Waiting: "waiting for a NetworkNamespace in namespace ns"},
		},
		"AllocationUnsetStrict": {
			reason: "A strict policy refuses a NetworkNamespace without an allocation",
			args:   args{policy: strict, nc: Machine("vm", nil, Provider("kea")), networks: one},
			want: expand.Assignment{Ours: true, Wrong: "NetworkNamespace net has no spec.ipAllocation, and --strict-provider refuses to default to DHCP: " +
				"set its spec.ipAllocation.type to dhcp"},
		},
		"AllocationUnknownStrict": {
			reason: "An old CRD has no allocation",
			args:   args{policy: expand.Policy{Strict: true, Config: ClusterConfig("default")}, nc: Machine("vm", nil, Provider("kea")), networks: one},
			want:   placed(At("10.0.0.0/24")),
		},
		"ProviderKea": {
			reason: "The provider's case and the space around it do not matter",
			args:   args{policy: strict, nc: Machine("vm", nil, Provider(" KEA ")), networks: dhcp},
			want:   placed(At("10.0.0.0/24")),
		},
		"Pending": {
			reason: "Nothing starts in a network that is not ready",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Provisioning("Pending")),
			}},
			want: expand.Assignment{Ours: true, Waiting: "waiting for NetworkNamespace net to be provisioned: its status.provisioningPhase is Pending"},
		},
		"ProvisioningError": {
			reason: "An error of the network may pass: it is none of the machine's",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "", 0, Provisioning("Error")),
			}},
			want: expand.Assignment{Ours: true, Waiting: "waiting for NetworkNamespace net to be provisioned: its status.provisioningPhase is Error"},
		},
		"Provisioned": {
			reason: "A network that is ready is used",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Provisioning("Ready")),
			}},
			want: placed(At("10.0.0.0/24")),
		},
		"ProviderOther": {
			reason: "A NetworkConfiguration of another provider is not ours",
			args:   args{policy: byDefault, nc: Machine("vm", nil, Provider("static-ip-operator")), networks: one},
		},
		"Static": {
			reason: "A network with static addresses is not ours",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Allocation("static", "")),
			}},
		},
		"StaticForKea": {
			reason: "A network with static addresses is not ours, even if the NetworkConfiguration says so",
			args: args{policy: byDefault, nc: Machine("vm", nil, Provider("kea")), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Allocation("static", "kea")),
			}},
		},
		"OtherDHCP": {
			reason: "A network that another DHCP server serves is not ours, but that may be a typing error",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Allocation("dhcp", "kae")),
			}},
			want: expand.Assignment{Unserved: "no reservation is created: NetworkNamespace net names the unknown DHCP server kae in spec.ipAllocation.provider. " +
				"If Kea serves this network, set that field or this NetworkConfiguration's spec.provider to kea"},
		},
		"OtherDHCPForKea": {
			reason: "The NetworkConfiguration decides which DHCP server it is",
			args: args{policy: byDefault, nc: Machine("vm", nil, Provider("kea")), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Allocation("dhcp", "nam")),
			}},
			want: placed(At("10.0.0.0/24")),
		},
		"UntypedForKea": {
			reason: "A network without a type has DHCP",
			args: args{policy: byDefault, nc: Machine("vm", nil, Provider("kea")), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Allocation("", "nam")),
			}},
			want: placed(At("10.0.0.0/24")),
		},
		"Manual": {
			reason: "Who writes a prefix by hand hands out the addresses, unless he says DHCP",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, ProvisionedBy("manual")),
			}},
		},
		"ManualWithDHCP": {
			reason: "He says DHCP",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, ProvisionedBy("manual"), Allocation("dhcp", "")),
			}},
			want: placed(At("10.0.0.0/24")),
		},
		"NAM": {
			reason: "VitiStack's own provisioning leaves the addresses to DHCP",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, ProvisionedBy("nam")),
			}},
			want: placed(At("10.0.0.0/24")),
		},
		"DHCP": {
			reason: "A network that Kea serves is ours",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Allocation("DHCP", "Kea ")),
			}},
			want: placed(At("10.0.0.0/24")),
		},
		"NoNetwork": {
			reason: "The NetworkNamespace may come later",
			args:   args{policy: byDefault, nc: Machine("vm", nil)},
			want:   expand.Assignment{Ours: true, Waiting: "waiting for a NetworkNamespace in namespace ns"},
		},
		"NamedMissing": {
			reason: "A name is not replaced by whatever else is there",
			args:   args{policy: byDefault, nc: Machine("vm", nil, InNetwork("other")), networks: one},
			want:   expand.Assignment{Ours: true, Waiting: "waiting for NetworkNamespace other, which does not exist: create it or correct spec.networkNamespaceName"},
		},
		"Named": {
			reason: "The name decides among several",
			args: args{policy: byDefault, nc: Machine("vm", nil, InNetwork("net")), networks: []vitistack.NetworkNamespace{
				Network("older", "10.9.0.0/24", 0), Network("net", "10.0.0.0/24", 5),
			}},
			want: placed(At("10.0.0.0/24")),
		},
		"NamedAsTyped": {
			reason: "Nothing else can be meant",
			args:   args{policy: byDefault, nc: Machine("vm", nil, InNetwork(" Net\n")), networks: one},
			want:   placed(At("10.0.0.0/24")),
		},
		"Several": {
			reason: "Without a name the oldest is taken, and that is reported",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("a", "10.9.0.0/24", 5), Network("net", "10.0.0.0/24", 0),
			}},
			want: expand.Assignment{
				Ours: true, Target: At("10.0.0.0/24"),
				Guess: "namespace ns has several NetworkNamespaces: using the oldest, net. Set spec.networkNamespaceName to choose one",
			},
		},
		"VLAN": {
			reason: "kubevirt-operator calls the interface after the network that the machine is attached to",
			args: args{policy: byDefault, nc: Machine("vm", []string{MAC1}, InterfaceNames("vlan2200")), networks: []vitistack.NetworkNamespace{
				Network("a", "10.9.0.0/24", 0, VLAN(2100)), Network("net", "10.0.0.0/24", 5, VLAN(2200)),
			}},
			want: placed(At("10.0.0.0/24")),
		},
		"SeveralVLANs": {
			reason: "Of several that are meant the oldest is taken, and that is reported",
			args: args{policy: byDefault, nc: Machine("vm", []string{MAC1}, InterfaceNames("vlan2200")), networks: []vitistack.NetworkNamespace{
				Network("a", "10.9.0.0/24", 0), Network("b", "10.8.0.0/24", 7, VLAN(2200)), Network("net", "10.0.0.0/24", 5, VLAN(2200)),
			}},
			want: expand.Assignment{
				Ours: true, Target: At("10.0.0.0/24"),
				Guess: "namespace ns has several NetworkNamespaces: using the oldest, net. Set spec.networkNamespaceName to choose one",
			},
		},
		"UnknownVLAN": {
			reason: "An interface may be called so for another reason",
			args: args{policy: byDefault, nc: Machine("vm", []string{MAC1}, InterfaceNames("vlan0")), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0),
			}},
			want: placed(At("10.0.0.0/24")),
		},
		"VLANNamed": {
			reason: "A network that is named is meant",
			args: args{policy: byDefault, nc: Machine("vm", []string{MAC1}, InterfaceNames("vlan2200"), InNetwork("net")), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0), Network("b", "10.8.0.0/24", 0, VLAN(2200)),
			}},
			want: placed(At("10.0.0.0/24")),
		},
		"VLANAndAddress": {
			reason: "A machine that has its address in another network stays there",
			args: args{policy: byDefault, nc: Machine("vm", []string{MAC1}, InterfaceNames("vlan2200"), WithStatus(Reported(Addressed("10.0.0.5"), Confirmed))), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.9/23", 0), Network("b", "10.8.0.0/24", 0, VLAN(2200)),
			}},
			want: expand.Assignment{
				Ours: true, Target: &expand.Target{Network: "net", Prefix: "10.0.0.9/23", Subnet: "10.0.0.0/23", Config: ClusterConfig("default")},
				Guess: "namespace ns has several NetworkNamespaces: using the one that contains the machine's address, net. Set spec.networkNamespaceName to choose one",
			},
		},
		"OldestAndAddress": {
			reason: "Nor does it leave when its network is made again, and is the youngest then",
			args: args{policy: byDefault, nc: Machine("vm", []string{MAC1}, WithStatus(Reported(Addressed("10.0.0.5")))), networks: []vitistack.NetworkNamespace{
				Network("a", "10.9.0.0/24", 0), Network("net", "10.0.0.0/24", 5),
			}},
			want: expand.Assignment{
				Ours: true, Target: At("10.0.0.0/24"),
				Guess: "namespace ns has several NetworkNamespaces: using the one that contains the machine's address, net. Set spec.networkNamespaceName to choose one",
			},
		},
		"NoPrefix": {
			reason: "The prefix may come later",
			args:   args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{Network("net", " ", 0)}},
			want:   expand.Assignment{Ours: true, Waiting: "waiting for NetworkNamespace net to get its status.ipv4Prefix"},
		},
		"HostBits": {
			reason: "The subnet is the prefix without host bits",
			args:   args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.9/24", 0)}},
			want:   placed(&expand.Target{Network: "net", Prefix: "10.0.0.9/24", Subnet: "10.0.0.0/24", Config: ClusterConfig("default")}),
		},
		"PrefixNotIPv4": {
			reason: "A prefix that is none does not pass by itself",
			args:   args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{Network("net", "fd00::/64", 0)}},
			want: expand.Assignment{Ours: true, Wrong: `status.ipv4Prefix of NetworkNamespace net is "fd00::/64": ` +
				"it must be an IPv4 prefix, for example 10.123.0.0/24"},
		},
		"Annotation": {
			reason: "A NetworkNamespace can name the provider configuration",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Annotated("ProviderConfig/kea")),
			}},
			want: placed(&expand.Target{
				Network: "net", Prefix: "10.0.0.0/24", Subnet: "10.0.0.0/24",
				Config: connection.Ref{Kind: "ProviderConfig", Namespace: "ns", Name: "kea"},
			}),
		},
		"AnnotationMalformed": {
			reason: "A malformed annotation is reported, with what to write instead",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Annotated("Secret/kea")),
			}},
			want: expand.Assignment{Ours: true, Wrong: `annotation kea.crossplane.io/provider-config of NetworkNamespace net is "Secret/kea": ` +
				"use the format <Kind>/<name>, for example ClusterProviderConfig/default or ProviderConfig/default"},
		},
		"AnnotationEmpty": {
			reason: "An empty annotation is malformed, and does not mean the default",
			args: args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{
				Network("net", "10.0.0.0/24", 0, Annotated("")),
			}},
			want: expand.Assignment{Ours: true, Wrong: `annotation kea.crossplane.io/provider-config of NetworkNamespace net is "": ` +
				"use the format <Kind>/<name>, for example ClusterProviderConfig/default or ProviderConfig/default"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := tc.args.policy.AssignmentOf(kea.DHCPv4, tc.args.nc, expand.AttachmentsOf(tc.args.nc, tc.args.networks)[0])
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(expand.Assignment{}, expand.Target{})); diff != "" {
				t.Errorf("\n%s\nassignmentOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
