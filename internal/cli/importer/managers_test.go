// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

func notesOf(t *testing.T, o Options, r kea.Reservation) string {
	t.Helper()
	_, notes := importOne(t, o, r)
	return notes
}

// importOne imports a subnet with one reservation, and returns the result and its notes.
func importOne(t *testing.T, o Options, r kea.Reservation) (Result, string) {
	t.Helper()
	k := keatest.NewOffline(t, keatest.Options{Subnets: []keatest.SubnetConfig{keatest.Subnet(1, "10.0.0.0/24")}})
	r.SubnetID = 1
	r.Identifier = cmp.Or(r.Identifier, kea.HWAddress("02:00:00:00:00:01"))
	r.IPAddress = netip.MustParseAddr("10.0.0.1")
	k.PutReservation(kea.TargetMemory, r)
	config := servers.Config{
		Storage:  servers.StorageAuto,
		Interval: time.Minute,
		Servers:  []servers.ServerConfig{{Name: "kea1", Kea: k.ClientConfig()}},
	}
	set, err := servers.ReadOnce(t.Context(), config, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	o.Kinds = controller.Kinds
	result, err := Import(t.Context(), []*servers.Set{set}, o)
	var notes strings.Builder
	if err != nil || result.WriteNotes(&notes) != nil {
		t.Fatal(err)
	}
	return result, notes.String()
}

func TestManagedObjectsAreSkipped(t *testing.T) {
	network := &v1alpha1.KeaSubnet{}
	network.Namespace = "dhcp"
	network.Name = "net"
	network.Spec.ForProvider.Subnet = "10.0.0.0/24"
	network.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
	vm := func(p v1alpha1.KeaReservationParameters, policies ...xpv2.ManagementAction) lifecycle.Resource {
		r := &v1alpha1.KeaReservation{}
		p.HWAddress = "02:00:00:00:00:01"
		r.Namespace = "dhcp"
		r.Name = "vm"
		r.Spec.ForProvider = p
		r.Spec.ManagementPolicies = policies
		return r
	}
	const all = xpv2.ManagementActionAll
	unnamed := vm(v1alpha1.KeaReservationParameters{Subnet: "10.0.0.0/24"}, all)
	unnamed.SetConditions(lifecycle.Unavailable(string(v1alpha1.ReasonAlreadyExists), ""))
	const count = "skipped: 1 managed object: keep your existing manifests of the objects that already belong to resources, or add --include-managed to export them\n"
	const skipped = count + "KeaSubnets: 1, KeaReservations: 0, skipped: 1"
	for name, tc := range map[string]struct {
		existing lifecycle.Resource
		want     string
	}{
		"Subnet":        {network, count + "KeaSubnets: 0, KeaReservations: 1, skipped: 1"},
		"ByPrefix":      {vm(v1alpha1.KeaReservationParameters{Subnet: "10.0.0.0/24"}, all), skipped},
		"ByID":          {vm(v1alpha1.KeaReservationParameters{SubnetID: new(int64(1))}, all), skipped},
		"OtherSubnet":   {vm(v1alpha1.KeaReservationParameters{Subnet: "10.0.1.0/24"}, all), "skipped: 0"},
		"AlreadyExists": {unnamed, "skipped: 0"},
		"Observer":      {vm(v1alpha1.KeaReservationParameters{Subnet: "10.0.0.0/24"}, xpv2.ManagementActionObserve), "skipped: 0"},
	} {
		if got := notesOf(t, Options{Existing: []lifecycle.Resource{tc.existing}}, kea.Reservation{}); !strings.Contains(got, tc.want) {
			t.Errorf("%s: want %q in:\n%s", name, tc.want, got)
		}
	}
}

// TestBackupKeepsPolicies checks that a resource without the policy Delete does not gain it through a backup.
func TestBackupKeepsPolicies(t *testing.T) {
	marked := kea.Reservation{UserContext: ownership.WithMark(nil, ownership.Owner{Cluster: "c1", Resource: "dhcp/vm"}, nil)}
	vm := &v1alpha1.KeaReservation{}
	vm.Namespace = "dhcp"
	vm.Name = "vm"
	vm.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve, xpv2.ManagementActionUpdate}
	const caution = "policies of KeaReservation dhcp/vm are unknown"
	result, notes := importOne(t, Options{IncludeManaged: true, Existing: []lifecycle.Resource{vm}}, marked)
	if got := result.Manifests[1].Spec.ManagementPolicies; !slices.Equal(got, vm.Spec.ManagementPolicies) || strings.Contains(notes, caution) {
		t.Errorf("got the policies %v, want %v and no caution in:\n%s", got, vm.Spec.ManagementPolicies, notes)
	}
	if notes := notesOf(t, Options{IncludeManaged: true}, marked); !strings.Contains(notes, caution) {
		t.Errorf("without a cluster, want %q in:\n%s", caution, notes)
	}
}

// TestExportOfAnotherCluster checks that an object is attributed to the cluster in its marker, even if a local
// resource has the same name, and that the marker's text cannot break out of its YAML comment.
func TestExportOfAnotherCluster(t *testing.T) {
	marked := kea.Reservation{UserContext: ownership.WithMark(nil, ownership.Owner{Cluster: "c2\nkind: Secret", Resource: "dhcp/vm"}, nil)}
	vm := &v1alpha1.KeaReservation{}
	vm.Namespace = "dhcp"
	vm.Name = "vm"
	result, notes := importOne(t, Options{IncludeManaged: true, Existing: []lifecycle.Resource{vm}}, marked)
	for _, want := range []string{
		"cluster c2 kind: Secret: it owns KeaReservation dhcp/vm:",
		"for a backup, use kubectl", "includes orphans", "applying the original manifest afterwards resets",
	} {
		if !strings.Contains(notes, want) {
			t.Errorf("want %q in:\n%s", want, notes)
		}
	}
	var out strings.Builder
	if err := result.WriteYAML(&out); err != nil || strings.Count(out.String(), "---\n# Owned by cluster c2") != 1 || strings.Contains(out.String(), "\nkind: Secret") {
		t.Errorf("want one comment line with the cluster, got %v:\n%s", err, &out)
	}
}

func TestHeldReservationIsSkipped(t *testing.T) {
	marked := ownership.WithMark(nil, ownership.Owner{Cluster: "c1", Resource: "dhcp/vm"}, nil)
	r := kea.Reservation{UserContext: ownership.WithHold(marked, ownership.Hold{Until: time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)})}
	const want = "it is held for the deleted KeaReservation dhcp/vm until 2030-01-02T03:04:05Z"
	if got := notesOf(t, Options{}, r); !strings.Contains(got, want) {
		t.Errorf("want %q in:\n%s", want, got)
	}
}

func TestIdentifiers(t *testing.T) {
	vm := &v1alpha1.KeaReservation{}
	vm.Namespace = "dhcp"
	vm.Name = "vm"
	vm.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
	vm.Spec.ForProvider = v1alpha1.KeaReservationParameters{
		Subnet:     "10.0.0.0/24",
		Identifier: &v1alpha1.Identifier{Type: v1alpha1.IdentifierTypeCircuitID, Value: "'ab'"},
	}
	for device, want := range map[kea.Identifier]string{
		{Type: kea.TypeClientID, Value: "616263"}: "KeaReservations: 1, skipped: 0",
		{Type: kea.TypeDUID, Value: "01:02:03"}:   "KeaReservations: 1, skipped: 0",
		{Type: kea.TypeCircuitID, Value: "6163"}:  "KeaReservations: 1, skipped: 0",
		{Type: kea.TypeCircuitID, Value: "6162"}:  "skipped: 1 managed object:",
		{Type: kea.TypeFlexID, Value: "616263"}:   "host-reservation-identifiers",
	} {
		if got := notesOf(t, Options{Existing: []lifecycle.Resource{vm}}, kea.Reservation{Identifier: device}); !strings.Contains(got, want) {
			t.Errorf("%s: want %q in:\n%s", device, want, got)
		}
	}
}

func TestNotesOfOmissions(t *testing.T) {
	r := kea.Reservation{Hostname: strings.Repeat("a", 70), OptionData: []kea.OptionData{{Code: 43, CSVFormat: new(false)}}}
	for _, manage := range []bool{false, true} {
		got := notesOf(t, Options{Manage: manage}, r)
		if strings.Contains(got, "gets no ownership marker") != manage {
			t.Errorf("want a caution only with Manage, got with Manage %t:\n%s", manage, got)
		}
		for _, want := range []string{"type binary", fmt.Sprintf("%q...: hostname must", r.Hostname[:64])} {
			if !strings.Contains(got, want) {
				t.Errorf("want %q in:\n%s", want, got)
			}
		}
	}
}
