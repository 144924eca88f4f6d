// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestSecrets checks that the provider reads credentials, a CA and a client certificate from Secrets, even if
// the Secrets are created or changed later. No output reveals their content.
func TestSecrets(t *testing.T) {
	t.Parallel()
	const user, before, after = "provider", "s3cret-Bei7eeyo", "s3cret-thoo0Sha"
	login := func(password string) map[string]string {
		return map[string]string{"username": user, "password": password}
	}
	first := testenv.NewCA(t, "first")
	second := testenv.NewCA(t, "second")
	files := t.TempDir()
	fx := newFixture(t, testenv.KeaOptions{
		Username: user,
		Password: before,
		TLS:      first.IssueFiles(t, files),
	}, func(c *v1alpha1.ClusterProviderConfig) {
		secret := func(name string) v1alpha1.SecretReference {
			return v1alpha1.SecretReference{Namespace: c.Name, Name: name}
		}
		c.Spec.Credentials = v1alpha1.Credentials{Source: xpv2.CredentialsSourceSecret, SecretRef: new(secret("login"))}
		c.Spec.TLS = &v1alpha1.TLS{
			CASecretRef:                &v1alpha1.SecretKeyReference{SecretReference: secret("client"), Key: "ca.crt"},
			ClientCertificateSecretRef: new(secret("client")),
		}
	})
	config := fx.newConfigRef()
	fails := func(reason xpv2.ConditionReason, message string) {
		t.Helper()
		fx.awaitConditions(config, condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: reason, Message: message})
	}
	fails(v1alpha1.ReasonSecretUnusable, "/login: not found")
	loginSecret := fx.createSecret("login", login(before))
	clientSecret := fx.createSecret("client", first.IssueSecret(t))
	fx.createReadyReservation(fx.newNumberedReservation(11))

	// Kea gets a new password, and a certificate from a different CA.
	fx.kea.Stop()
	if err := os.WriteFile(filepath.Join(fx.kea.Dir, testenv.PasswordFile), []byte(after), 0o600); err != nil {
		t.Fatal(err)
	}
	second.IssueFiles(t, files)
	fx.kea.Start(t)
	fails(v1alpha1.ReasonUnreachable, "signed by an unknown CA")
	certificate := second.IssueSecret(t)
	fx.updateObject(clientSecret, func(o *corev1.Secret) { o.StringData = certificate })
	fails(v1alpha1.ReasonUnauthorized, "check username and password")
	fx.updateObject(loginSecret, func(o *corev1.Secret) { o.StringData = login(after) })
	fx.awaitConditions(config, isReady)
	fx.createReadyReservation(fx.newNumberedReservation(12))

	fx.expectNoSecretLeak(after, base64.StdEncoding.EncodeToString([]byte(user+":"+after)), strings.Split(certificate["tls.key"], "\n")[1])
}
