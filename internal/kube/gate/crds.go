// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/customresourcesgate"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	extclient "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset"
	extinformers "k8s.io/apiextensions-apiserver/pkg/client/informers/externalversions/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// A CRD is a CustomResourceDefinition that a part requires.
type CRD struct {
	schema.GroupVersionResource

	// Otherwise lists the versions that are acceptable instead of Version.
	Otherwise []string

	// Schema is true if the part reads the CRD's schema. By default the schema is dropped to save
	// memory.
	Schema bool

	// Created is true if the part creates objects of this kind. Such a part stops as soon as the
	// CRD is being deleted, because it would recreate the objects that are deleted with the CRD.
	// Other parts run until the CRD is gone, because they may have finalizers to remove.
	Created bool

	// Remedy is logged when the CRD is missing. Leave it empty for a CRD that is normally absent.
	Remedy string

	// Foreign is true for the CRD of another project. Its absence is logged, but is not a warning.
	Foreign bool

	// Optional is true for the CRD of a feature that many installations do not use. The gate
	// reports neither the missing CRD nor the missing permissions of the parts that need the CRD
	// until Gate.Require is called.
	Optional bool
}

func (c CRD) name() string { return c.GroupResource().String() }

func (c CRD) versions() []string { return append([]string{c.Version}, c.Otherwise...) }

func (c CRD) accepts(version string) bool { return slices.Contains(c.versions(), version) }

// CRDs contains the installed CRDs of a part, by resource.
type CRDs map[schema.GroupResource]*extv1.CustomResourceDefinition

// same reports whether c and other contain the same objects at the same generations.
func (c CRDs) same(other CRDs) bool {
	for name, crd := range c {
		o, ok := other[name]
		if !ok || o.UID != crd.UID || o.Generation != crd.Generation {
			return false
		}
	}
	return len(c) == len(other)
}

// terminating reports whether any of the CRDs is being deleted.
func (c CRDs) terminating() bool {
	for _, crd := range c {
		if !crd.DeletionTimestamp.IsZero() {
			return true
		}
	}
	return false
}

const watchFailure = "Cannot watch CustomResourceDefinition"

// A crdWatch watches each required CRD by name, because a cluster can have thousands of CRDs. It is
// safe for concurrent use.
type crdWatch struct {
	informers map[string]cache.SharedIndexInformer
	changed   func()
	log       logging.Logger
}

func newCRDWatch(c extclient.Interface, log logging.Logger, needs []Need, changed func()) *crdWatch {
	w := &crdWatch{informers: map[string]cache.SharedIndexInformer{}, changed: changed, log: log}
	// keepsSchema has an entry for each CRD to watch.
	keepsSchema := map[string]bool{}
	for _, n := range needs {
		for _, crd := range n.CRDs {
			if !keepsSchema[crd.name()] {
				keepsSchema[crd.name()] = crd.Schema
			}
		}
	}
	for name, schema := range keepsSchema {
		w.informers[name] = newInformer(c, log, name, schema, changed)
	}
	return w
}

func newInformer(c extclient.Interface, log logging.Logger, name string, schema bool, changed func()) cache.SharedIndexInformer {
	i := extinformers.NewFilteredCustomResourceDefinitionInformer(c, 0, cache.Indexers{}, func(o *metav1.ListOptions) {
		o.FieldSelector = fields.OneTermEqualSelector(metav1.ObjectNameField, name).String()
	})
	failures := repeatLogger{logger: log.WithValues("name", name)}
	// These setters fail only on an informer that has already started.
	_ = i.SetWatchErrorHandlerWithContext(func(_ context.Context, _ *cache.Reflector, err error) {
		failures.log(watchFailure, err)
	})
	if !schema {
		_ = i.SetTransform(customresourcesgate.TransformStripCRDSchema)
	}
	_, _ = i.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(any) { changed() },
		UpdateFunc: func(any, any) { changed() },
		DeleteFunc: func(any) { changed() },
	})
	return i
}

// run uses spawn to start the watches, which stop when ctx is canceled. It does not block.
func (w *crdWatch) run(ctx context.Context, spawn func(func())) {
	for name, i := range w.informers {
		spawn(func() { i.RunWithContext(ctx) })
		// A missing CRD causes no event, so also signal a change when the informer has synced.
		spawn(func() {
			if _, ok := awaitSync(ctx, w.log.WithValues("name", name), watchFailure, i.HasSynced); ok {
				w.changed()
			}
		})
	}
}

// known reports whether all watches have synced.
func (w *crdWatch) known() bool {
	for _, i := range w.informers {
		if !i.HasSynced() {
			return false
		}
	}
	return true
}

// installed returns the CRD with the required name, or nil.
func (w *crdWatch) installed(need CRD) (crd *extv1.CustomResourceDefinition) {
	for _, o := range w.informers[need.name()].GetStore().List() { // at most one
		crd, _ = o.(*extv1.CustomResourceDefinition)
	}
	return crd
}

// split separates the required CRDs into those that are served and those that are missing.
func (w *crdWatch) split(needs []CRD) (CRDs, []CRD) {
	found := CRDs{}
	missing := []CRD(nil)
	for _, need := range needs {
		if crd := w.installed(need); serves(crd, need) {
			found[need.GroupResource()] = crd
			continue
		}
		missing = append(missing, need)
	}
	return found, missing
}

// serves reports whether an installed CRD meets a requirement. A CRD that is being deleted still
// does, unless need.Created is set.
func serves(crd *extv1.CustomResourceDefinition, need CRD) bool {
	if crd == nil {
		return false
	}
	if need.Created && !crd.DeletionTimestamp.IsZero() {
		return false
	}
	served := slices.ContainsFunc(servedVersions(crd), need.accepts)
	established := slices.ContainsFunc(crd.Status.Conditions, func(c extv1.CustomResourceDefinitionCondition) bool {
		return c.Type == extv1.Established && c.Status == extv1.ConditionTrue
	})
	return served && established
}

func servedVersions(crd *extv1.CustomResourceDefinition) (out []string) {
	for _, v := range crd.Spec.Versions {
		if v.Served {
			out = append(out, v.Name)
		}
	}
	return out
}

// CheckVersions returns an error if an installed CRD serves only versions that are not acceptable.
func (c CRD) CheckVersions(installed *extv1.CustomResourceDefinition) error {
	served := servedVersions(installed)
	if len(served) == 0 || slices.ContainsFunc(served, c.accepts) {
		return nil
	}
	return fmt.Errorf("CustomResourceDefinition %s serves %s, but this provider supports %s: upgrade the provider",
		c.name(), strings.Join(served, ", "), strings.Join(slices.Sorted(slices.Values(c.versions())), ", "))
}

// checkVersions calls CheckVersions for the required CRDs that are installed, and returns the first error.
func (w *crdWatch) checkVersions(needs []CRD) error {
	for _, need := range needs {
		crd := w.installed(need)
		if crd == nil {
			continue
		}
		if err := need.CheckVersions(crd); err != nil {
			return err
		}
	}
	return nil
}

// waitingText returns the log message of a part that waits for CRDs.
func waitingText(p Part, missing []CRD) string {
	names := make([]string, len(missing))
	remedies := make([]string, len(missing))
	for i, crd := range missing {
		names[i] = crd.name()
		remedies[i] = crd.Remedy
	}
	return fmt.Sprintf("Not serving %s: CustomResourceDefinition %s is missing: %s",
		p.Name, strings.Join(names, ", "), strings.Join(slices.Compact(remedies), "; "))
}

// CRDs of the provider's own kinds. They may be created shortly after the provider starts.
var (
	ProviderConfigs        = packaged("providerconfigs")
	ClusterProviderConfigs = packaged("clusterproviderconfigs")

	// ProviderConfigUsages exists only in clusters that ran an older version of the provider,
	// because Crossplane does not delete CRDs on upgrade.
	ProviderConfigUsages = CRD{GroupVersionResource: v1alpha1.SchemeGroupVersion.WithResource("providerconfigusages")}
)

// packaged returns the requirement for a CRD that Crossplane installs with the package.
func packaged(resource string) CRD {
	return CRD{
		GroupVersionResource: v1alpha1.SchemeGroupVersion.WithResource(resource),
		Remedy:               "with Crossplane, check that the package is installed; without Crossplane, apply package/crds",
	}
}

// Managed returns the requirement for the CRD of a managed resource. Crossplane creates that CRD
// when the package's ManagedResourceDefinition is activated.
func Managed(r schema.GroupResource) CRD {
	return CRD{
		GroupVersionResource: r.WithVersion(v1alpha1.SchemeGroupVersion.Version),
		Remedy:               "with Crossplane, activate it in a ManagedResourceActivationPolicy; without Crossplane, apply package/crds",
	}
}

// ToConnect returns the requirements for using the given kinds of provider configuration: their
// CRDs, and permission to watch them.
func ToConnect(kinds ...CRD) Need {
	n := Need{CRDs: kinds}
	for _, crd := range n.CRDs {
		n.Permissions = append(n.Permissions, MayWatch(crd.GroupResource())...)
	}
	return n
}

// ToWatchSecrets returns the requirements for watching the Secrets of a namespace, which may be
// metav1.NamespaceAll.
func ToWatchSecrets(namespace string) Need {
	permissions := MayWatch(Secrets)
	for i := range permissions {
		permissions[i].namespace = namespace
	}
	return Need{Permissions: permissions}
}

// ToManage returns the requirements of the controller of a managed resource.
func ToManage(kind CRD) Need {
	uses := ToConnect(ProviderConfigs, ClusterProviderConfigs)
	return Need{CRDs: append([]CRD{kind}, uses.CRDs...), Permissions: append(MayWatch(kind.GroupResource()), uses.Permissions...)}
}

// Requirements for reading the cluster UID, and for following the labels of namespaces.
var (
	ToGetNamespaces   = Need{Permissions: []Permission{May("get", namespaces)}}
	ToWatchNamespaces = Need{Permissions: MayWatch(namespaces)}

	namespaces = schema.GroupResource{Resource: "namespaces"}
)
