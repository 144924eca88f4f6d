// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestStandaloneRoles checks the permissions that cluster/standalone grants to the provider and to
// namespace users, even after cluster/rbac has been applied on top.
func TestStandaloneRoles(t *testing.T) {
	plane := testenv.StartControlPlane(t)
	admin, err := plane.Env.AddUser(envtest.User{Name: "admin", Groups: []string{"system:masters"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	commandLine, err := admin.Kubectl()
	if err != nil {
		t.Fatal(err)
	}
	kubectl := func(args ...string) (string, error) {
		stdout, stderr, err := commandLine.Run(args...)
		said, _ := io.ReadAll(io.MultiReader(stderr, stdout)) // Warnings go to stderr.
		return strings.TrimSpace(string(said)), err
	}
	for _, args := range [][]string{
		{"apply", "--server-side", "-k", filepath.Join(testenv.Root(), "cluster", "standalone")},
		{"apply", "-k", filepath.Join(testenv.Root(), "cluster", "rbac")},
		{"create", "namespace", "team"},
		{"-n", "team", "create", "rolebinding", "viewer", "--clusterrole=view", "--user=viewer"},
		{"-n", "team", "create", "rolebinding", "editor", "--clusterrole=edit", "--user=editor"},
		{"-n", "team", "create", "rolebinding", "owner", "--clusterrole=admin", "--user=owner"},
	} {
		if said, err := kubectl(args...); err != nil {
			t.Fatalf("kubectl %q: %v\n%s", args, err, said)
		}
	}

	const provider = "system:serviceaccount:provider-kea:provider-kea"
	cases := map[string]struct {
		reason string
		as, do string
		want   string
	}{
		"ProviderBeyondCrossplane": {reason: "cluster/rbac leaves the provider its permissions.", as: provider, do: "delete keareservations --all-namespaces", want: "yes"},
		"ProviderAlways":           {reason: "It has those that Crossplane would grant.", as: provider, do: "list secrets --all-namespaces", want: "yes"},
		"ProviderSubnets":          {reason: "It gives KeaSubnets their finalizer.", as: provider, do: "patch keasubnets --all-namespaces", want: "yes"},
		"ProviderSubnetsStatus":    {reason: "It says how they stand in Kea.", as: provider, do: "update keasubnets --subresource=status --all-namespaces", want: "yes"},
		"ProviderDHCPv6":           {reason: "The provider deletes the KeaReservation6s of NetworkConfigurations.", as: provider, do: "delete keareservation6s --all-namespaces", want: "yes"},
		"ProviderDHCPv6Status":     {reason: "The provider reports their status.", as: provider, do: "update keareservation6s --subresource=status --all-namespaces", want: "yes"},
		"EditDHCPv6":               {reason: "An editor can create KeaReservation6s.", as: "editor", do: "create keareservation6s -n team", want: "yes"},
		"EditDHCPv6Status":         {reason: "An editor cannot forge their status.", as: "editor", do: "update keareservation6s --subresource=status -n team", want: "no"},
		"View":                     {reason: "Who may view a namespace sees its KeaReservations.", as: "viewer", do: "list keareservations -n team", want: "yes"},
		"ViewConfigs":              {reason: "And its ProviderConfigs.", as: "viewer", do: "get providerconfigs -n team", want: "yes"},
		"ViewOnly":                 {reason: "But changes nothing.", as: "viewer", do: "create keareservations -n team", want: "no"},
		"Edit":                     {reason: "Who may edit a namespace makes KeaReservations there.", as: "editor", do: "create keareservations -n team", want: "yes"},
		"EditSees":                 {reason: "And sees them.", as: "editor", do: "list keareservations -n team", want: "yes"},
		"EditSubnets":              {reason: "And KeaSubnets, as with Crossplane: spec.access decides whether that has an effect.", as: "editor", do: "create keasubnets -n team", want: "yes"},
		"ViewSubnets":              {reason: "Who may view a namespace sees its KeaSubnets.", as: "viewer", do: "list keasubnets -n team", want: "yes"},
		"EditConfigs":              {reason: "Tenants have ProviderConfigs of their own.", as: "editor", do: "patch providerconfigs -n team", want: "yes"},
		"EditStatus":               {reason: "The status is what the provider has seen.", as: "editor", do: "update keareservations --subresource=status -n team", want: "no"},
		"EditElsewhere":            {reason: "Another namespace is another tenant's.", as: "editor", do: "list keareservations -n default", want: "no"},
		"EditCluster":              {reason: "ClusterProviderConfigs say what tenants may do.", as: "editor", do: "update clusterproviderconfigs", want: "no"},
		"Admin":                    {reason: "An admin may do what an editor may.", as: "owner", do: "delete keareservations -n team", want: "yes"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			args := append([]string{"auth", "can-i", "--as=" + tc.as}, strings.Fields(tc.do)...)
			testenv.Eventually(t, tc.reason, func(context.Context) error { // Role aggregation is asynchronous.
				said, _ := kubectl(args...) // kubectl exits with an error when the answer is no.
				if answer := said[strings.LastIndex(said, "\n")+1:]; answer != tc.want {
					return fmt.Errorf("kubectl %q: want %s, got:\n%s", args, tc.want, said)
				}
				return nil
			})
		})
	}
}
