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
			reason: "A NetworkConfiguration without a provider is served by default",
			args:   args{policy: byDefault, nc: Machine("vm", nil), networks: one},
			want:   placed(At("10.0.0.0/24")),
		},
		"ProviderUnsetStrict": {
			reason: "A strict policy refuses a NetworkConfiguration without a provider",
			args:   args{policy: strict, nc: Machine("vm", nil), networks: dhcp},
			want: expand.Assignment{
				Ours:  true,
				Wrong: "spec.provider is not set, but --strict-provider requires it: set spec.provider to kea",
			},
		},
		"ProviderUnsetStrictStatic": {
			reason: "A strict policy does not refuse a NetworkConfiguration in a static network, which another component serves",
			args: args{
				policy: strict,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Allocation("static", "")),
				},
			},
		},
		"ProviderUnsetStrictNoNetwork": {
			reason: "A strict policy waits for the NetworkNamespace, which determines the responsible provider",
			args:   args{policy: strict, nc: Machine("vm", nil)},
			want:   expand.Assignment{Ours: true, Waiting: "waiting for a NetworkNamespace in namespace ns"},
		},
		"AllocationUnsetStrict": {
			reason: "A strict policy refuses a NetworkNamespace without an allocation",
			args:   args{policy: strict, nc: Machine("vm", nil, Provider("kea")), networks: one},
			want: expand.Assignment{
				Ours: true,
				Wrong: "NetworkNamespace net has no spec.ipAllocation, and --strict-provider refuses to default to DHCP: " +
					"set its spec.ipAllocation.type to dhcp",
			},
		},
		"AllocationUnknownStrict": {
			reason: "A strict policy does not require spec.ipAllocation if the CRD is too old to have the field",
			args: args{
				policy:   expand.Policy{Strict: true, Config: ClusterConfig("default")},
				nc:       Machine("vm", nil, Provider("kea")),
				networks: one,
			},
			want: placed(At("10.0.0.0/24")),
		},
		"ProviderKea": {
			reason: "Case and surrounding whitespace in spec.provider are ignored",
			args:   args{policy: strict, nc: Machine("vm", nil, Provider(" KEA ")), networks: dhcp},
			want:   placed(At("10.0.0.0/24")),
		},
		"Pending": {
			reason: "A NetworkConfiguration waits until its network is ready",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Provisioning("Pending")),
				},
			},
			want: expand.Assignment{
				Ours:    true,
				Waiting: "waiting for NetworkNamespace net to be provisioned: its status.provisioningPhase is Pending",
			},
		},
		"ProvisioningError": {
			reason: "A provisioning error of the NetworkNamespace may be temporary, so the NetworkConfiguration waits",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "", 0, Provisioning("Error")),
				},
			},
			want: expand.Assignment{
				Ours:    true,
				Waiting: "waiting for NetworkNamespace net to be provisioned: its status.provisioningPhase is Error",
			},
		},
		"Provisioned": {
			reason: "A network that is ready is used",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Provisioning("Ready")),
				},
			},
			want: placed(At("10.0.0.0/24")),
		},
		"ProviderOther": {
			reason: "A NetworkConfiguration of another provider is not served",
			args:   args{policy: byDefault, nc: Machine("vm", nil, Provider("static-ip-operator")), networks: one},
		},
		"Static": {
			reason: "A network with static addresses is not served",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Allocation("static", "")),
				},
			},
		},
		"StaticForKea": {
			reason: "A network with static addresses is not served, even if the NetworkConfiguration names Kea",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil, Provider("kea")),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Allocation("static", "kea")),
				},
			},
		},
		"OtherDHCP": {
			reason: "A network of another DHCP server is not served, and is reported because the name may be a typing error",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Allocation("dhcp", "kae")),
				},
			},
			want: expand.Assignment{Unserved: "no reservation is created: NetworkNamespace net names the unknown DHCP server kae in spec.ipAllocation.provider. " +
				"If Kea serves this network, set that field or this NetworkConfiguration's spec.provider to kea"},
		},
		"OtherDHCPForKea": {
			reason: "The NetworkConfiguration's provider overrides the DHCP server that the NetworkNamespace names",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil, Provider("kea")),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Allocation("dhcp", "nam")),
				},
			},
			want: placed(At("10.0.0.0/24")),
		},
		"UntypedForKea": {
			reason: "An empty allocation type means DHCP",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil, Provider("kea")),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Allocation("", "nam")),
				},
			},
			want: placed(At("10.0.0.0/24")),
		},
		"Manual": {
			reason: "A manually provisioned network is not served by Kea unless its allocation type is DHCP",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, ProvisionedBy("manual")),
				},
			},
		},
		"ManualWithDHCP": {
			reason: "A manually provisioned network with allocation type DHCP is served by Kea",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, ProvisionedBy("manual"), Allocation("dhcp", "")),
				},
			},
			want: placed(At("10.0.0.0/24")),
		},
		"NAM": {
			reason: "A network that VitiStack provisions uses DHCP",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, ProvisionedBy("nam")),
				},
			},
			want: placed(At("10.0.0.0/24")),
		},
		"DHCP": {
			reason: "A network whose allocation selects Kea is served",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Allocation("DHCP", "Kea ")),
				},
			},
			want: placed(At("10.0.0.0/24")),
		},
		"NoNetwork": {
			reason: "A NetworkConfiguration waits if its namespace has no NetworkNamespace yet",
			args:   args{policy: byDefault, nc: Machine("vm", nil)},
			want:   expand.Assignment{Ours: true, Waiting: "waiting for a NetworkNamespace in namespace ns"},
		},
		"NamedMissing": {
			reason: "A named NetworkNamespace that does not exist is not replaced by another NetworkNamespace",
			args:   args{policy: byDefault, nc: Machine("vm", nil, InNetwork("other")), networks: one},
			want: expand.Assignment{
				Ours:    true,
				Waiting: "waiting for NetworkNamespace other, which does not exist: create it or correct spec.networkNamespaceName",
			},
		},
		"Named": {
			reason: "spec.networkNamespaceName selects one of several NetworkNamespaces",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil, InNetwork("net")),
				networks: []vitistack.NetworkNamespace{
					Network("older", "10.9.0.0/24", 0), Network("net", "10.0.0.0/24", 5),
				},
			},
			want: placed(At("10.0.0.0/24")),
		},
		"NamedAsTyped": {
			reason: "Case and surrounding whitespace in spec.networkNamespaceName are ignored",
			args:   args{policy: byDefault, nc: Machine("vm", nil, InNetwork(" Net\n")), networks: one},
			want:   placed(At("10.0.0.0/24")),
		},
		"Several": {
			reason: "Without spec.networkNamespaceName, the oldest NetworkNamespace is used and the choice is reported",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("a", "10.9.0.0/24", 5), Network("net", "10.0.0.0/24", 0),
				},
			},
			want: expand.Assignment{
				Ours:   true,
				Target: At("10.0.0.0/24"),
				Guess:  "namespace ns has several NetworkNamespaces: using the oldest, net. Set spec.networkNamespaceName to choose one",
			},
		},
		"VLAN": {
			reason: "An interface named vlan<ID> by kubevirt-operator selects the NetworkNamespace with that VLAN",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", []string{MAC1}, InterfaceNames("vlan2200")),
				networks: []vitistack.NetworkNamespace{
					Network("a", "10.9.0.0/24", 0, VLAN(2100)), Network("net", "10.0.0.0/24", 5, VLAN(2200)),
				},
			},
			want: placed(At("10.0.0.0/24")),
		},
		"SeveralVLANs": {
			reason: "If several NetworkNamespaces have the interface's VLAN, the oldest is used and the choice is reported",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", []string{MAC1}, InterfaceNames("vlan2200")),
				networks: []vitistack.NetworkNamespace{
					Network("a", "10.9.0.0/24", 0), Network("b", "10.8.0.0/24", 7, VLAN(2200)), Network("net", "10.0.0.0/24", 5, VLAN(2200)),
				},
			},
			want: expand.Assignment{
				Ours:   true,
				Target: At("10.0.0.0/24"),
				Guess:  "namespace ns has several NetworkNamespaces: using the oldest, net. Set spec.networkNamespaceName to choose one",
			},
		},
		"UnknownVLAN": {
			reason: "An interface name that matches no NetworkNamespace's VLAN is ignored",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", []string{MAC1}, InterfaceNames("vlan0")),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0),
				},
			},
			want: placed(At("10.0.0.0/24")),
		},
		"VLANNamed": {
			reason: "spec.networkNamespaceName takes precedence over the VLAN in the interface name",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", []string{MAC1}, InterfaceNames("vlan2200"), InNetwork("net")),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0), Network("b", "10.8.0.0/24", 0, VLAN(2200)),
				},
			},
			want: placed(At("10.0.0.0/24")),
		},
		"VLANAndAddress": {
			reason: "The network that contains the machine's address takes precedence over the VLAN in the interface name",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", []string{MAC1}, InterfaceNames("vlan2200"), WithStatus(Reported(Addressed("10.0.0.5"), Confirmed))),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.9/23", 0), Network("b", "10.8.0.0/24", 0, VLAN(2200)),
				},
			},
			want: expand.Assignment{
				Ours:   true,
				Target: &expand.Target{Network: "net", Prefix: "10.0.0.9/23", Subnet: "10.0.0.0/23", Config: ClusterConfig("default")},
				Guess:  "namespace ns has several NetworkNamespaces: using the one that contains the machine's address, net. Set spec.networkNamespaceName to choose one",
			},
		},
		"OldestAndAddress": {
			reason: "The network that contains the machine's address takes precedence over an older network",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", []string{MAC1}, WithStatus(Reported(Addressed("10.0.0.5")))),
				networks: []vitistack.NetworkNamespace{
					Network("a", "10.9.0.0/24", 0), Network("net", "10.0.0.0/24", 5),
				},
			},
			want: expand.Assignment{
				Ours:   true,
				Target: At("10.0.0.0/24"),
				Guess:  "namespace ns has several NetworkNamespaces: using the one that contains the machine's address, net. Set spec.networkNamespaceName to choose one",
			},
		},
		"NoPrefix": {
			reason: "A NetworkConfiguration waits until its NetworkNamespace has a prefix",
			args:   args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{Network("net", " ", 0)}},
			want:   expand.Assignment{Ours: true, Waiting: "waiting for NetworkNamespace net to get its status.ipv4Prefix"},
		},
		"HostBits": {
			reason: "The subnet is the prefix without host bits",
			args: args{
				policy:   byDefault,
				nc:       Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.9/24", 0)},
			},
			want: placed(&expand.Target{Network: "net", Prefix: "10.0.0.9/24", Subnet: "10.0.0.0/24", Config: ClusterConfig("default")}),
		},
		"PrefixNotIPv4": {
			reason: "A status.ipv4Prefix that is not an IPv4 prefix is reported as an error",
			args:   args{policy: byDefault, nc: Machine("vm", nil), networks: []vitistack.NetworkNamespace{Network("net", "fd00::/64", 0)}},
			want: expand.Assignment{
				Ours: true,
				Wrong: `status.ipv4Prefix of NetworkNamespace net is "fd00::/64": ` +
					"it must be an IPv4 prefix, for example 10.123.0.0/24",
			},
		},
		"Annotation": {
			reason: "A NetworkNamespace can name the provider configuration",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Annotated("ProviderConfig/kea")),
				},
			},
			want: placed(&expand.Target{
				Network: "net",
				Prefix:  "10.0.0.0/24",
				Subnet:  "10.0.0.0/24",
				Config:  connection.Ref{Kind: "ProviderConfig", Namespace: "ns", Name: "kea"},
			}),
		},
		"AnnotationMalformed": {
			reason: "A malformed annotation is reported with the expected format",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Annotated("Secret/kea")),
				},
			},
			want: expand.Assignment{
				Ours: true,
				Wrong: `annotation kea.crossplane.io/provider-config of NetworkNamespace net is "Secret/kea": ` +
					"use the format <Kind>/<name>, for example ClusterProviderConfig/default or ProviderConfig/default",
			},
		},
		"AnnotationEmpty": {
			reason: "An empty annotation is malformed, and does not mean the default",
			args: args{
				policy: byDefault,
				nc:     Machine("vm", nil),
				networks: []vitistack.NetworkNamespace{
					Network("net", "10.0.0.0/24", 0, Annotated("")),
				},
			},
			want: expand.Assignment{
				Ours: true,
				Wrong: `annotation kea.crossplane.io/provider-config of NetworkNamespace net is "": ` +
					"use the format <Kind>/<name>, for example ClusterProviderConfig/default or ProviderConfig/default",
			},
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
