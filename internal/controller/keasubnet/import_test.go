// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

func TestCommonConfigIgnoresMarker(t *testing.T) {
	owner := ownership.Owner{Cluster: "cluster", Resource: "dhcp/net"}
	adopted := ownership.WithMark(nil, owner, nil)
	for name, tc := range map[string]struct {
		other           map[string]any
		wantDifferences int
	}{
		"Copy":        {ownership.AsCreated(adopted), 0},
		"OtherMember": {ownership.WithMark(map[string]any{"rack": "4"}, owner, nil), 1},
	} {
		views := []decide.View{
			{Config: &kea.SubnetConfig{UserContext: adopted}},
			{Config: &kea.SubnetConfig{UserContext: tc.other}},
		}
		if _, got := commonConfig(views, nil); len(got) != tc.wantDifferences {
			t.Errorf("%s: got the differences %v, want %d", name, got, tc.wantDifferences)
		}
	}
}
