// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestRecipeHostLists converts each format, applies the result, and exports it again.
func TestRecipeHostLists(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	if _, err := exec.LookPath("jq"); err != nil {
		t.Fatal("the recipe needs jq: install jq")
	}
	files := map[string]string{
		"a.csv": "\ufeff#;Gateway;IP address;Name;Hostname;MAC;Serial\r\n" +
			"\"2;\nleft\";10.123.0.1;10.123.0.11;storage;NAS01;02-00-00-00-00-AA;202400001234\r\n" +
			"#3, right;;10.123.0.12;;Büro: Drucker;0200.0000.0002\r\n" +
			"4;;10.123.0.13;;typo;02:00:00:00:03;202400001235\r\n" +
			"5;;10.9.0.1;;far;02:00:00:00:00:04\r\n" +
			"6;10.123.0.1;DHCP;;dynamic;02:00:00:00:00:0c\r\n",
		"b.csv": "\ufeff020000000005,10.123.0.15,123\n",
		"c.csv": "pc,02:00:00:00:00:0d,DHCP,10.123.0.1\n",
		"dhcpd.conf": `authoritative;
host nas01 { hardware ethernet 2:0:0:0:0:6; fixed-address 10.123.0.16; }
host node
{
  hardware ethernet 02:00:00:00:00:07; # rack 4
  if exists user-class { filename "boot.ipxe"; }
  fixed-address 10.123.0.17;
  option host-name "node7";
}
host	two { hardware ethernet 2:0:0:0:0:e; fixed-address 10.123.0.20 , 10.9.0.20; }
host open {
`,
		"dnsmasq.conf": `# hosts
dhcp-host=02:00:00:00:00:08,lab_cam,10.123.0.18,12H,
dhcp-host=02:00:00:00:00:09,ignore
dhcp-host=02:00:00:00:00:0a,02:00:00:00:00:0b,10.123.0.19
`,
	}
	const wantNotes = `a.csv:1: omitted: column #
a.csv:1: omitted: column Gateway
a.csv:1: omitted: column Name
a.csv:1: omitted: column Serial
a.csv:2: one row: a quoted cell continues to line 3
a.csv:4: omitted: hostname Büro: Drucker, which is not a DNS name in ASCII
a.csv:5: skipped: typo: no valid MAC address
a.csv:6: skipped: far: 10.9.0.1 is in none of the subnets
a.csv:7: skipped: dynamic: no valid IPv4 address
c.csv:1: skipped: all rows before a header: name one column "MAC", one "IP" and one "Hostname"
dhcpd.conf:1: not a host: authoritative;
dhcpd.conf:6: omitted: if exists user-class
dhcpd.conf:6: omitted: filename boot.ipxe
dhcpd.conf:10: skipped: two: several IP addresses
dhcpd.conf:11: skipped: open: the host block has no closing brace
dnsmasq.conf:2: omitted: 12H
dnsmasq.conf:3: skipped: the host is blocked
dnsmasq.conf:4: skipped: several MAC addresses
Hosts: 6 converted, 8 skipped.
`
	const wantExport = `"nameonly","02:00:00:00:00:31",""
"nas01","02:00:00:00:00:aa","10.123.0.11"
"","02:00:00:00:00:02","10.123.0.12"
"123","02:00:00:00:00:05","10.123.0.15"
"nas01","02:00:00:00:00:06","10.123.0.16"
"node7","02:00:00:00:00:07","10.123.0.17"
"lab_cam","02:00:00:00:00:08","10.123.0.18"
"'=1+1","02:00:00:00:00:30","10.123.0.30"
"nas01","duid=00:03:00:01:02:00:00:00:00:32","2001:db8:123::32"
`
	r := newRecipe(t, nil)
	dhcp6 := r.newSubtestFixture(t)
	dhcp6.kea = testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true})
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	names := strings.NewReplacer("examples/", testenv.Root()+"/examples/", "hosts.csv", "*.csv *.conf", "provider ", shared.program+" ")
	run := func(command string) string {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", names.Replace(command))
		cmd.Dir = dir
		cmd.Env = append(testenv.ProviderEnviron(), "KEA_URL="+r.kea.URL, "KEA_DHCP6_URL="+dhcp6.kea.URL)
		out, _ := cmd.CombinedOutput() // plan exits with 1 if changes are pending.
		return string(out)
	}
	expectContains(t, "the plan", run(manualCode(t, "integrations.md", "awk -v")), wantNotes, "Plan: 6 to create.")
	for _, manifest := range strings.Split(run("cat hosts.yaml"), "---\n")[1:] {
		r.awaitConditions(r.createReservationFromManifest(manifest), isReady)
	}
	formula := jsonObject{"subnet-id": 1, "hw-address": "02:00:00:00:00:30", "ip-address": "10.123.0.30", "hostname": "=1+1"}
	r.sendCommand("reservation-add", jsonObject{"reservation": formula, "operation-target": inMemory})
	withoutAddress := jsonObject{"subnet-id": 1, "hw-address": "02:00:00:00:00:31", "hostname": "nameonly"}
	r.sendCommand("reservation-add", jsonObject{"reservation": withoutAddress, "operation-target": inMemory})
	ipv6 := jsonObject{"subnet-id": 1, "duid": "00:03:00:01:02:00:00:00:00:32", "ip-addresses": []string{"2001:db8:123::32"}, "hostname": "nas01"}
	dhcp6.sendCommand("reservation-add", jsonObject{"reservation": ipv6, "operation-target": inMemory})
	expectEqual(t, "the export", run(manualCode(t, "integrations.md", "@csv")), wantExport)
}
