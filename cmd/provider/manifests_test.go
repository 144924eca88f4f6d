// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestManifests checks that all installation methods run the same pod, with flags that exist.
func TestManifests(t *testing.T) {
	packaged := readPodSpec(t, "cluster/crossplane/deploymentruntimeconfig.yaml")
	cases := map[string]struct {
		reason string
		file   string
		// normalize handles the fields in which this manifest is expected to differ.
		normalize func(*corev1.PodSpec)
	}{
		"Crossplane": {
			reason:    "The DeploymentRuntimeConfig should use only flags that the provider accepts.",
			file:      "cluster/crossplane/deploymentruntimeconfig.yaml",
			normalize: func(*corev1.PodSpec) {},
		},
		"Standalone": {
			reason: "The standalone pod should match the Crossplane pod, except for the fields that Crossplane fills in.",
			file:   "cluster/standalone/deployment.yaml",
			normalize: func(s *corev1.PodSpec) {
				c := &s.Containers[0]
				s.ServiceAccountName = ""
				c.Name = "package-runtime"
				c.Image = ""
				c.Ports = slices.DeleteFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Name == "metrics" })
				c.Env = slices.DeleteFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == "POD_NAMESPACE" })
			},
		},
		"ChangeLogs": {
			reason: "The change log example should match the Crossplane pod, except for the sidecar, volume, user ID and flag.",
			file:   "examples/deploymentruntimeconfig-changelogs.yaml",
			normalize: func(s *corev1.PodSpec) {
				c := &s.Containers[0]
				s.SecurityContext.RunAsUser = nil
				s.Volumes = nil
				s.Containers = s.Containers[:1]
				c.VolumeMounts = nil
				c.Args = slices.DeleteFunc(c.Args, func(a string) bool { return a == "--enable-changelogs" })
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := readPodSpec(t, tc.file)
			p, err := kong.New(&commandLine{})
			if err != nil {
				t.Fatal(err)
			}
			if _, err := p.Parse(got.Containers[0].Args); err != nil {
				t.Errorf("%s\nParse(%q): %v", tc.reason, got.Containers[0].Args, err)
			}
			tc.normalize(got)
			if diff := cmp.Diff(packaged, got); diff != "" {
				t.Errorf("%s\n%s: -with Crossplane, +there:\n%s", tc.reason, tc.file, diff)
			}
		})
	}
}

// readPodSpec reads the pod spec of a Deployment or a DeploymentRuntimeConfig.
func readPodSpec(t *testing.T, file string) *corev1.PodSpec {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(testenv.Root(), file))
	if err != nil {
		t.Fatal(err)
	}
	manifest := struct {
		Spec struct {
			appsv1.DeploymentSpec `json:",inline"`

			DeploymentTemplate struct {
				Spec appsv1.DeploymentSpec `json:"spec"`
			} `json:"deploymentTemplate"`
		} `json:"spec"`
	}{}
	if err := yaml.Unmarshal(data, &manifest); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	for _, spec := range []*corev1.PodSpec{&manifest.Spec.DeploymentTemplate.Spec.Template.Spec, &manifest.Spec.Template.Spec} {
		if len(spec.Containers) > 0 {
			return spec
		}
	}
	t.Fatalf("%s: want containers", file)
	return nil
}
