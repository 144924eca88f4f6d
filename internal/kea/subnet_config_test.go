// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

func TestSubnetConfigClone(t *testing.T) {
	s := fullSubnet()
	c := s.Clone()
	if diff := cmp.Diff(s, c, compare); diff != "" {
		t.Fatalf("-want +got:\n%s", diff)
	}
	c.Pools[0].OptionData[0].Data = "changed"
	c.Pools[0].ClientClasses[0] = "changed"
	c.Pools[0].AdditionalClasses[0] = "changed"
	c.Pools[0].UserContext["p"] = "changed"
	c.Pools[0].Extra["pool-id"][0] = '9'
	c.Pools[1].Range = kea.Pool{}
	*c.ValidLifetime = 1
	*c.MinValidLifetime = 1
	*c.MaxValidLifetime = 1
	*c.RenewTimer = 1
	*c.RebindTimer = 1
	*c.MatchClientID = true
	*c.ReservationsGlobal = false
	*c.ReservationsInSubnet = false
	*c.ReservationsOutOfPool = true
	c.OptionData[0].Data = "changed"
	c.ClientClasses[0] = "changed"
	c.AdditionalClasses[0] = "changed"
	c.RelayAddresses[0] = c.RelayAddresses[1]
	c.UserContext["crossplane"].(map[string]any)["name"] = "changed"
	c.Extra["store-extended-info"][0] = 'f'
	if diff := cmp.Diff(fullSubnet(), s, compare); diff != "" {
		t.Errorf("a change of the copy changed the original: -want +got:\n%s", diff)
	}
}

func TestPoolText(t *testing.T) {
	for in, want := range map[string]string{
		"10.0.0.100 - 10.0.0.200":   "10.0.0.100-10.0.0.200",
		"10.0.0.64-10.0.0.79":       "10.0.0.64/28",
		"10.0.0.70/28":              "10.0.0.64/28",
		"10.0.0.9-10.0.0.9":         "10.0.0.9/32",
		"0.0.0.0-255.255.255.255":   "0.0.0.0/0",
		"10.0.0.0-10.0.0.254":       "10.0.0.0-10.0.0.254",
		"2001:db8::1-2001:db8::1:0": "2001:db8::1-2001:db8::1:0",
		"10.0.0.9":                  "",
		"10.0.0.9-":                 "",
		"":                          "",
	} {
		var p kea.Pool
		err := p.UnmarshalText([]byte(in))
		if isValid := want != ""; (err == nil) != isValid {
			t.Errorf("%q: got the error %v, want valid: %t", in, err, isValid)
		}
		if err == nil && p.String() != want {
			t.Errorf("%q: got %s, want %s", in, p, want)
		}
	}
}

// TestAddSubnetsFaults checks that AddSubnets tries to dissolve the temporary network and to enable DHCP after a failure.
func TestAddSubnetsFaults(t *testing.T) {
	const (
		disable, enable = "dhcp-disable", "dhcp-enable"
		add, del        = "network4-add", "network4-del"
		subnet          = " 20 10.20.0.0/24"
	)
	for name, tc := range map[string]struct {
		reason string
		fault  keatest.Fault
		class  string
		log    []string
	}{
		"None":            {"AddSubnets disables DHCP, adds and dissolves the temporary network, and enables DHCP.", keatest.Fault{Command: "none"}, "ok", []string{disable + " -> 0", add + subnet + " -> 0", del + " -> 0", enable + " -> 0"}},
		"DisableRejected": {"No subnet is added if Kea rejects dhcp-disable.", keatest.Fault{Command: disable, Kind: keatest.Reject}, "rejected", []string{disable + " -> Reject", enable + " -> 0"}},
		"DisableLost": {"DHCP is enabled again if the response to dhcp-disable is lost.", keatest.Fault{
			Command: disable,
			Kind:    keatest.LoseAnswer,
		}, "unreachable", []string{disable + " -> 0 LoseAnswer", enable + " -> 0"}},
		"AddRejected":   {"Cleanup runs even if Kea rejects network4-add.", keatest.Fault{Command: add, Kind: keatest.Reject}, "rejected", []string{disable + " -> 0", add + subnet + " -> Reject", del + " -> 3", enable + " -> 0"}},
		"AddLost":       {"Cleanup runs if the response to network4-add is lost.", keatest.Fault{Command: add, Kind: keatest.LoseAnswer}, "unreachable", []string{disable + " -> 0", add + subnet + " -> 0 LoseAnswer", del + " -> 0", enable + " -> 0"}},
		"AddHangs":      {"Cleanup commands have their own timeout if network4-add hangs.", keatest.Fault{Command: add, Kind: keatest.Hang}, "unreachable", []string{disable + " -> 0", add + subnet + " -> Hang", del + " -> 3", enable + " -> 0"}},
		"AddForbidden":  {"Cleanup runs even if the account may not run network4-add.", keatest.Fault{Command: add, Kind: keatest.Forbidden}, "unauthorized", []string{disable + " -> 0", add + subnet + " -> Forbidden", del + " -> 3", enable + " -> 0"}},
		"DissolveFails": {"DHCP is enabled again even if network4-del fails.", keatest.Fault{Command: del, Kind: keatest.Reject}, "rejected", []string{disable + " -> 0", add + subnet + " -> 0", del + " -> Reject", enable + " -> 0"}},
		"EnableFails":   {"A failure of dhcp-enable is returned as an error.", keatest.Fault{Command: enable, Kind: keatest.Refuse}, "unreachable", []string{disable + " -> 0", add + subnet + " -> 0", del + " -> 0", enable + " -> Refuse"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := keatest.NewOffline(t, keatest.Options{})
				k.Fail(tc.fault)
				err := newClient(t, k.ClientConfig()).AddSubnets(t.Context(), []kea.SubnetConfig{subnetConfig(20, "10.20.0.0/24")})
				wantClass(t, tc.reason, err, tc.class)
				if diff := cmp.Diff(tc.log, k.Log()); diff != "" {
					t.Errorf("%s -want +got:\n%s", tc.reason, diff)
				}
			})
		})
	}
}

// TestAddSubnetsEnds checks that canceling AddSubnets does not leave DHCP disabled. Admit and MayWrite are called only
// once, so they cannot block the cleanup.
func TestAddSubnetsEnds(t *testing.T) {
	k := keatest.NewOffline(t, keatest.Options{})
	ctx, cancel := context.WithCancel(t.Context())
	cfg := k.ClientConfig()
	cfg.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
		resp, err := k.RoundTrip(r)
		if k.Commands()["network4-add"] > 0 {
			cancel()
		}
		return resp, err
	})
	admitted := 0
	asked := 0
	cfg.Admit = func(context.Context) (func(error), error) {
		admitted++
		return func(error) {}, nil
	}
	cfg.MayWrite = func() error {
		asked++
		return nil
	}
	err := newClient(t, cfg).AddSubnets(ctx, []kea.SubnetConfig{subnetConfig(20, "10.20.0.0/24")})
	if err != nil && !errors.Is(err, context.Canceled) {
		t.Errorf("AddSubnets: %v", err)
	}
	if log := k.Log(); !slices.Contains(log, "network4-del -> 0") || log[len(log)-1] != "dhcp-enable -> 0" {
		t.Errorf("got the commands %v, want network4-del and finally dhcp-enable", log)
	}
	if admitted != 1 || asked != 1 {
		t.Errorf("got %d calls of Admit and %d of MayWrite, want 1 each", admitted, asked)
	}
}
