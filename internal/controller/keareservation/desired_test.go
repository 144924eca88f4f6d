// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestDesiredClasses: the desired state names client classes in the form that Kea stores, so that
// the names cause no difference.
func TestDesiredClasses(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason     string
		spec, want []string
	}{
		"NotManaged": {reason: "Unset client classes stay unmanaged."},
		"None":       {reason: "An empty list of client classes stays empty, not unset.", spec: []string{}, want: []string{}},
		"Twice": {
			reason: "Duplicate client classes are removed, and the order is kept.",
			spec:   []string{"b", "a", "b"},
			want:   []string{"b", "a"},
		},
		"Blanks": {
			reason: "Whitespace around a client class name is trimmed.",
			spec:   []string{"gold ", "\tgold\n", "a b"},
			want:   []string{"gold", "a b"},
		},
		"OnlyBlanks": {reason: "A blank client class name is dropped.", spec: []string{" "}, want: []string{}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			desired, err := desiredOf(Parse(wanted(func(mg *v1alpha1.KeaReservation) {
				mg.Spec.ForProvider.ClientClasses = tc.spec
				mg.Spec.ForProvider.OptionData = []v1alpha1.OptionData{{Name: "routers", ClientClasses: tc.spec}}
			})))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff([][]string{tc.want, tc.want}, [][]string{desired.ClientClasses, desired.OptionData[0].ClientClasses}); diff != "" {
				t.Errorf("%s\ndesiredOf(...): classes of the device and of an option: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestDesiredOf: the desired state contains every field of the spec, the next-server in Kea's form,
// and the whole of a text that contains a comma.
func TestDesiredOf(t *testing.T) {
	mg := wanted(func(mg *v1alpha1.KeaReservation) {
		p := &mg.Spec.ForProvider
		p.HWAddress = "00-02-12-34-56-78"
		p.Hostname = new("a")
		p.NextServer = new("0.0.0.0")
		p.ServerHostname = new("boot")
		p.BootFileName = new("a.pxe")
		p.ClientClasses = []string{"b", "a"}
		p.OptionData = []v1alpha1.OptionData{{
			Name:          "routers",
			Code:          new(int32(3)),
			Space:         "dhcp4",
			Data:          "10.123.0.1",
			AlwaysSend:    new(true),
			NeverSend:     new(false),
			CSVFormat:     new(true),
			ClientClasses: []string{"a"},
		}, {Name: "root-path", Data: "10.0.0.5:/srv,ro"}}
	})
	desired, err := desiredOf(Parse(mg))
	if err != nil {
		t.Fatal(err)
	}
	got := []string{desired.Device.Value, *desired.Texts["hostname"], *desired.Texts["next-server"], *desired.Texts["server-hostname"], *desired.Texts["boot-file-name"], strings.Join(desired.ClientClasses, " ")}
	if diff := cmp.Diff([]string{apiMAC, "a", "", "boot", "a.pxe", "b a"}, got); diff != "" {
		t.Errorf("desiredOf(...): -want, +got:\n%s", diff)
	}
	want := []kea.OptionData{{
		Name:          "routers",
		Code:          3,
		Space:         "dhcp4",
		Data:          "10.123.0.1",
		AlwaysSend:    new(true),
		NeverSend:     new(false),
		CSVFormat:     new(true),
		ClientClasses: []string{"a"},
	}, {Name: "root-path", Data: "'10.0.0.5:/srv,ro'", CSVFormat: new(false)}}
	if diff := cmp.Diff(want, desired.OptionData); diff != "" {
		t.Errorf("desiredOf(...): options: -want, +got:\n%s", diff)
	}
}
