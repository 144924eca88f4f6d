// SPDX-License-Identifier: Apache-2.0

// Package manifest reads managed resources from files, without a cluster.
//
// It finds and splits files as kubectl does (files.go, split.go), and then defaults and validates
// each resource (decode.go) with the API server's own validator and the embedded CRDs (schema.go). The
// tests of apis/v1alpha1 compare the verdicts with those of a real API server.
package manifest
