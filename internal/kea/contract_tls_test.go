// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// wantReason checks that a server is unreachable with a message that contains words and does not
// change between attempts.
func wantReason(t *testing.T, name string, cfg kea.Config, words ...string) {
	t.Helper()
	texts := map[string]bool{}
	for range 3 {
		_, err := newClient(t, cfg).Version(t.Context())
		if _, ok := errors.AsType[*kea.UnreachableError](err); !ok {
			t.Errorf("%s: got %v, want an UnreachableError", name, err)
			return
		}
		texts[err.Error()] = true
		for _, w := range words {
			if !strings.Contains(err.Error(), w) {
				t.Errorf("%s: got %q, which does not contain %q", name, err, w)
			}
		}
	}
	if len(texts) != 1 {
		t.Errorf("%s: the text changes from try to try: %v", name, texts)
	}
}

// The errors for mismatched TLS settings.
func contractTLS(t *testing.T, st stand) {
	known := newPKI(t)
	other := newPKI(t)
	s := st.start(t, setup{tls: known, username: "admin", password: "s3cret"})
	_, err := s.Version(t.Context())
	wantClass(t, "the CA that signed it", err, "ok")
	wantReason(t, "another CA", kea.Config{URL: s.url, TLS: other.clientConfig()}, "signed by an unknown CA")
	wantReason(t, "the CAs of the system", kea.Config{URL: s.url}, "signed by an unknown CA")
	wrong := known.clientConfig()
	wrong.ServerName = "other.example"
	wantReason(t, "another name", kea.Config{URL: s.url, TLS: wrong}, "does not match the URL")
	named := known.clientConfig()
	named.ServerName = "kea.example"
	_, err = newClient(t, kea.Config{URL: s.url, TLS: named, Username: "admin", Password: "s3cret"}).Version(t.Context())
	wantClass(t, "a name in the certificate", err, "ok")
	wantReason(t, "http to a port with https", kea.Config{URL: strings.Replace(s.url, "https:", "http:", 1)}, "https")

	plain := st.start(t, setup{})
	wantReason(t, "https to a port with http", kea.Config{URL: strings.Replace(plain.url, "http:", "https:", 1)}, "start the URL with http://")
}

func contractClientCertificate(t *testing.T, st stand) {
	known := newPKI(t)
	other := newPKI(t)
	s := st.start(t, setup{tls: known, mutualTLS: true})
	_, err := s.Version(t.Context())
	wantClass(t, "with a client certificate", err, "ok")

	// The ARM's example of an HTTPS socket requires both a client certificate and a login. The
	// password may be empty.
	for _, password := range []string{"s3cret", ""} {
		both := st.start(t, setup{tls: known, mutualTLS: true, username: "admin", password: password})
		_, err = both.Version(t.Context())
		wantClass(t, "with a client certificate and basic authentication", err, "ok")
		_, err = newClient(t, kea.Config{URL: both.url, TLS: known.clientConfigWithCertificate()}).Version(t.Context())
		wantClass(t, "with a client certificate alone", err, "unauthorized")
		_, err = newClient(t, kea.Config{
			URL:      both.url,
			TLS:      known.clientConfig(),
			Username: "admin",
			Password: password,
		}).Version(t.Context())
		wantClass(t, "with basic authentication alone", err, "unreachable")
	}
	_, err = newClient(t, kea.Config{URL: s.url, TLS: known.clientConfig()}).Version(t.Context())
	wantClass(t, "without", err, "unreachable")
	if err != nil && !strings.Contains(err.Error(), "client certificate") {
		t.Errorf("without: %q does not name what is missing", err)
	}
	foreign := known.clientConfig()
	foreign.Certificates = other.client.TLS()
	_, err = newClient(t, kea.Config{URL: s.url, TLS: foreign}).Version(t.Context())
	wantClass(t, "with one of another CA", err, "unreachable")
	if err != nil && !strings.Contains(err.Error(), "client certificate") {
		t.Errorf("with one of another CA: %q does not name what is wrong", err)
	}
}

func freePort(t *testing.T) int {
	t.Helper()
	address, err := testenv.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	return int(netip.MustParseAddrPort(address).Port())
}

// contractExpired checks that the error names the certificate that has expired.
func contractExpired(t *testing.T, st stand) {
	valid := newPKI(t)
	old := newPKI(t, testenv.Expired)
	s := st.start(t, setup{tls: old})
	wantReason(t, "a CA certificate that has expired", kea.Config{URL: s.url, TLS: old.clientConfig()}, "the CA certificate that signed its certificate has expired")

	mutual := st.start(t, setup{tls: valid, mutualTLS: true})
	expiredClient := valid.clientConfig()
	expiredClient.Certificates = valid.ca.Issue(t, "client", testenv.Expired).TLS()
	wantReason(t, "a client certificate that has expired", kea.Config{URL: mutual.url, TLS: expiredClient}, "the client certificate has expired")
}
