// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file contains the helpers for tests with several tenants.

// newAccessEntry returns an entry of spec.access for the fixture's namespace.
func (fx *fixture) newAccessEntry(subnets ...string) v1alpha1.Access {
	return v1alpha1.Access{
		Namespaces:    &v1alpha1.NamespaceSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: fx.namespace}},
		Subnets:       subnets,
		ManageSubnets: true,
	}
}

// updateAccess replaces spec.access of the fixture's provider configuration.
func (fx *fixture) updateAccess(entries ...v1alpha1.Access) {
	fx.t.Helper()
	fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Access = entries })
}

// createTenant creates an account in the shared cluster that has the rights of crossplane-edit on the provider's
// kinds, in the fixture's namespace. Those rights include the status.
func (fx *fixture) createTenant() client.Client {
	fx.t.Helper()
	name := metav1.ObjectMeta{Namespace: fx.namespace, Name: "tenant"}
	user := "tenant-of-" + fx.namespace
	fx.createObject(&rbacv1.Role{
		ObjectMeta: name,
		Rules:      []rbacv1.PolicyRule{{APIGroups: []string{v1alpha1.Group}, Resources: []string{"*"}, Verbs: []string{"*"}}},
	})
	fx.createObject(&rbacv1.RoleBinding{
		ObjectMeta: name,
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name.Name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
	})
	config := rest.CopyConfig(shared.plane.Config)
	config.Impersonate.UserName = user
	tenant, err := client.New(config, client.Options{Scheme: fx.client.Scheme()})
	if err != nil {
		fx.t.Fatal(err)
	}
	return tenant
}

// updateStatusAs gives a resource the status of another resource of its kind, with a tenant's account.
func (fx *fixture) updateStatusAs(tenant client.Client, r, from lifecycle.Resource) {
	fx.t.Helper()
	testenv.Eventually(fx.t, "the tenant to write the status", func(ctx context.Context) error {
		if err := tenant.Get(ctx, client.ObjectKeyFromObject(r), r); err != nil {
			return err
		}
		lifecycle.ShareStatus(r, from.DeepCopyObject().(lifecycle.Resource))
		return tenant.Status().Update(ctx, r)
	})
}
