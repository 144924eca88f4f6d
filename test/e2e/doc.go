// SPDX-License-Identifier: Apache-2.0

// Package e2e installs the built package in a real cluster with Crossplane and
// follows a real DHCP client through the life of its reservation. `make e2e` runs
// it; .github/CONTRIBUTING.md lists its requirements.
//
// KUBECONFIG selects the cluster, and REGISTRY selects the registry. Kea and the DHCP client run on the
// same machine as the test, so the cluster's pods must be able to reach that machine.
package e2e
