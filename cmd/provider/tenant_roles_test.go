// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// builtInRoles are bound in the namespace web, each to the user with the role's name.
var builtInRoles = []string{"view", "edit", "admin"}

// TestTenantRoles checks that only an administrator of the cluster can give a team access.
// TestChart in test/functions checks that the chart contains the same roles.
func TestTenantRoles(t *testing.T) {
	t.Parallel()
	kubectl := newKubectl(t, testenv.StartControlPlane(t))
	kubectl.mustRun(t, "create", "namespace", "web")
	for _, role := range builtInRoles {
		kubectl.mustRun(t, "-n", "web", "create", "rolebinding", role, "--clusterrole="+role, "--user="+role)
	}

	// Each installation must replace roles that extend the built-in roles.
	dir := t.TempDir()
	roles := readRepositoryFile(t, "cluster/standalone/tenants.yaml")
	writeFileIn(t, dir, "aggregated.yaml", strings.ReplaceAll(roles, `"false"`, `"true"`))
	for _, installation := range []string{"sharded", "confined", "standalone"} {
		kubectl.mustRun(t, "apply", "--server-side", "-f", filepath.Join(dir, "aggregated.yaml"))
		awaitBuiltInRoles(t, kubectl, "the aggregation before cluster/"+installation, includeProviderKinds)
		kubectl.mustRun(t, "apply", "--server-side", "-k", filepath.Join(testenv.Root(), "cluster", installation))
		awaitBuiltInRoles(t, kubectl, "the end of the aggregation with cluster/"+installation, omitProviderKinds)
	}

	_, block, _ := strings.Cut(readRepositoryFile(t, "docs/tenants.md"), "```sh grant\nkubectl ")
	command, _, _ := strings.Cut(block, "```")
	grant := strings.Fields(command)
	if output, _ := kubectl(append(grant, "--as=admin")...); !strings.Contains(output, "permissions not currently held") {
		t.Errorf("the administrator of a namespace must not be able to grant access, got:\n%s", output)
	}
	kubectl.mustRun(t, grant...)
	writeFileIn(t, dir, "vm01.yaml", plannedReservation)
	asMember := []string{"-n", "web", "--as=member", "--as-group=web-team"}
	testenv.Eventually(t, "the team's first reservation", func(context.Context) error {
		if output, err := kubectl(append(asMember, "apply", "-f", filepath.Join(dir, "vm01.yaml"))...); err != nil {
			return fmt.Errorf("%w: %s", err, output)
		}
		return nil
	})
	kubectl.mustRun(t, append(asMember, "delete", "keareservations", "--all")...)
}

const includeProviderKinds, omitProviderKinds = true, false

// awaitBuiltInRoles waits until all built-in roles, or none, grant anything in the provider's API group.
func awaitBuiltInRoles(t *testing.T, kubectl kubectlFunc, what string, want bool) {
	t.Helper()
	testenv.Eventually(t, what, func(context.Context) error {
		for _, user := range builtInRoles {
			output, err := kubectl("auth", "can-i", "--list", "-n", "web", "--as="+user)
			if err != nil {
				return fmt.Errorf("%w: %s", err, output)
			}
			if strings.Contains(output, v1alpha1.Group) != want {
				return fmt.Errorf("the role %s grants:\n%s", user, output)
			}
		}
		return nil
	})
}

func readRepositoryFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(testenv.Root(), name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
