// SPDX-License-Identifier: Apache-2.0

package functions

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	lua "github.com/yuin/gopher-lua"
	"sigs.k8s.io/yaml"
)

const healthChecks = examples + "/integrations/argocd-health.yaml"

// healthCheck returns the Lua script for a kind, which has the form GROUP_KIND.
func healthCheck(t *testing.T, kind string) string {
	t.Helper()
	var patch struct{ Data map[string]string }
	if err := yaml.Unmarshal([]byte(readFile(t, healthChecks)), &patch); err != nil {
		t.Fatal(err)
	}
	script := patch.Data["resource.customizations.health."+kind]
	if script == "" {
		t.Fatalf("%s has no check for %s", healthChecks, kind)
	}
	return script
}

const reservationKind = "kea.crossplane.io_KeaReservation"

func TestEveryKindHasHealthCheck(t *testing.T) {
	files, _ := filepath.Glob("../../package/crds/*.yaml") // The pattern is valid.
	if len(files) == 0 {
		t.Fatal("found no CRDs")
	}
	for _, file := range files {
		var crd struct {
			Spec struct{ Names struct{ Kind string } }
		}
		if err := yaml.Unmarshal([]byte(readFile(t, file)), &crd); err != nil {
			t.Fatal(err)
		}
		if kind := crd.Spec.Names.Kind; healthCheck(t, "kea.crossplane.io_"+kind) != healthCheck(t, reservationKind) {
			t.Errorf("%s has a check that the tests do not cover", kind)
		}
	}
}

const ignoredMetadata = `metadata = {generation = 1, annotations = {["argocd.argoproj.io/ignore-healthcheck"] = "true"}}`

func TestHealthOfNetworkConfiguration(t *testing.T) {
	for fields, want := range map[string][2]string{
		`metadata = {}, spec = {}`: {"Progressing", "nil"},
		`metadata = {}, spec = {}, status = {phase = "Reconciling", message = "why"}`: {"Progressing", "why"},
		`metadata = {}, spec = {}, status = {phase = "Ready"}`:                        {"Healthy", "nil"},
		`metadata = {}, spec = {provider = "kea"}, status = {phase = "Error"}`:        {"Degraded", "nil"},
		`metadata = {}, spec = {provider = "static"}`:                                 {"Healthy", "nil"},
		`metadata = {}, spec = {provider = "proxmox"}`:                                {"Progressing", "nil"},
		ignoredMetadata: {"Healthy", "nil"},
	} {
		if got := health(t, "vitistack.io_NetworkConfiguration", "{"+fields+"}"); got != want {
			t.Errorf("%s: want %q, got %q", fields, want, got)
		}
	}
}

// health runs the script as Argo CD does, with only Lua's base library. It returns the status and the message.
func health(t *testing.T, kind, object string) [2]string {
	t.Helper()
	l := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer l.Close()
	lua.OpenBase(l)
	l.SetTop(0)
	if err := l.DoString("obj = " + object + "\n" + healthCheck(t, kind)); err != nil {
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
		"Ignored": {
			reason: "A resource with Argo CD's annotation blocks no wave.",
			object: "{" + ignoredMetadata + "}",
			want:   [2]string{"Healthy", "nil"},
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
			if diff := cmp.Diff(tc.want, health(t, reservationKind, tc.object)); diff != "" {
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
			AlreadyExists NoLeaseToPin OtherReservation WouldLoseAddress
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
			t.Errorf("Add the reason %s to this test. If it clears without a person, also add it to the script in %s.", row[1], healthChecks)
		}
	}
	for reason, status := range want {
		ready := "False"
		if status == "Healthy" {
			ready = "True"
		}
		got := health(t, reservationKind, fmt.Sprintf(`{metadata = {generation = 1}, status = {observedGeneration = 1, conditions = {
			{type = "Synced", status = "True"}, {type = "Ready", status = %q, reason = %q, message = "why"}}}}`, ready, reason))
		if got != [2]string{status, "why"} {
			t.Errorf("%s: want %s with the condition's message, got %q", reason, status, got)
		}
	}
}
