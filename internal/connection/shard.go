// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Shard is the subset of provider configurations that this process reconciles, together with the
// resources that use them. It is defined by a label selector, and the zero value selects all. A
// missing provider configuration is treated as having no labels, so that exactly one process
// reports on the resources that refer to it.
type Shard struct {
	selector labels.Selector // nil selects all
	// id is a hash of the selector that does not depend on term order or operator spelling.
	id string
}

// shardIDLength is the number of hexadecimal digits in an id. Ten suffice for the few shards of a
// cluster.
const shardIDLength = 10

// ParseShard returns the shard of a label selector. An empty selector selects all.
func ParseShard(selector string) (Shard, error) {
	parsed, err := labels.ParseToRequirements(selector)
	if err != nil {
		return Shard{}, fmt.Errorf("use a label selector, for example shard=a or shard notin (a,b): %w", err)
	}
	if len(parsed) == 0 {
		return Shard{}, nil
	}
	written := make([]string, 0, len(parsed))
	for _, r := range parsed {
		written = append(written, strings.Join([]string{
			r.Key(),
			operatorOf(r),
			strings.Join(slices.Sorted(slices.Values(r.ValuesUnsorted())), ","),
		}, " "))
	}
	slices.Sort(written)
	sum := sha256.Sum256([]byte(strings.Join(written, "\n")))
	return Shard{selector: labels.NewSelector().Add(parsed...), id: hex.EncodeToString(sum[:])[:shardIDLength]}, nil
}

// operatorOf maps equivalent operators, such as =, == and in, to the same string.
func operatorOf(r labels.Requirement) string {
	switch o := r.Operator(); o {
	case selection.Equals, selection.DoubleEquals:
		return string(selection.In)
	case selection.NotEquals:
		return string(selection.NotIn)
	default:
		return string(o)
	}
}

// LeaseName returns the name of the shard's leader election Lease: name, followed by the shard's id
// if there is a selector.
func (s Shard) LeaseName(name string) string {
	if s.All() {
		return name
	}
	return name + "-" + s.id
}

// All reports whether the shard contains every provider configuration.
func (s Shard) All() bool { return s.selector == nil }

// Has reports whether a provider configuration with these labels is in the shard.
func (s Shard) Has(ls map[string]string) bool { return s.All() || s.selector.Matches(labels.Set(ls)) }

// Serves reports whether a provider configuration is in the shard, according to its labels in the
// cache. The zero Ref is treated like a missing provider configuration.
func (s Shard) Serves(ctx context.Context, cache client.Reader, ref Ref) (bool, error) {
	if s.All() {
		return true, nil
	}
	pc := ref.Empty()
	if pc == nil {
		return s.Has(nil), nil
	}
	// NotFound leaves pc without labels.
	err := cache.Get(ctx, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}, pc, client.UnsafeDisableDeepCopy)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("cannot get %s to match its labels against --provider-config-selector: %w", ref, err)
	}
	return s.Has(pc.GetLabels()), nil
}
