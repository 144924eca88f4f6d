// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// testCertificateExpires lets the certificate of one side expire while the provider's connection stays open.
func testCertificateExpires(t *testing.T, env *environment, p *prometheusServer, side string) {
	// The provider must connect before the certificate expires, even on a busy machine.
	expiresSoon := func(c *x509.Certificate) { c.NotAfter = time.Now().Add(45 * time.Second) }
	options := map[string][]testenv.CertificateOption{side: {expiresSoon}}
	ca := testenv.NewCA(t, "ca")
	serverFiles := t.TempDir()
	clientFiles := t.TempDir()
	fx := env.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{TLS: ca.IssueFiles(t, serverFiles, options[kea.ServerSide]...)}))
	clientData := ca.IssueSecret(t, options[kea.ClientSide]...)
	secret := fx.createSecret("client", clientData)
	ref := v1alpha1.SecretReference{Namespace: fx.namespace, Name: secret.Name}
	pc := fx.newConfig()
	pc.Spec.TLS = &v1alpha1.TLS{CASecretRef: &v1alpha1.SecretKeyReference{SecretReference: ref, Key: "ca.crt"}, ClientCertificateSecretRef: &ref}
	fx.createObject(pc)

	warning := `the certificate "CN=test" in the ` + side + "'s chain expire"
	fx.awaitServerWarning(warning)
	for name, data := range clientData {
		if err := os.WriteFile(filepath.Join(clientFiles, name), []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	doctor := runProgram(t, 0, "", "doctor", "--kea-url="+fx.kea.URL,
		"--ca-file="+filepath.Join(clientFiles, "ca.crt"),
		"--cert-file="+filepath.Join(clientFiles, "tls.crt"),
		"--key-file="+filepath.Join(clientFiles, "tls.key"))
	expectContains(t, "doctor's output", doctor.stdout, warning)
	p.awaitData(t, `ALERTS{alertname="KeaCertificateExpiring",config=%q,side=%q}`, fx.namespace, side)

	fx.awaitConditions(pc, isReady, isUnhealthy("only the provider's open connection works"))
	p.awaitData(t, `ALERTS{alertname="KeaServerUnhealthy",config=%q}`, fx.namespace)
	expectContains(t, "the Healthy condition", pc.GetCondition(v1alpha1.TypeHealthy).Message, "certificate has expired")

	if side == kea.ServerSide {
		ca.IssueFiles(t, serverFiles)
		fx.kea.Restart(t)
	} else {
		fx.updateObject(secret, func(o *corev1.Secret) { o.StringData = ca.IssueSecret(t) })
	}
	fx.awaitConditions(pc, isReady, isHealthy)
	p.awaitData(t, `provider_kea_server_healthy{config=%q} unless on () ALERTS{config=%[1]q,alertname!="KeaCommandsFail"}`, fx.namespace)
}
