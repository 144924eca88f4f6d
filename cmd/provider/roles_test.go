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

// A kubectlFunc runs kubectl as an administrator, and returns its output.
type kubectlFunc func(args ...string) (string, error)

func newKubectl(t *testing.T, plane *testenv.ControlPlane) kubectlFunc {
	t.Helper()
	admin, err := plane.Env.AddUser(envtest.User{Name: "admin", Groups: []string{"system:masters"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	commandLine, err := admin.Kubectl()
	if err != nil {
		t.Fatal(err)
	}
	return func(args ...string) (string, error) {
		stdout, stderr, err := commandLine.Run(args...)
		output, _ := io.ReadAll(io.MultiReader(stderr, stdout)) // Warnings go to stderr.
		return strings.TrimSpace(string(output)), err
	}
}

func (kubectl kubectlFunc) mustRun(t *testing.T, args ...string) {
	t.Helper()
	if output, err := kubectl(args...); err != nil {
		t.Fatalf("kubectl %q: %v\n%s", args, err, output)
	}
}

// testStandaloneRoles checks the permissions that cluster/standalone grants to the provider and to
// the users of its roles, even after cluster/rbac has been applied on top.
func testStandaloneRoles(t *testing.T, plane *testenv.ControlPlane) {
	kubectl := newKubectl(t, plane)
	kubectl.mustRun(t, "apply", "--server-side", "-k", filepath.Join(testenv.Root(), "cluster", "standalone"))
	kubectl.mustRun(t, "apply", "-k", filepath.Join(testenv.Root(), "cluster", "rbac"))
	kubectl.mustRun(t, "create", "namespace", "team")
	kubectl.mustRun(t, "-n", "team", "create", "rolebinding", "viewer", "--clusterrole=provider-kea-view", "--user=viewer")
	kubectl.mustRun(t, "-n", "team", "create", "rolebinding", "editor", "--clusterrole=provider-kea-edit", "--user=editor")

	const provider = "system:serviceaccount:provider-kea:provider-kea"
	cases := map[string]struct {
		reason string
		as, do string
		want   string
	}{
		"ProviderBeyondCrossplane": {
			reason: "The provider can still delete KeaReservations after cluster/rbac is applied.",
			as:     provider,
			do:     "delete keareservations --all-namespaces",
			want:   "yes",
		},
		"ProviderAlways": {
			reason: "The provider can list Secrets, as it can under Crossplane.",
			as:     provider,
			do:     "list secrets --all-namespaces",
			want:   "yes",
		},
		"ProviderSubnets": {
			reason: "The provider can patch KeaSubnets to add its finalizer.",
			as:     provider,
			do:     "patch keasubnets --all-namespaces",
			want:   "yes",
		},
		"ProviderSubnetsStatus": {
			reason: "The provider can update the status of KeaSubnets.",
			as:     provider,
			do:     "update keasubnets --subresource=status --all-namespaces",
			want:   "yes",
		},
		"ProviderSubnet6Owners": {
			reason: "The provider may delete KeaSubnet6s, which OpenShift requires for a change of their owner references.",
			as:     provider,
			do:     "delete keasubnet6s --all-namespaces",
			want:   "yes",
		},
		"ProviderDHCPv6": {
			reason: "The provider deletes the KeaReservation6s of NetworkConfigurations.",
			as:     provider,
			do:     "delete keareservation6s --all-namespaces",
			want:   "yes",
		},
		"ProviderDHCPv6Status": {
			reason: "The provider can update the status of KeaReservation6s.",
			as:     provider,
			do:     "update keareservation6s --subresource=status --all-namespaces",
			want:   "yes",
		},
		"EditDHCPv6": {
			reason: "An editor can create KeaReservation6s.",
			as:     "editor",
			do:     "create keareservation6s -n team",
			want:   "yes",
		},
		"EditDHCPv6Status": {
			reason: "An editor cannot update the status of KeaReservation6s.",
			as:     "editor",
			do:     "update keareservation6s --subresource=status -n team",
			want:   "no",
		},
		"View": {
			reason: "A viewer can list the KeaReservations in the namespace.",
			as:     "viewer",
			do:     "list keareservations -n team",
			want:   "yes",
		},
		"ViewConfigs": {
			reason: "A viewer can read the ProviderConfigs in the namespace.",
			as:     "viewer",
			do:     "get providerconfigs -n team",
			want:   "yes",
		},
		"ViewOnly": {
			reason: "A viewer cannot create KeaReservations.",
			as:     "viewer",
			do:     "create keareservations -n team",
			want:   "no",
		},
		"Edit": {
			reason: "An editor can create KeaReservations in the namespace.",
			as:     "editor",
			do:     "create keareservations -n team",
			want:   "yes",
		},
		"EditSees": {
			reason: "An editor can list the KeaReservations in the namespace.",
			as:     "editor",
			do:     "list keareservations -n team",
			want:   "yes",
		},
		"EditSubnets": {
			reason: "An editor can create KeaSubnets, and spec.access decides whether they take effect.",
			as:     "editor",
			do:     "create keasubnets -n team",
			want:   "yes",
		},
		"ViewSubnets": {
			reason: "A viewer can list the KeaSubnets in the namespace.",
			as:     "viewer",
			do:     "list keasubnets -n team",
			want:   "yes",
		},
		"EditConfigs": {
			reason: "An editor can patch the ProviderConfigs in the namespace.",
			as:     "editor",
			do:     "patch providerconfigs -n team",
			want:   "yes",
		},
		"EditStatus": {
			reason: "An editor cannot update the status of KeaReservations.",
			as:     "editor",
			do:     "update keareservations --subresource=status -n team",
			want:   "no",
		},
		"EditElsewhere": {
			reason: "An editor cannot list the KeaReservations in another namespace.",
			as:     "editor",
			do:     "list keareservations -n default",
			want:   "no",
		},
		"EditCluster": {
			reason: "An editor cannot update ClusterProviderConfigs, which define what tenants may do.",
			as:     "editor",
			do:     "update clusterproviderconfigs",
			want:   "no",
		},
		"EditDeletes": {
			reason: "An editor can delete the KeaReservations in the namespace.",
			as:     "editor",
			do:     "delete keareservations -n team",
			want:   "yes",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			args := append([]string{"auth", "can-i", "--as=" + tc.as}, strings.Fields(tc.do)...)
			testenv.Eventually(t, tc.reason, func(context.Context) error { // A new RoleBinding takes a moment to apply.
				output, _ := kubectl(args...) // kubectl exits with an error when the answer is no.
				if answer := output[strings.LastIndex(output, "\n")+1:]; answer != tc.want {
					return fmt.Errorf("kubectl %q: want %s, got:\n%s", args, tc.want, output)
				}
				return nil
			})
		})
	}
}
