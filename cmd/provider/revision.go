// SPDX-License-Identifier: Apache-2.0

package main

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
)

// revision identifies the ProviderRevision that runs this process. Crossplane sets the variables in
// the pod's environment.
type revision struct {
	Name string `hidden:"" env:"REVISION_NAME" name:"revision-name" help:"Name of the ProviderRevision that receives events about the provider itself."`
	UID  string `hidden:"" env:"REVISION_UID" name:"revision-uid" help:"UID of that ProviderRevision."`
}

// announcer returns a function that records missing permissions as an event on the
// ProviderRevision. Without Crossplane the function does nothing.
func (r revision) announcer(mgr ctrl.Manager) func(message string) {
	if r.Name == "" || r.UID == "" {
		return func(string) {}
	}
	recorder := mgr.GetEventRecorderFor("provider-kea") //nolint:staticcheck // Crossplane's roles do not cover events.k8s.io.
	ref := &corev1.ObjectReference{APIVersion: "pkg.crossplane.io/v1", Kind: "ProviderRevision", Name: r.Name, UID: types.UID(r.UID)}
	return func(message string) { recorder.Event(ref, corev1.EventTypeWarning, "MissingPermissions", message) }
}
