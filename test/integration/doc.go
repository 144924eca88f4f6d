// SPDX-License-Identifier: Apache-2.0

// Package integration tests the provider as it is run: its own program, against a real Kubernetes
// API server and real Kea servers. The package contains only tests; fixture_test.go describes the
// fixture of each test.
package integration
