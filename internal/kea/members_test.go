// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

func TestMembers(t *testing.T) {
	want := fullSubnet()
	want.UserContext[kea.MemberComment] = "büro"
	want.UserContext[kea.MemberHAServer] = "kea1"
	members := want.Members()
	var comment string
	if !members.Get(kea.MemberComment, &comment) || comment != "büro" {
		t.Errorf("want the comment as a member, got %s", members)
	}
	got, err := members.Subnet()
	if diff := cmp.Diff(want, got, compare); err != nil || diff != "" {
		t.Errorf("%v, -want +got:\n%s", err, diff)
	}

	escaped := kea.SubnetConfig{Extra: extra("a", `"\u00c3\u00bc"`)}.Members()
	plain := kea.SubnetConfig{Extra: extra("a", `"ü"`)}.Members()
	if escaped.String() != plain.String() {
		t.Errorf("want equal JSON for equal strings, got %s and %s", escaped, plain)
	}
}

// TestComment: the subnet commands keep a comment only inside the user-context.
func TestComment(t *testing.T) {
	t.Parallel()
	c := realClient(t, testenv.KeaOptions{})
	config := subnetConfig(20, "10.20.0.0/24")
	config.Extra = extra("comment", `"outside"`)
	config.UserContext = map[string]any{"a": "b"}
	wantClass(t, "add", c.AddSubnet(t.Context(), config), "ok")
	got, err := c.SubnetConfig(t.Context(), config.ID)
	if members := got.Members(); err != nil || members[kea.MemberComment] != nil {
		t.Errorf("want the comment dropped, got %s, %v", members, err)
	}
}

// TestHostnameWithAccents: a client gets the hostname of its reservation as UTF-8, with only the
// ASCII letters in lower case.
func TestHostnameWithAccents(t *testing.T) {
	t.Parallel()
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{}
	relay.Configure(0, &options)
	c := realClient(t, options)
	host := kea.Reservation{SubnetID: 1, Identifier: relayed, Hostname: "Café-Øst"}
	wantClass(t, "add", c.AddReservation(t.Context(), kea.TargetMemory, host), "ok")
	const hostname = 12
	if got := string(offered(t, relay, netip.MustParseAddr("10.123.0.0"), hostname)[hostname]); got != "café-Øst" {
		t.Errorf("the client got the hostname %q", got)
	}
}

func realClient(t *testing.T, o testenv.KeaOptions) *kea.Client {
	t.Helper()
	c, err := kea.NewClient(kea.Config{URL: testenv.StartKea(t, o).URL, Timeout: testenv.Patience})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}
