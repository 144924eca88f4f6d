// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/testenv"
)

const cluster = "c1"

func configOf(uid string, keas ...*keatest.Server) servers.Config {
	c := servers.Config{Storage: servers.StorageAuto, Interval: time.Minute, Cluster: uid, DHCP4Only: true}
	c.LeaseCommand = connection.DefaultRef.LeaseCommand()
	for i, k := range keas {
		c.Servers = append(c.Servers, servers.ServerConfig{Name: fmt.Sprint("kea", i+1), Kea: k.ClientConfig()})
	}
	return c
}

// planOf plans manifests. in is nil for a plan without a cluster.
// The servers may belong to either family.
func planOf(t testing.TB, text string, in *plan.Cluster, keas ...*keatest.Server) *plan.Report {
	t.Helper()
	report, err := tryPlan(t, text, plan.Options{Cluster: in}, keas...)
	if err != nil {
		t.Fatalf("%#v", err)
	}
	return report
}

func tryPlan(t testing.TB, text string, o plan.Options, keas ...*keatest.Server) (*plan.Report, error) {
	t.Helper()
	manifests, err := manifest.Read([]string{manifest.Stdin}, manifest.Options{
		Kinds:     controller.Kinds,
		Stdin:     strings.NewReader(text),
		Namespace: "dhcp",
	})
	if err != nil {
		t.Fatalf("%#v", err)
	}
	uid := cluster
	if o.Cluster == nil {
		uid = ""
	}
	o.Kinds = controller.Kinds
	o.Config = connection.DefaultRef
	o.ManagementPolicies = true
	for family, set := range map[kea.Family]**servers.Set{kea.DHCPv4: &o.Servers, kea.DHCPv6: &o.Servers6} {
		own := slices.DeleteFunc(slices.Clone(keas), func(k *keatest.Server) bool { return k.ClientConfig().Family != family })
		if len(own) == 0 {
			continue
		}
		if *set, err = servers.ReadOnce(t.Context(), configOf(uid, own...), nil); err != nil {
			t.Fatal(err)
		}
		defer (*set).Close()
	}
	return plan.Files(t.Context(), o, manifests)
}

// resource returns a manifest of one line, followed by a separator. meta begins with the name, and
// spec contains further fields of the spec.
func resource(kind, meta, forProvider string, spec ...string) string {
	return fmt.Sprintf("{apiVersion: kea.crossplane.io/v1alpha1, kind: %s, metadata: {name: %s}, spec: {forProvider: {%s}, %s}}\n---\n",
		kind, meta, forProvider, strings.Join(spec, ", "))
}

// host returns a KeaReservation of device n in 10.0.0.0/24.
func host(meta string, n int, fields string, spec ...string) string {
	return resource("KeaReservation", meta, fmt.Sprintf("subnet: 10.0.0.0/24, hwAddress: '%s', %s", device(n), fields), spec...)
}

// named returns the metadata of a resource with an external name.
func named(meta, externalName string) string {
	return fmt.Sprintf("%s, annotations: {crossplane.io/external-name: '%s'}", meta, externalName)
}

// allocate returns the field that allocates from a range in 10.0.0.0/24.
func allocate(first, last int) string {
	return fmt.Sprintf("allocate: {first: 10.0.0.%d, last: 10.0.0.%d}", first, last)
}

func device(n int) string { return fmt.Sprintf("02:00:00:00:%02x:%02x", n>>8, n&0xff) }

// existing returns the reservation of device n, with the address 10.0.0.n. owner has the form
// "cluster:namespace/name", or is empty.
func existing(n int, hostname, owner string) kea.Reservation {
	r := kea.Reservation{
		SubnetID:   1,
		Identifier: kea.HWAddress(device(n)),
		IPAddress:  netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)}),
		Hostname:   hostname,
	}
	if uid, name, marked := strings.Cut(owner, ":"); marked {
		r.UserContext = ownership.WithMark(nil, ownership.Owner{Cluster: uid, Resource: name}, nil)
	}
	return r
}

func newKea(t testing.TB, prefix string, hosts ...kea.Reservation) *keatest.Server {
	k := keatest.NewOffline(t, keatest.Options{Subnets: []keatest.SubnetConfig{subnetWithFreePool(prefix, "10.0.0.250")}})
	for _, h := range hosts {
		k.PutReservation(kea.TargetMemory, h)
	}
	return k
}

func textOf(t *testing.T, report *plan.Report) string {
	t.Helper()
	var text bytes.Buffer
	if err := report.Print(&text, plan.PrintOptions{ShowAdoptions: true}); err != nil {
		t.Fatal(err)
	}
	for _, note := range report.Notes {
		text.WriteString("note: " + note + "\n")
	}
	return text.String()
}

// TestOutput plans without a cluster. The expected output is in testdata; -update rewrites it.
func TestOutput(t *testing.T) {
	const observe = "managementPolicies: [Observe]"
	ownSubnet := func(t *testing.T, keas []*keatest.Server) {
		c, err := kea.NewClient(keas[0].ClientConfig())
		if err == nil {
			err = c.AddSubnet(t.Context(), kea.SubnetConfig{
				ID:          7,
				Prefix:      netip.MustParsePrefix("10.0.4.0/24"),
				UserContext: existing(0, "", "c1:dhcp/net").UserContext,
				RenewTimer:  new(uint32(600)),
				Pools: []kea.PoolConfig{{
					Range:      kea.Pool{First: netip.MustParseAddr("10.0.4.10"), Last: netip.MustParseAddr("10.0.4.99")},
					OptionData: []kea.OptionData{{Name: "tftp-server-name", Data: "a.example"}, {Name: "boot-file-name", Data: "kept"}},
				}},
				OptionData: []kea.OptionData{{Name: "routers", Data: "10.0.4.1"}},
			})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	down := func(i int) func(*testing.T, []*keatest.Server) {
		return func(_ *testing.T, keas []*keatest.Server) { keas[i].Fail(keatest.Fault{Kind: keatest.Refuse}) }
	}
	inNewSubnet := func(name string, n int) string {
		return resource("KeaReservation", name, fmt.Sprintf("subnet: 10.0.1.0/24, hwAddress: '%s', allocate: {}", device(n)))
	}
	identified := func(name, kind, value, fields string) string {
		return resource("KeaReservation", name, fmt.Sprintf("subnet: 10.0.0.0/24, identifier: {type: %s, value: %q}, %s", kind, value, fields))
	}
	inOwnSubnet := existing(90, "", "c1:dhcp/vm")
	inOwnSubnet.SubnetID = 7
	inOwnSubnet.IPAddress = netip.MustParseAddr("10.0.4.90")
	inSubnet := func(name, prefix string) string {
		return resource("KeaReservation", name, fmt.Sprintf("subnet: %s, hwAddress: '%s'", prefix, device(90)))
	}
	byClientID := existing(1, "", "c1:dhcp/former-name")
	byClientID.Identifier = kea.Identifier{Type: kea.TypeClientID, Value: "01AA"}
	cases := map[string]struct {
		// servers contains the reservations of each server.
		servers   [][]kea.Reservation
		prepare   func(*testing.T, []*keatest.Server)
		manifests string
		prune     bool
		// status is the exit status.
		status int
	}{
		"actions": {
			servers: [][]kea.Reservation{{
				existing(2, "old\x1b[2J", ""),
				existing(3, "", "c1:dhcp/moves"),
				existing(4, "", "c1:dhcp/same"),
				existing(5, "printer", ""),
			}},
			prepare: func(_ *testing.T, keas []*keatest.Server) {
				keas[0].AddLease(kea.Lease{
					SubnetID:      1,
					HWAddress:     kea.HWAddress(device(8)),
					IPAddress:     netip.MustParseAddr("10.0.0.108"),
					CLTT:          time.Now(),
					ValidLifetime: time.Hour,
				})
			},
			manifests: host("new", 1, "ipAddress: 10.0.0.1, hostname: vm1") + host(named("adopts", device(2)), 2, "hostname: vm2") + host("moves", 3, "ipAddress: 10.0.0.108") +
				host("same", 4, "") + host("taken", 6, "ipAddress: 10.0.0.5") + host("no-lease", 7, "") + "{apiVersion: v1, kind: Secret}",
			status: 1,
		},
		"already-exists": {
			servers:   [][]kea.Reservation{{existing(1, "by-hand", "")}},
			manifests: resource("KeaSubnet", "net", "subnet: 10.0.0.0/24, pools: []") + host("vm", 1, "hostname: vm1"),
			status:    1,
		},
		"new-subnet": {
			servers: [][]kea.Reservation{nil},
			manifests: resource("KeaReservation", "vm", "subnet: 10.0.1.0/24, hwAddress: '02:00:00:00:00:01', ipAddress: 10.0.1.5") +
				resource("KeaSubnet", "net", "subnet: 10.0.1.0/24, validLifetime: 1h, pools: [{pool: 10.0.1.128/26, clientClasses: [KNOWN]}], optionData: [{name: routers, data: 10.0.1.1}]"),
			status: 1,
		},
		"widened-subnet": {
			servers:   [][]kea.Reservation{nil},
			prepare:   ownSubnet,
			manifests: resource("KeaSubnet", "net", "subnet: 10.0.4.0/23, renewTimer: 15m, pools: [{first: 10.0.4.10, last: 10.0.5.99, optionData: [{name: tftp-server-name, data: b.example}]}], optionData: [{name: routers, data: 10.0.4.2}]"),
			status:    1,
		},
		"conflicts": {
			servers: [][]kea.Reservation{nil},
			manifests: host("a", 1, "ipAddress: 10.0.0.1") + host("same-address", 2, "ipAddress: 10.0.0.1") + host("same-device", 1, "ipAddress: 10.0.0.3") +
				resource("KeaSubnet", "net", "subnet: 10.0.2.0/23, subnetId: 2") + resource("KeaSubnet", "overlaps", "subnet: 10.0.3.0/24") +
				resource("KeaSubnet", "same-prefix", "subnet: 10.0.2.0/23") + resource("KeaSubnet", "same-id", "subnet: 10.0.8.0/24, subnetId: 2"),
			status: 1,
		},
		"unknown-option": {
			servers:   [][]kea.Reservation{nil},
			manifests: host("a", 1, "ipAddress: 10.0.0.1, optionData: [{name: routerz, data: 10.0.0.9}, {name: time-servers, data: 10.0.0.9}]"),
			status:    1,
		},
		"freed-address": {
			servers:   [][]kea.Reservation{{existing(2, "", "c1:dhcp/b")}},
			manifests: host("a", 1, "ipAddress: 10.0.0.2") + host("b", 2, "ipAddress: 10.0.0.3"),
			status:    1,
		},
		// The range has one free address for three resources: Kea has the first address, a later
		// resource names the second, and a paused resource names the third.
		"allocation": {
			servers: [][]kea.Reservation{{existing(10, "", "")}},
			prepare: func(_ *testing.T, keas []*keatest.Server) { keas[0].SetSubnets(keatest.Subnet(1, "10.0.0.0/24")) },
			manifests: host("first", 1, allocate(10, 13)) + host("second", 2, allocate(10, 13)) + host("no-pool", 3, "allocate: {}") +
				host("later", 4, "ipAddress: 10.0.0.11") + host("paused", 5, "ipAddress: 10.0.0.12", "managementPolicies: []") + host(named("existing", device(10)), 10, allocate(10, 13)),
			status: 1,
		},
		// The pool of the planned subnet has two addresses.
		"allocation-in-new-subnet": {
			servers: [][]kea.Reservation{nil},
			manifests: inNewSubnet("a", 1) + inNewSubnet("b", 2) + inNewSubnet("c", 3) +
				resource("KeaSubnet", "net", "subnet: 10.0.1.0/24, pools: [{first: 10.0.1.2, last: 10.0.1.3}], optionData: [{name: routers, data: 10.0.1.1}]"),
			status: 1,
		},
		"identifiers": {
			servers: [][]kea.Reservation{{byClientID}},
			manifests: identified("renamed", "client-id", "0x01aa", "") + identified("port", "circuit-id", "'eth0'", allocate(20, 29)) +
				identified("no-lease", "duid", "00:03:00:01:02", "") + identified("flex", "flex-id", "010203", "ipAddress: 10.0.0.2"),
			status: 1,
		},
		"owners": {
			servers: [][]kea.Reservation{{
				existing(1, "", "c1:dhcp/own"), existing(2, "", "c1:dhcp/former-name"),
				existing(3, "", "c2:x/a"), existing(4, "", "c2:x/b"), existing(5, "", "c2:x/c"),
			}},
			manifests: host("own", 1, "") + host("renamed", 2, "") + host("foreign", 3, "") + host("takes-over, annotations: {kea.crossplane.io/adopt: 'true'}", 4, ""),
			status:    1,
		},
		"observe-only": {
			servers: [][]kea.Reservation{{
				existing(1, "vm1", ""),
				existing(2, "vm2", "c2:x/y"),
				{SubnetID: 1, Identifier: kea.HWAddress(device(3)), Hostname: "vm3"},
			}},
			manifests: resource("KeaSubnet", "net", "subnet: 10.0.0.0/24", observe) + host("a", 1, "hostname: other", observe) + host("b", 2, "", observe) + host("c", 3, "", observe),
		},
		"policies": {
			servers: [][]kea.Reservation{nil},
			manifests: host("missing", 1, "", observe) + host("no-create", 2, "ipAddress: 10.0.0.2", "managementPolicies: [Observe, Update]") +
				host("unsupported", 3, "", "managementPolicies: [Create]") + host("paused", 4, "", "managementPolicies: []") +
				host("elsewhere", 5, "", "providerConfigRef: {kind: ProviderConfig, name: lab}") + host("wrong-name, annotations: {crossplane.io/external-name: x}", 6, ""),
			status: 1,
		},
		"all-elsewhere": {
			servers:   [][]kea.Reservation{nil},
			status:    2,
			manifests: host("a", 1, "", "providerConfigRef: {kind: ClusterProviderConfig, name: lab}") + host("b", 2, "", "providerConfigRef: {kind: ProviderConfig, name: lab}"),
		},
		"one-other-configuration": {
			servers:   [][]kea.Reservation{nil},
			manifests: host("a", 1, "ipAddress: 10.0.0.1", "providerConfigRef: {kind: ClusterProviderConfig, name: lab}"),
			status:    1,
		},
		"prune": {
			servers: [][]kea.Reservation{{
				existing(1, "", "c1:dhcp/stays"), existing(2, "", "c1:dhcp/old-name"), existing(3, "", "c1:dhcp/removed"), existing(4, "", "c2:dhcp/foreign"),
			}},
			prepare:   ownSubnet,
			prune:     true,
			status:    1,
			manifests: host("stays", 1, "") + host("new-name", 2, "") + host("reuses-address", 5, "ipAddress: 10.0.0.3"),
		},
		"prune-subnet-in-use": {
			servers:   [][]kea.Reservation{{inOwnSubnet}},
			prepare:   ownSubnet,
			prune:     true,
			status:    1,
			manifests: inSubnet("vm", "10.0.4.0/24"),
		},
		"refused-edits": {
			servers:   [][]kea.Reservation{{existing(1, "", "c1:dhcp/new-mac"), inOwnSubnet}},
			prepare:   ownSubnet,
			status:    2,
			manifests: host("new-mac", 2, "ipAddress: 10.0.0.1") + inSubnet("vm", "10.0.0.0/24") + resource("KeaSubnet", "net", "subnet: 10.0.9.0/24"),
		},
		"widened-with-reservation": {
			servers:   [][]kea.Reservation{{inOwnSubnet}},
			prepare:   ownSubnet,
			status:    1,
			manifests: inSubnet("vm", "10.0.4.0/23") + resource("KeaSubnet", "net", "subnet: 10.0.4.0/23"),
		},
		"narrowed-subnet": {
			servers:   [][]kea.Reservation{{inOwnSubnet}},
			prepare:   ownSubnet,
			status:    1,
			manifests: resource("KeaSubnet", "net", "subnet: 10.0.4.0/25, pools: [{first: 10.0.4.10, last: 10.0.4.99}]"),
		},
		"narrowed-past-reservation": {
			servers:   [][]kea.Reservation{{inOwnSubnet}},
			prepare:   ownSubnet,
			status:    1,
			manifests: resource("KeaSubnet", "net", "subnet: 10.0.4.128/25, pools: []"),
		},
		"pool-with-router": {
			servers:   [][]kea.Reservation{nil},
			prepare:   ownSubnet,
			status:    1,
			manifests: resource("KeaSubnet", "net", "subnet: 10.0.4.0/24, pools: [{pool: 10.0.4.0/24}]"),
		},
		"narrowed-past-router": {
			servers:   [][]kea.Reservation{nil},
			prepare:   ownSubnet,
			status:    1,
			manifests: resource("KeaSubnet", "net", "subnet: 10.0.4.128/25, pools: []"),
		},
		"narrowed-with-router": {
			servers:   [][]kea.Reservation{nil},
			prepare:   ownSubnet,
			status:    1,
			manifests: resource("KeaSubnet", "net", "subnet: 10.0.4.128/25, pools: [], optionData: [{name: routers, data: 10.0.4.129}]"),
		},
		"widened-without-reservation": {
			servers:   [][]kea.Reservation{{inOwnSubnet}},
			prepare:   ownSubnet,
			status:    1,
			manifests: inSubnet("vm", "10.0.4.0/24") + resource("KeaSubnet", "net", "subnet: 10.0.4.0/23"),
		},
		// Of the four leases, one stays in the pool and one is reserved.
		"smaller-pool": {
			servers: [][]kea.Reservation{{inOwnSubnet}},
			status:  1,
			prepare: func(t *testing.T, keas []*keatest.Server) {
				ownSubnet(t, keas)
				for _, n := range []int{10, 90, 91, 92} {
					keas[0].AddLease(kea.Lease{
						SubnetID:      7,
						HWAddress:     kea.HWAddress(device(n)),
						IPAddress:     netip.AddrFrom4([4]byte{10, 0, 4, byte(n)}),
						CLTT:          time.Now(),
						ValidLifetime: time.Hour,
					})
				}
			},
			manifests: resource("KeaSubnet", "net", "subnet: 10.0.4.0/24, pools: [{first: 10.0.4.10, last: 10.0.4.50}]"),
		},
		"servers-differ": {
			servers: [][]kea.Reservation{
				{existing(1, "", "c1:dhcp/a"), existing(2, "old", "c1:dhcp/b")},
				{existing(2, "older", "c1:dhcp/b")},
			},
			manifests: host("a", 1, "") + host("b", 2, "hostname: new"),
			status:    1,
		},
		"one-server-down": {
			servers:   [][]kea.Reservation{{existing(1, "", "c1:dhcp/a")}, nil},
			prepare:   down(1),
			manifests: host("a", 1, ""),
			status:    2,
		},
		"only-server-down": {
			servers:   [][]kea.Reservation{nil},
			prepare:   down(0),
			manifests: host("a", 1, "") + resource("KeaSubnet", "net", "subnet: 10.0.0.0/24"),
			status:    2,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var keas []*keatest.Server
				for _, hosts := range tc.servers {
					keas = append(keas, newKea(t, "10.0.0.0/24", hosts...))
				}
				if tc.prepare != nil {
					tc.prepare(t, keas)
				}
				report, err := tryPlan(t, tc.manifests, plan.Options{Prune: tc.prune}, keas...)
				if invalid, ok := errors.AsType[*manifest.InvalidError](err); ok {
					testenv.Golden(t, "testdata/"+name+".txt", strings.Join(convert.Each(invalid.Problems, manifest.Problem.String), "\n")+"\n")
					return
				} else if err != nil {
					t.Fatal(err)
				}
				testenv.Golden(t, "testdata/"+name+".txt", textOf(t, report))
				if report.Complete != (tc.status != 2) || report.HasChanges() != (tc.status == 1) {
					t.Errorf("want the exit status %d, got Complete %t and HasChanges %t", tc.status, report.Complete, report.HasChanges())
				}
				if name == "freed-address" {
					text, _ := json.MarshalIndent(report, "", "  ")
					testenv.Golden(t, "testdata/"+name+".json", string(text)+"\n")
				}
			})
		})
	}
}

// TestCommandsPerReservation checks that the commands of a plan do not depend on the number of
// reservations. Each reservation takes the address that the next one frees, which is the worst order.
func TestCommandsPerReservation(t *testing.T) {
	commands := func(n int) (counts map[string]int) {
		synctest.Test(t, func(t *testing.T) {
			k := newKea(t, "10.0.0.0/16")
			manifests := ""
			for i := 1; i <= n; i++ {
				k.PutReservation(kea.TargetMemory, existing(i, "", fmt.Sprint("c1:dhcp/h", i)))
				manifests += resource("KeaReservation", fmt.Sprint("h", i), fmt.Sprintf("subnetId: 1, hwAddress: '%s', ipAddress: %s",
					device(i), existing(i+1, "", "").IPAddress))
			}
			if got := planOf(t, manifests, nil, k).Summary[plan.Change]; got != n {
				t.Errorf("want %d changes, got %d", n, got)
			}
			counts = maps.Clone(k.Commands())
		})
		return counts
	}
	if diff := cmp.Diff(commands(2), commands(300)); diff != "" {
		t.Errorf("-with 2 reservations, +with 300:\n%s", diff)
	}
}

// TestHeldReservation checks that a plan without a cluster does not assume that the resource of a held
// reservation exists.
func TestHeldReservation(t *testing.T) {
	owned := existing(1, "", "c1:dhcp/old")
	held := owned
	held.UserContext = ownership.WithHold(owned.UserContext, ownership.Hold{Since: time.Now(), Until: time.Now().Add(time.Hour)})
	for name, tc := range map[string]struct {
		host kea.Reservation
		want plan.Action
	}{"Owned": {owned, plan.Blocked}, "Held": {held, plan.Adopt}} {
		report := planOf(t, host("renamed", 1, ""), nil, newKea(t, "10.0.0.0/24", tc.host))
		if got := report.Entries[0].Action; got != tc.want {
			t.Errorf("%s: got %s, want %s:\n%s", name, got, tc.want, textOf(t, report))
		}
	}
}

// subnetWithFreePool returns a subnet with a second pool, whose only address no test reserves.
func subnetWithFreePool(prefix, address string) keatest.SubnetConfig {
	s := keatest.SubnetWithPool(1, prefix)
	free := netip.MustParseAddr(address)
	s.Pools = append(s.Pools, kea.Pool{First: free, Last: free})
	return s
}

func TestSecretsAreHidden(t *testing.T) {
	handMade := existing(1, "", "")
	handMade.BootFileName = "http://user:0ld@boot.example.com/a"
	const bootFile = "bootFileName: 'http://boot.example.com/b?token=n3w'"
	manifests := host(named("vm", device(1)), 1, bootFile) + resource("KeaSubnet", "net", "subnet: 10.0.1.0/24, "+bootFile)
	text := textOf(t, planOf(t, manifests, nil, newKea(t, "10.0.0.0/24", handMade)))
	const change = "http://(hidden)@boot.example.com/a -> http://boot.example.com/b?(hidden)"
	if !strings.Contains(text, change) || strings.Contains(text, "n3w") {
		t.Errorf("want %q, and no token in:\n%s", change, text)
	}
}
