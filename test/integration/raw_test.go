// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"testing"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The tests of this file's helpers look at Kea through its own JSON, so that what a client of ours
// leaves out or rewrites shows.

// jsonObject is a JSON object.
type jsonObject = map[string]any

// The values of Kea's operation-target.
const (
	inMemory   = "memory"
	inDatabase = "database"
)

// errNoHost says that Kea has no such host reservation.
var errNoHost = errors.New("Kea has no reservation of it")

// keaResponse is what Kea answers to a command.
type keaResponse struct {
	Result    int             `json:"result"`
	Text      string          `json:"text"`
	Arguments json.RawMessage `json:"arguments"`
}

// trySendCommand sends Kea a command and returns its answer, whatever the result.
func (fx *fixture) trySendCommand(ctx context.Context, name string, arguments any) (keaResponse, error) {
	body, err := json.Marshal(jsonObject{"command": name, "service": []string{"dhcp4"}, "arguments": arguments})
	if err != nil {
		return keaResponse{}, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, fx.kea.URL, strings.NewReader(escapeNonASCII(body)))
	if err != nil {
		return keaResponse{}, err
	}
	req.Header.Set("Content-Type", "application/json")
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

// escapeNonASCII writes each rune that is not ASCII as \uXXXX: Kea takes \u00e9 for the byte E9, and é for
// the two bytes of UTF-8.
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

// decodeLatin1 is the counterpart of escaped. In the names of members Kea writes bytes as they are.
func decodeLatin1(text []byte) string {
	var b strings.Builder
	for _, c := range text {
		b.WriteRune(rune(c))
	}
	return b.String()
}

// sendCommand sends Kea a command that succeeds, and returns the arguments of the answer.
func (fx *fixture) sendCommand(name string, arguments any) json.RawMessage {
	fx.t.Helper()
	a, err := fx.trySendCommand(fx.t.Context(), name, arguments)
	if err != nil || a.Result != 0 {
		fx.t.Fatalf("%s %v: %v, result %d: %s", name, arguments, err, a.Result, a.Text)
	}
	return a.Arguments
}

// createHostFromJSON adds a host reservation outside the provider, as the JSON object that Kea gets.
func (fx *fixture) createHostFromJSON(target, hw, ip string, more jsonObject) {
	fx.t.Helper()
	h := jsonObject{"subnet-id": 1, "hw-address": hw, "ip-address": ip}
	maps.Copy(h, more)
	fx.sendCommand("reservation-add", jsonObject{"reservation": h, "operation-target": target})
}

// getHostJSON returns a host reservation of subnet 1 as Kea writes it, or errNoHost.
func (fx *fixture) getHostJSON(ctx context.Context, target, hw string) (string, error) {
	a, err := fx.trySendCommand(ctx, "reservation-get", jsonObject{
		"subnet-id":        1,
		"identifier-type":  "hw-address",
		"identifier":       hw,
		"operation-target": target,
	})
	switch {
	case err != nil:
		return "", err
	case a.Result == 3:
		return "", errNoHost
	case a.Result != 0:
		return "", errors.New(a.Text)
	}
	return string(a.Arguments), nil
}

// awaitHostJSON waits until a check of Kea's host reservation passes. A host that is not there is nil.
func (fx *fixture) awaitHostJSON(target, hw, what string, check func(jsonObject) error) {
	fx.t.Helper()
	var last error // of the check; the one that time ends in says nothing
	testenv.Eventually(fx.t, what, func(ctx context.Context) error {
		text, err := fx.getHostJSON(ctx, target, hw)
		var h jsonObject
		if err == nil {
			err = json.Unmarshal([]byte(text), &h)
		}
		if err != nil && !errors.Is(err, errNoHost) {
			return errors.Join(last, err)
		}
		last = check(h)
		return last
	})
}

// getFieldJSON returns a field of a KeaReservation or ClusterProviderConfig as JSON, "" if it is not set.
func (fx *fixture) getFieldJSON(kind, name string, path ...string) string {
	fx.t.Helper()
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind(kind))
	k := client.ObjectKey{Name: name}
	if kind == v1alpha1.KeaReservationKind {
		k.Namespace = fx.namespace
	}
	if err := fx.client.Get(fx.t.Context(), k, u); err != nil {
		fx.t.Fatal(err)
	}
	v, ok, err := unstructured.NestedFieldNoCopy(u.Object, path...)
	if err != nil || !ok {
		return ""
	}
	b, err := json.Marshal(v)
	if err != nil {
		fx.t.Fatal(err)
	}
	return string(b)
}

// getServerWarnings returns the warnings that the fixture's provider configuration reports about its
// server.
func (fx *fixture) getServerWarnings() string {
	fx.t.Helper()
	var servers []struct {
		Warnings []string `json:"warnings"`
	}
	text := fx.getFieldJSON(v1alpha1.ClusterProviderConfigKind, fx.namespace, "status", "servers")
	if text == "" {
		return ""
	}
	if err := json.Unmarshal([]byte(text), &servers); err != nil {
		fx.t.Fatal(err)
	}
	var all []string
	for _, server := range servers {
		all = append(all, server.Warnings...)
	}
	return strings.Join(all, "\n")
}

// awaitServerWarning waits until the fixture's provider configuration reports a warning that contains
// these parts.
func (fx *fixture) awaitServerWarning(parts ...string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("a warning with %q", parts), func(context.Context) error {
		got := fx.getServerWarnings()
		for _, p := range parts {
			if !strings.Contains(got, p) {
				return fmt.Errorf("the warnings are %q", got)
			}
		}
		return nil
	})
}

// expectContains fails the test where a text lacks a part.
func expectContains(t *testing.T, what, text string, parts ...string) {
	t.Helper()
	for _, p := range parts {
		if !strings.Contains(text, p) {
			t.Errorf("%s lacks %q: %s", what, p, text)
		}
	}
}
