// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestUnmanagedSettings(t *testing.T) {
	t.Parallel()
	first := prefix.Addr().Next()
	complete := v1alpha1.KeaSubnetParameters{
		Subnet:                    prefix.String(),
		Pools:                     []v1alpha1.SubnetPool{{First: first.String(), Last: first.String()}},
		Relay:                     &v1alpha1.SubnetRelay{IPAddresses: []string{"192.0.2.1"}},
		Interface:                 new("eth1"),
		ClientClasses:             []string{"known"},
		EvaluateAdditionalClasses: []string{"boot"},
		NextServer:                new("192.0.2.2"),
		ServerHostname:            new("tftp"),
		BootFileName:              new("boot.0"),
		OptionData:                []v1alpha1.OptionData{{Name: "domain-name", Data: "example.com"}},
	}
	inKea, _, err := keasubnet.SubnetSpec(keasubnet.Spec{KeaSubnetParameters: complete})
	if err != nil {
		t.Fatal(err)
	}
	inKea.ID = 7
	inKea.Prefix = prefix
	inKea.OptionData = []kea.OptionData{{Name: "domain-name", Code: 15, Space: "dhcp4", Data: "example.com"}}

	for name, tc := range map[string]struct {
		spec v1alpha1.KeaSubnetParameters
		id   uint32
		want []string
	}{
		"EmptySpec": {want: []string{
			"subnetId 7", "pools", "relay", "interface", "clientClasses", "evaluateAdditionalClasses", "nextServer", "serverHostname", "bootFileName", "option 15 (domain-name)",
		}},
		"SpecWithoutID": {spec: complete, want: []string{"subnetId 7"}},
		"CompleteSpec":  {spec: complete, id: 7},
	} {
		t.Run(name, func(t *testing.T) {
			desired := newDesired()
			tc.spec.Subnet = complete.Subnet
			desired.ID = tc.id
			if desired.Want, desired.Manages, err = keasubnet.SubnetSpec(keasubnet.Spec{KeaSubnetParameters: tc.spec}); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, decide.Decide([]decide.View{on("kea1", &inKea)}, desired, me).Unmanaged); diff != "" {
				t.Errorf("unmanaged settings: -want, +got:\n%s", diff)
			}
		})
	}
}
