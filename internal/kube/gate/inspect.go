// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"fmt"
	"slices"

	authv1 "k8s.io/api/authorization/v1"
	extclient "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset/typed/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	authclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
)

// A MissingCRD is a required CRD that the cluster does not serve.
type MissingCRD struct {
	CRD

	// Unsupported is the result of CheckVersions if the CRD is installed.
	Unsupported error
}

// MissingCRDs returns the CRDs of the needs that the cluster does not serve.
func MissingCRDs(ctx context.Context, crds extclient.CustomResourceDefinitionInterface, needs []Need) ([]MissingCRD, error) {
	var missing []MissingCRD
	seen := map[string]bool{}
	for _, n := range needs {
		for _, need := range n.CRDs {
			if seen[need.name()] {
				continue
			}
			seen[need.name()] = true
			// The provider may list CRDs, but does not need permission to get them.
			found, err := crds.List(ctx, metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector(metav1.ObjectNameField, need.name()).String()})
			if err != nil {
				return nil, fmt.Errorf("cannot read CustomResourceDefinition %s: %w", need.name(), err)
			}
			switch {
			case len(found.Items) == 0:
				missing = append(missing, MissingCRD{CRD: need})
			case !serves(&found.Items[0], need):
				missing = append(missing, MissingCRD{CRD: need, Unsupported: need.CheckVersions(&found.Items[0])})
			}
		}
	}
	return missing, nil
}

// Permissions returns the permissions that a gate would review: its own, and those of the needs
// that have no missing CRD.
func Permissions(needs []Need, missing []MissingCRD) []Permission {
	isMissing := func(crd CRD) bool {
		return slices.ContainsFunc(missing, func(m MissingCRD) bool { return m.name() == crd.name() })
	}
	out := slices.Clone(toSeeCRDs)
	for _, n := range needs {
		if slices.ContainsFunc(n.CRDs, isMissing) {
			continue
		}
		for _, p := range n.Permissions {
			if !slices.Contains(out, p) {
				out = append(out, p)
			}
		}
	}
	return out
}

// MissingPermissions returns the permissions that a ServiceAccount lacks. The zero account is the
// client's own user. Reviews store nothing in the cluster.
func MissingPermissions(ctx context.Context, reviews authclient.AuthorizationV1Interface, account types.NamespacedName, permissions []Permission) ([]Permission, error) {
	allowed := (&access{reviews: reviews.SelfSubjectAccessReviews()}).allowed
	if account != (types.NamespacedName{}) {
		allowed = func(ctx context.Context, p Permission) (bool, error) {
			got, err := reviews.SubjectAccessReviews().Create(ctx, &authv1.SubjectAccessReview{Spec: authv1.SubjectAccessReviewSpec{
				User:               userName(account),
				Groups:             []string{"system:serviceaccounts", "system:serviceaccounts:" + account.Namespace, "system:authenticated"},
				ResourceAttributes: p.attributes(),
			}}, metav1.CreateOptions{})
			if err != nil {
				return false, fmt.Errorf("cannot check whether the provider may %s: %w", p, err)
			}
			return got.Status.Allowed, nil
		}
	}
	var missing []Permission
	for _, p := range permissions {
		ok, err := allowed(ctx, p)
		if err != nil {
			return nil, err
		}
		if !ok {
			missing = append(missing, p)
		}
	}
	return missing, nil
}

// userName returns the name under which a ServiceAccount is authenticated.
func userName(account types.NamespacedName) string {
	return "system:serviceaccount:" + account.Namespace + ":" + account.Name
}
