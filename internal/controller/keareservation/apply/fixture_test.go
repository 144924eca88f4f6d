// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/lifecycletest"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// skipIfShort skips a test that takes a minute with the race detector. The scripts expose the same races.
func skipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it is run without -short")
	}
}

// cluster is the UID in this cluster's ownership markers.
const cluster = "c1"

const namespace = lifecycletest.Namespace

// fixture contains fake Kea servers, an API server, and a provider with the reconciler of one kind.
type fixture struct {
	t testing.TB
	// fail reports a violated invariant without stopping the test.
	fail    func(format string, args ...any)
	family  kea.Family
	options keatest.Options
	config  servers.Config

	// servers and databases are the numbers of Kea servers and of their hosts databases.
	servers, databases int
	// With ids, the second server uses another subnet ID. With memory2, it has no database. With balanced,
	// one URL connects to both servers in turn.
	ids, memory2, balanced bool
	// kea is the first of keas.
	keas []*keatest.Server
	kea  *keatest.Server
	// injection is nil if no fault is injected.
	injection *injection

	api    *lifecycletest.APIServer
	kind   lifecycle.Kind
	grants map[string]ownership.Grant

	// These fields belong to the running provider. kill cancels ctx.
	ctx              context.Context
	kill             func()
	sets             *connection.Sets
	set              *servers.Set
	fingerprint      string
	reconciler       reconcile.Reconciler
	enqueued, failed map[string]bool

	mu      sync.Mutex // guards changes and meanwhile
	changes mirror.Changes
	// meanwhile contains the steps that run just before Kea receives a command, by the command's name.
	meanwhile map[string][]string

	// These fields record the output of the earlier steps.
	observed     map[kea.Store][]string
	reported     map[string]string
	serverStatus map[string]string
	printed      []string
}

func newFixture(t testing.TB) *fixture {
	fx := &fixture{
		t:            t,
		fail:         t.Errorf,
		kind:         keareservation.V4,
		servers:      1,
		databases:    1,
		options:      keatest.Options{Subnets: []keatest.SubnetConfig{keatest.SubnetWithPool(1, "10.64.0.0/16")}},
		config:       servers.Config{Storage: servers.StorageAuto, Interval: 30 * time.Second, Cluster: cluster},
		grants:       map[string]ownership.Grant{},
		enqueued:     map[string]bool{},
		failed:       map[string]bool{},
		meanwhile:    map[string][]string{},
		observed:     map[kea.Store][]string{},
		serverStatus: map[string]string{},
		reported:     map[string]string{},
	}
	fx.options.LeaseDatabaseHost = "db" // Otherwise, two servers with the same pool cause a warning.
	fx.config.Notify = fx.notify
	return fx
}

func (fx *fixture) must(err error) {
	fx.t.Helper()
	if err != nil {
		fx.t.Fatal(err)
	}
}

// startKeas starts the servers.
func (fx *fixture) startKeas() {
	for i := range fx.servers {
		o := fx.options
		if i > 0 && fx.ids {
			o.Subnets = []keatest.SubnetConfig{keatest.SubnetWithPool(uint32(i)+1, "10.64.0.0/16")}
		}
		if i > 0 && fx.databases > 1 {
			o.Database = keatest.NewDatabase()
		}
		if i > 0 && fx.memory2 {
			o.Database = nil
		}
		if i > 0 && fx.balanced {
			time.Sleep(10 * time.Second) // The provider distinguishes two processes by their start times.
		}
		fx.addKea(o)
	}
	fx.kea = fx.keas[0]
	if fx.balanced {
		fx.config.Servers = fx.config.Servers[:1]
		fx.config.Servers[0].Kea.Transport = &balancer{fx: fx}
	}
}

// addKea starts a server and configures it.
func (fx *fixture) addKea(o keatest.Options) {
	s := keatest.NewOffline(fx.t, o)
	fx.keas = append(fx.keas, s)
	client := s.ClientConfig()
	client.Transport = &pipe{fx, s, len(fx.keas)}
	client.URL = fmt.Sprintf("http://kea%d:8000", len(fx.keas))
	fx.config.Servers = append(fx.config.Servers, servers.ServerConfig{Name: fmt.Sprintf("kea%d", len(fx.keas)), Kea: client})
}

func address(a netip.Addr) string {
	if !a.IsValid() {
		return ""
	}
	return a.String()
}

func (fx *fixture) printf(format string, args ...any) {
	fx.printed = append(fx.printed, fmt.Sprintf(format, args...))
}

// hosts describes each reservation of a store in one line.
func (fx *fixture) hosts(server int, place kea.OperationTarget) []string {
	memoryOnly := server > 0 && fx.memory2
	hasDatabase := fx.options.Database != nil && !memoryOnly
	if place == kea.TargetDatabase && !hasDatabase {
		return nil
	}
	all := fx.keas[server].Reservations(place)
	out := make([]string, 0, len(all))
	for _, r := range all {
		out = append(out, hostLine(r))
	}
	slices.Sort(out)
	return out
}

// hostLine describes a host.
func hostLine(r kea.Reservation) string {
	words := []string{r.Identifier.Value, address(r.IPAddress)}
	for _, a := range r.MoreAddresses {
		words = append(words, a.String())
	}
	for _, prefix := range r.DelegatedPrefixes() {
		words = append(words, prefix.String())
	}
	words = append(words, r.Hostname)
	if r.SubnetID != 1 {
		words = append(words, fmt.Sprintf("in subnet %d", r.SubnetID))
	}
	if r.BootFileName != "" {
		words = append(words, "boots "+r.BootFileName)
	}
	if len(r.ClientClasses) > 0 {
		words = append(words, "classes "+strings.Join(r.ClientClasses, ","))
	}
	for _, o := range r.OptionData {
		words = append(words, optionLine(o))
	}
	if owner, marked := ownership.OwnerOf(&r); marked {
		words = append(words, "owner "+strings.TrimPrefix(owner.Cluster+":"+owner.Resource, cluster+":"))
	}
	if site, ok := r.UserContext["site"]; ok {
		words = append(words, fmt.Sprintf("site %v", site))
	}
	return strings.Join(slices.DeleteFunc(words, func(s string) bool { return s == "" }), " ")
}

func optionLine(o kea.OptionData) string {
	text := fmt.Sprintf("option %d=%s", o.Code, o.Data)
	if o.AlwaysSend != nil && *o.AlwaysSend {
		text += " always"
	}
	if o.NeverSend != nil && *o.NeverSend {
		text += " never"
	}
	if len(o.ClientClasses) > 0 {
		text += " for " + strings.Join(o.ClientClasses, ",")
	}
	return text
}

// pipe connects to the n-th server.
type pipe struct {
	fx  *fixture
	kea *keatest.Server
	n   int
}

// balancer connects to the servers in turn.
type balancer struct {
	fx *fixture
	n  atomic.Int64
}

// RoundTrip passes a request to the next server.
func (b *balancer) RoundTrip(r *http.Request) (*http.Response, error) {
	return b.fx.keas[int(b.n.Add(1))%len(b.fx.keas)].RoundTrip(r)
}

// RoundTrip runs the pending meanwhile step, and passes the request to Kea.
func (p *pipe) RoundTrip(r *http.Request) (*http.Response, error) {
	fx := p.fx
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	command, err := commandOf(body)
	if err != nil {
		return nil, err
	}
	fx.mu.Lock()
	var step []string
	for commands, words := range fx.meanwhile {
		if slices.Contains(strings.Split(commands, "|"), command) {
			step = words
			delete(fx.meanwhile, commands)
		}
	}
	fx.mu.Unlock()
	if step != nil {
		fx.stepKea(p.kea, step)
	}
	if fx.injection != nil {
		return fx.injection.roundTrip(p, command, body, r)
	}
	return p.kea.RoundTrip(r)
}
