// SPDX-License-Identifier: Apache-2.0

// These tests use a real API server, which is the only way to verify validation rules, defaults and
// the merging of fields from several managers.
package v1alpha1_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// kube is an administrator's client for the control plane that all tests share. Like kubectl, it
// rejects unknown fields.
var kube client.Client

// restConfig is the configuration that kube uses.
var restConfig *rest.Config

func TestMain(m *testing.M) {
	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func run(m *testing.M) (code int, err error) {
	// The examples are written for VitiStack's current CRDs.
	vitistack := filepath.Join(testenv.Root(), "internal", "composition", "vitistack", "testdata")
	crossplane, err := crossplaneCRDs()
	if err != nil {
		return 0, err
	}
	cp, stop, err := testenv.NewControlPlane(crdsDir(), crossplane,
		filepath.Join(vitistack, "networkconfigurations.yaml"), filepath.Join(vitistack, "networknamespaces-v0.8.70.yaml"))
	if err != nil {
		return 0, err
	}
	defer stop()
	cp.Config.QPS = -1 // The tests send hundreds of requests, and are the server's only client.

	scheme := runtime.NewScheme()
	if err := errors.Join(v1alpha1.AddToScheme(scheme), corev1.AddToScheme(scheme)); err != nil {
		return 0, err
	}
	c, err := client.New(cp.Config, client.Options{Scheme: scheme})
	if err != nil {
		return 0, err
	}
	kube = client.WithFieldValidation(c, metav1.FieldValidationStrict)
	restConfig = cp.Config
	return m.Run(), nil
}

func crdsDir() string { return filepath.Join(testenv.Root(), "package", "crds") }

// crossplaneCRDs returns the folder of Crossplane's own CRDs.
func crossplaneCRDs() (string, error) {
	cmd := exec.Command(filepath.Join(testenv.Root(), "hack", "crossplane"), "crds")
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("cannot find Crossplane's CRDs: run hack/crossplane crds to see the cause: %w", err)
	}
	return strings.TrimSpace(string(out)), nil
}

// fromYAML returns an object of the given kind with a spec in YAML.
func fromYAML(t *testing.T, kind, spec string) *unstructured.Unstructured {
	t.Helper()
	testenv.NeedsServer(t) // TestMain has started the server.
	u := &unstructured.Unstructured{Object: map[string]any{}}
	u.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind(kind))
	u.SetGenerateName("test-")
	if kind != v1alpha1.ClusterProviderConfigKind {
		u.SetNamespace(metav1.NamespaceDefault)
	}
	setSpec(t, u, spec)
	return u
}

func setSpec(t *testing.T, u *unstructured.Unstructured, spec string) {
	t.Helper()
	var content map[string]any
	if err := yaml.Unmarshal([]byte(spec), &content); err != nil {
		t.Fatalf("cannot read the test's own YAML %q: %v", spec, err)
	}
	u.Object["spec"] = content
}

// reservation returns a KeaReservation with forProvider in YAML.
func reservation(t *testing.T, forProvider string) *unstructured.Unstructured {
	t.Helper()
	return fromYAML(t, v1alpha1.KeaReservationKind, "forProvider: "+forProvider)
}

// inSubnet1 returns a KeaReservation in subnet 1 with additional fields in YAML.
func inSubnet1(t *testing.T, fields string) *unstructured.Unstructured {
	t.Helper()
	return reservation(t, `{subnetId: 1, hwAddress: "00:02:12:34:56:78", `+fields+"}")
}

// A check is an object that the API server must accept or reject.
type check struct {
	reason string

	// object is the YAML of its spec, or of spec.forProvider.
	object string

	// want is part of the expected error message, or empty if the object is valid.
	want string

	// more allows a second message, for objects that break two rules.
	more bool
}

// try creates an object in dry-run mode.
func try(t *testing.T, u *unstructured.Unstructured, c check) {
	t.Helper()
	offline := validateOffline(t, u)
	err := kube.Create(t.Context(), u, client.DryRunAll)
	checkResponse(t, err, c)
	if controller.Kinds.Named(u.GetKind()) != nil && (offline == nil) != (err == nil) {
		t.Errorf("%s\nprovider plan disagrees with the API server: %+v", c.reason, offline)
	}
}

// validateOffline returns the problems that provider plan finds in an object without an API server.
func validateOffline(t *testing.T, u *unstructured.Unstructured) []manifest.Problem {
	t.Helper()
	named := u.DeepCopy()
	named.SetName("test")
	text, err := named.MarshalJSON()
	if err != nil {
		t.Fatal(err)
	}
	_, err = manifest.Read([]string{manifest.Stdin}, manifest.Options{Kinds: controller.Kinds, Stdin: bytes.NewReader(text)})
	if invalid, ok := errors.AsType[*manifest.InvalidError](err); ok {
		return invalid.Problems
	}
	if err != nil {
		t.Fatal(err)
	}
	return nil
}

// checkResponse compares the API server's response with the check. A rejection must consist of one
// actionable message about the actual mistake.
func checkResponse(t *testing.T, err error, c check) {
	t.Helper()
	if c.want == "" {
		if err != nil {
			t.Errorf("%s\nwant it taken, got: %v", c.reason, err)
		}
		return
	}
	if !apierrors.IsInvalid(err) {
		t.Errorf("%s\nwant it refused with %q, got: %v", c.reason, c.want, err)
		return
	}
	messages := causes(err)
	has := slices.ContainsFunc(messages, func(m string) bool { return strings.Contains(m, c.want) })
	if !has || (len(messages) > 1) != c.more {
		t.Errorf("%s\nwant a message with %q (and others: %t), got %d:\n%s",
			c.reason, c.want, c.more, len(messages), strings.Join(messages, "\n"))
	}
	for _, internal := range []string{"no such", "type conversion", "evaluation error", "failed rule", "unexpected"} {
		if strings.Contains(err.Error(), internal) {
			t.Errorf("%s\nwant no internals (%q) in the message, got: %v", c.reason, internal, err)
		}
	}
}

// causes returns the distinct messages of a rejection. It omits the API server's note that it
// skipped further rules, which accompanies every length or required-field error.
func causes(err error) []string {
	status := &apierrors.StatusError{}
	if !errors.As(err, &status) || status.ErrStatus.Details == nil {
		return []string{err.Error()}
	}
	var out []string
	for _, c := range status.ErrStatus.Details.Causes {
		if !strings.Contains(c.Message, "some validation rules were not checked") {
			out = append(out, c.Field+": "+c.Message)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
