// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// A Certificate is an X.509 certificate with its private key.
type Certificate struct {
	*x509.Certificate

	Key *ecdsa.PrivateKey
	// PEM and KeyPEM are the contents of tls.crt and tls.key.
	PEM, KeyPEM string
}

// A CertificateOption changes the template of a certificate.
type CertificateOption func(*x509.Certificate)

// Expired sets a certificate's expiry to one hour ago.
func Expired(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Hour) }

// Authority turns a certificate into a CA certificate.
func Authority(c *x509.Certificate) {
	c.IsCA = true
	c.BasicConstraintsValid = true
	c.KeyUsage = x509.KeyUsageCertSign
	c.ExtKeyUsage = nil
	c.IPAddresses = nil
	c.DNSNames = nil
}

// NewCA returns a self-signed CA.
func NewCA(tb testing.TB, name string, options ...CertificateOption) *Certificate {
	tb.Helper()
	return newCertificate(tb, nil, name, append(options, Authority))
}

// Issue returns a certificate for a client, or for a server on 127.0.0.1 or with the name kea.example.
func (c *Certificate) Issue(tb testing.TB, name string, options ...CertificateOption) *Certificate {
	tb.Helper()
	return newCertificate(tb, c, name, options)
}

func newCertificate(tb testing.TB, issuer *Certificate, name string, options []CertificateOption) *Certificate {
	tb.Helper()
	must := func(err error) {
		if err != nil {
			tb.Fatalf("cannot create the certificate %s: %v", name, err)
		}
	}
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: name},
		NotBefore:   time.Now().Add(-2 * time.Hour),
		NotAfter:    time.Now().Add(time.Hour),
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		DNSNames:    []string{"kea.example"},
	}
	for _, change := range options {
		change(template)
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(err)
	if issuer == nil {
		issuer = &Certificate{Certificate: template, Key: key}
	}
	raw, err := x509.CreateCertificate(rand.Reader, template, issuer.Certificate, key.Public(), issuer.Key)
	must(err)
	parsed, err := x509.ParseCertificate(raw)
	must(err)
	rawKey, err := x509.MarshalPKCS8PrivateKey(key)
	must(err)
	return &Certificate{
		Certificate: parsed,
		Key:         key,
		PEM:         string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw})),
		KeyPEM:      string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: rawKey})),
	}
}

// TLS returns the certificate for a tls.Config.
func (c *Certificate) TLS() []tls.Certificate {
	return []tls.Certificate{{Certificate: [][]byte{c.Raw}, PrivateKey: c.Key}}
}

// Pool returns a pool that trusts only this CA.
func (c *Certificate) Pool() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AddCert(c.Certificate)
	return pool
}

// IssueSecret issues a certificate, and returns it with the CA as the data of a Secret of type kubernetes.io/tls.
func (c *Certificate) IssueSecret(tb testing.TB, options ...CertificateOption) map[string]string {
	tb.Helper()
	issued := c.Issue(tb, "test", options...)
	return map[string]string{"ca.crt": c.PEM, "tls.crt": issued.PEM, "tls.key": issued.KeyPEM}
}

// IssueFiles writes the data of IssueSecret to a directory, for a Kea that requires client certificates of this CA.
func (c *Certificate) IssueFiles(tb testing.TB, dir string, options ...CertificateOption) *KeaTLS {
	tb.Helper()
	for name, data := range c.IssueSecret(tb, options...) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(data), 0o600); err != nil {
			tb.Fatal(err)
		}
	}
	return &KeaTLS{
		CA:                       filepath.Join(dir, "ca.crt"),
		Cert:                     filepath.Join(dir, "tls.crt"),
		Key:                      filepath.Join(dir, "tls.key"),
		RequireClientCertificate: true,
	}
}
