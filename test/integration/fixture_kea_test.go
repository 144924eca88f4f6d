// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/util/version"
)

// This file sends raw commands to Kea, and uses them to change Kea's configuration and leases.

// jsonObject is a JSON object.
type jsonObject = map[string]any

// jsonObjects returns the objects in a JSON list.
func jsonObjects(v any) (out []jsonObject) {
	all, _ := v.([]any)
	for _, o := range all {
		if o, ok := o.(jsonObject); ok {
			out = append(out, o)
		}
	}
	return out
}

// keaResponse is Kea's response to a command.
type keaResponse struct {
	Result    int             `json:"result"`
	Text      string          `json:"text"`
	Arguments json.RawMessage `json:"arguments"`
}

// sendCommand sends a raw command to Kea and returns the arguments of the response. It fails the test unless
// the command succeeds.
func (fx *fixture) sendCommand(name string, arguments any) json.RawMessage {
	fx.t.Helper()
	a, err := fx.trySendCommand(fx.t.Context(), name, arguments)
	if err != nil || a.Result != 0 {
		fx.t.Fatalf("%s %v: %v, result %d: %s", name, arguments, err, a.Result, a.Text)
	}
	return a.Arguments
}

// keaIsAtLeast reports whether the fixture's Kea has a version such as "3.2" or "3.0.4", or a later version.
func (fx *fixture) keaIsAtLeast(minimum string) bool {
	fx.t.Helper()
	a, err := fx.trySendCommand(fx.t.Context(), "version-get", jsonObject{})
	if err != nil {
		fx.t.Fatal(err)
	}
	return version.MustParseGeneric(a.Text).AtLeast(version.MustParseGeneric(minimum))
}

// trySendCommand sends a raw command to Kea and returns the response, regardless of its result code.
func (fx *fixture) trySendCommand(ctx context.Context, name string, arguments any) (keaResponse, error) {
	body, err := json.Marshal(jsonObject{"command": name, "arguments": arguments})
	if err != nil {
		return keaResponse{}, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, fx.kea.URL, strings.NewReader(escapeNonASCII(body)))
	if err != nil {
		return keaResponse{}, err
	}
	req.Header.Set("Content-Type", "application/json")
	fx.kea.Authenticate(req)
	resp, err := cmp.Or(fx.httpClient, http.DefaultClient).Do(req)
	if err != nil {
		return keaResponse{}, err
	}
	defer func() { _ = resp.Body.Close() }()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return keaResponse{}, err
	}
	var all []keaResponse
	if err := json.Unmarshal([]byte(decodeLatin1(text)), &all); err != nil || len(all) != 1 {
		return keaResponse{}, fmt.Errorf("%s: Kea answers %q: %w", name, text, err)
	}
	return all[0], nil
}

// escapeNonASCII writes each non-ASCII rune as \uXXXX. Kea reads \u00e9 as the byte E9, but reads an
// unescaped character as its UTF-8 bytes.
func escapeNonASCII(body []byte) string {
	var b strings.Builder
	for _, r := range string(body) {
		if r < utf8.RuneSelf {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	return b.String()
}

// decodeLatin1 converts each byte to a rune, which reverses escapeNonASCII. Kea does not escape the bytes in
// the names of members.
func decodeLatin1(text []byte) string {
	var b strings.Builder
	for _, c := range text {
		b.WriteRune(rune(c))
	}
	return b.String()
}

// getKeaConfig returns Kea's running configuration as arguments for config-set.
func (fx *fixture) getKeaConfig() jsonObject {
	fx.t.Helper()
	var c jsonObject
	if err := json.Unmarshal(fx.sendCommand("config-get", nil), &c); err != nil {
		fx.t.Fatal(err)
	}
	delete(c, "hash")
	return c
}

// updateKeaConfig changes Kea's running configuration with config-set. It omits the hosts of the top-level
// subnets, so Kea loses those hosts.
func (fx *fixture) updateKeaConfig(change func(dhcp4 jsonObject)) {
	fx.t.Helper()
	c := fx.getKeaConfig()
	dhcp4, _ := c["Dhcp4"].(jsonObject)
	for _, net := range jsonObjects(dhcp4["subnet4"]) {
		delete(net, "reservations")
	}
	change(dhcp4)
	fx.sendCommand("config-set", c)
}

// createLease adds a new one-hour lease to subnet 1, without a DHCP exchange.
func (fx *fixture) createLease(hw, ip string) {
	fx.t.Helper()
	fx.sendCommand("lease4-add", map[string]any{"ip-address": ip, "hw-address": hw, "subnet-id": 1, "valid-lft": 3600})
}

// backdateLease makes a lease with Kea's default lifetime due for renewal. In the first quarter of a lease, Kea
// answers from its lease cache: it neither stores the request nor sends it to its HA partner.
func (fx *fixture) backdateLease(hw, address string) {
	fx.t.Helper()
	const lifetime = 2 * time.Hour
	expires := time.Now().Add(lifetime / 2)
	fx.sendCommand("lease4-update", jsonObject{
		"ip-address": address,
		"hw-address": hw,
		"valid-lft":  int(lifetime.Seconds()),
		"expire":     expires.Unix(),
	})
}
