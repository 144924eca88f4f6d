// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/vitistack/provider-kea/internal/kube/cached"
)

// supervise runs a part whenever its needs are met, until ctx is canceled.
func (g *Gate) supervise(ctx context.Context, p Part) {
	failures := repeatLogger{logger: g.log, interval: cached.SyncLimit}
	// A success is news only after a logged failure, or after the part has waited for its CRDs.
	isNews := false
	for {
		crds, waited, ok := g.await(ctx, p)
		if !ok {
			return
		}
		isNews = isNews || waited
		err := g.run(ctx, p, crds, isNews)
		if err == nil && p.once {
			g.logServing(p, isNews)
			return
		}
		isLogged := failures.log("Serving "+p.Name+" failed, trying again", err)
		isNews = isLogged || (p.once && isNews)
		if err != nil {
			// The cause may be a revoked permission. Request a review, which completes during the
			// pause.
			g.askNow()
			if !sleep(ctx, wait.Jitter(g.options.AskEvery, jitter)) {
				return
			}
		}
	}
}

func (g *Gate) logServing(p Part, isNews bool) {
	if isNews {
		g.log.Info("Serving " + p.Name)
	} else {
		g.log.Debug("Serving " + p.Name)
	}
}

// awaitSync waits until a cache is filled, and logs each timeout with a message. late means that there was a timeout.
// ok is false if ctx is canceled first.
func awaitSync(ctx context.Context, log logging.Logger, message string, hasSynced func() bool) (late, ok bool) {
	for {
		err := cached.AwaitSync(ctx, hasSynced)
		if err == nil || ctx.Err() != nil {
			return late, err == nil
		}
		log.Info(message, "error", err)
		late = true
	}
}

// await waits until the needs of a part are met. waited means that it has logged missing CRDs. ok is false if
// ctx is canceled first.
func (g *Gate) await(ctx context.Context, p Part) (_ CRDs, waited, ok bool) {
	waiting := ""
	for ctx.Err() == nil {
		changed := g.changes()
		crds, missing := g.crds.split(p.CRDs)
		switch {
		case !g.crds.known():
		case len(missing) == 0 && g.isGranted(p.Permissions...):
			return crds, waiting != "", true
		case len(missing) > 0 && missing[0].Remedy != "" && !g.isUnused(p.Need):
			waiting = g.logWaiting(p, missing, waiting)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
	return nil, false, false
}

// logWaiting logs why a part waits for CRDs, unless that is the text of the last line. It returns the text.
// The line is a warning, except if another project is merely not installed.
func (g *Gate) logWaiting(p Part, missing []CRD, last string) string {
	text := waitingText(p, missing)
	unsupported := g.crds.checkVersions(missing)
	if unsupported != nil {
		text = fmt.Sprintf("Not serving %s: %v", p.Name, unsupported)
	}
	switch {
	case text == last:
	case missing[0].Foreign && unsupported == nil:
		g.log.Info(text)
	default:
		g.log.Info(text, "warning", "the controller waits for its CustomResourceDefinitions")
	}
	return text
}

// run runs a part until it returns or its CRDs change. isNews is the argument of logServing.
func (g *Gate) run(ctx context.Context, p Part, crds CRDs, isNews bool) error {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		defer cancel()
		g.whileSame(ctx, p, crds)
	})
	if p.HasSynced != nil {
		watching.Go(func() {
			if late, ok := awaitSync(ctx, g.log, "Serving "+p.Name+" is waiting", p.HasSynced); ok {
				g.logServing(p, isNews || late)
			}
		})
	}
	err := p.Run(ctx, crds)
	// API discovery lags briefly behind a CRD's Established condition.
	delay := repeatLogger{logger: g.log}
	for meta.IsNoMatchError(err) && sleep(ctx, time.Second) {
		delay.log("Serving "+p.Name+" is waiting", err)
		err = p.Run(ctx, crds)
	}
	ended := ctx.Err() != nil || !g.same(p, crds)
	cancel()
	watching.Wait()
	if ended && !p.once {
		return nil // The needs are no longer met, which explains any error.
	}
	return err
}

// whileSame blocks until the part's CRDs change or ctx is canceled.
func (g *Gate) whileSame(ctx context.Context, p Part, crds CRDs) {
	for ctx.Err() == nil {
		changed := g.changes()
		if !g.same(p, crds) {
			return
		}
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
}

// same reports whether a part can continue with the CRDs that it was started with. A part continues while one of
// its CRDs is being deleted, even if another CRD is already gone, because nothing else would remove the finalizers
// of the remaining objects.
//
// A part that has lost a CRD with CRD.Created continues only for a foreign CRD. It removes no finalizers from the
// provider's own kinds, and their deletions would wait for the objects that the part can no longer create.
func (g *Gate) same(p Part, crds CRDs) bool {
	now, missing := g.crds.split(p.CRDs)
	if slices.ContainsFunc(missing, func(crd CRD) bool { return crd.Created }) {
		return slices.ContainsFunc(p.CRDs, func(crd CRD) bool { return crd.Foreign && g.IsTerminating(crd) })
	}
	return crds.same(now) || now.terminating()
}

// sleep waits for d. It returns false if ctx is canceled first.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
		return true
	}
}
