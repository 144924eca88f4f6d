// SPDX-License-Identifier: Apache-2.0

package functions

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	lua "github.com/yuin/gopher-lua"
	"sigs.k8s.io/yaml"
)

// healthCheck returns the Lua script for Argo CD from docs/gitops.md.
func healthCheck(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/gitops.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(page), "```yaml\n")
	data, _, _ := strings.Cut(rest, "```")
	var settings map[string]string
	if err := yaml.Unmarshal([]byte(data), &settings); err != nil {
		t.Fatal(err)
	}
	var kinds map[string]map[string]string
	if err := yaml.Unmarshal([]byte(settings["resource.customizations"]), &kinds); err != nil {
		t.Fatal(err)
	}
	return kinds["kea.crossplane.io/*"]["health.lua"]
}

// health runs the script as Argo CD does, with only Lua's base library. It returns the status and the message.
func health(t *testing.T, object string) [2]string {
	t.Helper()
	l := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer l.Close()
	lua.OpenBase(l)
	l.SetTop(0)
	if err := l.DoString("obj = " + object + "\n" + healthCheck(t)); err != nil {
		t.Fatal(err)
	}
	return [2]string{l.GetField(l.Get(1), "status").String(), l.GetField(l.Get(1), "message").String()}
}

func TestHealthCheck(t *testing.T) {
	cases := map[string]struct {
		reason string
		object string // in Lua
		want   [2]string
	}{
		"New": {
			reason: "A resource that the provider has not reconciled yet is Progressing.",
			object: `{metadata = {generation = 1}, status = {observedGeneration = -1}}`,
			want:   [2]string{"Progressing", "The provider has not applied this generation yet"},
		},
		"Ready": {
			reason: "A resource that is Synced and Ready is Healthy.",
			object: `{metadata = {generation = 2}, status = {observedGeneration = 2, conditions = {{type = "Synced", status = "True"}, {type = "Ready", status = "True"}}}}`,
			want:   [2]string{"Healthy", "nil"},
		},
		"Stored": {
			reason: "A ready resource is Healthy even if an earlier provider version wrote no status.observedGeneration.",
			object: `{metadata = {generation = 2}, status = {conditions = {{type = "Ready", status = "True", observedGeneration = 2}, {type = "Synced", status = "True"}}}}`,
			want:   [2]string{"Healthy", "nil"},
		},
		"Changed": {
			reason: "A resource whose conditions describe an earlier generation is Progressing.",
			object: `{metadata = {generation = 3}, status = {observedGeneration = 2, conditions = {{type = "Synced", status = "True"}, {type = "Ready", status = "True"}}}}`,
			want:   [2]string{"Progressing", "The provider has not applied this generation yet"},
		},
		"ChangedWhileDown": {
			reason: "A resource that changed while Kea is unavailable is Progressing, with the error as its message.",
			object: `{metadata = {generation = 3}, status = {observedGeneration = 2, conditions = {{type = "Synced", status = "False", message = "kea1: connection refused"}, {type = "Ready", status = "True"}}}}`,
			want:   [2]string{"Progressing", "kea1: connection refused"},
		},
		"Failed": {
			reason: "A resource whose current generation has Synced=False is Degraded, even if it is Ready.",
			object: `{metadata = {generation = 2}, status = {observedGeneration = 2, conditions = {{type = "Ready", status = "True"}, {type = "Synced", status = "False", message = "no"}}}}`,
			want:   [2]string{"Degraded", "no"},
		},
		"Paused": {
			reason: "A paused resource is suspended, even with a change that the provider has not applied.",
			object: `{metadata = {generation = 3}, status = {observedGeneration = 2, conditions = {{type = "Synced", status = "False", reason = "ReconcilePaused", message = "paused"}, {type = "Ready", status = "True"}}}}`,
			want:   [2]string{"Suspended", "paused"},
		},
		"ProviderConfig": {
			reason: "A ready provider configuration is Healthy, although it has no Synced condition.",
			object: `{metadata = {generation = 1}, status = {observedGeneration = 1, users = 3, conditions = {{type = "Ready", status = "True"}}}}`,
			want:   [2]string{"Healthy", "nil"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, health(t, tc.object)); diff != "" {
				t.Errorf("%s\n%s: -want, +got:\n%s", tc.reason, tc.object, diff)
			}
		})
	}
}

var (
	// readyTable matches the tables that make generate builds from the reason constants of the provider's kinds.
	readyTable = regexp.MustCompile(`(?s)reasons of a (?:Kea\w+|provider configuration)'s Ready condition -->(.*?)<!-- end`)
	reasonRow  = regexp.MustCompile("(?m)^\\| `(\\w+)`")
)

// TestHealthOfReasons checks the health for every reason of the Ready condition.
func TestHealthOfReasons(t *testing.T) {
	want := map[string]string{}
	for status, reasons := range map[string]string{
		"Healthy":     "Available Reserved ProbeSucceeded",
		"Progressing": "Creating Deleting AwaitingLease AwaitingServer SubnetNotFound NoSubnets",
		"Degraded": `Unavailable NoFreeAddress AddressConflict AddressNotInSubnet OwnedByAnother NotAllowed AddressDiffers
			MayServeDHCPv6 MayServeDHCPv4 HookMissing OpaqueOption IgnoredByKea Refused
			NoLeaseToPin OtherReservation WouldLoseAddress
			SubnetOverlaps SubnetIDsDiffer SubnetIDInUse SharedNetworkNotFound SettingsUnknown
			SecretUnusable Unreachable Unauthorized NoHostDatabase DatabaseReadOnly MemoryHostsNotSaved LimitExceeded
			UnexpectedAnswer PermissionMissing HostNotAllowed Invalid`,
	} {
		for reason := range strings.FieldsSeq(reasons) {
			want[reason] = status
		}
	}
	tables := readyTable.FindAllString(readFile(t, "../../docs/reference/conditions.md"), -1)
	if len(tables) < 3 {
		t.Fatalf("want the Ready tables of at least 3 kinds in docs/reference/conditions.md, got %d", len(tables))
	}
	for _, row := range reasonRow.FindAllStringSubmatch(strings.Join(tables, "\n"), -1) {
		if want[row[1]] == "" {
			t.Errorf("Add the reason %s to this test. If it clears without a person, also add it to the script in docs/gitops.md.", row[1])
		}
	}
	for reason, status := range want {
		ready := "False"
		if status == "Healthy" {
			ready = "True"
		}
		got := health(t, fmt.Sprintf(`{metadata = {generation = 1}, status = {observedGeneration = 1, conditions = {
			{type = "Synced", status = "True"}, {type = "Ready", status = %q, reason = %q, message = "why"}}}}`, ready, reason))
		if got != [2]string{status, "why"} {
			t.Errorf("%s: want %s with the condition's message, got %q", reason, status, got)
		}
	}
}
