// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// unsigned enables signature verification as documented. It must run before Crossplane has cached the
// package, because Crossplane does not verify cached packages again.
func unsigned(t *testing.T, w *world) {
	install := w.push(t, thisBuild)
	key := filepath.Join(t.TempDir(), "cosign.pub")
	if err := os.WriteFile(key, publicKey(t), 0o600); err != nil {
		t.Fatal(err)
	}
	kubectl(t, "-n", crossplaneNamespace, "create", "secret", "generic", "cosign", "--from-file="+key)
	config := strings.ReplaceAll(block(t, "yaml verify"), "registry.example.com/vitistack", w.registry)
	apply(t, config)
	provider, _ := splitManifest(install, func(doc string) bool { return strings.Contains(doc, "kind: Provider\n") })
	apply(t, provider)
	testenv.Eventually(t, "Crossplane to refuse the package", func(context.Context) error {
		status := kubectl(t, "get", providers, providerName, "--output=jsonpath={.status.conditions}")
		if !strings.Contains(status, "signature verification failed") {
			return errors.New(status)
		}
		t.Log(status)
		return nil
	})
	for _, manifest := range []string{provider, config} {
		if _, err := tryKubectl(manifest, "delete", "-f", "-", "--timeout=60s"); err != nil {
			t.Fatal(err)
		}
	}
}

// publicKey returns a new public key, for which no signature exists.
func publicKey(t *testing.T) []byte {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKIXPublicKey(&key.PublicKey)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})
}
