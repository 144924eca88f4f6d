// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	model "github.com/vitistack/provider-kea/test/revertmodel"
)

// The model has one pool, of which each server of a load-balancing pair has a part.

// dividedPool returns the halves of the hand-made pool, in the format of Kea's file.
func (s revertSite) dividedPool(pool map[string]any) []map[string]any {
	part := func(first, last int, class string) map[string]any {
		out := maps.Clone(pool)
		out["pool"] = s.Object.Address(first) + " - " + s.Object.Address(last)
		out["client-classes"] = []string{class}
		return out
	}
	return []map[string]any{part(100, 109, "HA_kea1"), part(110, 119, "HA_kea2")}
}

// joinedPool returns the first part of a correctly divided pool, which represents the whole pool. Otherwise, the result has
// several pools, and so differs from every prediction.
func (s revertSite) joinedPool(parts []kea.PoolConfig) []kea.PoolConfig {
	if len(parts) == 0 {
		return nil
	}
	slices.SortFunc(parts, func(a, b kea.PoolConfig) int { return a.Range.First.Compare(b.Range.First) })
	if !s.isDividedPool(parts) {
		return append(parts, parts[0])
	}
	return parts[:1]
}

// isDividedPool reports whether sorted parts cover one pool of the model, have the same options, and serve both servers.
func (s revertSite) isDividedPool(parts []kea.PoolConfig) bool {
	first := parts[0].Range.First
	next := first
	classes := map[string]bool{}
	for _, p := range parts {
		if p.Range.First != next || !slices.Equal(optionTexts(p), optionTexts(parts[0])) {
			return false
		}
		classes[strings.Join(p.ClientClasses, " ")] = true
		next = p.Range.Last.Next()
	}
	value := s.Object.Parse(model.Pool, first.String())
	isWhole := value > model.Unset && next.Prev().String() == s.Object.LastInPool(value)
	return isWhole && maps.Equal(classes, map[string]bool{"HA_kea1": true, "HA_kea2": true})
}

func optionTexts(p kea.PoolConfig) (texts []string) {
	for _, o := range p.OptionData {
		texts = append(texts, fmt.Sprint(o.Data, o.ClientClasses))
	}
	slices.Sort(texts)
	return texts
}
