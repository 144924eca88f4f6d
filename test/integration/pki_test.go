// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// pki is a CA.
type pki struct {
	t   *testing.T
	ca  *x509.Certificate
	key *ecdsa.PrivateKey
}

func newPKI(t *testing.T) *pki {
	t.Helper()
	p := &pki{t: t, key: newKey(t)}
	p.ca = &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: t.Name()}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	var err error
	if p.ca, err = x509.ParseCertificate(p.sign(p.ca, p.key)); err != nil { // as it is signed, with its key's id
		t.Fatal(err)
	}
	return p
}

func newKey(t *testing.T) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func (p *pki) sign(c *x509.Certificate, key *ecdsa.PrivateKey) []byte {
	p.t.Helper()
	raw, err := x509.CreateCertificate(rand.Reader, c, p.ca, key.Public(), p.key)
	if err != nil {
		p.t.Fatal(err)
	}
	return raw
}

// issue makes a certificate of a client, or of a server on this machine, as a Secret of type
// kubernetes.io/tls holds it.
func (p *pki) issue() map[string]string {
	p.t.Helper()
	key := newKey(p.t)
	raw := p.sign(&x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: "test"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotAfter: time.Now().Add(time.Hour), KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}, key)
	rawKey, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		p.t.Fatal(err)
	}
	text := func(kind string, raw []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: raw}))
	}
	return map[string]string{"ca.crt": text("CERTIFICATE", p.ca.Raw), "tls.crt": text("CERTIFICATE", raw), "tls.key": text("PRIVATE KEY", rawKey)}
}

// files writes what a Kea reads that has a certificate, and wants one of the same CA from clients.
func (p *pki) files(dir string) *testenv.KeaTLS {
	p.t.Helper()
	for name, data := range p.issue() {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(data), 0o600); err != nil {
			p.t.Fatal(err)
		}
	}
	return &testenv.KeaTLS{
		CA: filepath.Join(dir, "ca.crt"), Cert: filepath.Join(dir, "tls.crt"), Key: filepath.Join(dir, "tls.key"), RequireClientCertificate: true,
	}
}
