// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// poolList parses pools in 10.64.3.0/24, separated by semicolons. Each has the last bytes of its
// range and settings: "100-200 classes=a,b late=c comment=d id=7 routers=10.64.3.1 43=0104".
func poolList(t *testing.T, text string) (out []kea.PoolConfig) {
	t.Helper()
	for pool := range strings.SplitSeq(text, ";") {
		words := strings.Fields(pool)
		if len(words) == 0 {
			continue
		}
		var p kea.PoolConfig
		if err := p.Range.UnmarshalText([]byte("10.64.3." + strings.Replace(words[0], "-", "-10.64.3.", 1))); err != nil {
			t.Fatal(err)
		}
		for _, word := range words[1:] {
			name, value, _ := strings.Cut(word, "=")
			list := kea.ClassNames(strings.Split(value, ","))
			switch name {
			case "classes":
				p.ClientClasses = list
			case "late":
				p.AdditionalClasses = list
			case "comment":
				p.UserContext = map[string]any{name: value}
			case "id":
				p.Extra = kea.Members{"pool-id": []byte(value)}
			case "43":
				p.OptionData = append(p.OptionData, kea.OptionData{Code: 43, CSVFormat: new(false), Data: value})
			default:
				p.OptionData = append(p.OptionData, kea.OptionData{Name: name, Data: value})
			}
		}
		out = append(out, p)
	}
	return out
}

func withPools(t *testing.T, text string) decide.Desired {
	t.Helper()
	return newDesired(func(d *decide.Desired) {
		d.Want.Pools = poolList(t, text)
		d.Manages = []string{"pools"}
	})
}

// TestPoolChanges applies specs, one after the other, to the pools of an adopted subnet.
func TestPoolChanges(t *testing.T) {
	t.Parallel()
	const own = " comment=guests id=7 late=pxe routers=10.64.3.1"
	type step struct {
		spec, want string
		balanced   bool
	}
	cases := map[string]struct {
		adopted string
		steps   []step
	}{
		"Resized":  {"100-200" + own, []step{{spec: "50-250", want: "50-250" + own}, {spec: "60-70", want: "60-70" + own}}},
		"Moved":    {"100-200" + own, []step{{spec: "10-20", want: "10-20" + own}}},
		"TwoMoved": {"10-20 classes=KNOWN; 100-120" + own, []step{{spec: "130-150; 30-50", want: "30-50 classes=KNOWN; 130-150" + own}}},
		"Added":    {"100-200" + own, []step{{spec: "100-200; 10-20", want: "10-20; 100-200" + own}}},
		"Removed":  {"10-20 classes=KNOWN; 100-200", []step{{spec: "100-200", want: "100-200"}, {spec: "", want: ""}}},
		"SplitAndJoined": {"100-200" + own, []step{
			{spec: "100-120; 130-200", want: "100-120" + own + "; 130-200" + own},
			{spec: "100-200", want: "100-200" + own},
		}},
		"JoinedWithConflicts": {"10-20 comment=small id=1 routers=10.64.3.2 domain-name=a; 100-200 comment=large routers=10.64.3.1", []step{
			{spec: "10-200", want: "10-200 comment=large id=1 routers=10.64.3.1 domain-name=a"},
		}},
		"JoinedClasses":  {"10-20 classes=a; 100-200 classes=b", []step{{spec: "10-200", want: "10-200 classes=b,a"}}},
		"JoinedWithOpen": {"10-20 classes=a; 100-200", []step{{spec: "10-200", want: "10-200"}}},
		"DividedAndJoined": {"100-200" + own, []step{
			{spec: "100-200", balanced: true, want: "100-150 classes=HA_a" + own + "; 151-200 classes=HA_b" + own},
			{
				spec:     "100-250",
				balanced: true,
				want:     "100-150 classes=HA_a" + own + "; 151-225 classes=HA_b" + own + "; 226-250 classes=HA_a" + own,
			},
			{spec: "10-21", balanced: true, want: "10-15 classes=HA_a" + own + "; 16-21 classes=HA_b" + own},
			{spec: "100-200", balanced: true, want: "100-150 classes=HA_a" + own + "; 151-200 classes=HA_b" + own},
			{spec: "100-120", balanced: true, want: "100-110 classes=HA_a" + own + "; 111-120 classes=HA_b" + own},
			{spec: "10-21", balanced: true, want: "10-15 classes=HA_a" + own + "; 16-21 classes=HA_b" + own},
			{spec: "10-15", want: "10-15" + own},
		}},
		"OneAddressGrows": {"", []step{
			{spec: "100-100", balanced: true, want: "100-100 classes=HA_a"},
			{spec: "100-103", balanced: true, want: "100-101 classes=HA_a; 102-103 classes=HA_b"},
		}},
		"DividedByHand": {"100-149 classes=HA_b id=1; 150-199 classes=HA_a id=2", []step{
			{spec: "100-149; 150-199", balanced: true, want: "100-149 classes=HA_b id=1; 150-199 classes=HA_a id=2"},
		}},
		"DividedByHandAndJoined": {"10-19 classes=HA_a id=1; 20-99 classes=HA_b id=2", []step{
			{spec: "10-19; 20-29", balanced: true, want: "10-19 classes=HA_a id=1; 20-29 classes=HA_b id=2"},
			{spec: "12-29", balanced: true, want: "12-19 classes=HA_a id=1; 20-29 classes=HA_b id=2"},
		}},
		"ClassKept": {"100-200 classes=KNOWN", []step{
			{spec: "100-200", want: "100-200 classes=KNOWN"},
			{spec: "90-210", want: "90-210 classes=KNOWN"},
			{spec: "90-210", balanced: true, want: "90-210 classes=KNOWN"},
		}},
		"ClassesEmptied": {"100-200 classes=KNOWN late=pxe", []step{{spec: "100-200 classes= late=", want: "100-200"}}},
		"ClassesRemovedFromSpec": {"10-20 classes=KNOWN", []step{
			{spec: "10-20; 100-200 classes=gold late=pxe", want: "10-20 classes=KNOWN; 100-200 classes=gold late=pxe"},
			{spec: "10-20; 100-210", want: "10-20 classes=KNOWN; 100-210"},
		}},
		"HAClassRemovedFromSpec": {"", []step{
			{spec: "100-103 classes=HA_b", balanced: true, want: "100-103 classes=HA_b"},
			{spec: "100-103", balanced: true, want: "100-101 classes=HA_a; 102-103 classes=HA_b"},
		}},
		"Options": {"100-200 routers=10.64.3.1", []step{
			{spec: "100-200 domain-name=a", want: "100-200 routers=10.64.3.1 domain-name=a"},
			{
				spec:     "100-103 domain-name=b",
				balanced: true,
				want:     "100-101 classes=HA_a routers=10.64.3.1 domain-name=b; 102-103 classes=HA_b routers=10.64.3.1 domain-name=b",
			},
			{spec: "100-200", want: "100-200 routers=10.64.3.1"},
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			config := *has(id, nil)
			config.Pools = poolList(t, tc.adopted)
			for i, step := range tc.steps {
				plan := func() decide.Plan {
					views := []decide.View{on("kea1", &config)}
					if step.balanced {
						views = []decide.View{peers(on("kea1", &config), "a", "b"), peers(on("kea2", &config), "b", "a")}
					}
					return decide.Decide(views, withPools(t, step.spec), me)
				}
				config = plan().Servers[0].Want.AsKept()
				if diff := cmp.Diff(poolList(t, step.want), config.Pools, cmpopts.EquateComparable(netip.Addr{}), cmpopts.EquateEmpty()); diff != "" {
					t.Fatalf("step %d, %q: -want +got:\n%s", i, step.spec, diff)
				}
				if p := plan(); p.State != decide.Served {
					t.Fatalf("step %d, %q: want no further change, got %s %s%s", i, step.spec, p.State, p.Message, p.Difference())
				}
			}
		})
	}
}

// TestOpaquePoolOption checks changes to a pool with option 43, which Kea returns without its data.
func TestOpaquePoolOption(t *testing.T) {
	t.Parallel()
	const managed = "100-200 43=0104"
	cases := map[string]struct {
		written, spec string
		want          decide.State
		pools         string
	}{
		"Unchanged":        {written: managed, spec: managed, want: decide.Served},
		"Changed":          {written: managed, spec: "100-200 43=0105", want: decide.Pending, pools: "100-200 43=0105"},
		"Resized":          {written: managed, spec: "100-210 43=0104", want: decide.Pending, pools: "100-210 43=0104"},
		"Removed":          {written: managed, spec: "100-200", want: decide.Pending, pools: "100-200"},
		"UnmanagedResized": {written: "100-200", spec: "100-210", want: decide.OpaqueOption},
		"UnmanagedMoved":   {written: "100-200", spec: "10-20", want: decide.OpaqueOption},
		"TakenOver":        {written: "100-200", spec: "100-210 43=0104", want: decide.Pending, pools: "100-210 43=0104"},
		"SetOnOneOfTwo":    {written: "100-200", spec: "100-150 43=0104; 160-200", want: decide.OpaqueOption},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			config := decide.Decide([]decide.View{on("kea1", nil)}, withPools(t, tc.written), me).Servers[0].Want
			config.Pools = poolList(t, "100-200 43=")
			p := decide.Decide([]decide.View{on("kea1", &config)}, withPools(t, tc.spec), me)
			var got []kea.PoolConfig
			for _, step := range p.Steps {
				got = step.Want.Pools
			}
			if diff := cmp.Diff(poolList(t, tc.pools), got, cmpopts.EquateComparable(netip.Addr{})); p.State != tc.want || diff != "" {
				t.Errorf("got %s %s, want %s; -want +got written pools:\n%s", p.State, p.Message, tc.want, diff)
			}
		})
	}
}

func TestInvalidPools(t *testing.T) {
	t.Parallel()
	for spec, want := range map[string]string{
		"100-120; 10-20; 64/26": "pool 10.64.3.64/26 overlaps pool 10.64.3.100-10.64.3.120: correct spec.forProvider.pools[2]",
		"20-10":                 "pool 10.64.3.20-10.64.3.10 ends before it starts",
		"0/23":                  "pool 10.64.2.0/23 is not inside subnet 10.64.3.0/24",
	} {
		p := decide.Decide([]decide.View{peers(on("kea1", nil), "a", "b"), peers(on("kea2", nil), "b", "a")}, withPools(t, spec), me)
		if got := fmt.Sprintf("%s: %s", p.State, p.Message); !strings.HasPrefix(got, "Refused: "+want) || len(p.Steps) > 0 {
			t.Errorf("%s: got %q with %d steps, want it refused with %q", spec, got, len(p.Steps), want)
		}
	}
}
