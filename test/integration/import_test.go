// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// expectImportOutput compares the output of an import with a file in testdata/import.
func expectImportOutput(t *testing.T, name string, got programOutput) {
	t.Helper()
	testenv.Golden(t, filepath.Join("testdata", "import", name), got.stderr+got.stdout)
}

// withoutMarkers returns the answer to config-get without ownership markers, and their number. Lists
// of reservations become maps, because an update moves a reservation to the end of its list.
func withoutMarkers(t *testing.T, k *testenv.Kea) (config any, markers int) {
	t.Helper()
	var answer struct{ Dhcp4, Dhcp6 any }
	if err := json.Unmarshal((&fixture{t: t, kea: k}).sendCommand("config-get", jsonObject{}), &answer); err != nil {
		t.Fatal(err)
	}
	var strip func(value any)
	strip = func(value any) {
		list, _ := value.([]any)
		for _, item := range list {
			strip(item)
		}
		members, _ := value.(jsonObject)
		for _, member := range members {
			strip(member)
		}
		if context, _ := members["user-context"].(jsonObject); context[kea.MarkerKey] != nil {
			markers++
			delete(context, kea.MarkerKey)
			if len(context) == 0 {
				delete(members, "user-context")
			}
		}
		if hosts, ok := members["reservations"].([]any); ok {
			counts := map[string]int{}
			for _, host := range hosts {
				text, _ := json.Marshal(host)
				counts[string(text)]++
			}
			members["reservations"] = counts
		}
	}
	config = jsonObject{"Dhcp4": answer.Dhcp4, "Dhcp6": answer.Dhcp6}
	strip(config)
	return config, markers
}

// expectImportAddsOnlyMarkers applies an import with --manage, and checks that each server gains a number of
// ownership markers and does not change otherwise.
func expectImportAddsOnlyMarkers(fx *fixture, t *testing.T, added int, keas ...*testenv.Kea) {
	t.Helper()
	args := []string{"--manage", "--config-ref", "ClusterProviderConfig/" + fx.namespace}
	configs := make([]any, len(keas))
	markers := make([]int, len(keas))
	for i, k := range keas {
		args = append(args, "--kea-url", k.URL)
		configs[i], markers[i] = withoutMarkers(t, k)
	}
	fx.applyImport(t, args...)
	for i, k := range keas {
		// A resource can be Ready before its marker is written.
		testenv.Eventually(t, "the ownership markers", func(context.Context) error {
			if _, now := withoutMarkers(t, k); now != markers[i]+added {
				return fmt.Errorf("Kea has %d new markers, want %d", now-markers[i], added)
			}
			return nil
		})
		after, _ := withoutMarkers(t, k)
		if diff := cmp.Diff(configs[i], after); diff != "" {
			t.Errorf("config-get of server %d: -before, +after:\n%s", i+1, diff)
		}
	}
}

// newHandWrittenFixture returns a fixture whose Kea has the configuration in testdata/import/kea.json, and
// a hostname that is not UTF-8.
func newHandWrittenFixture(t *testing.T) *fixture {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "import", "kea.json"))
	if err != nil {
		t.Fatal(err)
	}
	var config map[string]json.RawMessage // A number must keep its spelling.
	if err := json.Unmarshal(text, &config); err != nil {
		t.Fatal(err)
	}
	o := testenv.KeaOptions{Extra: jsonObject{}}
	for name, value := range config {
		o.Extra[name] = value
	}
	fx := newFixture(t, o)
	fx.createHostFromJSON(inMemory, "00:02:12:00:00:0b", "10.1.0.23", jsonObject{"hostname": "café"}) // Sent as Latin-1.
	return fx
}

func TestImport(t *testing.T) {
	t.Parallel()
	fx := newHandWrittenFixture(t)
	command := []string{"import", "--kea-url", fx.kea.URL}
	first := runProgram(t, 0, "", command...)
	expectImportOutput(t, "single.txt", first)
	expectEqual(t, "a second import", runProgram(t, 0, "", command...), first)

	asJSON := runProgram(t, 0, "", append(command, "-o", "json")...)
	for _, manifests := range []programOutput{first, asJSON} {
		runProgram(t, 0, manifests.stdout, "plan", "--kea-url", fx.kea.URL, "-f", "-") // Status 0 means no changes.
	}
	if diff := cmp.Diff(parseObjects(t, first.stdout), parseObjects(t, asJSON.stdout)); diff != "" {
		t.Errorf("-YAML, +JSON:\n%s", diff)
	}
	expectImportOutput(t, "selected.txt", runProgram(t, 0, "", append(command, "--subnet", "10.2.3.9/24", "--subnet", "20", "--manage", "-n", "dhcp")...))
	unknown := runProgram(t, 2, "", append(command, "--subnet", "1", "--subnet", "10.99.0.0/24")...)
	expectEqual(t, "the output for an unknown subnet", unknown.stdout, "")
	expectContains(t, "the error", unknown.stderr, "no server that was read has 10.99.0.0/24")

	// The subnet and the reservation with option 43 get no marker.
	expectImportAddsOnlyMarkers(fx, t, len(parseObjects(t, first.stdout))-2, fx.kea)
	expectContains(t, "an import of managed objects", runProgram(t, 0, "", command...).stderr,
		fmt.Sprintf("skipped: %d managed objects:", len(parseObjects(t, first.stdout))), "KeaSubnets: 1, KeaReservations: 1,")
}

// TestImportObserves checks that the default manifests become Ready without any change in Kea.
func TestImportObserves(t *testing.T) {
	t.Parallel()
	fx := newHandWrittenFixture(t)
	before := string(fx.sendCommand("config-get", jsonObject{}))
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(kubeconfig, shared.plane.Kubeconfig, 0o600); err != nil {
		t.Fatal(err)
	}
	if len(fx.applyImport(t, "--kubeconfig", kubeconfig, "--provider-config", "ClusterProviderConfig/"+fx.namespace)) == 0 {
		t.Fatal("nothing was imported")
	}
	expectEqual(t, "config-get", string(fx.sendCommand("config-get", jsonObject{})), before)
}

func TestImportLoadBalancingPair(t *testing.T) {
	t.Parallel()
	host := func(n int, hostname string) jsonObject {
		return jsonObject{"hw-address": macOf(n), "ip-address": fmt.Sprintf("10.123.0.%d", n), "hostname": hostname}
	}
	// Each server has its own value of name, and its own ID for one subnet.
	options := func(name string, id int, hosts ...jsonObject) testenv.KeaOptions {
		return testenv.KeaOptions{Subnets: []testenv.Subnet{
			{
				ID:           1,
				Prefix:       subnet,
				Reservations: append(hosts, host(1, "same"), host(2, name)),
				Extra: jsonObject{
					"server-hostname": name,
					"boot-file-name":  "same",
					"option-data":     []jsonObject{{"name": "routers", "data": "10.123.0.254"}, {"name": "domain-name", "data": name}},
					"pools": []jsonObject{
						{"pool": "10.123.0.100-10.123.0.149", "client-classes": []string{"HA_kea1"}},
						{"pool": "10.123.0.150-10.123.0.199", "client-classes": []string{"HA_kea2"}},
					},
				},
			},
			{ID: 2, Prefix: "10.2.0.0/24", Pools: []string{"10.2.0.100-10.2.0.199"}},
			{ID: id, Prefix: "10.3.0.0/24", Reservations: []jsonObject{{"hw-address": mac, "ip-address": "10.3.0.10"}}},
			{ID: id + 10, Prefix: fmt.Sprintf("10.%d.0.0/24", id+10)},
		}}
	}
	p := newPairInMode(t, &shared.environment, testenv.LoadBalancing, options("one", 3, host(3, "only")), options("two", 4))
	command := []string{"import", "--kea-url", p.kea1.URL, "--kea-url", p.kea2.URL}
	imported := runProgram(t, 0, "", command...)
	expectImportOutput(t, "pair.txt", imported)
	runProgram(t, 0, imported.stdout, append([]string{"plan", "-f", "-"}, command[1:]...)...)
	expectImportAddsOnlyMarkers(p.fixture, t, len(parseObjects(t, imported.stdout)), p.kea1.Kea, p.kea2.Kea)
}

func TestImportWithServerDown(t *testing.T) {
	t.Parallel()
	s := testenv.DefaultSubnet()
	s.Reservations = []jsonObject{{"hw-address": mac, "ip-address": "10.123.0.10"}}
	up := testenv.StartKea(t, testenv.KeaOptions{Subnets: []testenv.Subnet{s}})
	down := httptest.NewServer(http.HandlerFunc(
		func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }))
	defer down.Close()
	partial := runProgram(t, 2, "", "import", "--kea-url", down.URL, "--kea-url", up.URL)
	expectEqual(t, "the number of manifests", len(parseObjects(t, partial.stdout)), 2)
	expectContains(t, "the notes", partial.stderr, "cannot read server kea1", "the import is incomplete")

	nothing := runProgram(t, 2, "", "import", "--kea-url", down.URL, "-o", "json")
	expectEqual(t, "the output", nothing.stdout, "")
	expectContains(t, "the notes", nothing.stderr, "cannot read server kea1", "(URL http://", "nothing was imported")
}

// TestImportOversizedReservation reads the reservations from pages, and from the configuration.
func TestImportOversizedReservation(t *testing.T) {
	t.Parallel()
	// Kea takes minutes to load a single string of 11 MiB.
	inventory := slices.Repeat([]string{strings.Repeat("x", 1<<10)}, 11<<10)
	for name, hooks := range map[string][]string{"Pages": nil, "Configuration": {testenv.HookLeaseCmds}} {
		t.Run(name, func(t *testing.T) {
			s := testenv.DefaultSubnet()
			s.Reservations = []jsonObject{
				{"hw-address": mac, "ip-address": "10.123.0.10"},
				{"hw-address": "02:00:00:00:00:02", "user-context": jsonObject{"inventory": inventory}},
			}
			k := testenv.StartKea(t, testenv.KeaOptions{Subnets: []testenv.Subnet{s}, Hooks: hooks})
			partial := runProgram(t, 2, "", "import", "--kea-url", k.URL)
			expectEqual(t, "the number of manifests", len(parseObjects(t, partial.stdout)), 2)
			expectContains(t, "the notes", partial.stderr, "skipped: 1 reservation on server kea1", "more than 10 MiB", "the import is incomplete")
			expectEqual(t, "whether the notes blame Kea's version", strings.Contains(partial.stderr, "supported version"), false)
			if hooks == nil {
				expectContains(t, "the report of doctor", runProgram(t, 0, "", "doctor", "--kea-url", k.URL, "-o", "json").stdout, "more than 10 MiB")
			}
		})
	}
}

// TestImportWithoutConfigGet checks that an account that may not read the global values does not
// freeze the inherited lifetimes.
func TestImportWithoutConfigGet(t *testing.T) {
	t.Parallel()
	target, _ := url.Parse(testenv.StartKea(t, testenv.KeaOptions{}).URL)
	proxy := httputil.NewSingleHostReverseProxy(target)
	restricted := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if bytes.Contains(body, []byte(`"config-get"`)) {
			http.Error(w, `{"result": 403, "text": "Forbidden"}`, http.StatusForbidden)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	defer restricted.Close()
	got := runProgram(t, 0, "", "import", "--kea-url", restricted.URL)
	expectContains(t, "the notes", got.stderr, "omitted: lifetimes and timers", "KeaSubnets: 1,")
	expectEqual(t, "whether the spec has a lifetime", strings.Contains(got.stdout, "Lifetime"), false)
}

// TestImportFromDatabase imports from a Kea that has a hosts-database but no subnet commands.
func TestImportFromDatabase(t *testing.T) {
	t.Parallel()
	db := createDatabase(t)
	s := testenv.DefaultSubnet()
	s.Reservations = []jsonObject{{"hw-address": macOf(1), "ip-address": "10.123.0.1", "hostname": "in-file"}}
	fx := newFixture(t, testenv.KeaOptions{Postgres: db, Hooks: []string{testenv.HookHostCmds}, Subnets: []testenv.Subnet{s}})
	fx.createHostFromJSON(inDatabase, macOf(2), "10.123.0.2", jsonObject{"hostname": "in-database"})
	fx.createHostFromJSON(inDatabase, macOf(3), "10.123.0.3", jsonObject{"option-data": []jsonObject{{"name": "domain-name-servers", "data": "10.0.0.1,"}}})
	fx.createHostFromJSON(inDatabase, macOf(4), "10.123.0.4", nil)
	fx.createHostFromJSON(inMemory, macOf(5), "10.123.0.4", nil) // Kea checks for duplicates only within one store.
	command := []string{"import", "--kea-url", fx.kea.URL, "--subnet", subnet}
	expectImportOutput(t, "database.txt", runProgram(t, 0, "", command...))
	expectContains(t, "the notes", runProgram(t, 0, "", append(command, "--manage")...).stderr,
		"caution: reservation "+macOf(1)+" (10.123.0.1) in subnet-id 1: the provider moves it", "KeaReservations: 2,")
	// The reservations work at once. As the import's caution says, the subnet needs the hook library.
	imported := runProgram(t, 0, "", "import", "--kea-url", fx.kea.URL, "--manage", "-n", fx.namespace,
		"--config-ref", "ClusterProviderConfig/"+fx.namespace)
	managed := parseObjects(t, imported.stdout)
	expectEqual(t, "the number of resources", len(managed), 3)
	for _, reservation := range managed[1:] {
		fx.createObject(&reservation)
		fx.awaitConditions(fx.newReservation(reservation.GetName(), v1alpha1.KeaReservationParameters{}), isReady, isSynced)
	}
}

// TestImportIntoMemory imports from a Kea with a hosts-database, while hosts.storage is Memory.
func TestImportIntoMemory(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{Postgres: createDatabase(t)})
	fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Hosts.Storage = v1alpha1.HostStorageMemory })
	fx.createHostFromJSON(inDatabase, macOf(1), "10.123.0.1", nil)
	fx.createHostFromJSON(inMemory, macOf(2), "10.123.0.2", nil)
	notes := runProgram(t, 0, "", "import", "--manage", newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/"+fx.namespace).stderr
	expectContains(t, "the notes", notes, macOf(1)+" (10.123.0.1) in 10.123.0.0/24: the provider copies it from the hosts-database", "KeaReservations: 2,")
	expectEqual(t, "whether a note names the reservation in memory", strings.Contains(notes, macOf(2)), false)
}

// TestImportDualStack follows DHCPv6 reservations through import, plan, adoption and orphans.
func TestImportDualStack(t *testing.T) {
	t.Parallel()
	s4 := testenv.DefaultSubnet()
	s6 := testenv.DefaultSubnet6()
	s4.Reservations = []jsonObject{{"hw-address": macOf(1), "ip-address": "10.123.0.10"}}
	s6.Reservations = []jsonObject{
		{
			"hw-address":     macOf(1),
			"ip-addresses":   []string{"2001:DB8:123:0::11", "2001:db8:123::10"},
			"hostname":       "vm1",
			"client-classes": []string{"lab"},
			"option-data": []jsonObject{
				{"name": "dns-servers", "data": "2001:db8::53"},
				{"code": 4000, "data": "0102", "csv-format": false},
			},
		},
		{
			"duid":              "00:03:00:01:" + macOf(2),
			"ip-addresses":      []string{"2001:db8:123::20"},
			"hostname":          "router",
			"prefixes":          []string{"2001:db8:9000::/56"},
			"excluded-prefixes": []string{"2001:db8:9000:1::/64"},
		},
		{"hw-address": macOf(3), "prefixes": []string{"2001:db8:9100::/56"}},
	}
	kea6 := testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true, Subnets: []testenv.Subnet{s6}})
	fx := newFixture(t, testenv.KeaOptions{Subnets: []testenv.Subnet{s4}}, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.DHCP6 = &v1alpha1.DHCP6{Servers: []v1alpha1.Server{{Name: "kea1", URL: kea6.URL}}}
		c.Spec.DHCP6.Hosts.Persist = v1alpha1.HostPersistenceNever
	})
	direct := []string{"--kea-url", fx.kea.URL, "--kea-dhcp6-url", kea6.URL}
	stored := []string{newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/" + fx.namespace}
	run := func(status int, stdin, command string, target []string) programOutput {
		t.Helper()
		return runProgram(t, status, stdin, append(strings.Fields(command), target...)...)
	}

	imported := run(0, "", "import", direct)
	expectImportOutput(t, "dual-stack.txt", imported)
	expectContains(t, "the plan of the import", run(0, imported.stdout, "plan -f -", direct).stdout, "No changes: 5 unchanged.")
	expectContains(t, "the error without kea-dhcp6", run(2, "", "import --subnet "+s6.Prefix, direct[:2]).stderr, "add --kea-dhcp6-url")

	before, _ := withoutMarkers(t, kea6)
	fx.applyImport(t, append(stored, "--manage", "--subnet", s6.Prefix)...)
	testenv.Eventually(t, "three ownership markers", func(context.Context) error {
		if _, markers := withoutMarkers(t, kea6); markers != 3 {
			return fmt.Errorf("kea-dhcp6 has %d", markers)
		}
		return nil
	})
	after, _ := withoutMarkers(t, kea6)
	if diff := cmp.Diff(before, after); diff != "" {
		t.Errorf("config-get of kea-dhcp6: -before, +after:\n%s", diff)
	}
	expectContains(t, "the plan of the cluster", run(0, "", "plan -n "+fx.namespace, stored).stdout, "No changes: 3 unchanged.")

	var system corev1.Namespace
	if err := fx.client.Get(t.Context(), client.ObjectKey{Name: "kube-system"}, &system); err != nil {
		t.Fatal(err)
	}
	owner := ownership.Owner{Cluster: string(system.UID), Resource: fx.namespace + "/gone", Kind: ownership.KindOf(kea.DHCPv6)}
	(&fixture{t: t, kea: kea6}).sendCommand("reservation-add", jsonObject{
		"operation-target": "memory",
		"reservation": jsonObject{
			"subnet-id":    1,
			"duid":         "01:02:03",
			"ip-addresses": []string{"2001:db8:123::40"},
			"user-context": ownership.WithMark(nil, owner, nil),
		},
	})
	expectContains(t, "the notes of an unused flag", run(1, "", "orphans", append([]string{"--username=admin"}, stored...)).stderr, "has its own login")
	table := strings.Join(strings.Fields(run(0, "", "orphans", stored).stdout), " ")
	expectEqual(t, "the orphans", table, "PROVIDER-CONFIG NAMESPACE/NAME HW-ADDRESS ADDRESS SUBNET-ID SERVER STORE KIND "+
		fmt.Sprintf("ClusterProviderConfig/%s %s duid=01:02:03 2001:db8:123::40 1 kea1 memory KeaReservation6",
			fx.namespace, owner.Resource))

	// This URL reaches kea-dhcp4, which must not count as an empty kea-dhcp6.
	unreadable := []string{"--kea-url", fx.kea.URL, "--kea-dhcp6-url", strings.Replace(fx.kea.URL, "127.0.0.1", "localhost", 1)}
	partial := run(2, "", "import", unreadable)
	expectContains(t, "the notes", partial.stderr, "cannot read server kea1 of kea-dhcp6", "the server is kea-dhcp4",
		"KeaReservations: 1, skipped: 0", "the import is incomplete")
	expectContains(t, "the plan", run(2, imported.stdout, "plan -f -", unreadable).stdout, "Incomplete plan: 3 unknown, 2 unchanged.")
	run(0, partial.stdout, "plan -f -", unreadable)
	run(0, "", "import --subnet "+subnet, unreadable)
}
