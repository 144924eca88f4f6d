// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Reasons of events about any managed resource, in addition to crossplane-runtime's reasons.
const (
	// ReasonAdopted means that the resource took over a reservation or subnet that already existed in
	// Kea, so deleting the resource deletes that object. To keep the object, set
	// spec.managementPolicies to ["Observe"] before you delete the resource. The object keeps
	// its ownership marker, so it then counts as an orphan.
	ReasonAdopted event.Reason = "AdoptedExternalResource"
	// reasonContentLost means that Kea lost the reservation or subnet, and the provider restored it
	// without an option whose content Kea does not return, or that the provider removed a differing
	// copy of a reservation from Kea's memory. Set the missing values in spec.forProvider.
	reasonContentLost event.Reason = "ContentLost"
)

// Adopted returns the event for a resource that took over an existing object, and made changes to it. If a
// change replaced a value, the event is a warning, because Kea no longer has that value.
func Adopted(r Resource, object ObjectType, name string, changes ...kea.Difference) event.Event {
	e := event.Normal(ReasonAdopted, fmt.Sprintf("Adopted the existing %s %s.", object, name))
	if replaced := kea.ReplacedValues(changes, "now"); replaced != "" {
		e.Type = event.TypeWarning
		e.Message += " The spec replaced these values in Kea: " + kea.Printable(replaced) + "."
	}
	if Allows(r, xpv2.ManagementActionDelete) {
		e.Message += fmt.Sprintf(` Deleting this resource deletes the %[1]s from Kea. To keep the %[1]s, first set spec.managementPolicies to ["Observe"].`, object)
	}
	return e
}

// ContentLost returns the event for an object that was restored without some of its content.
func ContentLost(message string) event.Event {
	return event.Warning(reasonContentLost, errors.New(message))
}

// LossMessage returns the warning about the options that an object was restored
// without.
func LossMessage(object ObjectType, options []string) string {
	return fmt.Sprintf("the %s was restored without %s, whose content Kea does not return: set the data in spec.forProvider.optionData, "+
		"or list the option there with neverSend: true if clients do not need it", object, strings.Join(options, " and "))
}

// ReportLosses records the ContentLost event if an object lacks an option that the resource's status
// has not reported yet.
func ReportLosses(recorder event.Recorder, r Resource, object ObjectType, reported, lost []string) {
	if slices.ContainsFunc(lost, func(name string) bool { return !slices.Contains(reported, name) }) {
		recorder.Event(r, ContentLost(LossMessage(object, lost)))
	}
}

// AnnouncesAdoption reports whether a resource that manages an object without an ownership marker emits
// the Adopted event. It does so once per generation, and only if its deletion would delete the
// object. wasManaged and wasReady describe the resource before the reconcile.
func AnnouncesAdoption(r Resource, wasManaged bool, wasReady xpv2.Condition) bool {
	announced := wasManaged && wasReady.ObservedGeneration == r.GetGeneration()
	return !announced && Allows(r, xpv2.ManagementActionDelete)
}
