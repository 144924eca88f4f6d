// SPDX-License-Identifier: Apache-2.0

package option_test

import (
	"encoding/json"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// FuzzMerge: what is made of options that are there and options that are wanted is what is wanted:
// with it, nothing is left to do.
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
			if o.Name == "" && o.Code == 0 || len(o.Extra) > 0 {
				return // The API takes no such option.
			}
		}
		merged := option.Merge(has, wants, nil)
		if len(option.Lost(merged, wants)) > 0 {
			return // It is not written.
		}
		again := option.Merge(merged, wants, option.Marks(merged, wants))
		if diff := option.Differences(merged, again); len(diff) > 0 {
			t.Errorf("something is left to do: %+v", diff)
		}
	})
}
