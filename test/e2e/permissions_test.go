// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"bufio"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// permissions compares the ServiceAccount's permissions with the documented permissions.
func permissions(t *testing.T, _ *world) {
	got := kubectl(t, "auth", "can-i", "--list", "--as=system:serviceaccount:"+crossplaneNamespace+":"+providerName,
		"--as-group=system:serviceaccounts", "--as-group=system:authenticated")
	if diff := cmp.Diff(verbs(file(t, "cluster", "permissions.txt")), verbs(got)); diff != "" {
		t.Fatalf("kubectl auth can-i --list: -documented, +granted:\n%s", diff)
	}
}

// statusProtected checks the admission policy in install.yaml. The other steps show that the provider passes it.
func statusProtected(t *testing.T, _ *world) {
	const as = "--as=tenant"
	kubectl(t, "-n", "default", "create", "rolebinding", "tenant", "--clusterrole=crossplane-edit", "--user=tenant")
	defer kubectl(t, "-n", "default", "delete", "rolebinding", "tenant")
	testenv.Eventually(t, "RBAC to let the tenant write the status", func(context.Context) error {
		_, err := tryKubectl("", as, "-n", "default", "auth", "can-i", "patch", "keareservations", "--subresource=status")
		return err
	})
	patch := []string{as, "-n", "default", "patch", "keareservation", "plain", "--type=merge", "--dry-run=server"}
	kubectl(t, append(patch, `--patch={"spec": {"forProvider": {"hostname": "www"}}}`)...)
	out, err := tryKubectl("", append(patch, "--subresource=status", `--patch={"status": {"atProvider": {"hostname": "www"}}}`)...)
	if err == nil || !strings.Contains(out, "only provider-kea and the cluster's administrators may write this status") {
		t.Errorf("the policy has not refused the tenant's status: %s", out)
	}
}

// verbs parses the output of kubectl auth can-i --list. It returns the allowed verbs by resource and, if a
// rule is limited to some objects, their names. It omits non-resource URLs, which every user may access.
func verbs(table string) map[string]string {
	out := map[string]string{}
	for line := range strings.Lines(table) {
		resource, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		isComment := resource == "#"
		isNonResourceURL := strings.HasPrefix(resource, "[")
		verbsStart := strings.LastIndexByte(rest, '[')
		if isComment || isNonResourceURL || verbsStart < 0 {
			continue
		}
		names := strings.Trim(rest[:verbsStart], " []")
		allowed := strings.Fields(strings.Trim(strings.TrimSpace(rest[verbsStart:]), "[]"))
		slices.Sort(allowed)
		out[strings.TrimSpace(resource+" "+names)] = strings.Join(allowed, " ")
	}
	return out
}

// metrics reads the provider's metrics through the API server.
func (w *world) metrics(t *testing.T) map[string]float64 {
	t.Helper()
	text := kubectl(t, "get", "--raw", fmt.Sprintf("/api/v1/namespaces/%s/pods/%s:8080/proxy/metrics",
		crossplaneNamespace, w.awaitPod(t).Name))
	out := map[string]float64{}
	for s := bufio.NewScanner(strings.NewReader(text)); s.Scan(); {
		var value float64
		series, sample, found := strings.CutLast(s.Text(), " ")
		if strings.HasPrefix(series, "#") || !found {
			continue
		}
		if _, err := fmt.Sscan(sample, &value); err == nil {
			out[series] = value
		}
	}
	return out
}

// nothingRefused checks that the API server has refused none of the pod's requests so far.
func nothingRefused(t *testing.T, w *world) {
	for name, n := range w.metrics(t) {
		if strings.HasPrefix(name, "rest_client_requests_total") && strings.Contains(name, `code="403"`) && n > 0 {
			t.Errorf("the API server has refused requests: %s %v", name, n)
		}
	}
	w.expectCleanLog(t)
}

// expectCleanLog fails if there is an error or a secret in the provider's log.
func (w *world) expectCleanLog(t *testing.T) {
	t.Helper()
	for line := range strings.Lines(kubectl(t, "-n", crossplaneNamespace, "logs", w.awaitPod(t).Name)) {
		if containsErrorOrSecret(line) {
			t.Errorf("the log has: %s", line)
		}
	}
}

// containsErrorOrSecret reports whether a log contains an error or Kea's password.
func containsErrorOrSecret(log string) bool {
	return strings.Contains(log, password) || strings.Contains(log, `"level":"error"`)
}
