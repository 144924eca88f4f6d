// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// skipIfShort skips a test that takes a minute with the race detector, which finds no more in that
// test than in the scripts.
func skipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it is run without -short")
	}
}

// cluster is the UID in this cluster's marks.
const cluster = "c1"

// fixture is a Kea, the set of servers that it is in, and resources that are reconciled as the controller does:
// when they are new or edited, when Notify concerns them, and once a tick after an error.
type fixture struct {
	t testing.TB
	// fail reports what must not be; it does not end the test.
	fail    func(format string, args ...any)
	family  kea.Family
	options keatest.Options
	config  servers.Config

	// servers is how many there are; kea is the first, keas all of them.
	servers int
	// ids has the second server give its subnet another id.
	ids bool
	// databases is how many the servers have, where they have any.
	databases int
	// memory2 has the second server keep reservations in memory; balanced has one name lead to both
	// servers in turn.
	memory2, balanced bool
	keas              []*keatest.Server
	kea               *keatest.Server
	set               *servers.Set
	stopServers       func()
	resources         map[string]*resource

	mu      sync.Mutex // guards changes and meanwhile
	changes mirror.Changes
	// meanwhile are the steps to take just before Kea gets a command, by its name.
	meanwhile map[string][]string

	// ctx is that of the provider, which kill ends at once, and stopServers in good order.
	ctx  context.Context
	kill func()
	// injection has faults meet commands; nil for none. killed is set when one has ended the provider.
	injection *injection
	killed    atomic.Bool

	observed     map[kea.Store][]string
	reported     map[string]string
	serverStatus map[string]string
	printed      []string
}

// resource is a KeaReservation, as far as Kea is concerned.
type resource struct {
	desired  decide.Desired
	spec     decide.Desired // as it was given, without the pinned address
	deleted  bool
	reserved bool
	// begun is the annotation that a create was begun.
	begun bool
	// status is the reservation that was last published; see publish.
	status *kea.Reservation
	// address that it has or would have, and subnetIDs those that its subnet had on each server when it was
	// last there.
	address   netip.Addr
	subnetIDs map[string]uint32
	state     string
	failed    bool
}

func newFixture(t testing.TB) *fixture {
	fx := &fixture{
		t: t, resources: map[string]*resource{}, meanwhile: map[string][]string{}, observed: map[kea.Store][]string{}, serverStatus: map[string]string{}, servers: 1, databases: 1, reported: map[string]string{},
		options: keatest.Options{Subnets: []keatest.SubnetConfig{keatest.SubnetWithPool(1, "10.64.0.0/16")}},
		config:  servers.Config{Storage: servers.StorageAuto, Interval: 30 * time.Second, Cluster: cluster},
	}
	fx.config.Notify, fx.config.Restorers = fx.notify, []servers.NewRestorer{apply.NewRestorer}
	fx.fail = t.Errorf
	return fx
}

func (fx *fixture) notify(c mirror.Changes) {
	fx.mu.Lock()
	defer fx.mu.Unlock()
	fx.changes.Merge(c)
}

// start starts Kea, if it is not there yet, and the provider.
func (fx *fixture) start() {
	if fx.kea == nil {
		fx.startKeas()
	}
	set, err := servers.New(fx.config)
	if err != nil {
		fx.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	done.Go(func() { set.Run(ctx) })
	fx.set, fx.ctx, fx.kill, fx.stopServers = set, ctx, cancel, func() { cancel(); done.Wait() }
	fx.settle()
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
			time.Sleep(10 * time.Second) // It is the time of the start that tells two apart.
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

func (fx *fixture) stop() {
	if fx.stopServers != nil {
		fx.stopServers()
		fx.stopServers = nil
	}
}

// tick lets time pass.
func (fx *fixture) tick(d time.Duration) {
	time.Sleep(d)
	synctest.Wait() // What the servers do at this moment comes first.
	fx.revive()
	for _, name := range fx.names() {
		r := fx.resources[name]
		if !r.failed {
			continue
		}
		// The controller skips the resource while no server can be used. The resource is enqueued
		// when that changes.
		if _, all := fx.set.TrackUnavailable(mirror.DeviceTopic(r.desired.Device)); !all {
			fx.reconcile(name)
		}
	}
	fx.settle()
}

// settle lets everything happen that happens at this moment: what the servers do, and what the
// resources do about it.
func (fx *fixture) settle() {
	const rounds = 20
	for range rounds {
		synctest.Wait()
		fx.revive()
		due := fx.due()
		if len(due) == 0 {
			return
		}
		for _, name := range due {
			fx.reconcile(name)
		}
	}
	fx.fail("the resources do not come to rest: each reconcile calls for another one")
}

// due returns the resources that the changes concern, as the controller's enqueuer does.
func (fx *fixture) due() []string {
	fx.mu.Lock()
	c := fx.changes
	fx.changes = mirror.Changes{}
	fx.mu.Unlock()
	if c.Restarted {
		fx.restoreAll()
		synctest.Wait()
		fx.revive()
		c.Restarted = false
		fx.notify(c)
		return fx.due()
	}
	var out []string
	for _, name := range fx.names() {
		r := fx.resources[name]
		if c.Everything || slices.ContainsFunc(r.topics(), func(t mirror.Topic) bool {
			cause, changed := c.Topics[t]
			return changed && cause != r.desired.Resource
		}) {
			out = append(out, name)
		}
	}
	return out
}

// restoreAll restores the lost reservations ahead of the reconciles, as the controller's restorer does.
func (fx *fixture) restoreAll() {
	for _, name := range fx.names() {
		if r := *fx.resources[name]; !r.deleted {
			r.readDesired()
			r.desired.LastObserved = cmp.Or(r.status, r.desired.Accepted)
			if sent, _ := apply.Restore(fx.ctx, fx.set, r.desired); sent { // The reconcile reports any error.
				seen, _ := apply.Observe(fx.set, r.desired)
				fx.printLost(name, seen)
			}
		}
	}
}

// readDesired completes the desired state with the resource's history.
func (r *resource) readDesired() {
	r.desired.WasReserved, r.desired.Begun = r.reserved, r.begun
	r.readStatus()
	if r.desired.Subnet.Prefix.IsValid() {
		r.desired.SubnetIDs, r.desired.Subnet.Address = maps.Clone(r.subnetIDs), r.address
	}
}

// topics returns what a resource depends on, as the controller's index has it.
func (r *resource) topics() []mirror.Topic {
	out := []mirror.Topic{mirror.DeviceTopic(r.desired.Device), mirror.AddressTopic(r.address), mirror.SubnetIDTopic(r.desired.Subnet.ID)}
	if prefix := r.desired.Subnet.Prefix; prefix.IsValid() {
		out[2] = mirror.PrefixTopic(prefix)
	}
	for _, a := range r.desired.MoreAddresses {
		out = append(out, mirror.AddressTopic(a))
	}
	for _, id := range r.subnetIDs {
		out = append(out, mirror.SubnetIDTopic(id))
	}
	if strings.HasPrefix(r.state, string(decide.SubnetNotFound)) {
		out = append(out, mirror.AnySubnet)
	}
	return out
}

func (fx *fixture) names() []string {
	var out []string
	for name := range fx.resources {
		out = append(out, name)
	}
	slices.Sort(out)
	return out
}

// revive starts the provider again after it was killed.
func (fx *fixture) revive() {
	if fx.killed.Swap(false) {
		fx.stepProvider(nil)
	}
}

// reconcile does what the controller does for one resource. Of one in which the provider was killed,
// nothing got to the API server.
func (fx *fixture) reconcile(name string) {
	r := fx.resources[name]
	before := *r
	err := fx.reconcileOnce(name, r)
	if fx.killed.Load() {
		before.begun = before.begun || r.begun && fx.family == kea.DHCPv6 // The annotation precedes the write.
		*r = before
		return
	}
	r.failed = err != nil
	if err != nil {
		r.state = "error: " + err.Error()
	}
}

func (fx *fixture) reconcileOnce(name string, r *resource) error {
	ctx := fx.ctx
	fx.set.AwaitTried(ctx)
	if r.deleted {
		return fx.release(ctx, name, r)
	}
	r.readDesired()
	if err := apply.Refresh(ctx, fx.set, r.desired, true); err != nil {
		return err
	}
	o, err := apply.Observe(fx.set, r.desired)
	if err != nil {
		return err
	}
	unpinned, accepted := !r.desired.Address.IsValid(), r.desired.Accepted
	r.see(o)
	if len(o.Steps) == 0 {
		return nil
	}
	r.desired.Accepted = accepted // As the status had it before this reconcile.
	r.desired.LateInitialized = unpinned && r.desired.Address.IsValid()
	r.begun = true // As crossplane-runtime notes before a create.
	r.readStatus()
	result, err := apply.Apply(ctx, fx.set, r.desired)
	for _, warning := range result.Warnings {
		fx.printf("%s warning: %s", name, warning)
	}
	again := false
	if refused, blocked := errors.AsType[*servers.BlockedError](err); err != nil && r.desired.LateInitialized && (!blocked || refused.State != string(decide.Refused)) {
		// The controller takes the address out of the spec, which calls for another reconcile.
		r.desired.Address, again = netip.Addr{}, blocked
	}
	r.desired.LateInitialized = false
	if seen, serr := apply.Observe(fx.set, r.desired); serr == nil && !result.Unconfirmed {
		r.see(seen)
		fx.printLost(name, seen)
	}
	if again {
		return fx.reconcileOnce(name, r)
	}
	if _, blocked := errors.AsType[*servers.BlockedError](err); blocked {
		return nil
	}
	return err
}

func (fx *fixture) printLost(name string, o apply.Observation) {
	for _, option := range o.LostOptions {
		fx.printf("%s lost %s", name, option)
	}
}

// observedWhileUnavailable describes the servers that cannot be reached or lack a hook library.
func observedWhileUnavailable(o apply.Observation) string {
	var out []string
	for _, s := range o.Servers {
		if !decide.InfoOf(s.State).UpToDate && (s.Unavailable || s.State == decide.Unknown || s.State == decide.HookMissing && o.State != s.State) {
			out = append(out, fmt.Sprintf("%s is %s", s.Name, s.State))
		}
	}
	return strings.Join(out, ", ")
}

// see puts an observation into the resource, as the controller puts it into spec and status.
func (r *resource) see(o apply.Observation) {
	r.publish(o)
	info := decide.InfoOf(o.State)
	if r.desired.Address == (netip.Addr{}) && (info.UpToDate || o.State == decide.Pending) {
		r.desired.Address = o.Address
	}
	r.desired.Accepted = nil
	if info.UpToDate && o.Observed != nil {
		observed := o.Observed.Clone()
		r.desired.Accepted = &observed
	}
	r.reserved, r.address = info.UpToDate, o.Address
	for _, s := range o.Servers {
		if r.subnetIDs == nil {
			r.subnetIDs = map[string]uint32{}
		}
		if s.SubnetID != 0 {
			r.subnetIDs[s.Name] = s.SubnetID
		}
	}
	r.state = strings.TrimSpace(fmt.Sprintf("%s %s", o.State, address(o.Address)))
	if o.Message != "" {
		r.state += ": " + o.Message
	}
	if unavailable := observedWhileUnavailable(o); unavailable != "" {
		r.state += " (" + unavailable + ")"
	}
}

func address(a netip.Addr) string {
	if !a.IsValid() {
		return ""
	}
	return a.String()
}

func (fx *fixture) release(ctx context.Context, name string, r *resource) error {
	r.desired.Begun = r.begun
	var err error
	if apply.Remains(ctx, fx.set, r.desired, r.reserved) {
		err = apply.Delete(ctx, fx.set, r.desired, r.reserved)
	}
	if waiting, ok := errors.AsType[*apply.WaitingError](err); ok {
		r.state = "is gone from every server but " + strings.Join(waiting.Servers, ", ")
		return nil
	}
	if err != nil {
		return err
	}
	apply.Forget(fx.set, r.desired)
	delete(fx.resources, name)
	fx.printf("%s is gone", name)
	return nil
}

func (fx *fixture) printf(format string, args ...any) {
	fx.printed = append(fx.printed, fmt.Sprintf(format, args...))
}

// hosts returns what a store holds, a line each.
func (fx *fixture) hosts(server int, place kea.OperationTarget) []string {
	if place == kea.TargetDatabase && (fx.options.Database == nil || server > 0 && fx.memory2) {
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

// pipe leads to one of the servers, the n-th.
type pipe struct {
	fx  *fixture
	kea *keatest.Server
	n   int
}

// balancer leads to the servers in turn.
type balancer struct {
	fx *fixture
	n  atomic.Int64
}

// RoundTrip passes a request to the next server.
func (b *balancer) RoundTrip(r *http.Request) (*http.Response, error) {
	return b.fx.keas[int(b.n.Add(1))%len(b.fx.keas)].RoundTrip(r)
}

// RoundTrip passes a request to Kea, after what is to happen just before it.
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
