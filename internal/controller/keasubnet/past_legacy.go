// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Version 0.6 and earlier do not store status.atProvider.management. The rules in this file read their statuses,
// and must not change.

// legacyManaged reports whether the resource managed the subnet in its status, rather than only observing it.
func legacyManaged(mg lifecycle.Resource, last Status) bool {
	// Replicated is Unknown while the subnet is blocked or belongs to another resource.
	if mg.GetCondition(v1alpha1.TypeReplicated).Status == corev1.ConditionUnknown {
		return false
	}
	if last.Marked {
		return true
	}
	// Before a change of the spec, the management policies may have allowed only Observe.
	onlyObserved := lifecycle.ObserveOnly(mg) || lifecycle.SpecChanged(mg)
	return !onlyObserved
}

// legacyLostOptions reads the message in which the releases without status.atProvider.lostOptions stored the names.
func legacyLostOptions(mg lifecycle.Resource) []string {
	_, rest, _ := strings.Cut(mg.GetCondition(v1alpha1.TypeWarning).Message, "the subnet was restored without ")
	if names, _, found := strings.Cut(rest, ", whose content Kea does not return"); found {
		return strings.Split(names, " and ")
	}
	return nil
}
