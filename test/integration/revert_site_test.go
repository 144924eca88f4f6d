// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
	model "github.com/vitistack/provider-kea/test/revertmodel"
)

// A revertSite has the hand-made object of a history in the file of each server, and a provider of its own.
type revertSite struct {
	testNetwork
	model.Setup

	cluster *cluster
	servers []revertServer
}

// A revertServer has a relay of its own, so that a test knows which server has answered.
type revertServer struct {
	testNetwork

	proxy *cuttableProxy
}

// takenMachine has an address outside the pools and no settings of its own, so its offer shows those of the subnet.
const takenMachine = 9

func newRevertSite(t *testing.T, family kea.Family, setup model.Setup, handMade model.Values) revertSite {
	s := revertSite{Setup: setup, cluster: borrowCluster(t)}
	s.cluster.startProvider()
	fx := s.cluster.newFixture(t, &testenv.Kea{})
	var options []testenv.KeaOptions
	for range setup.Layout.Servers() {
		d, o := newDaemon(fx, family)
		s.servers = append(s.servers, revertServer{testNetwork: testNetwork{d, 1}})
		s.testNetwork = s.servers[0].testNetwork
		s.configureKea(&o, handMade)
		options = append(options, o)
	}
	if setup.Layout == model.HotStandby {
		for i, k := range testenv.StartKeaPair(t, testenv.HotStandby, options[0], options[1]) {
			s.servers[i].kea = k
		}
	} else {
		s.kea = testenv.StartKea(t, options[0])
	}
	var listed []v1alpha1.Server
	for i, server := range s.servers {
		s.servers[i].proxy = newCuttableProxy(t, server.kea)
		listed = append(listed, v1alpha1.Server{Name: fmt.Sprint("kea", i+1), URL: s.servers[i].proxy.URL})
	}
	s.createConfig(listed...)
	if setup.Storage == model.ConfigWrite {
		s.enableConfigWrite()
	}
	return s
}

func (s revertSite) configureKea(o *testenv.KeaOptions, handMade model.Values) {
	address := s.Object.Address(model.TakenHost)
	taken := byFamily(s.family, jsonObject{"ip-address": address}, jsonObject{"ip-addresses": []string{address}})
	taken["hw-address"] = s.mac(takenMachine)
	subnet := testenv.Subnet{ID: s.id, Prefix: s.prefix(), Reservations: []jsonObject{taken}}
	if s.Object.IsSubnet() {
		subnet.Extra = s.Object.InKea(handMade)
	} else {
		subnet.Reservations = append(subnet.Reservations, s.Object.InKea(handMade))
	}
	o.Subnets = []testenv.Subnet{subnet}
	o.Extra["shared-networks"] = []jsonObject{{"name": s.Object.Text(model.SharedNetwork, model.MaxValue)}}
	if s.Storage.HasDatabase() {
		o.Postgres = createDatabase(s.t.(*testing.T))
	}
}

// playHistory plays a history on real servers.
func playHistory(t *testing.T, family kea.Family, setup model.Setup, history model.History) {
	t.Log(history)
	s := newRevertSite(t, family, setup, history.HandMade)
	r := s.newMachineReservation("vm", reservedMachine)
	if s.Object.IsSubnet() {
		r = s.newNetworkSubnet("subnet")
	}
	for i, step := range history.Steps {
		if i == 0 {
			s.setSpec(r, step)
			s.createObject(named(r))
		} else {
			s.run(r, history.Steps[i-1], step)
		}
		s.awaitOffersOf(activeServer(step), fmt.Sprint("step ", i), step)
		s.awaitRequestedReconcile(r)
		s.awaitStatus(r, step)
		s.awaitOffersOf(activeServer(step), fmt.Sprint("the reconcile after step ", i), step)
		if _, outage := step.Outage(); s.Layout == model.HotStandby && !outage.IsStopped() {
			s.awaitOffersAfterFailover(fmt.Sprint("the failover after step ", i), step)
		}
	}
}

func (s revertSite) setSpec(r lifecycle.Resource, step model.Step) {
	lifecycle.FieldOf(r, "Spec").FieldByName("ForProvider").SetZero()
	if err := json.Unmarshal(s.encodeSpec(s.Object.ForProvider(step)), r); err != nil {
		s.t.Fatal(err)
	}
}

func (s revertSite) run(r lifecycle.Resource, before, step model.Step) {
	switch step.Action {
	case model.RestartKea:
		s.restartAvailableServers(step)
	case model.RestartServer:
		s.servers[step.Server].kea.Restart(s.t)
	case model.RestartProvider:
		s.cluster.provider.stop()
		s.cluster.startProvider()
	case model.RestartBoth:
		s.cluster.provider.stop()
		s.restartAvailableServers(step)
		s.cluster.startProvider()
	case model.BeginOutage, model.EndOutage, model.SwapOutage:
		s.setOutages(before, step)
	default:
		s.updateObject(r, func(r lifecycle.Resource) { s.setSpec(r, step) })
		return
	}
	s.awaitHAStates(step)
	s.awaitAvailableServers(step)
	s.awaitSnapshots(2)
}

func (s revertSite) setOutages(before, step model.Step) {
	if away, outage := step.Outage(); outage != model.NoOutage {
		s.servers[away].proxy.cut.Store(true)
		if outage.IsStopped() {
			s.servers[away].kea.Stop()
		}
	}
	if returning, outage := before.Outage(); outage != model.NoOutage {
		if outage.IsStopped() {
			s.servers[returning].kea.Start(s.t)
		}
		s.servers[returning].proxy.cut.Store(false)
	}
}

func (s revertSite) restartAvailableServers(step model.Step) {
	for i, server := range step.Servers {
		if server.Outage == model.NoOutage {
			s.servers[i].kea.Restart(s.t)
		}
	}
}

// awaitHAStates waits until the servers of a pair work together, or until the survivor has taken over.
func (s revertSite) awaitHAStates(step model.Step) {
	if s.Layout != model.HotStandby {
		return
	}
	away, outage := step.Outage()
	if outage != model.TakenOver {
		for _, server := range s.servers {
			server.kea.AwaitHAState(s.t, testenv.HotStandby)
		}
		return
	}
	survivor := s.servers[1-away]
	survivor.sendCommand("ha-maintenance-start", nil) // With Kea's defaults, a quiet site would not take over by itself.
	survivor.kea.AwaitHAState(s.t, "partner-down")
}

// awaitAvailableServers waits until the provider has noticed the beginning or the end of an outage.
func (s revertSite) awaitAvailableServers(step model.Step) {
	var want []string
	for i, server := range step.Servers {
		if server.Outage == model.NoOutage {
			want = append(want, fmt.Sprint("kea", i+1))
		}
	}
	testenv.Eventually(s.t, fmt.Sprint("the available servers ", want), func(ctx context.Context) error {
		_, up, err := s.tryCountSnapshots(ctx)
		if err != nil {
			return err
		}
		return errorIf(!slices.Equal(up, want), fmt.Sprint("they are ", up))
	})
}

func (s revertSite) awaitStatus(r lifecycle.Resource, step model.Step) {
	_, outage := step.Outage()
	switch {
	case step.Waits: // Ready then depends on whether this provider process has read the partner.
	case step.IsRefused:
		s.awaitConditions(r, condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse})
	case outage != model.NoOutage:
		s.awaitConditions(r, isReady, isSynced)
	case s.Storage == model.ConfigWrite:
		s.awaitConditions(r, isReady, isSynced, isPersisted)
	default:
		s.awaitConditions(r, readyOnAllServers...)
	}
}

// activeServer returns the index of the server that answers the clients.
func activeServer(step model.Step) int {
	if step.Servers[0].Outage.IsStopped() {
		return 1
	}
	return 0
}

// awaitOffersAfterFailover judges the standby. The failover restarts no server, because a restart could repair a difference.
func (s revertSite) awaitOffersAfterFailover(after string, step model.Step) {
	standby := s.servers[1]
	standby.sendCommand("ha-maintenance-start", nil)
	s.awaitOffersOf(1, after, step)
	standby.sendCommand("ha-maintenance-cancel", nil)
	s.awaitHAStates(step)
}

// offeredSettings are the settings that awaitOffersOf can see.
var offeredSettings = []model.Setting{model.Router, model.DNSServer, model.ClassDNSServer, model.BootFile, model.Pool}

// awaitOffersOf waits until the offers of a server contain its values.
func (s revertSite) awaitOffersOf(index int, after string, step model.Step) {
	s.t.Helper()
	var want model.Values
	for _, setting := range offeredSettings {
		want[setting] = step.Servers[index].Want[setting]
	}
	testenv.Eventually(s.t, fmt.Sprintf("offers of kea%d with %v after %s", index+1, want, after), func(context.Context) error {
		got, err := s.servers[index].tryGetValues(s.Object)
		if err != nil {
			return err
		}
		if s.Object.IsSubnet() {
			if err := s.servers[index].checkPool(s.Object, want[model.Pool]); err != nil {
				return err
			}
			got[model.Pool] = want[model.Pool]
		}
		return errorIf(got != want, fmt.Sprint("the offers have ", got))
	})
}

// tryGetValues returns the values that a machine with a reservation is offered.
func (s revertServer) tryGetValues(object model.Object) (got model.Values, _ error) {
	machine := reservedMachine
	if object.IsSubnet() {
		machine = takenMachine
	}
	general, err := s.tryGetOffer(machine)
	if err != nil {
		return got, err
	}
	forClass, err := s.tryGetVendorOffer(machine, model.VendorClass)
	parse := func(setting model.Setting, text string) int {
		const missingAddress = "<nil>"
		return object.Parse(setting, strings.TrimPrefix(strings.Trim(text, "[]"), missingAddress))
	}
	got[model.Router] = parse(model.Router, general.Router)
	got[model.DNSServer] = parse(model.DNSServer, general.DNSServer)
	got[model.BootFile] = parse(model.BootFile, general.BootFile)
	if forClass.DNSServer != general.DNSServer {
		got[model.ClassDNSServer] = parse(model.ClassDNSServer, forClass.DNSServer)
	}
	return got, err
}

// checkPool returns an error unless a new machine is offered an address in a pool, or finds no pool if pool is Unset.
func (s revertServer) checkPool(object model.Object, pool int) error {
	logged := len(s.kea.Log())
	offered, err := s.tryGetOffer(dynamicMachine)
	if err == nil {
		isInPool := pool != model.Unset && object.IsInPool(pool, addr(offered.Address))
		return errorIf(!isInPool, "a new machine is offered "+offered.Address)
	}
	// kea-dhcp4 sends no answer then, so only its log tells a missing pool from a lost message.
	if pool == model.Unset && strings.Contains(s.kea.Log()[logged:], "ALLOC_FAIL_NO_POOLS") {
		return nil
	}
	return err
}
