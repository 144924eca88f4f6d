// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// useRemediesFor selects the remedies for a provider that runs under a Crossplane revision, or without
// Crossplane if revision is empty.
func useRemediesFor(t *testing.T, revision string) {
	t.Helper()
	beyond := ApplyClusterRole
	granted := RemedyForOwnKinds
	t.Cleanup(func() {
		ApplyClusterRole = beyond
		RemedyForOwnKinds = granted
	})
	ApplyClusterRole, RemedyForOwnKinds = remedies(revision)
}

func TestMissingText(t *testing.T) {
	lacking := []Permission{May("list", Secrets), May("get", schema.GroupResource{Resource: "namespaces"})}
	cases := map[string]struct{ reason, revision, want string }{
		"Crossplane": {
			reason:   "With Crossplane, some permissions come from its RBAC manager, and the others from cluster/rbac.",
			revision: "provider-kea-1",
			want:     "Missing permissions: get namespaces: apply the ClusterRole provider-kea of cluster/rbac, and bind it to the provider's ServiceAccount. list secrets: check that Crossplane's RBAC manager is running, because it grants these permissions",
		},
		"Standalone": {
			reason: "Without Crossplane, the remedy for all permissions is to reapply the provider's manifests.",
			want:   "Missing permissions: list secrets; get namespaces: reapply the manifests that installed the provider: cluster/standalone, cluster/sharded or the Helm chart",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			useRemediesFor(t, tc.revision)
			if diff := cmp.Diff(tc.want, missingText(lacking)); diff != "" {
				t.Errorf("%s\nmissingText(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestPermissionReport(t *testing.T) {
	useRemediesFor(t, "provider-kea-1")
	machines := schema.GroupResource{Group: "example.com", Resource: "machines"}
	get := May("get", schema.GroupResource{Resource: "namespaces"})
	list := May("list", schema.GroupResource{Group: "kea.crossplane.io", Resource: "keareservations"})
	all := []Permission{get, May("list", machines), May("patch", machines).Sub("status"), May("watch", machines)}
	const lacks = "Missing permissions: "
	var (
		crossplane = "list keareservations.kea.crossplane.io: " + RemedyForOwnKinds
		lacksGet   = lacks + "get namespaces: " + ApplyClusterRole
		lacksAll   = lacks + "get namespaces; list, watch machines.example.com; patch machines.example.com/status: " + ApplyClusterRole
	)
	// A review is the result of one access review. onTime means that the timer triggered the review.
	type review struct {
		lacking []Permission
		onTime  bool
	}
	cases := map[string]struct {
		reason  string
		reviews []review
		want    []string
	}{
		"Nothing": {reason: "Nothing is reported if no permission is missing.", reviews: []review{{nil, false}, {nil, true}}},
		"Once": {
			reason:  "Missing permissions are reported once, grouped by resource.",
			reviews: []review{{all, false}, {all, true}, {all, true}, {all, true}},
			want:    []string{lacksAll},
		},
		"Crossplane": {
			reason:  "A missing permission on the provider's own kinds is attributed to Crossplane's RBAC manager.",
			reviews: []review{{[]Permission{list}, false}, {[]Permission{list}, true}},
			want:    []string{lacks + crossplane},
		},
		"Secrets": {
			reason:  "A missing permission on Secrets is attributed to Crossplane's RBAC manager.",
			reviews: []review{{MayWatch(Secrets), false}, {MayWatch(Secrets), true}},
			want:    []string{lacks + "list, watch secrets: " + RemedyForOwnKinds},
		},
		"SecretsOfNamespace": {
			reason:  "A missing permission in one namespace is reported with that namespace.",
			reviews: []review{{ToWatchSecrets("lab").Permissions, false}, {ToWatchSecrets("lab").Permissions, true}},
			want:    []string{lacks + "list, watch secrets in the namespace lab: " + remedyForNamespace},
		},
		"Both": {
			reason:  "Each missing permission is reported with its own remedy.",
			reviews: []review{{[]Permission{list, get}, false}, {[]Permission{list, get}, true}},
			want:    []string{lacksGet + ". " + crossplane},
		},
		"Start": {
			reason:  "Permissions that are missing only briefly at start-up are not reported.",
			reviews: []review{{[]Permission{get}, false}, {all, false}, {all, false}, {nil, true}},
		},
		"More": {
			reason:  "Additional missing permissions cause a new report.",
			reviews: []review{{[]Permission{get}, false}, {[]Permission{get}, true}, {all, false}, {all, true}},
			want:    []string{lacksGet, lacksAll},
		},
		"Partly": {
			reason:  "A partial grant that only one review observes causes no new report.",
			reviews: []review{{all, false}, {all, true}, {[]Permission{get}, true}, {nil, true}},
			want:    []string{lacksAll},
		},
		"Again": {
			reason:  "Permissions that are granted and then revoked are reported again.",
			reviews: []review{{all, false}, {all, true}, {nil, true}, {all, false}, {all, true}},
			want:    []string{lacksAll, lacksAll},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got []string
			permissionReport := permissionReport{log: logging.NewNopLogger(), announce: func(m string) { got = append(got, m) }}
			for _, r := range tc.reviews {
				permissionReport.found(r.lacking, r.onTime)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\npermissionReport.found(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestComplaints(t *testing.T) {
	refused := errors.New("refused")
	forbidden := errors.New("forbidden")
	log := &lines{Logger: logging.NewNopLogger()}
	c := repeatLogger{logger: log}
	for _, err := range []error{nil, refused, refused, forbidden, refused, nil, refused} {
		c.log("Cannot ask", err)
	}
	want := []string{"Cannot ask: refused", "Cannot ask: forbidden", "Cannot ask: refused", "Cannot ask: refused"}
	if diff := cmp.Diff(want, log.all()); diff != "" {
		t.Errorf("An error is logged once, until there is another one or none.\nrepeatLogger.log(...): -want, +got:\n%s", diff)
	}
}

// lines records log lines above the debug level.
type lines struct {
	logging.Logger

	mu   sync.Mutex
	said []string
}

func (l *lines) Info(message string, kv ...any) {
	if i := slices.Index(kv, any("error")); i >= 0 {
		message = fmt.Sprintf("%s: %v", message, kv[i+1])
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.said = append(l.said, message)
}

func (l *lines) all() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.said)
}
