// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
)

// annotationConfirmRemovals confirms removals when it is set to "true" on a NetworkNamespace
// or a provider configuration.
const annotationConfirmRemovals = v1alpha1.AnnotationKeyConfirmRemovals

// reasonTooMany is the reason of the RemovalsHeld condition.
const reasonTooMany = "TooManyRemovals"

const (
	// minRemovals is the number of removals that is always allowed. Without it, the percentage
	// would round down to zero on a small site.
	minRemovals = 5
	// removalWindow is the period over which removals are counted.
	removalWindow = time.Minute
	// unlimitedPercent disables the limit. A possible mistake still needs confirmation.
	unlimitedPercent = 100
)

// confirmsRemovals reports whether the user has confirmed removals on an object.
func confirmsRemovals(o metav1.Object) bool {
	yes, _ := strconv.ParseBool(strings.TrimSpace(o.GetAnnotations()[annotationConfirmRemovals])) // Also accepts "True".
	return yes
}

// configConfirms reports whether the user has confirmed removals on a provider configuration.
func configConfirms(ctx context.Context, cache client.Reader, ref connection.Ref) bool {
	pc := cachedConfig(ctx, cache, ref)
	return pc != nil && confirmsRemovals(pc)
}

// A budget counts one provider configuration's removals within removalWindow. See Removal.Limited.
type budget struct {
	ends    time.Time
	limit   int
	removed map[types.UID]bool
}

// limitOf returns how many of all KeaReservations may be removed.
func limitOf(all, percent int) int {
	return max(minRemovals, all*percent/100)
}

// admit reports whether a KeaReservation may be removed now.
func (b *budget) admit(r types.UID, now time.Time) bool {
	if !b.removed[r] && len(b.removed) >= b.limit { // A stale cache can repeat a removal.
		b.close(now)
		return false
	}
	b.removed[r] = true
	return true
}

// close rejects all removals until removalWindow has passed without another attempt. Further
// removals most likely have the same cause, and would otherwise continue with a new budget every
// minute.
func (b *budget) close(now time.Time) {
	b.ends = now.Add(removalWindow)
	b.limit = 0
}

// A guard holds back the removals of one kind that need confirmation: possible mistakes, and moves that exceed
// the budget of their provider configuration. It is safe for concurrent use.
type guard struct {
	percent int

	mu      sync.Mutex // guards budgets
	budgets map[connection.Ref]*budget
}

func newGuard(percent int) *guard {
	return &guard{percent: percent, budgets: map[connection.Ref]*budget{}}
}

// split divides a NetworkConfiguration's removals into admitted and unconfirmed. alreadyHeld is true if its
// status already reports unconfirmed removals, which wait until the user confirms them. count returns
// the number of KeaReservations that use a provider configuration.
func (g *guard) split(all []expand.Removal, alreadyHeld bool, now time.Time, confirmed func(connection.Ref) bool, count func(connection.Ref) int) (admitted, unconfirmed []expand.Removal) {
	g.mu.Lock()
	defer g.mu.Unlock()
	admit := func(r expand.Removal) bool {
		ref := connection.RefOf(r.Child)
		if r.PossibleMistake != nil {
			return confirmed(ref) // The budget stays open, so unrelated removals continue.
		}
		if !r.Limited || g.percent >= unlimitedPercent || confirmed(ref) {
			return true
		}
		b := g.budgets[ref]
		if b == nil || !now.Before(b.ends) {
			b = &budget{ends: now.Add(removalWindow), limit: limitOf(count(ref), g.percent), removed: map[types.UID]bool{}}
			g.budgets[ref] = b
		}
		if alreadyHeld {
			b.close(now)
		}
		return b.admit(r.GetUID(), now)
	}
	for _, r := range all {
		if admit(r) {
			admitted = append(admitted, r)
		} else {
			unconfirmed = append(unconfirmed, r)
		}
	}
	return admitted, unconfirmed
}

// removalsHeld reports whether a NetworkConfiguration's status says that removals
// wait for confirmation.
func removalsHeld(nc *vitistack.NetworkConfiguration) bool {
	return meta.IsStatusConditionTrue(nc.Status.Conditions, expand.ConditionRemovalsHeld)
}

// unconfirmedText returns the message about unconfirmed removals, or "" if there are none. The message omits
// their number, because every change to it would cost a status write.
func (g *guard) unconfirmedText(s *expand.Situation, p expand.AttachmentPlan) string {
	if len(p.Unconfirmed) == 0 {
		return ""
	}
	ref := connection.RefOf(p.Unconfirmed[0].Child)
	where := ref.Kind + " " + ref.Name
	if nn := s.Attachment().Network; nn != nil {
		where = "NetworkNamespace " + nn.Name
	}
	confirm := fmt.Sprintf(`confirm the removals by annotating %s with %s: "true"`, where, annotationConfirmRemovals)
	if mistake := p.Unconfirmed[0].PossibleMistake; mistake != nil {
		return fmt.Sprintf("%ss are due for removal because %s. They are kept because such a removal needs confirmation. %s, or %s",
			expand.KindOf(s.Family()), mistake.Cause, mistake.Remedy, confirm)
	}
	return fmt.Sprintf("%[1]ss are due for removal because %[2]s. "+
		"They are kept because %s %s would lose more than %d%% of its %[1]ss (and more than %[6]d) within a minute, "+
		"or because a removal was already waiting. Revert the change, or %s",
		expand.KindOf(s.Family()), causeOf(s, p), ref.Kind, ref.Name, g.percent, minRemovals, confirm)
}

// causeOf describes the move whose removals exceed the limit.
func causeOf(s *expand.Situation, p expand.AttachmentPlan) string {
	if !p.Assignment.Ours {
		return fmt.Sprintf("the machine is in NetworkNamespace %s, which is static", s.Attachment().Network.Name)
	}
	return fmt.Sprintf("the NetworkConfiguration moved from %s to %s", expand.AddressesOf(p.Unconfirmed[0].Child).Subnet, p.Assignment.Target)
}
