// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vitistack/provider-kea/internal/kea"
)

// SecretNamespaces lists the namespaces whose Secrets the provider may read, and whose
// ProviderConfigs it serves. An empty list allows all namespaces.
type SecretNamespaces []string

// ParseSecretNamespaces validates the names of namespaces, and removes duplicates.
func ParseSecretNamespaces(names []string) (SecretNamespaces, error) {
	var out SecretNamespaces
	for _, name := range names {
		name = strings.TrimSpace(name)
		if len(validation.IsDNS1123Label(name)) > 0 {
			return nil, fmt.Errorf("%q is not the name of a namespace: list the names, separated by commas", name)
		}
		if !slices.Contains(out, name) {
			out = append(out, name)
		}
	}
	return out, nil
}

// ToWatch returns the namespace of each watch of Secrets. For an empty list, the result is
// metav1.NamespaceAll.
func (s SecretNamespaces) ToWatch() []string {
	if len(s) == 0 {
		return []string{metav1.NamespaceAll}
	}
	return s
}

func (s SecretNamespaces) allows(namespace string) bool {
	return len(s) == 0 || slices.Contains(s, namespace)
}

// CheckSecret returns an error if the provider must not read the Secrets of a namespace.
func (s SecretNamespaces) CheckSecret(namespace string) error {
	if s.allows(namespace) {
		return nil
	}
	return fmt.Errorf("the provider's flag --secret-namespaces does not list the namespace %s: "+
		"move the Secret to a listed namespace (%s), or add %[1]s to the flag", namespace, strings.Join(s, ", "))
}

// CheckConfig returns a *kea.ForbiddenError for a ProviderConfig outside the namespaces, even if the
// ProviderConfig names no Secret. Tenants read the message, so it does not reveal the list.
func (s SecretNamespaces) CheckConfig(ref Ref) error {
	if ref.Namespace == "" || s.allows(ref.Namespace) {
		return nil
	}
	return &kea.ForbiddenError{Reason: fmt.Sprintf("a ProviderConfig in the namespace %s may not connect to any host, "+
		"because the provider's flag --secret-namespaces does not list that namespace: "+
		"use a ClusterProviderConfig, or ask your platform administrator to add the namespace to the flag", ref.Namespace)}
}
