// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestAdoptedOmitsUserContext(t *testing.T) {
	change := kea.Difference{Field: "pool 10.0.0.1-10.0.0.9 user-context", Observed: `{"token":"secret"}`}
	if diff := cmp.Diff(Adopted(newResource(), "subnet", "10.0.0.0/24"), Adopted(newResource(), "subnet", "10.0.0.0/24", change)); diff != "" {
		t.Errorf("the event: -want, +got:\n%s", diff)
	}
}
