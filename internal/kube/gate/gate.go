// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	extclient "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset"
	"k8s.io/apimachinery/pkg/util/wait"
	authclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// askEvery is the interval between access reviews while a permission is missing, and between
// attempts to run a failed part. The gate has to poll because it cannot watch roles.
const askEvery = 10 * time.Second

// idleIntervalFactor extends the interval to five minutes while no permission is missing. Reviews continue
// because a permission can be revoked.
const idleIntervalFactor = 30

// jitter spreads the reviews of several providers over time.
const jitter = 0.3

// A Need lists the CRDs and permissions that a part requires.
type Need struct {
	// CRDs must all be served before Permissions are reviewed.
	CRDs []CRD

	Permissions []Permission
}

// A Part is a component of the provider, usually a controller, that runs while its Need is met.
type Part struct {
	Need

	// Name describes what the part serves, for log messages.
	Name string

	// Run runs the part. Its context is canceled when one of the CRDs changes or disappears.
	// Cancellation is postponed while any of the CRDs is being deleted, because its objects may
	// have finalizers to remove. Run is called again when the Need is met again, or about ten
	// seconds after it returns an error.
	Run func(ctx context.Context, crds CRDs) error

	// HasSynced reports whether Run has filled its caches. The gate logs an error while it stays false. A part of
	// AddOnce has no HasSynced, because its Run returns when the caches are filled.
	HasSynced func() bool

	// once is set by AddOnce.
	once bool
}

// Options configures a Gate.
type Options struct {
	// Logger receives the gate's log lines. It may be nil.
	Logger logging.Logger

	// Announce is called once for each new message about missing permissions. It may be nil, and
	// must not block.
	Announce func(message string)

	// AskEvery replaces askEvery in tests.
	AskEvery time.Duration
}

// A Gate runs the parts whose needs are met. It implements manager.Runnable.
type Gate struct {
	options Options
	log     logging.Logger
	clients struct {
		crds   extclient.Interface
		access *access
		// apiServer reads without a cache.
		apiServer client.Reader
	}
	parts []Part
	needs []Need // from parts and AlsoReport
	crds  *crdWatch

	// ask holds a value while an access review is requested.
	ask chan struct{}

	mu sync.Mutex // guards the fields below

	// granted is the result of the last review.
	granted map[Permission]bool

	// required contains the names of the optional CRDs that are in use.
	required map[string]bool

	// changed is closed, and replaced, when CRDs or permissions have changed.
	changed chan struct{}
}

// New returns a gate and adds it to the manager.
func New(mgr ctrl.Manager, o Options) (*Gate, error) {
	crds, err := extclient.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("cannot create a client for CustomResourceDefinitions: %w", err)
	}
	auth, err := authclient.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("cannot create a client for access reviews: %w", err)
	}
	if o.Logger == nil {
		o.Logger = logging.NewNopLogger()
	}
	if o.Announce == nil {
		o.Announce = func(string) {}
	}
	if o.AskEvery == 0 {
		o.AskEvery = askEvery
	}
	g := &Gate{options: o, log: o.Logger, ask: make(chan struct{}, 1), required: map[string]bool{}, changed: make(chan struct{})}
	g.clients.crds = crds
	g.clients.apiServer = mgr.GetAPIReader()
	g.clients.access = &access{reviews: auth.SelfSubjectAccessReviews()}
	if err := mgr.Add(g); err != nil {
		return nil, fmt.Errorf("cannot add the gate to the manager: %w", err)
	}
	return g, nil
}

// AddWhileServed adds a part that runs while its CRDs are served. Call it before
// the manager starts.
func (g *Gate) AddWhileServed(p Part) {
	g.parts = append(g.parts, p)
	g.AlsoReport(p.Need)
}

// AddOnce adds a part whose Run is retried until it succeeds once. Run may start something that outlives
// the CRDs, such as a controller in the manager. Call AddOnce before the manager starts.
func (g *Gate) AddOnce(p Part) {
	p.once = true
	g.AddWhileServed(p)
}

// AlsoReport adds permissions that are reported when missing, but that block no part. Call it
// before the manager starts.
func (g *Gate) AlsoReport(n Need) { g.needs = append(g.needs, n) }

// NeedLeaderElection implements manager.LeaderElectionRunnable.
func (g *Gate) NeedLeaderElection() bool { return true }

// Start implements manager.Runnable. It never returns an error.
func (g *Gate) Start(ctx context.Context) error {
	var all sync.WaitGroup
	defer all.Wait()
	g.crds = newCRDWatch(g.clients.crds, g.log, g.needs, func() {
		g.notify()
		g.askNow()
	})
	g.crds.run(ctx, all.Go)
	for _, p := range g.parts {
		all.Go(func() { g.supervise(ctx, p) })
	}
	g.reviewLoop(ctx)
	return nil
}

// Lacks reports whether a kind is known to be unavailable, because its CRD is not served or the
// provider may not list and watch it. Call it only from a running part, for a CRD that some part
// requires.
func (g *Gate) Lacks(crd CRD) bool {
	_, missing := g.crds.split([]CRD{crd})
	if !g.crds.known() {
		return false
	}
	return len(missing) > 0 || !g.isGranted(MayWatch(crd.GroupResource())...)
}

// Meets reports whether the needs of a part are met, or are not known yet.
func (g *Gate) Meets(n Need) bool {
	_, missing := g.crds.split(n.CRDs)
	if !g.crds.known() {
		return true
	}
	return len(missing) == 0 && g.isGranted(n.Permissions...)
}

// Require declares that an optional CRD is in use. From then on, the gate reports the CRD and the
// permissions of its parts while they are missing. Require does not block.
func (g *Gate) Require(crd CRD) {
	g.mu.Lock()
	before := g.required[crd.name()]
	g.required[crd.name()] = true
	g.mu.Unlock()
	if !before {
		g.notify()
		g.askNow()
	}
}

// isUnused reports whether a need contains an optional CRD that is not in use.
func (g *Gate) isUnused(n Need) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.ContainsFunc(n.CRDs, func(crd CRD) bool { return crd.Optional && !g.required[crd.name()] })
}

// reviewLoop reviews the permissions periodically and when a CRD changes, until ctx is canceled.
func (g *Gate) reviewLoop(ctx context.Context) {
	report := permissionReport{log: g.log, announce: g.options.Announce}
	failures := repeatLogger{logger: g.log}
	for onTime := false; ctx.Err() == nil; {
		pause := g.options.AskEvery
		lacking, err := g.review(ctx)
		if ctx.Err() != nil {
			return
		}
		failures.log("Cannot review permissions", err)
		if err == nil {
			report.found(lacking, onTime)
			if len(lacking) == 0 {
				pause *= idleIntervalFactor
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(wait.Jitter(pause, jitter)):
			onTime = true
		case <-g.ask:
			onTime = false
		}
	}
}

// review asks the API server about all needed permissions, and returns the missing permissions
// that are worth reporting.
func (g *Gate) review(ctx context.Context) ([]Permission, error) {
	var lacking []Permission
	granted := map[Permission]bool{}
	inUse := g.needed(slices.DeleteFunc(slices.Clone(g.needs), g.isUnused))
	for _, p := range g.needed(g.needs) {
		ok, err := g.clients.access.allowed(ctx, p)
		if err != nil {
			return nil, err
		}
		granted[p] = ok
		if !ok && slices.Contains(inUse, p) {
			lacking = append(lacking, p)
		}
	}
	g.mu.Lock()
	g.granted = granted
	g.mu.Unlock()
	g.notify()
	return lacking, nil
}

// needed returns the permissions of the needs whose CRDs are served.
func (g *Gate) needed(needs []Need) []Permission {
	if !g.crds.known() {
		return toSeeCRDs
	}
	var out []Permission
	for _, n := range needs {
		if _, missing := g.crds.split(n.CRDs); len(missing) > 0 {
			continue
		}
		for _, p := range n.Permissions {
			if !slices.Contains(out, p) {
				out = append(out, p)
			}
		}
	}
	return out
}

// isGranted reports whether the last review granted all of ps.
func (g *Gate) isGranted(ps ...Permission) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return !slices.ContainsFunc(ps, func(p Permission) bool { return !g.granted[p] })
}

// notify wakes all parts so that they check their needs again.
func (g *Gate) notify() {
	g.mu.Lock()
	defer g.mu.Unlock()
	close(g.changed)
	g.changed = make(chan struct{})
}

// askNow requests a review. It does not block.
func (g *Gate) askNow() {
	select {
	case g.ask <- struct{}{}:
	default: // A review is already pending.
	}
}

// changes returns a channel that is closed at the next change.
func (g *Gate) changes() <-chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.changed
}
