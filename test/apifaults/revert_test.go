// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"pgregory.net/rapid"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	managed "github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	model "github.com/vitistack/provider-kea/test/revertmodel"
)

// The seed is fixed, so that a newly found failure cannot block an unrelated change. make faults uses random seeds.
func init() {
	_ = flag.Set("rapid.seed", "1")
	_ = flag.Set("rapid.checks", "10")
}

// TestRevertModel plays random histories of edits and restarts, for each kind and storage, on one server and on a pair.
func TestRevertModel(t *testing.T) {
	for _, k := range kinds {
		object := objectOf(k)
		for _, storage := range []model.Storage{model.File, model.ConfigWrite, model.Memory, model.Database, model.FileAndDatabase} {
			if storage.HasDatabase() && object.MAC == "" {
				continue // A hosts database contains no subnets.
			}
			for servers := 1; servers <= 2; servers++ {
				t.Run(fmt.Sprintf("%s/%s/%d", k.name, storage, servers), func(t *testing.T) {
					t.Parallel()
					histories := model.Histories(storage, object.Settings(storage), 12)
					rapid.Check(t, func(rt *rapid.T) {
						// Draw outside the synctest bubble, because rapid must stay on its own goroutine.
						history := histories.Draw(rt, "history")
						var err error
						synctest.Test(t, func(t *testing.T) { err = newRevertSite(t, k, storage, servers, history.HandMade).play(history) })
						if err != nil {
							rt.Fatalf("%v\n%v", err, history)
						}
					})
				})
			}
		}
	}
}

// TestRouterRefusalOutlastsRestart restarts Kea and the provider while a patch of a generated subnet is refused. Kea loses
// the subnet, so only the status shows that the spec has had the router.
func TestRouterRefusalOutlastsRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, &subnets, 1)
		defer func() { fx.provider.end() }()
		steps(createSubnet("a"), settle)(fx)
		fx.edit("a", func(s *v1alpha1.KeaSubnet) {
			s.Labels = map[string]string{keasubnet.LabelNetworkNamespace: "net"}
			s.Spec.ForProvider.OptionData = []v1alpha1.OptionData{{Name: "domain-name-servers", Data: "10.0.0.53"}}
		})
		settle(fx)
		before := ownedSubnets(fx, 0)
		steps(stopProvider, restartKeas, awaitRecovery)(fx)
		if got := ownedSubnets(fx, 0); !slices.Equal(got, before) {
			t.Errorf("after the restart, Kea has %q, want %q", got, before)
		}
		if ready := fx.get("a").GetCondition(xpv2.TypeReady); !strings.Contains(ready.Message, "clients lose option 3 (routers)") {
			t.Errorf("after the restart, the edit is not refused: %v", ready)
		}
	})
}

func objectOf(k *kind) model.Object {
	if k == &subnets || k == &subnets6 {
		return model.Object{Prefix: netip.MustParsePrefix(inFamily(k.family, prefix))}
	}
	defaultPrefix := map[kea.Family]string{kea.DHCPv4: "10.123.0.0/24", kea.DHCPv6: "2001:db8:123::/64"}[k.family]
	return model.Object{Prefix: netip.MustParsePrefix(defaultPrefix), MAC: mac}
}

// A revertSite has the hand-made object of a history on each server.
type revertSite struct {
	*fixture

	object model.Object
	target kea.OperationTarget
}

const handMadeSubnetID = 7

func newRevertSite(t *testing.T, k *kind, storage model.Storage, servers int, handMade model.Values) revertSite {
	s := revertSite{fixture: newFixture(t, k, 0), object: objectOf(k), target: kea.TargetMemory}
	s.persists = storage == model.ConfigWrite
	for i := range servers {
		options := keatest.Options{DHCPv6: k.family == kea.DHCPv6, LeaseDatabaseHost: "leases.example.com"}
		if storage.HasDatabase() {
			options.Database = keatest.NewDatabase()
			s.target = kea.TargetDatabase
		}
		server := keatest.NewOffline(t, options)
		s.keas = append(s.keas, server)
		inKea := s.object.InKea(handMade)
		if s.object.MAC == "" {
			inKea["id"] = handMadeSubnetID
			s.sendCommand(i, k.family.Name("subnet4-add"), map[string]any{k.family.Name("subnet4"): []any{inKea}})
		} else {
			taken := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress("00:02:00:00:00:01"), IPAddress: ip(s.object.Address(model.TakenHost))}
			server.PutReservation(kea.TargetMemory, taken)
			server.KeepInFile()
			inKea["subnet-id"] = 1
			target := kea.TargetMemory
			if storage == model.Database {
				target = kea.TargetDatabase
			}
			s.sendCommand(i, "reservation-add", map[string]any{"reservation": inKea, "operation-target": target})
		}
		if storage != model.Memory {
			s.sendCommand(i, "config-write", map[string]any{})
		}
	}
	return s
}

func (s revertSite) sendCommand(server int, name string, arguments map[string]any) {
	body := s.json(map[string]any{"command": name, "arguments": arguments})
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, s.keas[server].ClientConfig().URL, bytes.NewReader(body))
	s.must(err)
	request.Header.Set("Content-Type", "application/json")
	response, err := s.keas[server].RoundTrip(request)
	s.must(err)
	var answers []struct {
		Result int
		Text   string
	}
	s.must(json.NewDecoder(response.Body).Decode(&answers))
	s.must(response.Body.Close())
	if answers[0].Result != 0 {
		s.t.Fatalf("%s: %s", name, answers[0].Text)
	}
}

// play returns the first difference from the model.
func (s revertSite) play(history model.History) error {
	defer func() { s.provider.end() }()
	for i, step := range history.Steps {
		if i == 0 {
			s.createResource(step)
		} else {
			s.run(step)
		}
		s.advance(70 * time.Second) // The provider notices a restart, restores the object and saves the file.
		ready := s.get("a").GetCondition(xpv2.TypeReady)
		if isReady := ready.Status == corev1.ConditionTrue; isReady == step.IsRefused {
			return fmt.Errorf("after step %d, Ready is %s: %s: %s", i, ready.Status, ready.Reason, ready.Message)
		}
		for server := range s.keas {
			if got := s.valuesOn(server); got != step.Want {
				return fmt.Errorf("after step %d, kea%d has %v\n%q", i, server+1, got, s.state())
			}
		}
	}
	return s.checkIdle()
}

// checkIdle returns an error if a reconcile of the settled resource changes Kea or the resource.
func (s revertSite) checkIdle() error {
	version := s.get("a").GetResourceVersion()
	for _, k := range s.keas {
		k.ResetCommands()
	}
	s.provider.keaChanged.Store(true)
	s.advance(time.Minute)
	if s.get("a").GetResourceVersion() != version {
		return fmt.Errorf("the idle resource has changed: %q", s.state())
	}
	for _, k := range s.keas {
		for command := range k.Commands() {
			if strings.HasSuffix(command, "-update") || strings.HasSuffix(command, "-add") {
				return fmt.Errorf("the idle resource has sent %s", command)
			}
		}
	}
	return nil
}

func (s revertSite) createResource(step model.Step) {
	r := s.newResource(step)
	meta.SetExternalName(r, cmp.Or(s.object.MAC, s.object.Prefix.String()))
	if s.target == kea.TargetDatabase {
		withAdoptAnnotation(r) // An unmarked row may serve both daemons.
	}
	s.create("a", r)
}

func (s revertSite) run(step model.Step) {
	switch step.Action {
	case model.RestartKea:
		restartKeas(s.fixture)
	case model.RestartFirstKea:
		s.keas[0].Restart()
	case model.RestartProvider:
		s.provider.end()
	case model.RestartBoth:
		s.provider.end()
		restartKeas(s.fixture)
	default:
		s.edit("a", func(mg resource.Managed) {
			forProvider := func(r lifecycle.Resource) reflect.Value {
				return lifecycle.FieldOf(r, "Spec").FieldByName("ForProvider")
			}
			forProvider(mg.(lifecycle.Resource)).Set(forProvider(s.newResource(step)))
		})
	}
}

func (s revertSite) newResource(step model.Step) lifecycle.Resource {
	r := managed.Kinds.Named(s.kind.name).Info().New()
	s.must(json.Unmarshal(s.json(map[string]any{"spec": map[string]any{"forProvider": s.object.ForProvider(step)}}), r))
	return r
}

// valuesOn returns the settings that a server has.
func (s revertSite) valuesOn(server int) (got model.Values) {
	texts := map[model.Setting]string{}
	var options []kea.OptionData
	if s.object.MAC == "" {
		all := s.subnets(server)
		i := slices.IndexFunc(all, func(c kea.SubnetConfig) bool { return c.ID == handMadeSubnetID })
		if i < 0 {
			return missingObject
		}
		options = all[i].OptionData
		texts[model.BootFile] = all[i].BootFileName
		texts[model.Lifetime] = fmt.Sprint(ptr.Deref(all[i].ValidLifetime, 0))
		for _, pool := range all[i].Pools {
			texts[model.Pool] += pool.Range.First.String()
			options = append(options, pool.OptionData...)
		}
	} else {
		// Kea prefers a reservation in memory.
		all := s.keas[server].Reservations(kea.TargetMemory)
		if s.target == kea.TargetDatabase {
			all = append(all, s.keas[server].Reservations(kea.TargetDatabase)...)
		}
		i := slices.IndexFunc(all, func(r kea.Reservation) bool { return r.Identifier == kea.HWAddress(mac) })
		if i < 0 {
			return missingObject
		}
		options = all[i].OptionData
		texts[model.BootFile] = all[i].BootFileName
		texts[model.Hostname] = all[i].Hostname
	}
	for _, setting := range s.object.Settings(model.File) {
		for _, o := range options {
			isForClass := len(o.ClientClasses) > 0
			if o.Name == s.object.OptionName(setting) && isForClass == (setting == model.ClassDNSServer) {
				texts[setting] += o.Data
			}
		}
		got[setting] = s.object.Parse(setting, texts[setting])
		if got[setting] == model.Unset && texts[setting] != "" && setting != model.Lifetime { // A lifetime is inherited.
			got[setting] = unknownValue
		}
	}
	return got
}

// unknownValue and missingObject differ from every prediction.
const unknownValue = -1

var missingObject = model.Values{model.Pool: unknownValue, model.Hostname: unknownValue}
