// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

// The messages for failures that are hard to provoke. None may contain values that change between
// attempts.
func TestReason(t *testing.T) {
	address := &net.TCPAddr{IP: net.IPv4(10, 1, 2, 3), Port: 54321}
	op := func(what string, err error) error {
		return &net.OpError{Op: what, Net: "tcp", Source: address, Addr: address, Err: err}
	}
	named := &x509.Certificate{Raw: []byte("its own"), DNSNames: []string{"kea"}}
	authority := &x509.Certificate{Raw: []byte("its CA's")}
	certificate := func(err error) error {
		return &tls.CertificateVerificationError{Err: err, UnverifiedCertificates: []*x509.Certificate{named, authority}}
	}
	cases := map[string]struct {
		https bool
		err   error
		want  string
	}{
		"Proxy": {false, op("proxyconnect", op("dial", syscall.ECONNREFUSED)), "proxy"},
		"NoSuchHost": {false, op("dial", &net.DNSError{
			Err:        "no such host",
			Name:       "x",
			Server:     "10.0.0.53:53",
			IsNotFound: true,
		}), "not known to DNS"},
		"DNSDown": {false, op("dial", &net.DNSError{
			Err:       "timeout",
			Name:      "x",
			Server:    "10.0.0.53:53",
			IsTimeout: true,
		}), "check the cluster's DNS"},
		"UnknownCA": {true, certificate(x509.UnknownAuthorityError{}), "unknown CA"},
		"Expired":   {true, certificate(x509.CertificateInvalidError{Cert: named, Reason: x509.Expired}), "its certificate has expired"},
		"ExpiredCA": {true, certificate(x509.CertificateInvalidError{
			Cert:   authority,
			Reason: x509.Expired,
		}), "the CA certificate that signed its certificate has expired"},
		"OtherName":   {true, certificate(x509.HostnameError{Certificate: named, Host: "x"}), "does not match the URL"},
		"NoName":      {true, certificate(x509.HostnameError{Certificate: authority, Host: "x"}), "issue a certificate that lists the URL's host"},
		"NoServer":    {true, certificate(x509.CertificateInvalidError{Reason: x509.IncompatibleUsage}), "does not verify"},
		"NoTLS":       {true, tls.RecordHeaderError{Msg: "first record does not look like a TLS handshake"}, "does not speak TLS"},
		"PlainHTTP":   {true, errors.New("http: server gave HTTP response to HTTPS client"), "answers plain HTTP"},
		"Wanted":      {true, op("remote error", errors.New("tls: certificate required")), "requires a client certificate"},
		"ExpiredOwn":  {true, op("remote error", errors.New("tls: expired certificate")), "renew the expired certificate"},
		"Alert":       {true, errors.New("remote error: tls: handshake failure"), "rejected the TLS handshake"},
		"DialTimeout": {false, op("dial", os.ErrDeadlineExceeded), "firewall"},
		"Timeout":     {false, context.DeadlineExceeded, "request timed out"},
		"Refused":     {false, op("dial", syscall.ECONNREFUSED), "connection refused"},
		"NoRoute":     {false, op("dial", syscall.EHOSTUNREACH), "no route"},
		"NoHTTP":      {false, errors.New(`net/http: HTTP/1.x transport connection broken: malformed HTTP response "SSH-2.0"`), "does not speak HTTP"},
		"Closed":      {false, io.EOF, "requires https"},
		"ClosedTLS":   {true, op("read", syscall.ECONNRESET), "client certificate"},
		"Idle":        {false, errors.New("http: server closed idle connection"), "closed without a response"},
		"Other":       {false, errors.New("read 10.1.2.3:54321: something else"), "failed"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := kea.Reason(tc.https, fmt.Errorf("Post %q: %w", "http://10.1.2.3:8000", tc.err))
			if !strings.Contains(got, tc.want) {
				t.Errorf("got %q, want %q in it", got, tc.want)
			}
			for _, port := range []string{"54321", ":53", "8000"} {
				if strings.Contains(got, port) {
					t.Errorf("got %q, want no address in it", got)
				}
			}
		})
	}
}
