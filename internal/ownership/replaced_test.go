// SPDX-License-Identifier: Apache-2.0

package ownership_test

import (
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

var editor = ownership.Owner{Cluster: "c1", Resource: "ns/a"}

// TestReplacedFormat pins the stored format, and checks that the copy of the marker for a status omits the values.
func TestReplacedFormat(t *testing.T) {
	const stored = `{"crossplane":{"cluster":"c1","manages":["boot-file-name","option-data/dhcp4/routers"],` +
		`"replaced":{"boot-file-name":"site.efi","option-data":[{"code":3,"data":"10.0.0.1","name":"routers"}]},"resource":"ns/a"}}`
	const values = `{"boot-file-name":"site.efi","option-data":[{"code":3,"data":"10.0.0.1","name":"routers"}]}`
	userContext := kea.ParseUserContext(stored)
	replaced := ownership.ReplacedIn(userContext)
	if replaced.String() != values {
		t.Errorf("got the values %s, want %s", replaced, values)
	}
	written := ownership.WithReplaced(ownership.WithMark(nil, editor, ownership.ManagedIn(userContext)), replaced)
	if got := encoded(written); got != stored {
		t.Errorf("got the user-context %s, want %s", got, stored)
	}
	if inStatus := encoded(ownership.WithoutOwner(userContext, editor)); strings.Contains(inStatus, "replaced") {
		t.Errorf("the status gets %s", inStatus)
	}
}

func TestReplacedIsBounded(t *testing.T) {
	replaced := kea.Members{}
	replaced.Set("boot-file-name", "site.efi")
	replaced.Set("comment", strings.Repeat("x", 16<<10))
	got := ownership.ReplacedIn(ownership.WithReplaced(ownership.WithMark(nil, editor, nil), replaced))
	if want := `{"boot-file-name":"site.efi"}`; got.String() != want {
		t.Errorf("got %.80s, want %s", got, want)
	}
}

func encoded(userContext map[string]any) string {
	members := kea.Members{}
	for name, value := range userContext {
		members.Set(name, value)
	}
	return members.String()
}
