// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	model "github.com/vitistack/provider-kea/test/revertmodel"
)

// TestRevertModelSample plays a sample of the histories of TestRevertModel in test/apifaults, and judges each step by DHCP
// exchanges.
func TestRevertModelSample(t *testing.T) {
	t.Parallel()
	seed := 0
	for _, family := range families {
		subnet, reservation := newModelObjects(family)
		for _, setup := range []model.Setup{
			{Object: subnet, Storage: model.File, Layout: model.OneServer},
			{Object: subnet, Storage: model.ConfigWrite, Layout: model.OneServer},
			{Object: subnet, Storage: model.File, Layout: model.HotStandby},
			{Object: reservation, Storage: model.File, Layout: model.OneServer},
			{Object: reservation, Storage: model.FileAndDatabase, Layout: model.OneServer},
			{Object: reservation, Storage: model.File, Layout: model.HotStandby},
		} {
			seed++
			firstExample := 1_000_000 * seed
			t.Run(fmt.Sprintf("%s/%s/%s/%s", family.Daemon(), nameOfObject(setup.Object), setup.Storage, setup.Layout), func(t *testing.T) {
				if setup.Storage != model.File || setup.Layout != model.OneServer {
					testenv.SkipUnlessAllTests(t)
				}
				t.Parallel()
				playHistory(t, family, setup, sampleHistory(setup, firstExample))
			})
		}
	}
}

// TestRevertScripts is TestRevertModelSample for the model's scripts.
func TestRevertScripts(t *testing.T) {
	t.Parallel()
	subnet, reservation := newModelObjects(kea.DHCPv4)
	for _, object := range []model.Object{subnet, reservation} {
		for _, script := range model.Scripts {
			t.Run(nameOfObject(object)+"/"+script.Name, func(t *testing.T) {
				if !object.IsSubnet() {
					testenv.SkipUnlessAllTests(t)
					testenv.SkipRepetition(t) // TestRevertModelSample has a reservation on a pair.
				}
				t.Parallel()
				setup, history := script.On(object)
				playHistory(t, kea.DHCPv4, setup, history)
			})
		}
	}
}

// TestRevertOfNetworkChange moves a subnet into a shared network, in an edit that repeats the hand-made router.
func TestRevertOfNetworkChange(t *testing.T) {
	t.Parallel()
	subnet, _ := newModelObjects(kea.DHCPv4)
	setup := model.Setup{Object: subnet, Storage: model.File, Layout: model.OneServer}
	b := model.NewBuilder(setup, setup.AllHandMade())
	b.Adopt(model.Values{model.SharedNetwork: model.HandMade})
	b.Edit(model.Values{model.SharedNetwork: model.MaxValue, model.Router: model.HandMade})
	b.Revert()
	playHistory(t, kea.DHCPv4, setup, b.History)
}

func newModelObjects(family kea.Family) (subnet, reservation model.Object) {
	prefix := netip.MustParsePrefix(byFamily(family, "10.1.0.0/24", "2001:db8:1::/64"))
	return model.Object{Prefix: prefix}, model.Object{Prefix: prefix, MAC: testNetwork{id: 1}.mac(reservedMachine)}
}

func nameOfObject(o model.Object) string {
	if o.IsSubnet() {
		return "Subnet"
	}
	return "Reservation"
}

// sampleHistory returns the first suitable history, starting at an example's number.
func sampleHistory(setup model.Setup, example int) model.History {
	const maxSteps = 12
	settings := slices.DeleteFunc(setup.Settings(), func(s model.Setting) bool { return !slices.Contains(offeredSettings, s) })
	histories := model.Histories(setup, settings, 3)
	for ; ; example++ {
		history := histories.Example(example)
		if len(history.Steps) > maxSteps || !restoresAfterRestart(history) {
			continue
		}
		if setup.Object.IsSubnet() && !removesPool(history) {
			continue
		}
		if setup.Layout == model.OneServer || editsDuringOutage(history) {
			return history
		}
	}
}

// restoresAfterRestart reports whether a hand-made value returns after a restart of Kea has followed its replacement.
func restoresAfterRestart(history model.History) bool {
	restarts := []model.Action{model.RestartKea, model.RestartServer, model.RestartBoth}
	hasRestarted := false
	for _, step := range history.Steps {
		value := step.Servers[0].Want[model.DNSServer]
		if hasRestarted && step.Spec[model.DNSServer] == model.Unset && value == model.HandMade {
			return true
		}
		if value > model.HandMade && slices.Contains(restarts, step.Action) {
			hasRestarted = true
		}
	}
	return false
}

func removesPool(history model.History) bool {
	for i, step := range history.Steps[1:] {
		hadPool := history.Steps[i].Servers[0].Want[model.Pool] != model.Unset
		if hadPool && step.Servers[0].Want[model.Pool] == model.Unset {
			return true
		}
	}
	return false
}

// editsDuringOutage reports whether a server misses a change of the spec. It is false for a history with the outage Down,
// during which a pair can leave all clients unanswered.
func editsDuringOutage(history model.History) bool {
	found := false
	for i, step := range history.Steps[1:] {
		_, outage := step.Outage()
		if outage == model.Down {
			return false
		}
		if outage != model.NoOutage && !step.IsRefused && step.Spec != history.Steps[i].Spec {
			found = true
		}
	}
	return found
}
