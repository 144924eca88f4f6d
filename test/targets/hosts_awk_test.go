// SPDX-License-Identifier: Apache-2.0

package targets

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// A conversion is the output of hosts.awk. Hosts contains the name, MAC address, IP address and hostname of
// each manifest, and Notes contains the lines about hosts.csv or hosts.conf.
type conversion struct{ Hosts, Notes string }

func TestHostsAwk(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	testenv.NeedsServer(t)
	t.Parallel()
	const (
		addresses  = " 02:00:00:00:00:01 10.1.0.5"
		pc1        = "pc1" + addresses + " pc1"
		header     = "Name,MAC,IP\n"
		afterName  = ",02:00:00:00:00:01,10.1.0.5\n"
		powerShell = `"IPAddress","ScopeId","ClientId","Name"` + "\r\n" + `"10.1.0.5","10.1.0.0","02-00-00-00-00-01","PC1"` + "\r\n"
		dhcpdHost  = "host entry1 { hardware ethernet 2:0:0:0:0:1; fixed-address 10.1.0.5; "
		noDNSName  = ", which is not a DNS name in ASCII"
		isUTF16    = "1: skipped: the file is in UTF-16: save it as UTF-8, or convert it with iconv -f UTF-16 -t UTF-8"
	)
	long := strings.Repeat("a", 50)
	tooLong := strings.Repeat("a", 64)
	wide := strings.Join(strings.Split(powerShell, ""), "\x00")
	cases := map[string]struct {
		text string
		want conversion
	}{
		"PowerShell.csv": {powerShell, conversion{pc1, "1: omitted: column ScopeId"}},
		"WithType.csv":   {"#TYPE Microsoft.Management.Infrastructure.CimInstance\r\n" + powerShell, conversion{pc1, "2: omitted: column ScopeId"}},
		"Console.csv": {
			"Client IP Address\tName\tType\tUnique ID\r\n10.1.0.5\tpc1\tDHCP\t020000000001\r\n10.1.0.6\tvm\tDHCP\tff0000000100020000ab11\r\n",
			conversion{pc1, "1: omitted: column Type\n3: skipped: vm: no valid MAC address"},
		},
		"Address.csv": {"name,mac,address\npc1" + afterName, conversion{Hosts: pc1}},
		"PreferredTitles.csv": {
			"Address,ClientId,Name,MAC,IP\n10.1.0.9,020000000009,pc1" + afterName,
			conversion{pc1, "1: omitted: column Address\n1: omitted: column ClientId"},
		},
		"OtherTitles.csv": {
			"Room,Box,Card,Number\n1,pc1" + afterName + "2,pc2" + afterName,
			conversion{Notes: `1: skipped: all rows before a header: name one column "MAC", one "IP" and one "Hostname"`},
		},
		"NoHeader.csv":       {"pc1" + afterName, conversion{Hosts: pc1}},
		"BootFile.csv":       {"Boot file," + header + "a.efi,pc1" + afterName + "Boot file," + header, conversion{pc1, "1: omitted: column Boot file"}},
		"ByteOrderMark.csv":  {"\ufeff" + header + "pc1" + afterName, conversion{Hosts: pc1}},
		"LittleEndian.csv":   {"\xff\xfe" + wide + "\x00", conversion{Notes: isUTF16}},
		"BigEndian.csv":      {"\xfe\xff\x00" + wide, conversion{Notes: isUTF16}},
		"CarriageReturn.csv": {"Name,MAC,IP\r\rpc1,020000000001,10.1.0.5\rpc2,,\r", conversion{pc1, "4: skipped: pc2: no valid MAC address"}},
		"Underscore.csv":     {header + "lab_pc1" + afterName, conversion{Hosts: "lab-pc1" + addresses + " lab_pc1"}},
		"LongName.csv":       {header + long + afterName, conversion{Hosts: long + addresses + " " + long}},
		"LongInvalid.csv":    {header + long + "!" + afterName, conversion{long + addresses, "2: omitted: hostname " + long + "!" + noDNSName}},
		"LongLabel.csv":      {header + tooLong + afterName, conversion{tooLong[1:] + addresses, "2: omitted: hostname " + tooLong + noDNSName}},
		"UTF8.csv":           {header + "Büro" + afterName, conversion{"b-ro" + addresses, "2: omitted: hostname Büro" + noDNSName}},
		"Windows1252.csv": {
			"Ger\xe4t," + header + "1,B\xfcro" + afterName,
			conversion{"b-ro" + addresses, "1: omitted: column Ger\xe4t\n2: omitted: hostname B\xfcro" + noDNSName},
		},
		"Dhcpd.conf":      {"host pc1 { # B\xfcro\r hardware ethernet 2:0:0:0:0:1;\r fixed-address 10.1.0.5; }\r", conversion{Hosts: pc1}},
		"Option.conf":     {dhcpdHost + `option host-name "pc1"; }`, conversion{Hosts: pc1}},
		"Supersede.conf":  {dhcpdHost + `supersede host-name = "pc1"; }`, conversion{Hosts: pc1}},
		"NoSpaces.conf":   {dhcpdHost + `option host-name="pc1"; }`, conversion{Hosts: pc1}},
		"Expression.conf": {dhcpdHost + `option host-name = hardware; }`, conversion{"hardware" + addresses, "1: omitted: hostname = hardware" + noDNSName}},
		"Dnsmasq.conf":    {"dhcp-host=02:00:00:00:00:01,pc1,10.1.0.5 # B\xfcro, room\n", conversion{Hosts: pc1}},
	}
	install := exec.Command(filepath.Join(testenv.Root(), "hack", "awk"), "bin")
	install.Stderr = os.Stderr
	bin, err := install.Output()
	if err != nil {
		t.Fatalf("cannot get the programs: run hack/awk bin to see the cause: %v", err)
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "hosts"+filepath.Ext(name))
			if err := os.WriteFile(file, []byte(tc.text), 0o600); err != nil {
				t.Fatal(err)
			}
			for _, awk := range []string{"mawk", "gawk", "original-awk"} {
				for _, locale := range []string{"C", "C.UTF-8"} {
					got := convertHosts(t, filepath.Join(strings.TrimSpace(string(bin)), awk), locale, file)
					if diff := cmp.Diff(tc.want, got); diff != "" {
						t.Errorf("%s in the locale %s: -want, +got:\n%s", awk, locale, diff)
					}
				}
			}
		})
	}
}

func convertHosts(t *testing.T, awk, locale, file string) conversion {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testenv.Patience)
	defer cancel()
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, awk, "-v", "subnets=10.1.0.0/24", "-f", filepath.Join(testenv.Root(), "examples", "integrations", "hosts.awk"), file)
	cmd.Env = []string{"LC_ALL=" + locale}
	cmd.Stderr = &stderr
	manifests, err := cmd.Output()
	if err != nil {
		t.Errorf("%s in the locale %s: %v\n%s", awk, locale, err, &stderr)
	}
	if text, _ := os.ReadFile(file); utf8.Valid(text) && strings.Contains(stderr.String(), "warning") {
		t.Errorf("%s in the locale %s warns about valid text: %s", awk, locale, &stderr)
	}
	var values, notes []string
	for _, field := range regexp.MustCompile(`(?:name|Address): "?([^"\n]*)`).FindAllStringSubmatch(string(manifests), -1) {
		values = append(values, field[1])
	}
	for line := range strings.SplitSeq(stderr.String(), "\n") {
		if note, isAboutFile := strings.CutPrefix(line, file+":"); isAboutFile {
			notes = append(notes, note)
		}
	}
	return conversion{strings.Join(values, " "), strings.Join(notes, "\n")}
}
