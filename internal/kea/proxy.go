// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
)

// proxyHost returns the host and the port of the proxy for a URL, or "". The proxy's full URL may
// contain a password.
func proxyHost(proxy func(*http.Request) (*url.URL, error), u *url.URL) string {
	if proxy == nil {
		return ""
	}
	p, err := proxy(&http.Request{URL: u})
	if p == nil || err != nil {
		return ""
	}
	return p.Host
}

// A proxyError is the response of the environment's proxy to a request that it did not forward.
type proxyError struct {
	proxy  string
	status int
}

// Error names the proxy and the remedies.
func (e *proxyError) Error() string {
	remedy := "check that Kea is running and that the proxy can connect to it"
	switch e.status {
	case http.StatusForbidden:
		remedy = "allow the server's host and port in the proxy"
	case http.StatusProxyAuthRequired:
		remedy = "correct the credentials in HTTPS_PROXY or HTTP_PROXY"
	}
	return fmt.Sprintf("the proxy %s answers with HTTP %d: %s, or add the server to NO_PROXY", e.proxy, e.status, remedy)
}

// IsProxyRefusal reports whether the environment's proxy did not forward a command.
func IsProxyRefusal(err error) bool {
	_, refused := errors.AsType[*proxyError](err)
	return refused
}

// checkTunnel is an http.Transport.OnProxyConnectResponse. net/http would return only the status text.
func checkTunnel(_ context.Context, proxy *url.URL, _ *http.Request, response *http.Response) error {
	if response.StatusCode == http.StatusOK {
		return nil
	}
	return &proxyError{proxy: proxy.Host, status: response.StatusCode}
}

func proxyReason(err error) string {
	if refusal, ok := errors.AsType[*proxyError](err); ok {
		return refusal.Error()
	}
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "proxyconnect" {
		return "cannot connect to the proxy: correct HTTPS_PROXY or HTTP_PROXY, or add the server to NO_PROXY"
	}
	return ""
}
