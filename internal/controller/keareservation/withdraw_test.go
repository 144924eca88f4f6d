// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// A resource may withdraw an unpublished address only if the resource can have just written it.
func TestMayWithdraw(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for name, c := range map[string]struct {
		createStarted       time.Time
		published, observes bool
		want                bool
	}{
		"New":                {},
		"CreateStarted":      {createStarted: now, want: true},
		"RestoredFromBackup": {createStarted: now.Add(-time.Hour)},
		"AdoptedEarlier":     {published: true, want: true},
		"ObserveOnly":        {createStarted: now, published: true, observes: true},
	} {
		desired, err := desiredOf(Parse(wanted(func(mg *v1alpha1.KeaReservation) {
			mg.CreationTimestamp = metav1.NewTime(now)
			if !c.createStarted.IsZero() {
				meta.SetExternalCreatePending(mg, c.createStarted)
			}
			if c.published {
				mg.Status.AtProvider.IPAddress = "10.123.0.50"
			}
			if c.observes {
				mg.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionObserve})
			}
		})))
		if err != nil || desired.Past.MayWithdraw != c.want {
			t.Errorf("%s: MayWithdraw is %t (error: %v), want %t", name, desired.Past.MayWithdraw, err, c.want)
		}
	}
}
