// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/composition"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

// clusterWith returns a cluster that stores one reservation with a Ready condition.
func clusterWith(t *testing.T, text string, ready xpv2.Condition) *plan.Cluster {
	t.Helper()
	in, err := manifest.Read([]string{manifest.Stdin}, manifest.Options{
		Kinds:     controller.Kinds,
		Stdin:     strings.NewReader(text),
		Namespace: "dhcp",
	})
	if err != nil {
		t.Fatal(err)
	}
	r := in.Objects[0].Resource
	r.SetGeneration(1)
	r.SetCreationTimestamp(metav1.NewTime(time.Now().Add(-time.Hour)))
	var status keareservation.Status
	status.SubnetID = new(int64(1))
	status.HWAddress = keareservation.Parse(r).Device.Value
	status.Management = v1alpha1.ManagementManaged
	keareservation.Parse(r).SetStatus(status)
	lifecycle.SetConditions(r, ready, lifecycle.Replicated(nil))
	return &plan.Cluster{Stored: map[manifest.Key]lifecycle.Resource{manifest.KeyOf(r): r}}
}

func TestDuplicateOfUnmarkedObject(t *testing.T) {
	const observe = "managementPolicies: [Observe]"
	opaque := existing(1, "", "")
	opaque.OptionData = []kea.OptionData{{Code: 43, CSVFormat: new(false)}}
	first := host("a", 1, "")
	second := host(named("b, namespace: other", device(1)), 1, "")
	for name, tc := range map[string]struct {
		stored, planned string
		warnings        int
	}{
		"Stored":         {first, second, 1},
		"BothPlanned":    {first, second + first, 1},
		"Itself":         {first, first, 0},
		"NewObserver":    {first, host("b", 1, "", observe), 0},
		"StoredObserver": {host("a", 1, "", observe), second, 0},
		"OtherServers":   {host("a", 1, "", "providerConfigRef: {kind: ClusterProviderConfig, name: lab}"), second, 0},
	} {
		report := planOf(t, tc.planned, clusterWith(t, tc.stored, xpv2.Available()), newKea(t, "10.0.0.0/24", opaque))
		text := textOf(t, report)
		if report.HasChanges() || strings.Count(text, "KeaReservation dhcp/a also manages") != tc.warnings {
			t.Errorf("%s: want no changes and %d warnings, got:\n%s", name, tc.warnings, text)
		}
	}
}

func TestStoredRefusal(t *testing.T) {
	stored := host("a", 1, "ipAddress: 10.0.0.1")
	refused := xpv2.Condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: v1alpha1.ReasonRefused, Message: "bad data"}
	for planned, warns := range map[string]bool{stored: true, host("a", 1, "ipAddress: 10.0.0.2"): false} {
		text := textOf(t, planOf(t, planned, clusterWith(t, stored, refused), newKea(t, "10.0.0.0/24")))
		if strings.Contains(text, "already been refused: bad data") != warns {
			t.Errorf("want a warning: %t, got:\n%s", warns, text)
		}
	}
}

// TestAllocationAndStoredAddress allocates from a range whose only address a stored resource names.
func TestAllocationAndStoredAddress(t *testing.T) {
	stored := host("a", 1, "ipAddress: 10.0.0.1")
	allocates := host("b", 2, allocate(1, 1))
	for name, tc := range map[string]struct {
		inKea   []kea.Reservation
		planned string
		want    plan.Action
	}{
		"LostByKea": {planned: allocates, want: plan.Blocked},
		"MovesAway": {
			inKea:   []kea.Reservation{existing(1, "", "c1:dhcp/a")},
			planned: allocates + host("a", 1, "ipAddress: 10.0.0.9"),
			want:    plan.Create,
		},
	} {
		in := clusterWith(t, stored, xpv2.Available())
		for _, r := range in.Stored {
			r.(*v1alpha1.KeaReservation).Status.AtProvider.IPAddress = "10.0.0.1"
		}
		if report := planOf(t, tc.planned, in, newKea(t, "10.0.0.0/24", tc.inKea...)); report.Entries[0].Action != tc.want {
			t.Errorf("%s: want the action %s for the allocation, got:\n%s", name, tc.want, textOf(t, report))
		}
	}
}

func TestEmptyNamespace(t *testing.T) {
	set, err := servers.ReadOnce(t.Context(), configOf(cluster, newKea(t, "10.0.0.0/24")), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	o := plan.Options{Kinds: controller.Kinds, Servers: set, Config: connection.DefaultRef, Cluster: &plan.Cluster{}}
	report, err := plan.Resources(t.Context(), o, &plan.VitiStack{}, composition.Policy{}, "typo")
	if err != nil {
		t.Fatal(err)
	}
	if text := textOf(t, report); !strings.Contains(text, `Namespace "typo" does not exist`) {
		t.Errorf("want a note about the namespace, got:\n%s", text)
	}
}

func TestPruneInCluster(t *testing.T) {
	for name, tc := range map[string]struct {
		stored, namespace string
		// want is the message of the deletion, or "" if there is none.
		want string
	}{
		"Deleted": {stored: host("a", 1, ""), want: "the object is deleted from Kea"},
		"NoDelete": {
			stored: host("a", 1, "", "managementPolicies: [Observe, Create, Update, LateInitialize]"),
			want:   "the object stays in Kea, because spec.managementPolicies does not allow Delete",
		},
		"OtherNamespace": {stored: host("a", 1, ""), namespace: "web"},
		"OtherServers":   {stored: host("a", 1, "", "providerConfigRef: {kind: ProviderConfig, name: lab}")},
		"Generated":      {stored: host("a, ownerReferences: [{apiVersion: v1, kind: X, name: x, uid: x, controller: true}]", 1, "")},
	} {
		o := plan.Options{Cluster: clusterWith(t, tc.stored, xpv2.Available()), Prune: true, Namespace: tc.namespace}
		report, err := tryPlan(t, host("b", 2, "ipAddress: 10.0.0.2"), o, newKea(t, "10.0.0.0/24", existing(1, "", "c1:dhcp/a")))
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, e := range report.Entries {
			if e.Action == plan.Delete {
				got = e.Message
			}
		}
		if got != tc.want {
			t.Errorf("%s: want %q, got:\n%s", name, tc.want, textOf(t, report))
		}
	}
}

func TestPruneFollowsDeletion(t *testing.T) {
	const paused = `, annotations: {crossplane.io/paused: "true"}`
	const deleted = "the object is deleted from Kea"
	marked := existing(1, "", "c1:dhcp/a")
	unmarked := existing(1, "", "")
	unmarked.OptionData = []kea.OptionData{{Code: 43, CSVFormat: new(false)}}
	stored := host("a", 1, "")
	unrelated := host("b", 2, "ipAddress: 10.0.0.2")
	for name, tc := range map[string]struct {
		inKea           kea.Reservation
		stored, planned string
		want            string
	}{
		"AdoptedWithoutMarker": {unmarked, stored, unrelated, deleted},
		"RenamedWithoutMarker": {unmarked, stored, host("b", 1, ""), "renamed to dhcp/b"},
		"RenamedWithoutDelete": {marked, host("a", 1, "", "managementPolicies: [Observe, Update]"), host("b", 1, ""), "renamed to dhcp/b"},
		"PausedSuccessor":      {marked, stored, host("b"+paused, 1, ""), deleted},
		"Paused":               {marked, host("a"+paused, 1, ""), unrelated, "the deletion waits"},
		"TakenOver":            {existing(1, "", "c1:other/a"), stored, unrelated, "nothing is deleted"},
	} {
		o := plan.Options{Cluster: clusterWith(t, tc.stored, xpv2.Available()), Prune: true}
		report, err := tryPlan(t, tc.planned, o, newKea(t, "10.0.0.0/24", tc.inKea))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(report.Entries[0].Message, tc.want) {
			t.Errorf("%s: want %q, got:\n%s", name, tc.want, textOf(t, report))
		}
	}
}

func TestPruneWhileKeaIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newKea(t, "10.0.0.0/24", existing(1, "", "c1:dhcp/a"))
		k.Fail(keatest.Fault{Kind: keatest.Hang})
		report, err := tryPlan(t, host("b", 2, ""), plan.Options{
			Cluster: clusterWith(t, host("a", 1, ""), xpv2.Available()),
			Prune:   true,
		}, k)
		if err != nil {
			t.Fatal(err)
		}
		if report.Summary[plan.Unknown] != 2 {
			t.Errorf("want two unknown resources, got:\n%s", textOf(t, report))
		}
	})
}
