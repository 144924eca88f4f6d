// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// desiredOf returns the desired state of a KeaSubnet, with its history.
func desiredOf(mg *v1alpha1.KeaSubnet) (decide.Desired, error) {
	desired, err := convert.DesiredSubnet(mg)
	desired.LostOptions, desired.History = lostOptionsOf(mg), lifecycle.HistoryOf(mg, creationStateOf(mg))
	desired.SettingsInKea = mg.Annotations[v1alpha1.AnnotationKeySettingsInKea]
	return desired, err
}

// noteSettingsInKea updates the annotation that names the settings that the spec omits.
func noteSettingsInKea(mg *v1alpha1.KeaSubnet, p decide.Plan) {
	switch {
	case p.Observed == nil || p.Foreign || lifecycle.ObserveOnly(mg):
	case len(p.Unmanaged) == 0:
		meta.RemoveAnnotations(mg, v1alpha1.AnnotationKeySettingsInKea)
	default:
		meta.AddAnnotations(mg, map[string]string{v1alpha1.AnnotationKeySettingsInKea: kea.Printable(strings.Join(p.Unmanaged, ", "), kea.MaxMessage/2)})
	}
}
