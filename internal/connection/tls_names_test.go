// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// failingTransport fails every request without opening a connection.
type failingTransport struct{ err error }

// RoundTrip implements http.RoundTripper.
func (f failingTransport) RoundTrip(*http.Request) (*http.Response, error) { return nil, f.err }

// TestTLSErrorsNameSettings checks that a TLS error names the field to change, and also the
// environment variables if the server comes from the environment.
func TestTLSErrorsNameSettings(t *testing.T) {
	t.Parallel()
	const url = "https://kea.example.com:8000"
	tenant := Ref{Kind: v1alpha1.ProviderConfigKind, Namespace: "team", Name: "kea"}
	unknownCA := &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}
	otherName := &tls.CertificateVerificationError{Err: x509.HostnameError{Certificate: &x509.Certificate{DNSNames: []string{"other"}}}}
	required := errors.New("remote error: tls: certificate required")
	cases := map[string]struct {
		ref  Ref
		err  error
		want string
	}{
		"CA":                    {tenant, unknownCA, "(tls.caSecretRef)"},
		"ServerName":            {tenant, otherName, "(tls.serverName)"},
		"Client":                {tenant, required, "(tls.clientCertificateSecretRef)"},
		"EnvironmentCA":         {DefaultRef, unknownCA, "KEA_TLS_CA_FILE"},
		"EnvironmentServerName": {DefaultRef, otherName, "KEA_TLS_SERVER_NAME"},
		"EnvironmentClient":     {DefaultRef, required, "KEA_TLS_CERT_FILE and KEA_TLS_KEY_FILE"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := servers.Config{Servers: []servers.ServerConfig{{Kea: kea.Config{URL: url, Transport: failingTransport{tc.err}}}}}
			DialSettings{Environment: Environment{URLs: []string{url}}}.Apply(tc.ref, &cfg)
			client, err := kea.NewClient(cfg.Servers[0].Kea)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := client.Probe(t.Context()); !hasText(err, tc.want) {
				t.Errorf("got the error %v, want it to contain %q", err, tc.want)
			}
		})
	}
}
