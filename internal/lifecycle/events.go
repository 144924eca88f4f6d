// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"errors"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// Reasons of events about any managed resource, in addition to crossplane-runtime's reasons.
const (
	// reasonAdopted means that the resource took over a reservation or subnet that already existed in
	// Kea, so deleting the resource deletes that object. To keep the object, set
	// spec.managementPolicies to ["Observe"] before you delete the resource. The object keeps
	// its ownership marker, so it then counts as an orphan.
	reasonAdopted event.Reason = "AdoptedExternalResource"
	// reasonContentLost means that Kea lost the reservation or subnet, and the provider restored it
	// without an option whose content Kea does not return. Set the option's data in
	// spec.forProvider.optionData.
	reasonContentLost event.Reason = "ContentLost"
)

// Adopted returns the event for a resource that took over an existing object, such as a "subnet".
func Adopted(r Resource, object string) event.Event {
	message := fmt.Sprintf("Adopted the existing %s %s.", object, meta.GetExternalName(r))
	if Allows(r, xpv2.ManagementActionDelete) {
		message += fmt.Sprintf(` Deleting this resource deletes the %[1]s from Kea. To keep the %[1]s, first set spec.managementPolicies to ["Observe"].`, object)
	}
	return event.Normal(reasonAdopted, message)
}

// ContentLost returns the event for an object that was restored without some of its content.
func ContentLost(message string) event.Event {
	return event.Warning(reasonContentLost, errors.New(message))
}

// AnnouncesAdoption reports whether a resource that holds an object without an ownership marker emits
// the Adopted event. It does so once per generation, and only if its deletion would delete the
// object. wasHeld and wasReady describe the resource before the reconcile.
func AnnouncesAdoption(r Resource, wasHeld bool, wasReady xpv2.Condition) bool {
	announced := wasHeld && wasReady.ObservedGeneration == r.GetGeneration()
	return !announced && Allows(r, xpv2.ManagementActionDelete)
}
