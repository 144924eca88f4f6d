// SPDX-License-Identifier: Apache-2.0

package option_test

import (
	"encoding/json"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// FuzzMerge checks that Merge is idempotent: merging the same desired options again changes nothing.
func FuzzMerge(f *testing.F) {
	for _, seed := range [][2]string{
		{`[]`, `[{"name": "routers", "data": "10.0.0.1"}]`},
		{`[{"code": 6, "name": "domain-name-servers", "space": "dhcp4", "csv-format": true, "data": "10.0.0.2"}]`, `[{"code": 6, "data": "10.0.0.3", "always-send": true}]`},
		{`[{"code": 125, "data": "a"}, {"code": 125, "data": "b", "client-classes": ["x"]}]`, `[{"code": 125, "data": "b"}]`},
		{`[{"code": 43, "csv-format": false, "data": ""}]`, `[{"code": 43, "never-send": true}]`},
		{`[{"code": 12, "data": "x", "user-context": {}}]`, `[]`},
		{`[{"code": 125, "data": "a"}, {"code": 125, "data": "a"}]`, `[{"code": 125, "data": "a"}]`},
		{`[{"code": 125, "client-classes": [""]}]`, `[{"code": 125}]`},
		{`[{"code": 125, "client-classes": ["a,b"]}, {"code": 125, "client-classes": ["a", "b"]}]`, `[{"code": 125, "client-classes": ["a", "b"]}]`},
		{`[{}, {"data": "x"}, {"code": 6, "data": "10.0.0.2"}]`, `[{"name": "routers", "data": "10.0.0.1"}]`},
	} {
		f.Add([]byte(seed[0]), []byte(seed[1]))
	}
	f.Fuzz(func(t *testing.T, observed, want []byte) {
		var has, wants []kea.OptionData
		if json.Unmarshal(observed, &has) != nil || json.Unmarshal(want, &wants) != nil {
			return
		}
		for _, o := range wants {
			isUnnamed := o.Name == "" && o.Code == 0
			if isUnnamed || len(o.Extra) > 0 {
				return // The API does not accept such an option.
			}
		}
		merged := option.Merge(has, wants, nil)
		if len(option.Lost(merged, wants)) > 0 {
			return // The provider does not write options that would lose content.
		}
		again := option.Merge(merged, wants, option.Marks(merged, wants))
		if diff := option.Differences(merged, again); len(diff) > 0 {
			t.Errorf("the second merge changes the options: %+v", diff)
		}
	})
}
