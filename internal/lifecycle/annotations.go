// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// Adopts reports whether a resource asks to take over an object that belongs to another resource.
func Adopts(r metav1.Object) bool { return isTrue(r, v1alpha1.AnnotationKeyAdopt) }

// ConfirmsRemovals reports whether the deletion of a resource may remove leases and unowned objects.
func ConfirmsRemovals(r metav1.Object) bool { return isTrue(r, v1alpha1.AnnotationKeyConfirmRemovals) }

// Abandoned returns the servers that the deletion of a resource does not wait for.
func Abandoned(r metav1.Object) []string {
	var out []string
	for name := range strings.SplitSeq(r.GetAnnotations()[v1alpha1.AnnotationKeyAbandon], ",") {
		if name = strings.TrimSpace(name); name != "" {
			out = append(out, name)
		}
	}
	return out
}

// isTrue reports whether an annotation is "true" in any spelling that strconv.ParseBool accepts.
func isTrue(r metav1.Object, annotation string) bool {
	yes, _ := strconv.ParseBool(strings.TrimSpace(r.GetAnnotations()[annotation]))
	return yes
}
