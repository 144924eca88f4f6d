// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

const goodAnswer = `[{"result": 0, "text": "3.0.3", "arguments": {"extended": "3.0.3 (tarball)"}}]`

// TestAnswers maps HTTP responses to errors. version-get and reservation-add represent all
// commands.
func TestAnswers(t *testing.T) {
	cases := map[string]struct {
		reason string
		status int
		body   string
		want   string
		text   string
	}{
		"Success":           {"An array with one answer.", 200, goodAnswer, "ok", ""},
		"BareObject":        {"A response object without an enclosing array is accepted.", 200, strings.Trim(goodAnswer, "[]"), "ok", ""},
		"Error":             {"Result 1 is a rejection.", 200, `[{"result": 1, "text": "no way"}]`, "rejected", "no way"},
		"Conflict":          {"Result 4 (conflict) is a rejection.", 200, `[{"result": 4, "text": "there already"}]`, "rejected", "there already"},
		"Fatal":             {"Result 5 (fatal error, since Kea 3.1.7) is a rejection.", 200, `[{"result": 5, "text": "dying"}]`, "rejected", "dying"},
		"Unsupported":       {"Result 2 means that the command is unsupported.", 200, `[{"result": 2, "text": "?"}]`, "unsupported", "does not support"},
		"Empty":             {"Result 3 means not found.", 200, `[{"result": 3, "text": "none"}]`, "not found", ""},
		"DatabaseLost":      {"A lost database connection is a rejection, not a missing object.", 200, `[{"result": 1, "text": "fatal database error or connectivity lost"}]`, "rejected", "connectivity"},
		"ControlAgent":      {"A Control Agent that cannot reach kea-dhcp4 is treated as unreachable.", 200, `[{"result": 1, "text": "unable to forward command to the dhcp4 service: No such file or directory. The server is likely to be offline"}]`, "unreachable", "Control Agent"},
		"RedirectNowhere":   {"A redirect without a Location header.", 302, "", "unreachable", "HTTP 302"},
		"Unauthorized":      {"Wrong credentials.", 401, `{"result": 401, "text": "Unauthorized"}`, "unauthorized", "check username and password"},
		"Forbidden":         {"HTTP 403 suggests using the control socket instead of the high-availability listener.", 403, `{"result": 403, "text": "Forbidden"}`, "unauthorized", "control socket"},
		"ForeignForbidden":  {"HTTP 403 from a web server is not attributed to Kea.", 403, "<html>", "unauthorized", "a proxy or web server in front of Kea forbids"},
		"BadRequest":        {"HTTP 400 from Kea is a rejection.", 400, `{"result": 400, "text": "Bad Request"}`, "rejected", "Bad Request"},
		"ForeignBadRequest": {"HTTP 400 from a web server that requires TLS suggests https.", 400, "Client sent an HTTP request to an HTTPS server.\n", "unreachable", "https://"},
		"Timeout":           {"HTTP 408 from Kea is treated as unreachable.", 408, `{"result": 408, "text": "Request Timeout"}`, "unreachable", "408"},
		"ServerError":       {"HTTP 500 is treated as unreachable.", 500, `{"result": 500}`, "unreachable", "500"},
		"Unavailable":       {"HTTP 503 is attributed to a proxy in front of Kea.", 503, "<html>", "unreachable", "the proxy in front of Kea got no response from Kea"},
		"NotFound":          {"Another server's 404 is not Kea's \"not found\".", 404, "not found", "unreachable", "404"},
		"NoJSON":            {"An HTML body is malformed.", 200, "<html>", "malformed", "not valid Kea JSON or is truncated"},
		"CutJSON":           {"A truncated body is malformed.", 200, goodAnswer[:20], "malformed", "not valid Kea JSON or is truncated"},
		"Nothing":           {"An empty body.", 200, "", "malformed", "not valid Kea JSON or is truncated"},
		"EmptyArray":        {"An empty array is malformed.", 200, "[]", "malformed", "not valid Kea JSON or is truncated"},
		"TwoAnswers":        {"Two responses to a command for one service are malformed.", 200, `[{"result": 0}, {"result": 0}]`, "malformed", ""},
		"NoResult":          {"A response without a result is malformed, not a success.", 200, `[{"text": "hello"}]`, "malformed", ""},
		"ResultIsText":      {"A result that is a string is malformed.", 200, `[{"result": "0"}]`, "malformed", ""},
		"TrailingData":      {"Data after the response is malformed.", 200, goodAnswer + "x", "malformed", ""},
		"Null":              {"A JSON null body is malformed.", 200, "null", "malformed", ""},
		"ArgumentsAreText":  {"Arguments that are a string are malformed.", 200, `[{"result": 0, "arguments": "text"}]`, "malformed", "unexpected format"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(tc.status)
				_, _ = io.WriteString(w, tc.body)
			}))
			t.Cleanup(srv.Close)
			c := newClient(t, kea.Config{URL: srv.URL, Username: "admin", Password: "s3cret"})
			_, err := c.Version(t.Context())
			wantClass(t, tc.reason, err, tc.want)
			if err != nil && (!strings.Contains(err.Error(), tc.text) || strings.Contains(err.Error(), "s3cret")) {
				t.Errorf("%s got the text %q, want %q in it and no secret", tc.reason, err, tc.text)
			}
		})
	}
}

// The remedy for a missing command depends on the server's version.
func TestLoadHook(t *testing.T) {
	for version, want := range map[string]string{
		"3.0.3": "load x.so in hooks-libraries of kea-dhcp4, or allow the account its commands",
		"":      "load x.so in hooks-libraries of kea-dhcp4, or allow the account its commands",
		"2.4.1": "this is Kea 2.4.1: upgrade to 3.0 or newer",
	} {
		if got := kea.DHCPv4.LoadHook("x.so", version); got != want {
			t.Errorf("LoadHook(x.so, %q): %q, want %q", version, got, want)
		}
	}
}

// A response without a list must not be treated as an empty list.
func TestMissingLists(t *testing.T) {
	for _, arguments := range []string{"{}", "null", `{"hosts": null, "leases": null, "subnets": null, "subnet4": null, "next": null}`, "[]", `{"subnet4": [{}]}`} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, `[{"result": 0, "arguments": `+arguments+`}]`)
		}))
		t.Cleanup(srv.Close)
		c := newClient(t, kea.Config{URL: srv.URL})
		for name, run := range readCalls(t.Context(), c) {
			wantClass(t, name+" with the arguments "+arguments, run(), "malformed")
		}
	}
}

// readCalls returns calls of the client's main read methods, by name.
func readCalls(ctx context.Context, c *kea.Client) map[string]func() error {
	ip := host(hw1, "10.123.0.51").IPAddress
	return map[string]func() error{
		"Subnets": func() error {
			_, err := c.Subnets(ctx)
			return err
		},
		"SubnetConfig": func() error {
			_, err := c.SubnetConfig(ctx, subnetA)
			return err
		},
		"Reservation": func() error {
			_, err := c.Reservation(ctx, kea.TargetMemory, subnetA, hw1)
			return err
		},
		"ReservationsByAddress": func() error {
			_, err := c.ReservationsByAddress(ctx, kea.TargetMemory, subnetA, ip)
			return err
		},
		"ReservationsByID": func() error {
			_, err := c.ReservationsByID(ctx, hw1)
			return err
		},
		"ReservationPages": func() error { return firstError(c.ReservationPages(ctx, 1)) },
		"Configuration": func() error {
			_, err := c.Configuration(ctx)
			return err
		},
		"Probe": func() error {
			_, err := c.Probe(ctx)
			return err
		},
		"LeasesByHWAddress": func() error {
			_, err := c.LeasesOf(ctx, hw1)
			return err
		},
		"LeasePages": func() error { return firstError(c.LeasePages(ctx, 1)) },
	}
}

func TestAnswerTooLarge(t *testing.T) {
	const limit = 256 << 10
	blanks := strings.Repeat(" ", limit-len(goodAnswer))
	_, err := newClient(t, answering(goodAnswer+blanks)).Version(t.Context())
	wantClass(t, "an answer of just the size", err, "ok")
	_, err = newClient(t, answering(goodAnswer+blanks+" ")).Version(t.Context())
	wantClass(t, "one byte more", err, "limit")
}

func TestAnswerCutOff(t *testing.T) {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "1000")
		_, _ = io.WriteString(w, goodAnswer)
		_ = http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	}))
	t.Cleanup(srv.Close)
	_, err := newClient(t, kea.Config{URL: srv.URL}).Version(t.Context())
	wantClass(t, "a connection that breaks within the answer", err, "malformed")
}

func TestRedirectIsNotFollowed(t *testing.T) {
	var followed atomic.Bool
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { followed.Store(true) }))
	t.Cleanup(other.Close)
	srv := httptest.NewServer(http.RedirectHandler(other.URL, http.StatusTemporaryRedirect))
	t.Cleanup(srv.Close)
	_, err := newClient(t, kea.Config{URL: srv.URL}).Version(t.Context())
	wantClass(t, "a redirect", err, "unreachable")
	if followed.Load() {
		t.Error("the redirect was followed")
	}
}

func TestRedirectTarget(t *testing.T) {
	for location, want := range map[string]string{
		"https://kea.invalid:8443/": "https://kea.invalid:8443/",
		"/kea/":                     "SERVER/kea/",
		"https://admin:s3cret@sso.invalid/login?token=s3cret#s3cret": "https://sso.invalid/login",
		"https://sso.invalid/login;jsessionid=s3cret":                "https://sso.invalid/login…",
		"https://sso.invalid/flow/0123456789abcdef01s3cret/start":    "https://sso.invalid/flow/…",
	} {
		srv := httptest.NewServer(http.RedirectHandler(location, http.StatusFound))
		t.Cleanup(srv.Close)
		_, err := newClient(t, kea.Config{URL: srv.URL}).Version(t.Context())
		wantClass(t, location, err, "unreachable")
		want = "redirects to " + strings.Replace(want, "SERVER", srv.URL, 1) + " (HTTP 302)"
		if got := fmt.Sprint(err, errors.Unwrap(err)); !strings.Contains(got, want) || strings.Contains(got, "s3cret") {
			t.Errorf("got %q, want %q and no secret", got, want)
		}
	}
}

// TestWrongService checks the answers to a command for a daemon that the URL does not serve. The
// first text is the answer of kea-ctrl-agent 3.0.3, and the others follow the source of Kea 3.2.
func TestWrongService(t *testing.T) {
	for text, want := range map[string]string{
		"forwarding socket is not configured for the server type dhcp6": "cannot reach Kea: the Control Agent has no socket for kea-dhcp6: add dhcp6 to",
		"unsupported service 'dhcp6', expected 'dhcp4'":                 "the server is kea-dhcp4: set the URL to kea-dhcp6's control socket",
		"unsupported service 'dhcp6', expected 'd2'":                    "Kea refused version-get: unsupported service",
	} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprintf(w, `[{"result": 1, "text": %q}]`, text)
		}))
		t.Cleanup(srv.Close)
		_, err := newClient(t, kea.Config{URL: srv.URL, Family: kea.DHCPv6}).Version(t.Context())
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestTimeouts(t *testing.T) {
	k := keatest.New(t, keatest.Options{})
	k.Fail(keatest.Fault{Kind: keatest.Hang})
	cfg := k.ClientConfig()
	cfg.Timeout = time.Millisecond
	short, err := kea.NewClient(cfg)
	if err != nil {
		t.Fatal(err)
	}
	_, err = short.Version(t.Context())
	wantClass(t, "our own limit", err, "unreachable")
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%v is not a context.DeadlineExceeded", err)
	}

	c := newClient(t, k.ClientConfig())
	ctx, cancel := context.WithDeadline(t.Context(), time.Now())
	defer cancel()
	_, err = c.Version(ctx)
	wantClass(t, "the caller's deadline", err, "unreachable")
	ctx, cancel = context.WithCancel(t.Context())
	cancel()
	_, err = c.Version(ctx)
	if !errors.Is(err, context.Canceled) || class(err) != "other" {
		t.Errorf("the caller's cancellation: got %v, want a context.Canceled and no fault of the server", err)
	}
}

func TestConnectionRefused(t *testing.T) {
	wantReason(t, "no listener", kea.Config{
		URL:    fmt.Sprintf("http://127.0.0.1:%d", freePort(t)),
		Advice: "ask for help",
	}, "connection refused", "; ask for help")
}

// refusingTransport refuses every connection.
type refusingTransport struct{}

func (refusingTransport) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, syscall.ECONNREFUSED
}

// htmlTransport responds like a web server that is not Kea.
type htmlTransport struct{}

func (htmlTransport) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader("<html>"))}, nil
}

func TestPorts(t *testing.T) {
	const rest = ": add the port of Kea's control socket, such as :8000"
	wantReason(t, "no port", kea.Config{URL: "http://kea.example", Transport: refusingTransport{}}, "connection refused", "which means 80"+rest)
	wantReason(t, "no port, with TLS", kea.Config{
		URL:       "https://kea.example",
		Transport: refusingTransport{},
	}, "connection refused", "which means 443"+rest)
	_, err := newClient(t, kea.Config{URL: "http://kea.example", Transport: htmlTransport{}}).Version(t.Context())
	if err == nil || !strings.Contains(err.Error(), "which means 80"+rest) {
		t.Errorf("no port, and a web server on the default port: %v", err)
	}
	wantReason(t, "a digit too many", kea.Config{URL: "http://127.0.0.1:80000"}, "the port in its URL is too high")
}

func TestKeepAlive(t *testing.T) {
	var connections atomic.Int32
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, goodAnswer) }))
	srv.Config.ConnState = func(_ net.Conn, s http.ConnState) {
		if s == http.StateNew {
			connections.Add(1)
		}
	}
	srv.Start()
	t.Cleanup(srv.Close)
	c := newClient(t, kea.Config{URL: srv.URL})
	for range 5 {
		kea.LeaveIdleConnection(t, c)
		before := connections.Load()
		if _, err := c.Version(t.Context()); err != nil {
			t.Fatal(err)
		}
		if connections.Load() != before {
			t.Error("a command opened a new connection instead of using the idle connection")
		}
	}
}

// staleServer answers all requests, except the first request after expireConnection.
type staleServer struct {
	expired  atomic.Bool
	mu       sync.Mutex // guards requests
	requests []string
}

// expireConnection forgets the earlier requests, and closes the connection of the next request, as Kea does
// when an idle timeout coincides with a command.
func (s *staleServer) expireConnection() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests = nil
	s.expired.Store(true)
}

func (s *staleServer) serve(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go s.connection(conn)
		}
	}()
	return "http://" + l.Addr().String()
}

func (s *staleServer) connection(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	r := bufio.NewReader(conn)
	for {
		req, err := http.ReadRequest(r)
		if err != nil {
			return
		}
		body, err := io.ReadAll(req.Body)
		if err != nil {
			return
		}
		s.mu.Lock()
		s.requests = append(s.requests, string(body))
		s.mu.Unlock()
		if s.expired.Swap(false) {
			return
		}
		resp := &http.Response{
			StatusCode:    http.StatusOK,
			ProtoMajor:    1,
			ProtoMinor:    1,
			ContentLength: int64(len(goodAnswer)),
			Body:          io.NopCloser(strings.NewReader(goodAnswer)),
		}
		if resp.Write(conn) != nil {
			return
		}
	}
}

func TestStaleConnection(t *testing.T) {
	cases := map[string]struct {
		reason string
		run    func(*kea.Client) error
		want   string
		sent   int
	}{
		"Read": {"A read is repeated once, on a new connection.", func(c *kea.Client) error {
			_, err := c.Version(t.Context())
			return err
		}, "ok", 2},
		"Write": {"A write is never repeated: it may have worked.", func(c *kea.Client) error {
			return c.AddReservation(t.Context(), kea.TargetMemory, host(hw1, ""))
		}, "unreachable", 1},
		"Delete": {"A delete is not repeated, because the second attempt would return not found.", func(c *kea.Client) error {
			return c.DeleteReservation(t.Context(), kea.TargetMemory, subnetA, hw1)
		}, "unreachable", 1},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := &staleServer{}
			c := newClient(t, kea.Config{URL: s.serve(t)})
			kea.LeaveIdleConnection(t, c)
			s.expireConnection()
			wantClass(t, tc.reason, tc.run(c), tc.want)
			s.mu.Lock()
			defer s.mu.Unlock()
			if len(s.requests) != tc.sent {
				t.Errorf("%s got %d requests, want %d: %q", tc.reason, len(s.requests), tc.sent, s.requests)
			}
		})
	}
}
