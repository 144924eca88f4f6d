// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file contains the proxies that tests put between the provider and Kea.

// A commandFilter is an HTTP proxy in front of Kea, like the proxies that sites use for read-only accounts.
// It answers refused commands with status 403, and records all commands.
type commandFilter struct {
	refuses func(command string) bool

	mu       sync.Mutex
	commands []string // in order of arrival; a refused command ends with "!"
}

// changesKea reports whether a command may change Kea's data or state.
func changesKea(command string) bool {
	reads := []string{"list-commands", "build-report", "leases-reclaim-status"}
	for _, suffix := range []string{"-get", "-get-page", "-get-all", "-list", "-get-by-hw-address", "-get-by-address", "-get-by-id", "-hash-get"} {
		if strings.HasSuffix(command, suffix) {
			return false
		}
	}
	return !slices.Contains(reads, command)
}

// startProxy returns a change of a provider configuration that starts the proxy and routes the first server
// through it.
func (f *commandFilter) startProxy(t *testing.T) func(*v1alpha1.ClusterProviderConfig) {
	t.Helper()
	return func(c *v1alpha1.ClusterProviderConfig) {
		kea := c.Spec.Servers[0].URL
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { f.serveCommand(w, r, kea) }))
		t.Cleanup(server.Close)
		c.Spec.Servers[0].URL = server.URL
	}
}

func (f *commandFilter) serveCommand(w http.ResponseWriter, r *http.Request, kea string) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	var c struct {
		Command string `json:"command"`
	}
	_ = json.Unmarshal(body, &c) // An invalid body counts as an empty command.
	refused := f.refuses(c.Command)
	f.recordCommand(c.Command, refused)
	w.Header().Set("Content-Type", "application/json")
	if refused {
		w.WriteHeader(http.StatusForbidden)
		_, _ = io.WriteString(w, `{ "result": 403, "text": "Forbidden" }`)
		return
	}
	req, err := http.NewRequestWithContext(r.Context(), http.MethodPost, kea, strings.NewReader(string(body)))
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer func() { _ = resp.Body.Close() }()
	w.WriteHeader(resp.StatusCode)
	_, _ = io.Copy(w, resp.Body)
}

func (f *commandFilter) recordCommand(command string, refused bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if refused {
		command += "!"
	}
	f.commands = append(f.commands, command)
}

// getRefusedCommands returns the number of refused commands and their distinct names.
func (f *commandFilter) getRefusedCommands() (n int, names []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, c := range f.commands {
		if name, ok := strings.CutSuffix(c, "!"); ok {
			n++
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return n, names
}

// An interceptor is a proxy in front of Kea that lets a test act just before a command.
type interceptor struct {
	*httptest.Server

	mu    sync.Mutex // guards hooks
	hooks map[string]func() (forward bool)
}

func newInterceptor(t testing.TB, k *testenv.Kea) *interceptor {
	i := &interceptor{hooks: map[string]func() bool{}}
	i.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // Kea refuses an incomplete command.
		if hook := i.takeHook(body); hook != nil && !hook() {
			panic(http.ErrAbortHandler)
		}
		forward, _ := http.NewRequestWithContext(r.Context(), http.MethodPost, k.URL, bytes.NewReader(body)) // The URL is valid.
		forward.Header.Set("Content-Type", "application/json")
		resp, err := http.DefaultClient.Do(forward)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		defer func() { _ = resp.Body.Close() }()
		w.WriteHeader(resp.StatusCode)
		_, _ = io.Copy(w, resp.Body)
	}))
	t.Cleanup(i.Close)
	return i
}

// runBefore runs a hook once, before the next matching command for a device. If the hook returns false, the
// connection breaks and Kea does not receive the command.
func (i *interceptor) runBefore(command, hw string, hook func() (forward bool)) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.hooks[command+" "+hw] = hook
}

// holdCommand calls cause, and waits for the next command that contains a text. Kea receives that command only after
// the call of release.
func (i *interceptor) holdCommand(t *testing.T, command, text string, cause func()) (release func()) {
	t.Helper()
	var arrived atomic.Bool
	held, release := context.WithCancel(t.Context())
	i.runBefore(command, text, func() (forward bool) {
		arrived.Store(true)
		<-held.Done()
		return true
	})
	cause()
	testenv.Eventually(t, command+" with "+text, func(context.Context) error { return errorIf(!arrived.Load(), "it has not been sent") })
	return release
}

func (i *interceptor) takeHook(body []byte) func() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	for key, hook := range i.hooks {
		command, hw, _ := bytes.Cut([]byte(key), []byte(" "))
		if bytes.Contains(body, command) && bytes.Contains(body, hw) {
			delete(i.hooks, key)
			return hook
		}
	}
	return nil
}

// A cuttableProxy makes a running Kea unreachable for the provider while cut is true.
type cuttableProxy struct {
	*httptest.Server

	cut atomic.Bool
}

func newCuttableProxy(t *testing.T, k *testenv.Kea) *cuttableProxy {
	t.Helper()
	target, err := url.Parse(k.URL)
	if err != nil {
		t.Fatal(err)
	}
	forwarder := httputil.NewSingleHostReverseProxy(target)
	forwarder.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }
	p := &cuttableProxy{}
	p.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p.cut.Load() {
			panic(http.ErrAbortHandler) // This closes the connection.
		}
		forwarder.ServeHTTP(w, r)
	}))
	t.Cleanup(p.Close)
	return p
}
