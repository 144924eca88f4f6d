// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	authv1 "k8s.io/api/authorization/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	authclient "k8s.io/client-go/kubernetes/typed/authorization/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// A Permission is a verb on a resource.
type Permission struct {
	verb        string
	resource    schema.GroupResource
	subresource string
	// namespace is empty for all namespaces.
	namespace string
}

// Secrets identifies the core Secret resource.
var Secrets = schema.GroupResource{Resource: "secrets"}

// May returns the permission for a verb on a resource.
func May(verb string, r schema.GroupResource) Permission {
	return Permission{verb: verb, resource: r}
}

// MayWatch returns the permissions that an informer needs to sync.
func MayWatch(r schema.GroupResource) []Permission {
	return []Permission{May("list", r), May("watch", r)}
}

// Sub returns the same permission for a subresource.
func (p Permission) Sub(resource string) Permission {
	p.subresource = resource
	return p
}

// on returns the name of the resource, its subresource and its namespace, for messages.
func (p Permission) on() string {
	name := p.resource.String()
	if p.subresource != "" {
		name += "/" + p.subresource
	}
	if p.namespace != "" {
		name += " in the namespace " + p.namespace
	}
	return name
}

// String returns the verb and the resource.
func (p Permission) String() string { return p.verb + " " + p.on() }

func (p Permission) attributes() *authv1.ResourceAttributes {
	return &authv1.ResourceAttributes{Namespace: p.namespace, Verb: p.verb, Group: p.resource.Group, Resource: p.resource.Resource, Subresource: p.subresource}
}

// remedy tells a user how to obtain the permission. Crossplane's RBAC manager lets a provider watch
// CRDs, use all verbs on Secrets, and use all verbs except delete on the kinds in its package.
func (p Permission) remedy() string {
	if p.namespace != "" {
		return remedyForNamespace
	}
	own := p.resource.Group == v1alpha1.Group && p.resource != ProviderConfigUsages.GroupResource() && p.verb != "delete"
	if own || p.resource == Secrets || p.resource.Group == extv1.GroupName {
		return RemedyForOwnKinds
	}
	return ApplyClusterRole
}

// toSeeCRDs are the permissions that the gate itself needs. Without them every kind would appear to
// be missing.
var toSeeCRDs = MayWatch(schema.GroupResource{Group: extv1.GroupName, Resource: "customresourcedefinitions"})

// access checks the provider's permissions with SelfSubjectAccessReviews.
type access struct {
	reviews authclient.SelfSubjectAccessReviewInterface
}

// allowed reports whether the provider has a permission.
func (a *access) allowed(ctx context.Context, p Permission) (bool, error) {
	review := &authv1.SelfSubjectAccessReview{Spec: authv1.SelfSubjectAccessReviewSpec{ResourceAttributes: p.attributes()}}
	got, err := a.reviews.Create(ctx, review, metav1.CreateOptions{})
	if err != nil {
		return false, fmt.Errorf("cannot check whether the provider may %s %s: %w", p.verb, p.on(), err)
	}
	return got.Status.Allowed, nil
}

// ApplyClusterRole is the remedy for missing permissions that Crossplane does not grant, and
// RemedyForOwnKinds is the remedy for permissions that it does grant.
var ApplyClusterRole, RemedyForOwnKinds = remedies(os.Getenv("REVISION_NAME")) //nolint:revive // One call returns both.

// remedyForNamespace is the remedy for a missing permission in one namespace, which may have been deleted.
const remedyForNamespace = "create the Role and RoleBinding provider-kea-secrets in that namespace, as cluster/confined and the Helm chart do, " +
	"or remove the namespace from --secret-namespaces"

// remedies returns the values of ApplyClusterRole and RemedyForOwnKinds. revision is empty when the
// provider runs without Crossplane, where all permissions come from the same manifests.
func remedies(revision string) (beyond, granted string) {
	if revision == "" {
		const again = "reapply the manifests that installed the provider: cluster/standalone, cluster/sharded or the Helm chart"
		return again, again
	}
	return "apply the ClusterRole provider-kea of cluster/rbac, and bind it to the provider's ServiceAccount", "check that Crossplane's RBAC manager is running, because it grants these permissions"
}

// A permissionReport reports missing permissions once instead of after every review. It is not safe
// for concurrent use.
type permissionReport struct {
	log      logging.Logger
	announce func(message string)

	// reported is the last message logged, and seen is the message from the latest review.
	reported, seen string
}

// found records the result of a review. It reports missing permissions only when two consecutive
// reviews agree and the second one was triggered by the timer (onTime). This avoids false alarms
// during installation, when roles and CRDs appear one by one and take a moment to apply.
func (t *permissionReport) found(lacking []Permission, onTime bool) {
	now := missingText(lacking)
	same := t.seen == now
	t.seen = now
	switch {
	case now == "":
		t.reported = ""
	case now != t.reported && same && onTime:
		t.reported = now
		t.log.Info(now, "warning", "the provider waits for these permissions")
		t.announce(now)
	}
}

// missingText returns the message about missing permissions, or "" if none are missing.
func missingText(lacking []Permission) string {
	var says []string
	for _, remedy := range slices.Compact([]string{ApplyClusterRole, RemedyForOwnKinds, remedyForNamespace}) {
		others := func(p Permission) bool { return p.remedy() != remedy }
		if these := slices.DeleteFunc(slices.Clone(lacking), others); len(these) > 0 {
			says = append(says, list(these)+": "+remedy)
		}
	}
	if len(says) == 0 {
		return ""
	}
	return "Missing permissions: " + strings.Join(says, ". ")
}

// list formats permissions, grouped by resource.
func list(ps []Permission) string {
	verbs := map[string][]string{}
	var resources []string
	for _, p := range ps {
		if !slices.Contains(resources, p.on()) {
			resources = append(resources, p.on())
		}
		verbs[p.on()] = append(verbs[p.on()], p.verb)
	}
	for i, r := range resources {
		resources[i] = strings.Join(verbs[r], ", ") + " " + r
	}
	return strings.Join(resources, "; ")
}

// A repeatLogger logs an error at info level the first time, and at debug level when it repeats. It
// is not safe for concurrent use.
type repeatLogger struct {
	logger logging.Logger
	// interval, if set, is the time after which a repeated error is logged at info level again.
	interval time.Duration

	last     string
	loggedAt time.Time
}

// log logs err, and reports whether it used the info level. Call it with nil after a success, so that the next
// error is logged as new.
func (c *repeatLogger) log(message string, err error) bool {
	if err == nil {
		c.last = ""
		return false
	}
	isDue := c.interval > 0 && time.Since(c.loggedAt) >= c.interval
	if err.Error() == c.last && !isDue {
		c.logger.Debug(message, "error", err)
		return false
	}
	c.last = err.Error()
	c.loggedAt = time.Now()
	c.logger.Info(message, "error", err)
	return true
}
