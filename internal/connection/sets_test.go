// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

var ref = Ref{Kind: v1alpha1.ClusterProviderConfigKind, Name: "a"}

func serverAt(url string) servers.Config {
	return servers.Config{
		Interval: time.Second,
		Servers:  []servers.ServerConfig{{Name: "kea1", Kea: kea.Config{URL: url, Timeout: time.Minute}}},
	}
}

// listen counts the notifications for all users of a provider configuration.
func listen(sets *Sets) *atomic.Int64 {
	n := &atomic.Int64{}
	sets.Listen(func(r Ref, c mirror.Changes) {
		if r == ref && c.Everything {
			n.Add(1)
		}
	})
	return n
}

// TestSetsNotify checks that users are notified once of each change, and not of a repeated state.
func TestSetsNotify(t *testing.T) {
	t.Parallel()
	sets := NewSets()
	notified := listen(sets)
	for i, step := range []struct {
		what string
		do   func()
		want int64
	}{
		{"a failure", func() { sets.Fail(ref, errors.New("no Secret")) }, 1},
		{"the same again", func() { sets.Fail(ref, errors.New("no Secret")) }, 1},
		{"another", func() { sets.Fail(ref, errors.New("no key")) }, 2},
		{"it is gone", func() { sets.Close(ref) }, 3},
	} {
		step.do()
		if got := notified.Load(); got != step.want {
			t.Errorf("step %d, %s: notified %d times, want %d", i, step.what, got, step.want)
		}
	}
}

// TestSetsWait checks that Get blocks until the configuration has been reconciled or the caller's context
// ends.
func TestSetsWait(t *testing.T) {
	t.Parallel()
	sets := NewSets()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := sets.Get(ctx, ref); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the end of the context", err)
	}
	got := make(chan error, 1)
	go func() {
		_, err := sets.Get(t.Context(), ref)
		got <- err
	}()
	sets.Fail(Ref{Kind: v1alpha1.ProviderConfigKind, Namespace: "ns", Name: "a"}, errors.New("of another"))
	want := errors.New("no Secret")
	sets.Fail(ref, want)
	if err := <-got; !errors.Is(err, want) {
		t.Errorf("got %v, want %v", err, want)
	}
	if _, ok := sets.Running(ref); ok || sets.Usable(ref) {
		t.Error("there is a set that can be used")
	}
}

// hanging is a server that accepts commands and does not answer them.
type hanging struct {
	url string
	// asked receives a value for each command that arrives, and left for each command that the client cancels.
	asked, left chan struct{}
}

func newHanging(t *testing.T) *hanging {
	t.Helper()
	h := &hanging{asked: make(chan struct{}, 10), left: make(chan struct{}, 10)}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		// The server detects that the client has disconnected only after reading the body.
		_, _ = r.Body.Read(make([]byte, 1<<10))
		h.asked <- struct{}{}
		<-r.Context().Done()
		h.left <- struct{}{}
	}))
	t.Cleanup(server.Close)
	h.url = server.URL
	return h
}

// TestSetsOpen: a set survives a change of its configuration, even a change that fails, and its
// users are not notified. A set that is closed stops at once, even in the middle of a command.
func TestSetsOpen(t *testing.T) {
	t.Parallel()
	h := newHanging(t)
	sets := NewSets()
	notified := listen(sets)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	open := func(fingerprint string) *servers.Set {
		t.Helper()
		opened, _, err := sets.Open(ctx, ref, serverAt(h.url), fingerprint)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := sets.Get(ctx, ref); got != opened || err != nil {
			t.Fatalf("users get %p and %v, want %p", got, err, opened)
		}
		return opened
	}
	first := open("a")
	<-h.asked
	for _, fingerprint := range []string{"a", "b", "b"} {
		if again := open(fingerprint); again != first || notified.Load() != 1 {
			t.Errorf("with the fingerprint %s the set was replaced, or users were notified: %d times", fingerprint, notified.Load())
		}
	}
	sets.Fail(ref, errors.New("no permission"))
	if again := open("b"); again != first || notified.Load() != 1 {
		t.Errorf("after a failure the set was replaced, or users were notified: %d times", notified.Load())
	}
	sets.Close(ref)
	<-h.left
	if second := open("b"); second == first {
		t.Error("a stopped set was opened again")
	}
	<-h.asked
	cancel() // as the manager stops
	<-h.left
	sets.Wait()
}

// TestSetsReadAgain checks that servers are read again when their configuration changes, but not when
// unrelated settings such as spec.access change.
func TestSetsReadAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := keatest.NewOffline(t, keatest.Options{})
		sets := NewSets()
		ctx, cancel := context.WithCancel(t.Context())
		defer sets.Wait()
		defer cancel()
		for _, step := range []struct {
			fingerprint string
			probes      int
		}{{"a", 1}, {"a", 1}, {"b", 2}} {
			cfg := servers.Config{Interval: time.Hour, Servers: []servers.ServerConfig{{Name: "kea1", Kea: server.ClientConfig()}}}
			if _, _, err := sets.Open(ctx, ref, cfg, step.fingerprint); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute) // This advances the synctest clock.
			if n := server.Commands()["version-get"]; n != step.probes {
				t.Errorf("with the fingerprint %s it has been probed %d times, want %d", step.fingerprint, n, step.probes)
			}
		}
	})
}

// TestSetsInvalid checks that users get an error for a configuration from which no client can be created. A
// running set keeps its last valid configuration.
func TestSetsInvalid(t *testing.T) {
	t.Parallel()
	sets := NewSets()
	want := "cannot use the URL of the Kea server"
	if _, _, err := sets.Open(t.Context(), ref, serverAt("ftp://kea"), "a"); !hasText(err, want) {
		t.Errorf("got %v", err)
	}
	if _, err := sets.Get(t.Context(), ref); !hasText(err, want) {
		t.Errorf("users get %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // No command is sent.
	open := func(url, fingerprint, wantErr string) *servers.Set {
		t.Helper()
		opened, _, err := sets.Open(ctx, ref, serverAt(url), fingerprint)
		if newErr := sets.CheckNew(ref, "id/a"); !hasText(err, wantErr) || !hasText(newErr, wantErr) {
			t.Errorf("got %v, and for what is new %v", err, newErr)
		}
		return opened
	}
	first := open("http://kea.invalid", "b", "")
	if again := open("ftp://kea", "a", want); again != first || sets.entries[ref].servers[0].Kea.URL != "http://kea.invalid" {
		t.Errorf("the set does not keep running as before: %+v", sets.entries[ref])
	}
	open("http://kea.invalid", "b", "")
}

// TestCheckNew checks that only a refused topic is notified when the reason changes or is cleared.
func TestCheckNew(t *testing.T) {
	t.Parallel()
	const first, second mirror.Topic = "id/a", "id/b"
	sets := NewSets()
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // No command is sent.
	if _, _, err := sets.Open(ctx, ref, serverAt("http://kea.invalid"), "a"); err != nil {
		t.Fatal(err)
	}
	var heard []mirror.Topic
	sets.Listen(func(_ Ref, c mirror.Changes) {
		if c.Everything {
			t.Error("all are notified")
		}
		// A set also sends notifications about its servers, from its own goroutines.
		if len(c.Topics) > 0 {
			heard = slices.Sorted(maps.Keys(c.Topics))
		}
	})
	for _, step := range []struct {
		what  string
		err   error // nil if the configuration is usable again
		heard []mirror.Topic
		asks  []mirror.Topic
	}{
		{what: "nobody has asked", err: errors.New("no Secret"), asks: []mirror.Topic{first, second, first}},
		{what: "the reason is the same", err: errors.New("no Secret")},
		{what: "it is another one", err: errors.New("no key"), heard: []mirror.Topic{first, second}, asks: []mirror.Topic{second}},
		{what: "it can be used", heard: []mirror.Topic{second}, asks: []mirror.Topic{first}},
		{what: "nobody was refused", err: errors.New("no Secret")},
	} {
		heard = nil
		if step.err != nil {
			sets.Fail(ref, step.err)
		} else if _, _, err := sets.Open(ctx, ref, serverAt("http://kea.invalid"), "a"); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(step.heard, heard); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", step.what, diff)
		}
		for _, topic := range step.asks {
			if err := sets.CheckNew(ref, topic); !errors.Is(err, step.err) {
				t.Errorf("%s: CheckNew(...) is %v", step.what, err)
			}
		}
	}
}

// TestMetrics checks that a removed server and a deleted configuration leave no metrics behind.
func TestMetrics(t *testing.T) {
	t.Parallel()
	mine := Ref{Kind: v1alpha1.ProviderConfigKind, Namespace: "metrics", Name: "a"}
	two := serverAt("http://kea1.invalid:8000")
	two.Servers = append(two.Servers, servers.ServerConfig{Name: "kea2", Kea: kea.Config{URL: "http://kea2.invalid:8000"}})
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // The set sends no command, so only the test's commands are counted.
	sets := NewSets()
	send := func(cfg servers.Config) {
		for _, s := range cfg.Servers {
			s.Kea.Observe("status-get", time.Second, nil)
		}
	}
	open := func(cfg servers.Config, fingerprint string) servers.Config {
		t.Helper()
		if _, _, err := sets.Open(ctx, mine, cfg, fingerprint); err != nil {
			t.Fatal(err)
		}
		sets.Wait()
		sets.countCommands(&cfg, mine)
		send(cfg)
		return cfg
	}
	has := func(want ...string) {
		t.Helper()
		if diff := cmp.Diff(want, serversIn(t, "metrics/a")); diff != "" {
			t.Errorf("servers with metrics: -want +got:\n%s", diff)
		}
	}
	both := open(two, "two")
	has("kea1", "kea2")
	one := two
	one.Servers = two.Servers[:1]
	sets.Fail(mine, errors.New("no Secret"))
	has("kea1", "kea2")
	open(one, "one")
	has("kea1")
	send(both) // These commands were still in flight.
	has("kea1")
	sets.Close(mine)
	has()
	send(both)
	has()
}

// TestGauges checks that the metrics report provider configurations, their servers and their KeaReservations
// until the configuration is deleted.
func TestGauges(t *testing.T) {
	t.Parallel()
	server := keatest.New(t, keatest.Options{Subnets: []keatest.SubnetConfig{keatest.Subnet(1, "10.64.0.0/16")}})
	server.SetHA(kea.HAStatus{State: "hot-standby", PeerName: "b"}, kea.HAStatus{State: "hot-standby", PeerName: "c"}, kea.HAStatus{State: "made up"})
	client, err := kea.NewClient(server.ClientConfig())
	if err != nil {
		t.Fatal(err)
	}
	for _, hw := range []kea.Identifier{kea.HWAddress("02:00:00:01:00:01"), kea.HWAddress("02:00:00:01:00:02")} {
		if err := client.AddReservation(t.Context(), kea.TargetMemory, kea.Reservation{SubnetID: 1, Identifier: hw}); err != nil {
			t.Fatal(err)
		}
	}
	sets := NewSets()
	ctx, cancel := context.WithCancel(t.Context())
	defer func() {
		cancel()
		sets.Wait()
	}()
	opened, _, err := sets.Open(ctx, ref, servers.Config{
		Interval: time.Second,
		Servers: []servers.ServerConfig{
			{Name: "kea1", Kea: server.ClientConfig()},
			{Name: "kea2", Kea: server.ClientConfig(), Err: errors.New("it cannot be used")},
		},
	}, "a")
	if err != nil {
		t.Fatal(err)
	}
	opened.AwaitTried(ctx)
	broken := Ref{Kind: v1alpha1.ClusterProviderConfigKind, Name: "broken"}
	sets.Fail(broken, errors.New("no Secret"))
	notReady := func(name string, reason xpv2.ConditionReason) ResourceCondition {
		return ResourceCondition{
			Kind:   v1alpha1.KeaReservationKind,
			Config: Ref{Kind: v1alpha1.ClusterProviderConfigKind, Name: name},
			Type:   xpv2.TypeReady,
			Status: corev1.ConditionFalse,
			Reason: reason,
		}
	}
	sets.SetConditions(v1alpha1.KeaReservationKind, map[ResourceCondition]int{
		notReady("a", v1alpha1.ReasonAwaitingLease):           3,
		notReady("missing", v1alpha1.ReasonAwaitingLease):     1,
		notReady("missing too", v1alpha1.ReasonAwaitingLease): 1,
	})

	got := gauges(t, sets)
	const age = "provider_kea_mirror_age_seconds config=a daemon= server=kea1"
	if s, known := got[age]; !known || s < 0 || s > time.Hour.Seconds() {
		t.Errorf("the mirror is %v s old, known: %t", s, known)
	}
	delete(got, age)
	want := map[string]float64{
		"provider_kea_config_up config=a daemon=":                                                           1,
		"provider_kea_config_up config=broken daemon=":                                                      0,
		"provider_kea_server_refused_offers config=a daemon= server=kea1":                                   0,
		"provider_kea_server_ha_unserved config=a daemon= server=kea1":                                      0,
		"provider_kea_server_packets_total config=a daemon= server=kea1 type=ack":                           0,
		"provider_kea_server_packets_total config=a daemon= server=kea1 type=nak":                           0,
		"provider_kea_server_packets_total config=a daemon= server=kea1 type=offer":                         0,
		"provider_kea_server_packets_total config=a daemon= server=kea1 type=request":                       0,
		"provider_kea_server_healthy config=a daemon= server=kea1":                                          0,
		"provider_kea_server_healthy config=a daemon= server=kea2":                                          0,
		"provider_kea_server_restarts_total config=a daemon= server=kea1":                                   0,
		"provider_kea_server_restarts_total config=a daemon= server=kea2":                                   0,
		"provider_kea_server_serving config=a daemon= server=kea1":                                          1,
		"provider_kea_server_serving config=a daemon= server=kea2":                                          0,
		"provider_kea_server_up config=a daemon= server=kea1":                                               1,
		"provider_kea_server_up config=a daemon= server=kea2":                                               0,
		"provider_kea_server_ha_state config=a daemon= server=kea1 state=hot-standby":                       2,
		"provider_kea_server_ha_state config=a daemon= server=kea1 state=other":                             1,
		"provider_kea_reservations config=a daemon= server=kea1":                                            2,
		"provider_kea_subnets config=a daemon= server=kea1":                                                 1,
		"provider_kea_keareservation_conditions condition=Ready config=a reason=AwaitingLease status=False": 3,
		"provider_kea_keareservation_conditions condition=Ready config= reason=AwaitingLease status=False":  2,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("metrics: -want +got:\n%s", diff)
	}

	sets.Fail(ref, errors.New("no Secret"))
	if up := gauges(t, sets)["provider_kea_config_up config=a daemon="]; up != 0 {
		t.Error("a configuration whose Secret is gone should not be up, although its set runs")
	}
	sets.Close(ref)
	sets.Close(broken)
	want = map[string]float64{"provider_kea_keareservation_conditions condition=Ready config= reason=AwaitingLease status=False": 5}
	if diff := cmp.Diff(want, gauges(t, sets)); diff != "" {
		t.Errorf("metrics of configurations that are gone: -want +got:\n%s", diff)
	}
}

// gauges returns the metrics of the sets, by name and labels.
func gauges(t *testing.T, sets *Sets) map[string]float64 {
	t.Helper()
	r := prometheus.NewRegistry()
	r.MustRegister(sets)
	families, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			name := f.GetName()
			for _, l := range m.GetLabel() {
				name += " " + l.GetName() + "=" + l.GetValue()
			}
			out[name] = m.GetGauge().GetValue()
		}
	}
	return out
}

// serversIn returns the servers of a configuration that have metrics.
func serversIn(t *testing.T, config string) []string {
	t.Helper()
	families, err := metrics.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, f := range families {
		for _, m := range f.GetMetric() {
			labels := map[string]string{}
			for _, l := range m.GetLabel() {
				labels[l.GetName()] = l.GetValue()
			}
			if f.GetName() == "provider_kea_command_duration_seconds" && labels["config"] == config && m.GetHistogram().GetSampleCount() > 0 {
				out = append(out, labels["server"])
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// TestSetsSharing checks that provider configurations share a server if their URLs are equivalent.
func TestSetsSharing(t *testing.T) {
	t.Parallel()
	sets := NewSets()
	named := func(name string) Ref { return Ref{Kind: v1alpha1.ClusterProviderConfigKind, Name: name} }
	for name, url := range map[string]string{
		"a":       "http://kea1.invalid:8000",
		"same":    "http://kea1.invalid:8000",
		"slash":   "HTTP://KEA1.invalid:8000/",
		"port":    "http://kea1.invalid:8001",
		"path":    "http://kea1.invalid:8000/kea2",
		"other":   "http://kea2.invalid:8000",
		"plain":   "http://kea3.invalid",
		"written": "http://kea3.invalid:80/",
	} {
		ctx, cancel := context.WithCancel(t.Context())
		cancel() // No command is sent.
		if _, _, err := sets.Open(ctx, named(name), serverAt(url), ""); err != nil {
			t.Fatal(err)
		}
	}
	defer sets.Wait()
	sets.Fail(named("failed"), errors.New("no Secret"))
	cases := map[string]struct {
		reason string
		of     Ref
		want   []string
	}{
		"Same":     {reason: "The same host, port and path is the same server.", of: named("a"), want: []string{"a", "same", "slash"}},
		"Default":  {reason: "An omitted port equals the scheme's default port.", of: named("plain"), want: []string{"plain", "written"}},
		"OtherOne": {reason: "Another host is another server.", of: named("other"), want: []string{"other"}},
		"Path":     {reason: "Another URL path is another server.", of: named("path"), want: []string{"path"}},
		"Failed":   {reason: "A configuration that failed to load shares no server.", of: named("failed"), want: []string{"failed"}},
		"Unknown":  {reason: "An unknown configuration shares no server.", of: named("unknown"), want: []string{"unknown"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, r := range sets.Sharing(tc.of) {
				got = append(got, r.Name)
			}
			slices.Sort(got)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nSharing(%s): -want, +got:\n%s", tc.reason, tc.of, diff)
			}
		})
	}
}
