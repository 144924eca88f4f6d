// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// A siteSetup selects the servers of a failingSite.
type siteSetup int

const (
	oneServer siteSetup = iota
	withLogin
	withDatabase
	withLeaseDatabase
	withStandby
	withLoadBalancing
	withHub
	withDHCPv6
)

// A failingSite has one machine with a reserved address outside the pool.
type failingSite struct {
	relayedSite

	// standby is the second listed server. otherBranch is a partner of the hub that is not listed.
	standby, otherBranch *testenv.Kea
	database             *testenv.Postgres
	dhcp6                *fixture
	relay6               *relay6.Relay
	machine              *v1alpha1.KeaReservation
	// boot returns an error unless a DHCP exchange gives the machine its address.
	boot func() error
	// subject is the object that must report the failure, and configLabel is the label of the alert.
	subject     client.Object
	configLabel string
	// toleratedAlert may be pending although the site works.
	toleratedAlert string
}

func newFailingSite(t *testing.T, env *environment, setup siteSetup) *failingSite {
	t.Helper()
	s := &failingSite{}
	s.relay = testenv.NewRelay(t, 2)
	options := func(n int) testenv.KeaOptions {
		o := poolOfThree()
		s.relay.Configure(n, &o)
		return o
	}
	o := options(0)
	switch setup {
	case withLogin:
		o.Username = "crossplane"
		o.Password = "current"
	case withDatabase:
		o.Postgres = createDatabase(t)
	case withLeaseDatabase:
		s.database = createDatabase(t)
		o.Postgres = s.database
		o.Extra["lease-database"] = s.database.HostsDatabase(nil)
	}
	switch setup {
	case withStandby, withLoadBalancing:
		mode := testenv.HotStandby
		if setup == withLoadBalancing {
			mode = testenv.LoadBalancing
		}
		keas := testenv.StartKeaPair(t, mode, o, options(1))
		s.fixture = env.newFixture(t, keas[0])
		s.standby = keas[1]
	case withHub:
		s.fixture = env.newFixture(t, s.startBranches(t, o, options(1)))
	default:
		s.fixture = env.newFixture(t, testenv.StartKea(t, o))
	}
	s.connectToKea(s.kea, o.Username, o.Password)
	pc := s.newConfig()
	switch setup {
	case withLogin:
		s.createSecret("login", map[string]string{"username": o.Username, "password": o.Password})
		s.createSecret("outdated", map[string]string{"username": o.Username, "password": "former"})
		s.setCredentials(pc)
	case withStandby, withLoadBalancing, withHub:
		pc.Spec.Servers = append(pc.Spec.Servers, v1alpha1.Server{Name: "kea2", URL: s.standby.URL})
	case withDHCPv6:
		var o6 testenv.KeaOptions
		s.relay6 = relay6.New(t, &o6)
		s.dhcp6 = &fixture{t: t, kea: testenv.StartKea(t, o6)}
		pc.Spec.DHCP6 = &v1alpha1.DHCP6{Servers: []v1alpha1.Server{{Name: "kea1", URL: s.dhcp6.kea.URL}}}
	}
	s.createObject(pc)
	s.machine = s.createReservation(1, reservationParams{IPAddress: addressOf(50)})
	s.boot = s.newBootCheck(1, addressOf(50))
	s.awaitConditions(s.machine, readyOnAllServers...)
	s.subject = pc
	s.configLabel = s.namespace
	return s
}

// startBranches starts a hub with two branches, and returns the branch of the site's machine.
func (s *failingSite) startBranches(t *testing.T, branch, hub testenv.KeaOptions) *testenv.Kea {
	own := branch.Subnets[0]
	own.Extra = jsonObject{"user-context": jsonObject{"ha-server-name": "branch1"}}
	other := testenv.Subnet{ID: 2, Prefix: "10.124.0.0/24", Extra: jsonObject{"user-context": jsonObject{"ha-server-name": "branch2"}}}
	branch.Subnets = []testenv.Subnet{own}
	hub.Subnets = []testenv.Subnet{own, other}
	standby, branches := testenv.StartKeaHub(t, hub, branch, testenv.KeaOptions{Subnets: []testenv.Subnet{other}})
	s.standby = standby
	s.otherBranch = branches[1]
	return branches[0]
}

// sendCommandToStandby sends a command without arguments to the second server.
func (s *failingSite) sendCommandToStandby(name string) {
	s.t.Helper()
	(&fixture{t: s.t, kea: s.standby}).sendCommand(name, jsonObject{})
}

// runCommand runs a subcommand of the provider on the site's servers, and returns its output.
func (s *failingSite) runCommand(status int, args ...string) string {
	s.t.Helper()
	args = append(args, "--kea-url="+s.kea.URL)
	if s.standby != nil {
		args = append(args, "--kea-url="+s.standby.URL)
	}
	if s.dhcp6 != nil {
		args = append(args, "--kea-dhcp6-url="+s.dhcp6.kea.URL)
	}
	out := runProgram(s.t.(*testing.T), status, "", args...)
	return out.stdout + out.stderr
}

// newBootCheck returns the DHCP exchange of the n-th machine. An empty address matches any.
func (s *failingSite) newBootCheck(n int, want string) func() error {
	return func() error {
		got, err := s.relay.Lease(macOf(n), addr(addressOf(0)), time.Second)
		if err == nil && want != "" && got != addr(want) {
			err = fmt.Errorf("the machine gets %s, want %s", got, want)
		}
		return err
	}
}

// useDHCPv6 replaces the machine with a DHCPv6 client, and waits until that client gets its address.
func (s *failingSite) useDHCPv6(prefix, address string, link netip.Addr) {
	r := s.newReservation6("vm1", macOf(1), address)
	r.Spec.ForProvider.Subnet = prefix
	s.createReadyReservation6(r)
	s.boot = func() error {
		got, err := s.relay6.Lease(newDevice6(1), link, time.Second)
		if err == nil && got != addr(address) {
			err = fmt.Errorf("the machine gets %s, want %s", got, address)
		}
		return err
	}
	s.awaitBoot()
}

func (s *failingSite) awaitBoot() {
	s.t.Helper()
	testenv.Eventually(s.t, "the machine to get its address", func(context.Context) error { return s.boot() })
}

// reloadKea changes a server's configuration file and reloads it, which may fail. The result reverts the change.
func (s *failingSite) reloadKea(k *testenv.Kea, change func(*testenv.KeaOptions)) (revert func()) {
	var before testenv.KeaOptions
	k.EditConfig(s.t, func(o *testenv.KeaOptions) {
		before = *o
		o.Extra = maps.Clone(o.Extra)
		o.Subnets = slices.Clone(o.Subnets)
		change(o)
	})
	if _, err := (&fixture{t: s.t, kea: k}).trySendCommand(s.t.Context(), "config-reload", jsonObject{}); err != nil {
		s.t.Fatal(err)
	}
	return func() { s.reloadKea(k, func(o *testenv.KeaOptions) { *o = before }) }
}

// awaitWorkingSite waits until the machine gets its address and no alert is pending. KeaCommandsFail averages over
// 15 minutes, so it cannot clear at once.
func (s *failingSite) awaitWorkingSite(p *prometheusServer) {
	s.t.Helper()
	s.awaitBoot()
	s.awaitConditions(s.newConfigRef(), isReady, isHealthy)
	p.awaitData(s.t, `provider_kea_server_serving{config=%q} unless on () ALERTS{config=~"%[1]s|%s",alertname!~"KeaCommandsFail|%s"}`,
		s.namespace, s.configLabel, s.toleratedAlert)
}

// Values for the parameter present of awaitSubjectCondition.
const (
	conditionPresent = true
	conditionAbsent  = false
)

// awaitSubjectCondition waits until the subject has a condition, or no longer has it. A provider configuration must list the
// condition's reason first, for kubectl.
func (s *failingSite) awaitSubjectCondition(want condition, present bool) {
	s.t.Helper()
	testenv.Eventually(s.t, fmt.Sprintf("%+v to be present: %t", want, present), func(ctx context.Context) error {
		if err := s.client.Get(ctx, client.ObjectKeyFromObject(s.subject), s.subject); err != nil {
			return err
		}
		var o struct{ Status xpv2.ConditionedStatus }
		text, err := json.Marshal(s.subject)
		if err := errors.Join(err, json.Unmarshal(text, &o)); err != nil {
			return err
		}
		c := o.Status.GetCondition(want.Type)
		found := c.Status == want.Status && c.Reason == want.Reason && strings.Contains(c.Message, want.Message)
		mismatch := fmt.Errorf("the conditions are %+v", o.Status.Conditions)
		if found != present {
			return mismatch
		}
		_, isConfig := s.subject.(*v1alpha1.ClusterProviderConfig)
		if found && isConfig && o.Status.Conditions[0].Reason != want.Reason {
			return mismatch
		}
		return nil
	})
}
