// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	authnv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	extclient "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

const (
	codeCRDs        = "crds"
	codePermissions = "permissions"
)

// ClusterCodes are the codes of the checks of the cluster.
var ClusterCodes = []string{codeCRDs, codePermissions, codeAccess}

// A Cluster checks whether a cluster meets the needs of the provider's controllers.
type Cluster struct {
	Kinds lifecycle.Kinds
	Kube  kubernetes.Interface
	CRDs  extclient.Interface
	Needs []gate.Need
	// Account is the provider's ServiceAccount. The zero value makes Check search for it.
	Account types.NamespacedName
}

// Check returns at least one finding about the CRDs, and one about the permissions.
func (c Cluster) Check(ctx context.Context) []findings.Finding {
	missing, err := gate.MissingCRDs(ctx, c.CRDs.ApiextensionsV1().CustomResourceDefinitions(), c.Needs)
	if err != nil {
		return []findings.Finding{
			{Code: codeCRDs, Severity: findings.Skipped, Message: err.Error()},
			{
				Code:     codePermissions,
				Severity: findings.Skipped,
				Message:  "the required permissions depend on the installed CRDs, which could not be read",
			},
		}
	}
	return append(c.crdFindings(missing), c.checkPermissions(ctx, gate.Permissions(c.Needs, missing))...)
}

func (c Cluster) crdFindings(missing []gate.MissingCRD) []findings.Finding {
	var out []findings.Finding
	var optional []string
	for _, crd := range missing {
		name := crd.GroupResource().String()
		if crd.Unsupported != nil {
			out = append(out, findings.Finding{Code: codeCRDs, Severity: findings.Error, Message: crd.Unsupported.Error()})
			continue
		}
		if crd.Group != v1alpha1.Group {
			optional = append(optional, name)
			continue
		}
		f := findings.Finding{
			Code:       codeCRDs,
			Severity:   findings.Error,
			Message:    "the cluster does not serve " + name,
			Items:      []string{name},
			NamesItems: true,
			Remedy:     crd.Remedy,
		}
		if c.isSubnetCRD(crd.CRD) {
			f.Severity = findings.Warning
			f.Message += ", so the provider manages only reservations"
		}
		out = append(out, f)
	}
	if len(out) == 0 {
		out = append(out, findings.Finding{Code: codeCRDs, Severity: findings.OK, Message: "the cluster serves the provider's CRDs"})
	}
	if len(optional) > 0 {
		out = append(out, findings.Finding{
			Code:       codeCRDs,
			Severity:   findings.Info,
			Items:      optional,
			NamesItems: true,
			Message:    "the cluster does not serve " + findings.FirstFew(optional) + ", which only VitiStack needs",
		})
	}
	return out
}

func (c Cluster) isSubnetCRD(crd gate.CRD) bool {
	return slices.ContainsFunc(c.Kinds, func(k lifecycle.Kind) bool {
		return k.Info().CRD.GroupResource() == crd.GroupResource() && k.Info().Object == lifecycle.Subnet
	})
}

func (c Cluster) checkPermissions(ctx context.Context, needed []gate.Permission) []findings.Finding {
	accounts, self, err := c.accounts(ctx)
	if err != nil {
		return []findings.Finding{{
			Code:     codePermissions,
			Severity: findings.Skipped,
			Message:  err.Error(),
			Remedy:   "name the provider's ServiceAccount with --service-account NAMESPACE/NAME; to check only Kea, use --kea-url",
		}}
	}
	if len(accounts) == 0 {
		return []findings.Finding{{
			Code:     codePermissions,
			Severity: findings.Info,
			Message:  "not checked, because the cluster has no ServiceAccount named " + accountName,
			Remedy:   "if the provider runs in this cluster, add --service-account NAMESPACE/NAME",
		}}
	}
	var out []findings.Finding
	for _, account := range accounts {
		subject := account
		if self {
			subject = types.NamespacedName{}
		}
		f := findings.Finding{Code: codePermissions}
		missing, err := gate.MissingPermissions(ctx, c.Kube.AuthorizationV1(), subject, needed)
		switch {
		case err != nil:
			f.Severity = findings.Skipped
			f.Message = err.Error()
			f.Remedy = "run the command as a user who may create SubjectAccessReviews, or in the provider's pod"
		case len(missing) == 0:
			f.Severity = findings.OK
			f.Message = fmt.Sprintf("ServiceAccount %s has the permissions that the provider waits for", account)
		default:
			f.Severity = findings.Error
			f.Message = fmt.Sprintf("ServiceAccount %s lacks %s", account, findings.Count(len(missing), "permission"))
			for _, p := range missing {
				f.Items = append(f.Items, p.String())
			}
			f.Remedy = "if the provider runs with --secret-namespaces, pass the same flag to doctor; " +
				"otherwise, with Crossplane, apply cluster/rbac and check that its RBAC manager is running; " +
				"without Crossplane, reapply the manifests or the chart"
		}
		out = append(out, f)
	}
	return out
}

// accountName is the name of the ServiceAccount in all of the project's manifests. revisionAccount
// matches the names that Crossplane derives from a package revision.
const accountName = "provider-kea"

var revisionAccount = regexp.MustCompile(`^(.+-)?provider-kea-[0-9a-f]{12}$`)

// accounts returns the provider's ServiceAccounts. self is true if the client is that account, which
// may review only its own permissions.
func (c Cluster) accounts(ctx context.Context) (accounts []types.NamespacedName, self bool, err error) {
	if own, ok := c.clientAccount(ctx); ok && c.isProviderAccount(own) {
		return []types.NamespacedName{own}, true, nil
	}
	if c.Account.Name != "" {
		return []types.NamespacedName{c.Account}, false, nil
	}
	list, err := c.Kube.CoreV1().ServiceAccounts(metav1.NamespaceAll).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, false, fmt.Errorf("cannot search for the provider's ServiceAccount: %w", err)
	}
	accounts = accountsNamed(list, func(name string) bool { return name == accountName })
	if len(accounts) == 0 {
		accounts = accountsNamed(list, revisionAccount.MatchString)
	}
	return accounts, false, nil
}

// clientAccount returns the ServiceAccount that the client authenticates as, or false for any other user.
func (c Cluster) clientAccount(ctx context.Context) (types.NamespacedName, bool) {
	review, err := c.Kube.AuthenticationV1().SelfSubjectReviews().Create(ctx, &authnv1.SelfSubjectReview{}, metav1.CreateOptions{})
	if err != nil {
		return types.NamespacedName{}, false // The client is treated as any other user.
	}
	rest, isAccount := strings.CutPrefix(review.Status.UserInfo.Username, "system:serviceaccount:")
	namespace, name, _ := strings.Cut(rest, ":")
	return types.NamespacedName{Namespace: namespace, Name: name}, isAccount
}

func (c Cluster) isProviderAccount(account types.NamespacedName) bool {
	if c.Account.Name != "" {
		return account == c.Account
	}
	return account.Name == accountName || revisionAccount.MatchString(account.Name)
}

// accountsNamed returns the ServiceAccounts with a matching name, sorted by namespace and name.
func accountsNamed(list *corev1.ServiceAccountList, matches func(name string) bool) (out []types.NamespacedName) {
	for i := range list.Items {
		if a := &list.Items[i]; matches(a.Name) {
			out = append(out, types.NamespacedName{Namespace: a.Namespace, Name: a.Name})
		}
	}
	slices.SortFunc(out, func(a, b types.NamespacedName) int { return strings.Compare(a.String(), b.String()) })
	return out
}
