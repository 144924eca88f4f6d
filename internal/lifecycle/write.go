// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// save writes what the reconcile has changed beside the status: the finalizer, annotations, and fields of the spec, if it has
// filled in any.
func (p *pass) save(ctx context.Context, specChanged bool) error {
	if !specChanged && slices.Equal(p.it.GetFinalizers(), p.stored.GetFinalizers()) && maps.Equal(p.it.GetAnnotations(), p.stored.GetAnnotations()) {
		return nil
	}
	patch, err := changes(p.stored, p.it)
	if patch == nil || err != nil {
		return err
	}
	answer := p.it.DeepCopyObject().(Resource) // It has the status from before.
	err = p.client.Patch(ctx, answer, patch)
	p.written.Add(answer, err)
	if err != nil {
		return err // The caller looks at it.
	}
	p.stored = answer
	p.it.SetResourceVersion(answer.GetResourceVersion())
	// The spec has not changed otherwise: what was observed goes for it.
	_, conditions := p.kind.status(p.it)
	for i, c := range *conditions {
		if c.ObservedGeneration == p.it.GetGeneration() {
			(*conditions)[i].ObservedGeneration = answer.GetGeneration()
		}
	}
	p.it.SetGeneration(answer.GetGeneration())
	return nil
}

// changes returns a patch with the differences between two versions of a resource, but for those of the status; nil if there are
// none. A whole resource would have the user's fields in the form of the provider's types, without empty ones, and the user's
// next apply would be in conflict with the provider. The patch is refused if the resource has changed since it was read.
func changes(before, now Resource) (client.Patch, error) {
	raw, err := client.MergeFrom(before).Data(now)
	if err != nil {
		return nil, fmt.Errorf("cannot compare two versions of a resource: %w", err)
	}
	fields := map[string]any{}
	if err := json.Unmarshal(raw, &fields); err != nil {
		return nil, fmt.Errorf("cannot read a patch: %w", err)
	}
	for _, name := range []string{"status", "kind", "apiVersion"} {
		delete(fields, name)
	}
	if len(fields) == 0 {
		return nil, nil // No patch and no error: there is nothing to write.
	}
	metadata, _ := fields["metadata"].(map[string]any)
	if metadata == nil {
		metadata = map[string]any{}
	}
	metadata["resourceVersion"] = before.GetResourceVersion()
	fields["metadata"] = metadata
	if raw, err = json.Marshal(fields); err != nil {
		return nil, fmt.Errorf("cannot write a patch: %w", err)
	}
	return client.RawPatch(types.MergePatchType, raw), nil
}

// mark sets conditions of the present generation.
func (p *pass) mark(conditions ...xpv2.Condition) {
	for i := range conditions {
		conditions[i] = conditions[i].WithObservedGeneration(p.it.GetGeneration())
	}
	p.it.SetConditions(conditions...)
}

// writeStatus writes the status, unless the API server has it already.
func (p *pass) writeStatus(ctx context.Context) error {
	if p.request != "" {
		p.it.SetLastHandledReconcileAt(p.request)
	}
	if p.it.GetObservedGeneration() != 0 {
		// One that an earlier version of the provider has written gets it with the next write: there may be 50,000.
		p.setObservedGeneration()
	}
	has, _ := p.kind.status(p.stored)
	wants, conditions := p.kind.status(p.it)
	if equality.Semantic.DeepEqual(has, wants) && !p.written.IsUnknown(client.ObjectKeyFromObject(p.it)) {
		return nil
	}
	p.setObservedGeneration()
	putSyncedFirst(*conditions)
	err := p.client.Status().Update(ctx, p.it)
	p.written.Add(p.it, err)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot write the status: %w", err)
	}
	return nil
}

// setObservedGeneration records the generation of a resource once Kea has it as wanted, or the status says
// why not. Until then Flux and Helm, which look at Ready alone, would take the state of the former generation for
// that of this one: while Kea is down, or refuses a change.
func (p *pass) setObservedGeneration() {
	ready, synced := p.it.GetCondition(xpv2.TypeReady), p.it.GetCondition(xpv2.TypeSynced)
	isBlocked := ready.Status != corev1.ConditionTrue && p.kind.isBlocked(ready.Reason)
	if ready.ObservedGeneration == p.it.GetGeneration() && (isBlocked || synced.Status == corev1.ConditionTrue) {
		p.it.SetObservedGeneration(p.it.GetGeneration())
	}
}

// putSyncedFirst puts the Synced condition before all others: Argo CD looks at them in their order, and takes a
// resource that is Ready for healthy.
func putSyncedFirst(all []xpv2.Condition) {
	if i := slices.IndexFunc(all, func(c xpv2.Condition) bool { return c.Type == xpv2.TypeSynced }); i > 0 {
		synced := all[i]
		copy(all[1:i+1], all[:i])
		all[0] = synced
	}
}
