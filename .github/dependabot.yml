# SPDX-License-Identifier: Apache-2.0
version: 2
updates:
  # One pull request updates all these modules, so that they keep the same versions and Go compiles each
  # package once. The other modules pin the servers that the tests run, and go mod tidy would empty them.
  - package-ecosystem: gomod
    directories:
      - /
      - /hack/cluster-module
      - /hack/tools
      - /hack/tools/cosign
      - /hack/tools/cyclonedx-gomod
      - /hack/tools/golangci-lint
      - /hack/tools/vulncheck
      - /hack/xpkg
      - /test/e2e
      - /test/functions
    schedule: {interval: weekly}
    groups:
      go: {patterns: ["*"]}
    allow:
      - dependency-type: direct
      # The large libraries that the modules share are indirect dependencies in most modules.
      - {dependency-type: all, dependency-name: "github.com/crossplane/*"}
      - {dependency-type: all, dependency-name: "github.com/prometheus/*"}
      - {dependency-type: all, dependency-name: "golang.org/x/*"}
      - {dependency-type: all, dependency-name: "google.golang.org/*"}
      - {dependency-type: all, dependency-name: "k8s.io/*"}
      - {dependency-type: all, dependency-name: "sigs.k8s.io/*"}
      # Go marks the module of a tool as indirect too.
      - {dependency-type: all, dependency-name: github.com/CycloneDX/cyclonedx-gomod}
      - {dependency-type: all, dependency-name: github.com/golangci/golangci-lint/v2}
      - {dependency-type: all, dependency-name: github.com/rhysd/actionlint}
      - {dependency-type: all, dependency-name: github.com/sigstore/cosign/v3}
      - {dependency-type: all, dependency-name: gotest.tools/gotestsum}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: weekly}
    groups:
      actions: {patterns: ["*"]}
