// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestSharedPoolWarning checks which pools count for a server that lacks the subnet or is down.
func TestSharedPoolWarning(t *testing.T) {
	t.Parallel()
	serving := func(name, pools string) decide.View {
		v := on(name, ownDividedSubnet(t, pools))
		v.Configuration = &kea.Configuration{Subnets: map[uint32]kea.ConfiguredSubnet{
			id: {LeaseRules: v.Config.LeaseRules()},
		}}
		return v
	}
	down := func(v decide.View) decide.View {
		v.Config = nil
		return unavailable(v)
	}
	first := serving("kea1", "100-119")
	primary := paired(first, "a", "primary", "partner-down", "b")
	unread := unavailable(on("kea2", nil))
	managed := withPools(t, "100-119")
	onBoth := managed
	onBoth.Past.Servers = []string{"kea1", "kea2"}
	unmanaged := newDesired(func(d *decide.Desired) { d.Past.History.New = true })
	observer := newDesired(func(d *decide.Desired) {
		d.NoCreate = true
		d.ObserveOnly = true
	})
	for name, tc := range map[string]struct {
		views   []decide.View
		desired decide.Desired
		want    bool
	}{
		"BothServe":          {[]decide.View{first, serving("kea2", "100-119")}, managed, true},
		"AboutToBeRestored":  {[]decide.View{first, on("kea2", nil)}, onBoth, true},
		"LeftOut":            {[]decide.View{first, on("kea2", nil)}, unmanaged, false},
		"NeverCopied":        {[]decide.View{first, on("kea2", nil)}, observer, false},
		"Down":               {[]decide.View{first, down(serving("kea2", "100-119"))}, unmanaged, true},
		"DownWithOwnPool":    {[]decide.View{first, down(serving("kea2", "120-139"))}, unmanaged, false},
		"Unread":             {[]decide.View{first, unread}, onBoth, true},
		"UnreadAndLeftOut":   {[]decide.View{first, unread}, managed, false},
		"UnreadWithOwnPools": {[]decide.View{first, unread}, unmanaged, false},
		"UnreadPartner":      {[]decide.View{primary, unread}, managed, false},
	} {
		got := fmt.Sprint(decide.Decide(tc.views, tc.desired, me).Warnings)
		const warning = "PoolAddresses servers kea1 and kea2 do not share their leases, so they can give one address of pool 10.64.3.100-10.64.3.119"
		if strings.Contains(got, warning) != tc.want {
			t.Errorf("%s: want the warning: %t, got %s", name, tc.want, got)
		}
	}
}
