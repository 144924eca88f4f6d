// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// AnnotationKeyAllocate set to "true" on a NetworkNamespace makes the provider reserve a free IPv4
// address for each machine in the network, instead of waiting for the machine's first lease.
const AnnotationKeyAllocate = Group + "/allocate"
