// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"crypto/tls"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// pki is a CA with a server certificate for 127.0.0.1 and a client certificate.
type pki struct{ ca, server, client *testenv.Certificate }

// newPKI creates a pki. The options apply only to the CA certificate.
func newPKI(t *testing.T, options ...testenv.CertificateOption) *pki {
	t.Helper()
	ca := testenv.NewCA(t, "test CA", options...)
	return &pki{ca: ca, server: ca.Issue(t, "server"), client: ca.Issue(t, "client")}
}

// clientConfig trusts the CA, and presents no client certificate.
func (p *pki) clientConfig() *tls.Config {
	return &tls.Config{RootCAs: p.ca.Pool(), MinVersion: tls.VersionTLS12}
}

func (p *pki) clientConfigWithCertificate() *tls.Config {
	c := p.clientConfig()
	c.Certificates = p.client.TLS()
	return c
}

func (p *pki) serverConfig(mutualTLS bool) *tls.Config {
	c := &tls.Config{Certificates: p.server.TLS(), MinVersion: tls.VersionTLS12}
	if mutualTLS {
		c.ClientAuth = tls.RequireAndVerifyClientCert
		c.ClientCAs = p.ca.Pool()
	}
	return c
}
