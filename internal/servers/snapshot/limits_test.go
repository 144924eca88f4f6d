// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"errors"
	"testing"

	"github.com/vitistack/provider-kea/internal/memory"
)

func TestListingLimitWithoutBudget(t *testing.T) {
	claim := memory.Share{}.NewClaim()
	if err := claimListing(claim, maxListing, maxListing); err != nil {
		t.Errorf("a listing at the limit: %v", err)
	}
	if err := claimListing(claim, maxListing+1, 0); !errors.Is(err, errTooMuch) {
		t.Errorf("a listing above the limit: got %v, want %v", err, errTooMuch)
	}
}
