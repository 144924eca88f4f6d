// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"crypto/tls"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// pki is a CA with a server certificate for 127.0.0.1 and a client certificate.
type pki struct{ ca, server, client *testenv.Certificate }

// newPKI returns a pki whose CA has some options.
func newPKI(t *testing.T, options ...testenv.CertificateOption) *pki {
	t.Helper()
	ca := testenv.NewCA(t, "test CA", options...)
	return &pki{ca: ca, server: ca.Issue(t, "server"), client: ca.Issue(t, "client")}
}

func (p *pki) clientConfig(withCertificate bool) *tls.Config {
	c := &tls.Config{RootCAs: p.ca.Pool(), MinVersion: tls.VersionTLS12}
	if withCertificate {
		c.Certificates = p.client.TLS()
	}
	return c
}

func (p *pki) serverConfig(wantsClients bool) *tls.Config {
	c := &tls.Config{Certificates: p.server.TLS(), MinVersion: tls.VersionTLS12}
	if wantsClients {
		c.ClientAuth = tls.RequireAndVerifyClientCert
		c.ClientCAs = p.ca.Pool()
	}
	return c
}
