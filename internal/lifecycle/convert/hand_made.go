// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// HandMadeForms returns the forms in a status, or nil if there are none.
func HandMadeForms(stored []v1alpha1.HandMadeForm) ownership.HandMadeForms {
	if len(stored) == 0 {
		return nil
	}
	out := ownership.HandMadeForms{}
	for _, f := range stored {
		out[f.Server] = ownership.HandMadeForm{Digest: f.Digest, Removed: f.RemovedFields, Kept: f.KeptFields, Managed: f.ManagedFields}
	}
	return out
}

// ObservedHandMadeForms is the inverse of HandMadeForms.
func ObservedHandMadeForms(forms ownership.HandMadeForms) (out []v1alpha1.HandMadeForm) {
	for _, server := range slices.Sorted(maps.Keys(forms)) {
		f := forms[server]
		out = append(out, v1alpha1.HandMadeForm{Server: server, Digest: f.Digest, RemovedFields: f.Removed, KeptFields: f.Kept, ManagedFields: f.Managed})
	}
	return out
}
