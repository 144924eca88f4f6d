// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

func TestNewClient(t *testing.T) {
	cases := map[string]struct {
		reason, url string
		ok          bool
	}{
		"HTTP":        {"A control socket without TLS.", "http://127.0.0.1:8000", true},
		"HTTPS":       {"A control socket with TLS.", "https://kea.example:8000/", true},
		"IPv6":        {"A URL with a bracketed IPv6 address is accepted.", "http://[::1]:8000", true},
		"NoScheme":    {"A URL without a scheme is rejected.", "kea.example:8000", false},
		"Unix":        {"A unix:// URL is rejected.", "unix:///run/kea.sock", false},
		"NoHost":      {"A URL without a host is rejected.", "http://:8000", false},
		"Empty":       {"An empty URL is rejected.", "", false},
		"BadPort":     {"A URL with a non-numeric port is rejected without revealing the password.", "http://user:s3cret@kea:port", false},
		"Credentials": {"A URL with credentials is rejected, because they would appear in errors.", "http://user:s3cret@kea.example", false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			_, err := kea.NewClient(kea.Config{URL: tc.url})
			if (err == nil) != tc.ok {
				t.Errorf("%s got %v", tc.reason, err)
			}
			if err != nil && strings.Contains(err.Error(), "s3cret") {
				t.Errorf("the password is in the error: %v", err)
			}
		})
	}
}

// The exact request format. Kea responds to anything else with HTTP 400.
func TestRequest(t *testing.T) {
	var got *http.Request
	var body string
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		raw, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		got = r
		body = string(raw)
		if strings.Contains(body, "config-write") {
			_, _ = io.WriteString(w, `[{"result": 0, "arguments": {"size": 4350}}]`)
			return
		}
		_, _ = io.WriteString(w, `[{"result": 0}]`)
	}))
	t.Cleanup(srv.Close)
	// The URL of a proxy in front of Kea may contain a path.
	c := newClient(t, kea.Config{URL: srv.URL + "/kea/dhcp4", Username: "admin", Password: "s3cret"})
	r := host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.51")
	r.Hostname = "a<b>&\u2028"
	if err := c.AddReservation(t.Context(), kea.TargetMemory, r); err != nil {
		t.Fatal(err)
	}
	want := `{"arguments":{"operation-target":"memory","reservation":` +
		`{"hostname":"a<b>&` + "\u2028" + `","hw-address":"00:00:00:00:0a:01","ip-address":"10.123.0.51","subnet-id":1}},` +
		`"command":"reservation-add","service":["dhcp4"]}`
	if diff := cmp.Diff(want, body); diff != "" {
		t.Errorf("body: -want +got:\n%s", diff)
	}
	if got.Method != http.MethodPost ||
		got.URL.Path != "/kea/dhcp4" ||
		got.Header.Get("Content-Type") != "application/json" ||
		got.ContentLength != int64(len(body)) ||
		got.TransferEncoding != nil {
		t.Errorf("got %s %s, %v, length %d, encoding %v", got.Method, got.URL.Path, got.Header, got.ContentLength, got.TransferEncoding)
	}
	if user, password, _ := got.BasicAuth(); user != "admin" || password != "s3cret" {
		t.Errorf("basic auth: got %q %q", user, password)
	}
	if err := c.WriteConfig(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Subnets(t.Context()); class(err) != "malformed" {
		t.Errorf("an answer without arguments: got %v", err)
	}
	for name := range got.Header {
		if strings.Contains(name, "Idempotency") {
			t.Errorf("the idempotency header was sent to the server: %v", got.Header)
		}
	}
}

func TestBasicAuthentication(t *testing.T) {
	for name, tc := range map[string]struct {
		reason, username, password, want string
	}{
		"Both":          {"The username and the password are sent as configured.", "admin", "s3cret", "Basic YWRtaW46czNjcmV0"},
		"EmptyPassword": {"Kea has users without a password.", "admin", "", "Basic YWRtaW46"},
		"EmptyUsername": {"A password without a username is still sent.", "", "s3cret", "Basic OnMzY3JldA=="},
		"Neither":       {"No Authorization header is sent without credentials.", "", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			var got string
			c := newClient(t, kea.Config{
				URL:      "http://kea.test",
				Username: tc.username,
				Password: tc.password,
				Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
					got = r.Header.Get("Authorization")
					return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(goodAnswer)), Request: r}, nil
				}),
			})
			if _, err := c.Version(t.Context()); err != nil || got != tc.want {
				t.Errorf("%s got %q, %v, want %q", tc.reason, got, err, tc.want)
			}
		})
	}
}

// answering returns the client configuration for a fake server that answers every command with body.
func answering(body string) kea.Config {
	return kea.Config{
		URL: "http://kea.test",
		Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body)), Request: r}, nil
		}),
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestObserve(t *testing.T) {
	k := keatest.New(t, keatest.Options{})
	cfg := k.ClientConfig()
	type observed struct{ Command, Class string }
	var got []observed
	cfg.Observe = func(command string, took time.Duration, err error) {
		if took <= 0 {
			t.Errorf("%s took %s", command, took)
		}
		got = append(got, observed{command, class(err)})
	}
	c := newClient(t, cfg)
	k.Fail(keatest.Fault{Command: "status-get", Kind: keatest.CutJSON, Times: 1})
	_, _ = c.Status(t.Context())
	_, _ = c.Subnets(t.Context())
	_, err := c.Reservation(t.Context(), kea.TargetMemory, subnetA, hw1)
	if !errors.Is(err, kea.ErrNotFound) {
		t.Errorf("got %v", err)
	}
	want := []observed{{"status-get", "malformed"}, {"subnet4-list", "ok"}, {"reservation-get", "not found"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// TestMayWrite checks that a client that may not write still sends read commands.
func TestMayWrite(t *testing.T) {
	t.Parallel()
	k := keatest.New(t, keatest.Options{})
	cfg := k.ClientConfig()
	errNo := errors.New("not now")
	cfg.MayWrite = func() error { return errNo }
	c := newClient(t, cfg)
	writes := map[string]func() error{
		"reservation-add": func() error {
			return c.AddReservation(t.Context(), kea.TargetMemory, host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.51"))
		},
		"reservation-update": func() error {
			return c.UpdateReservation(t.Context(), kea.TargetMemory, host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.51"))
		},
		"reservation-del": func() error {
			return c.DeleteReservation(t.Context(), kea.TargetMemory, 1, kea.HWAddress("00:00:00:00:0a:01"))
		},
		"config-write":        func() error { return c.WriteConfig(t.Context()) },
		"subnet4-add":         func() error { return c.AddSubnet(t.Context(), subnetConfig(20, "10.20.0.0/24")) },
		"subnet4-update":      func() error { return c.UpdateSubnet(t.Context(), subnetConfig(1, "10.123.0.0/24")) },
		"subnet4-del":         func() error { return c.DeleteSubnet(t.Context(), 1) },
		"network4-subnet-add": func() error { return c.AddToSharedNetwork(t.Context(), "shared", 1) },
		"network4-subnet-del": func() error { return c.RemoveFromSharedNetwork(t.Context(), "shared", 1) },
		"network4-del":        func() error { return c.DissolveTemporaryNetwork(t.Context()) },
		"dhcp-disable":        func() error { return c.AddSubnets(t.Context(), nil) },
	}
	for command, write := range writes {
		err := write()
		if class(err) == "unreachable" {
			t.Errorf("%s: %v wrongly reports that the server is unreachable", command, err)
		}
		if !errors.Is(err, errNo) || k.Commands()[command] != 0 {
			t.Errorf("%s: %v, sent %d times, want %v and none", command, err, k.Commands()[command], errNo)
		}
	}
	if n := len(k.Log()); n > 0 {
		t.Errorf("%d commands were sent", n)
	}
	if _, err := c.Status(t.Context()); err != nil {
		t.Errorf("status-get: %v", err)
	}
}

// TestCheckAddress checks that the address is checked when connecting, regardless of earlier DNS
// results.
func TestCheckAddress(t *testing.T) {
	var requests atomic.Int64
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Connection", "close") // The next command connects again.
		_, _ = w.Write([]byte(`[{"result": 0, "arguments": []}]`))
	}))
	defer srv.Close()
	u, _ := url.Parse(srv.URL)
	allowed := true
	c, err := kea.NewClient(kea.Config{
		URL: "http://localhost:" + u.Port(),
		CheckAddress: func(a netip.Addr) error {
			if allowed || !a.IsLoopback() {
				return nil
			}
			return &kea.ForbiddenError{Reason: "not there"}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.ListCommands(t.Context()); err != nil {
		t.Fatal(err)
	}
	allowed = false
	_, err = c.ListCommands(t.Context())
	if forbidden, ok := errors.AsType[*kea.ForbiddenError](err); !ok || forbidden.Error() != "not there" {
		t.Errorf("the error is %v", err)
	}
	if n := requests.Load(); n != 1 {
		t.Errorf("the server got %d requests, want only the first request", n)
	}
}

// TestProxy checks that the environment's proxy is used only if Config.Proxy is set, and that an error
// names the proxy if the proxy refuses a server.
func TestProxy(t *testing.T) {
	var requests atomic.Int64
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Host == "kea.example:8000" {
			http.Error(w, "Access Denied", http.StatusForbidden)
			return
		}
		requests.Add(1)
		_, _ = w.Write([]byte(`[{"result": 0, "arguments": []}]`))
	}))
	defer proxy.Close()
	// net/http reads the variables only once per process.
	t.Setenv("HTTP_PROXY", proxy.URL)
	t.Setenv("HTTPS_PROXY", strings.Replace(proxy.URL, "//", "//user:hunter2@", 1))
	t.Setenv("NO_PROXY", "")
	for _, use := range []bool{false, true} {
		c, err := kea.NewClient(kea.Config{
			URL:          "http://192.0.2.1:8000",
			Proxy:        use,
			Timeout:      5 * time.Second,
			CheckAddress: func(netip.Addr) error { return &kea.ForbiddenError{Reason: "asked"} },
		})
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.ListCommands(t.Context())
		if _, asked := errors.AsType[*kea.ForbiddenError](err); asked == use {
			t.Errorf("with a proxy %t: %v", use, err)
		}
	}
	if n := requests.Load(); n != 1 {
		t.Errorf("the proxy got %d requests, want 1", n)
	}
	want := fmt.Sprintf("cannot reach Kea: the proxy %s answers with HTTP 403: allow the server's host and port in the proxy, or add the server to NO_PROXY",
		proxy.Listener.Addr())
	for _, scheme := range []string{"http", "https"} {
		_, err := newClient(t, kea.Config{URL: scheme + "://kea.example:8000", Proxy: true}).Status(t.Context())
		if fmt.Sprint(err) != want {
			t.Errorf("with %s: got %v, want %s", scheme, err, want)
		}
	}
}
