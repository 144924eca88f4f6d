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

// BuildProvider builds the provider into dir and returns the binary's path. It uses the release
// flags, or the race detector, which needs a C compiler. The version is always dev, so that a new
// commit does not force a relink.
//
// go build would link the program on every call. go run keeps the program in Go's build cache, and
// -exec copies the program instead of running it.
func BuildProvider(dir string, race bool) (string, error) {
	program := filepath.Join(dir, "provider")
	mode := "-trimpath"
	cgo := "CGO_ENABLED=0"
	if race {
		mode = "-race"
		cgo = "CGO_ENABLED=1"
	}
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
