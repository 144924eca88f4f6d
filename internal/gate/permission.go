// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	authv1 "k8s.io/api/authorization/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	authclient "k8s.io/client-go/kubernetes/typed/authorization/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// A Permission is a permission in all namespaces.
type Permission struct {
	verb        string
	resource    schema.GroupResource
	subresource string
}

// Secrets is the resource of Secrets.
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

// on returns the resource in messages.
func (p Permission) on() string {
	if p.subresource == "" {
		return p.resource.String()
	}
	return p.resource.String() + "/" + p.subresource
}

// remedy returns the remedy if the permission is missing. Crossplane's RBAC manager grants a provider to watch CRDs, and all
// verbs on Secrets and on the kinds in its package, except delete on these.
func (p Permission) remedy() string {
	own := p.resource.Group == v1alpha1.Group && p.resource != ProviderConfigUsages.GroupResource() && p.verb != "delete"
	if own || p.resource == Secrets || p.resource.Group == extv1.GroupName {
		return awaitCrossplane
	}
	return ApplyClusterRole
}

// toSeeCRDs are the permissions of the gate itself. Without them every kind would seem to be missing.
var toSeeCRDs = MayWatch(schema.GroupResource{Group: extv1.GroupName, Resource: "customresourcedefinitions"})

// access asks the API server about the provider's permissions. It has no state.
type access struct {
	reviews authclient.SelfSubjectAccessReviewInterface
}

// allowed reports whether the provider has a permission.
func (a *access) allowed(ctx context.Context, p Permission) (bool, error) {
	review := &authv1.SelfSubjectAccessReview{Spec: authv1.SelfSubjectAccessReviewSpec{
		ResourceAttributes: &authv1.ResourceAttributes{
			Verb:        p.verb,
			Group:       p.resource.Group,
			Resource:    p.resource.Resource,
			Subresource: p.subresource,
		},
	}}
	got, err := a.reviews.Create(ctx, review, metav1.CreateOptions{})
	if err != nil {
		return false, fmt.Errorf("cannot ask whether the provider may %s %s: %w", p.verb, p.on(), err)
	}
	return got.Status.Allowed, nil
}

// ApplyClusterRole is the remedy for missing permissions that Crossplane does not grant, and awaitCrossplane the one for the
// others.
var ApplyClusterRole, awaitCrossplane = remedies(os.Getenv("REVISION_NAME"))

// remedies returns both remedies for a ProviderRevision of Crossplane. Without one all permissions come from the same
// manifests.
func remedies(revision string) (beyond, granted string) {
	if revision == "" {
		const again = "apply again what the provider was installed with: cluster/standalone, cluster/sharded or the Helm chart"
		return again, again
	}
	return "apply the ClusterRole provider-kea of cluster/rbac, and bind it to the provider's ServiceAccount", "Crossplane's RBAC manager grants them"
}

// A permissionReport reports missing permissions once, not after each review. It is for one goroutine.
type permissionReport struct {
	log      logging.Logger
	announce func(message string)

	// reported is the last message, and seen that of the last review.
	reported, seen string
}

// found takes the result of a review. It reports a result that two reviews have in common, the second of them caused by the
// interval alone (onTime). Roles and CRDs may be created one by one after the provider has started, and a new role is in
// force a moment later.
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

// missingText returns the message about missing permissions; "" if there are none.
func missingText(lacking []Permission) string {
	var says []string
	for _, remedy := range slices.Compact([]string{ApplyClusterRole, awaitCrossplane}) {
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

// list returns the text for some permissions, by resource.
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

// A repeatLogger logs recurring errors. An error that equals the last one is logged at level debug. It is for one goroutine.
type repeatLogger struct {
	logger logging.Logger
	last   string
}

// log logs an error. Call it with nil when the attempt succeeds.
func (c *repeatLogger) log(message string, err error) {
	if err == nil {
		c.last = ""
		return
	}
	say := c.logger.Debug
	if text := err.Error(); text != c.last {
		c.last, say = text, c.logger.Info
	}
	say(message, "error", err)
}
