// SPDX-License-Identifier: Apache-2.0

package keasubnet_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestImportSubnet(t *testing.T) {
	validate, err := manifest.ParameterValidator(keasubnet.V4)
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		// inKea and want are the members of the subnet and of its spec, without prefix and ID.
		inKea, want string
		inherited   []string
		omitted     string
	}{
		"RedundantBounds": {inKea: `"valid-lifetime":60,"min-valid-lifetime":60,"max-valid-lifetime":60`, want: `,"validLifetime":"1m0s"`},
		"OwnBound": {
			inKea: `"valid-lifetime":60,"min-valid-lifetime":30,"max-valid-lifetime":60`,
			want:  `,"validLifetime":"1m0s","minValidLifetime":"30s"`,
		},
		"BoundOfInheritedLifetime": {
			inKea:     `"valid-lifetime":60,"min-valid-lifetime":30,"max-valid-lifetime":60`,
			inherited: []string{"valid-lifetime", "max-valid-lifetime"},
			want:      `,"minValidLifetime":"30s"`,
		},
		// The lifetime alone would reset the bound.
		"RejectedBound":   {inKea: `"valid-lifetime":60,"min-valid-lifetime":0`, omitted: "valid-lifetime"},
		"ClassWithSpaces": {inKea: `"client-classes":[" a"]`, omitted: "client-classes"},
		"RewrittenOption": {
			inKea:   `"option-data":[{"name":"boot-file-name","code":67,"space":"dhcp4","csv-format":true,"data":"a\\,b"}]`,
			omitted: "option 67 (boot-file-name)",
		},
		"RejectedPoolClass": {
			inKea:   `"pools":[{"pool":"10.0.0.0/25","client-classes":["a,b"],"evaluate-additional-classes":["c"]}]`,
			want:    `,"pools":[{"pool":"10.0.0.0/25","evaluateAdditionalClasses":["c"]}]`,
			omitted: "client-classes of pool 10.0.0.0/25",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var config kea.SubnetConfig
			if err := config.UnmarshalJSON([]byte(`{"id":1,"subnet":"10.0.0.7/24",` + tc.inKea + `}`)); err != nil {
				t.Fatal(err)
			}
			spec, omissions, err := keasubnet.ImportSubnet(config, "", tc.inherited, nil, validate)
			if err != nil {
				t.Fatal(err)
			}
			got, _ := json.Marshal(spec)
			if want := `{"subnet":"10.0.0.0/24","subnetId":1` + tc.want + `}`; string(got) != want {
				t.Errorf("got the spec %s, want %s", got, want)
			}
			var omitted []string
			for _, o := range omissions {
				omitted = append(omitted, o.Setting)
			}
			if strings.Join(omitted, "; ") != tc.omitted {
				t.Errorf("got the omissions %v, want %q", omissions, tc.omitted)
			}
		})
	}
}
