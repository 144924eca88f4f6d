// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"
)

// BuildProvider builds the provider into dir with the release flags, and returns the binary's path.
// The version is always dev, so that a new commit does not force a relink.
func BuildProvider(dir string) (string, error) {
	return buildProvider(dir, "-trimpath", "CGO_ENABLED=0")
}

// BuildProviderWithRaceDetector is like BuildProvider, but enables the race detector, which needs a C compiler.
func BuildProviderWithRaceDetector(dir string) (string, error) {
	return buildProvider(dir, "-race", "CGO_ENABLED=1")
}

// buildProvider builds the provider with a build flag and a setting of cgo.
//
// go build would link the program on every call. go run keeps the program in Go's build cache, and
// -exec copies the program instead of running it.
func buildProvider(dir, mode, cgo string) (string, error) {
	program := filepath.Join(dir, "provider")
	cmd := exec.Command("go", "run", mode, "-buildvcs=false", "-exec", "cp", "./cmd/provider", program)
	cmd.Dir = Root()
	cmd.Env = append(os.Environ(), cgo)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build the provider: %w\n%s", err, out)
	}
	return program, nil
}

// ShippedFlags returns the provider's arguments in the shipped Deployment, and a flag that stands in for
// the namespace of its pod.
func ShippedFlags() []string {
	var deployment appsv1.Deployment
	text, err := os.ReadFile(filepath.Join(Root(), "cluster", "standalone", "deployment.yaml"))
	if err := errors.Join(err, yaml.Unmarshal(text, &deployment)); err != nil {
		panic(err)
	}
	return append(deployment.Spec.Template.Spec.Containers[0].Args, "--leader-election-namespace=default")
}
