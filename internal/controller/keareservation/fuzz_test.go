// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"slices"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// FuzzDesired: any spec and annotations yield either a desired state in canonical form, or a
// one-line error that is no longer than the input it concerns.
func FuzzDesired(f *testing.F) {
	f.Add("10.0.0.9/24", int64(0), "00-02-12-34-56-AB", "10.0.0.5", "kea1, kea2,,", "00:02:12:34:56:ab")
	f.Add("", int64(1), "0002.1234.5678", "", "", "")
	f.Add("::/0", int64(4294967295), "x", "::1", ",", "x")
	f.Fuzz(func(t *testing.T, subnet string, id int64, hw, address, abandon, external string) {
		mg := &v1alpha1.KeaReservation{}
		mg.Namespace = "ns"
		mg.Name = "vm01"
		mg.Spec.ForProvider = v1alpha1.KeaReservationParameters{Subnet: subnet, HWAddress: hw, IPAddress: address}
		if id != 0 {
			mg.Spec.ForProvider.SubnetID = &id
		}
		mg.Annotations = map[string]string{v1alpha1.AnnotationKeyAbandon: abandon}
		desired, err := desiredOf(Parse(mg))
		if err != nil {
			if most := 300 + 4*(len(subnet)+len(hw)+len(address)); len(err.Error()) > most || strings.Contains(err.Error(), "\n") {
				t.Errorf("got %v", err)
			}
			return
		}
		if parsed, err := kea.ParseHWAddress(desired.Device.Value); err != nil || parsed != desired.Device {
			t.Errorf("the hardware address is %q", desired.Device)
		}
		prefix := desired.Subnet.Prefix
		if hasID := desired.Subnet.ID != 0; prefix.IsValid() == hasID {
			t.Errorf("want either a prefix or a subnet ID, got %+v", desired)
		}
		isCanonical := prefix == prefix.Masked() && prefix.Addr().Is4()
		if prefix.IsValid() && !isCanonical {
			t.Errorf("want a masked IPv4 prefix, got %+v", desired)
		}
		if len(desired.Addresses) > 0 && !desired.Addresses[0].Is4() {
			t.Errorf("want an IPv4 address, got %+v", desired)
		}
		if slices.ContainsFunc(lifecycle.Abandoned(mg), func(name string) bool {
			return name == "" || strings.Contains(name, ",") || strings.TrimSpace(name) != name
		}) {
			t.Errorf("servers are called %q", lifecycle.Abandoned(mg))
		}
		meta.SetExternalName(mg, external)
		if name, err := V4.ExternalName(mg); err == nil && name != desired.Device.Value {
			t.Errorf("the external name %q is taken for %s", external, desired.Device)
		}
	})
}
