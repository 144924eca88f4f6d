// SPDX-License-Identifier: Apache-2.0

// Package manifest reads KeaSubnets and KeaReservations from files, without a cluster.
//
// It finds and splits files as kubectl does (files.go, split.go), and then defaults and validates
// each resource as the API server does (decode.go). The schemas and the CEL rules come from the
// embedded CRDs (schema.go, rules.go), so no validation rule is written twice. The tests of
// apis/v1alpha1 compare the verdicts with those of a real API server.
package manifest
