// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// annotationConfirmRemovals set to "true", on a NetworkNamespace or on a provider
// configuration, lets KeaReservations be removed that are held.
const annotationConfirmRemovals = v1alpha1.AnnotationKeyConfirmRemovals

// conditionRemovalsHeld is the type of the condition of a NetworkConfiguration
// that has KeaReservations which are to be removed and are not, with its reason.
// The condition is also the memory across restarts.
const (
	conditionRemovalsHeld = "RemovalsHeld"
	reasonTooMany         = "TooManyRemovals"
)

const (
	// minRemovals can always be removed: a share of few is none.
	minRemovals = 5
	// removalWindow is the time in which removals are counted together.
	removalWindow = time.Minute
)

// confirmsRemovals reports whether the user has confirmed removals on an object.
func confirmsRemovals(o metav1.Object) bool {
	yes, _ := strconv.ParseBool(strings.TrimSpace(o.GetAnnotations()[annotationConfirmRemovals])) // People write True, too.
	return yes
}

// configConfirms reports whether the user has confirmed removals on a provider configuration, by a cache.
func configConfirms(ctx context.Context, cache client.Reader, ref connection.Ref) bool {
	pc := ref.Empty()
	return pc != nil && cache.Get(ctx, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}, pc, client.UnsafeDisableDeepCopy) == nil && confirmsRemovals(pc)
}

// chosenByUser reports whether a user moved a NetworkConfiguration away from the
// place of a KeaReservation, by naming another NetworkNamespace in it. Other moves
// follow from what the provider reads elsewhere.
func chosenByUser(nc *vitistack.NetworkConfiguration, r *v1alpha1.KeaReservation, at *target) bool {
	return networkNameOf(nc) != "" && r.Labels[labelNetworkNamespace] != labelValue(at.network)
}

// lostByReading reports whether a hardware address has left a NetworkConfiguration
// although no user has changed its spec since the last status: a CRD that lost the
// field leaves the generation as it was.
func lostByReading(nc *vitistack.NetworkConfiguration, mac kea.Identifier) bool {
	if held := meta.FindStatusCondition(nc.Status.Conditions, conditionRemovalsHeld); held != nil && held.ObservedGeneration == nc.Generation {
		return true
	}
	ready := meta.FindStatusCondition(nc.Status.Conditions, vitistack.ConditionReady)
	return lastReported(nc)[mac] != nil && ready != nil && ready.ObservedGeneration == nc.Generation
}

// A budget counts the KeaReservations of a provider configuration that are removed within a minute because
// a network or a configuration has changed. Users' own removals do not pass through it.
type budget struct {
	ends    time.Time
	limit   int
	removed map[types.UID]bool
}

// limitOf returns how many of a number of KeaReservations may be removed: with 100
// percent, those too that come while they are.
func limitOf(all, percent int) int {
	if percent >= 100 {
		return math.MaxInt
	}
	return max(minRemovals, all*percent/100)
}

// admit reports whether a KeaReservation may be removed now.
func (b *budget) admit(r types.UID, now time.Time) bool {
	if !b.removed[r] && len(b.removed) >= b.limit { // The cache may not have a deletion yet.
		b.close(now)
		return false
	}
	b.removed[r] = true
	return true
}

// close admits nothing more until there was a minute without another attempt. Removals that follow have most likely the
// same cause, and would otherwise go on at the same rate, minute by minute.
func (b *budget) close(now time.Time) { b.ends, b.limit = now.Add(removalWindow), 0 }

// A guard has the budget of each provider configuration. It may be used by several
// goroutines at once.
type guard struct {
	percent int

	mu      sync.Mutex // guards budgets
	budgets map[connection.Ref]*budget
}

func newGuard(percent int) *guard {
	return &guard{percent: percent, budgets: map[connection.Ref]*budget{}}
}

// split returns those removals of a NetworkConfiguration that may be carried out, and those that are held.
// before reports that its status says that some are: these stay so until a user has confirmed them. count
// returns how many KeaReservations a provider configuration has.
func (g *guard) split(all []removal, before bool, now time.Time, confirmed func(connection.Ref) bool, count func(connection.Ref) int) (admitted, held []removal) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, r := range all {
		ref := connection.RefOf(r.KeaReservation)
		if !r.read || confirmed(ref) {
			admitted = append(admitted, r)
			continue
		}
		b := g.budgets[ref]
		if b == nil || !now.Before(b.ends) {
			b = &budget{ends: now.Add(removalWindow), limit: limitOf(count(ref), g.percent), removed: map[types.UID]bool{}}
			g.budgets[ref] = b
		}
		if before {
			b.close(now)
		}
		if b.admit(r.UID, now) {
			admitted = append(admitted, r)
		} else {
			held = append(held, r)
		}
	}
	return admitted, held
}

// removalsHeld reports whether a NetworkConfiguration's status says that removals
// are held.
func removalsHeld(nc *vitistack.NetworkConfiguration) bool {
	return meta.IsStatusConditionTrue(nc.Status.Conditions, conditionRemovalsHeld)
}

// heldText returns the message about removals that are held; "" if none are. It does not say how many: each change
// of it is a write.
func (g *guard) heldText(s *situation, p plan) string {
	if len(p.held) == 0 {
		return ""
	}
	ref := connection.RefOf(p.held[0].KeaReservation)
	where := ref.Kind + " " + ref.Name
	if nn, _ := networkOf(s.nc, s.networks); nn != nil {
		where = "NetworkNamespace " + nn.Name
	}
	return fmt.Sprintf("KeaReservations of %s %s stay although %s: that would remove more than %d%% of its KeaReservations (at least %d) within a minute. "+
		"Change back what has changed, or annotate %s with %s: \"true\" to have them removed",
		ref.Kind, ref.Name, causeOf(s, p), g.percent, minRemovals, where, annotationConfirmRemovals)
}

// causeOf returns the change that leads to the removals that are held.
func causeOf(s *situation, p plan) string {
	switch {
	case !p.assignment.ours:
		return "the NetworkConfiguration is no longer the provider's, by its NetworkNamespace"
	case p.assignment.target == nil || !slices.Contains(macsOf(s.nc), hwAddressOf(p.held[0].KeaReservation)):
		return "hardware addresses are gone from it without an edit"
	}
	return "its place is now " + p.assignment.target.String()
}
