// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file deletes the objects of a test when the test ends, and prints them if the test has failed.

// namespacedKinds returns the kinds that the provider reconciles in a namespace. The owners come first,
// because the provider replaces the deleted resources of an owner that exists.
func namespacedKinds() []schema.GroupVersionKind {
	kinds := []schema.GroupVersionKind{vitistack.NetworkConfigurationGroupVersionKind, vitistack.GroupVersion.WithKind(vitistack.NetworkNamespaceKind)}
	kinds = append(kinds, managedKinds()...)
	return append(kinds, v1alpha1.ProviderConfigGroupVersionKind)
}

func managedKinds() (kinds []schema.GroupVersionKind) {
	for _, k := range controller.Kinds {
		kinds = append(kinds, v1alpha1.SchemeGroupVersion.WithKind(k.Info().Name))
	}
	return kinds
}

// registerCleanup deletes a provider configuration and the fixture's resources when the test ends, so
// that the provider stops contacting the test's Kea. If the test has failed, it prints them first.
func (fx *fixture) registerCleanup(config client.Object) {
	t := fx.t // A subtest may replace fx.t.
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), testenv.Patience)
		defer cancel()
		if t.Failed() {
			t.Log(fx.describeNamespace(ctx, config))
		}
		err := ignoreMissing(fx.client.Delete(ctx, config))
		if err := errors.Join(err, fx.forceDeleteObjects(ctx, fx.namespace, namespacedKinds())); err != nil {
			t.Errorf("cannot empty namespace %s: %v", fx.namespace, err)
		}
	})
}

// describeNamespace returns a provider configuration, and the resources, events and log lines of the fixture's namespace.
func (fx *fixture) describeNamespace(ctx context.Context, config client.Object) string {
	const maxResources, maxLines = 20, 200
	out := &strings.Builder{}
	addManifest := func(o client.Object) {
		if kind, err := fx.client.GroupVersionKindFor(o); err == nil {
			o.GetObjectKind().SetGroupVersionKind(kind) // The client clears the kind of a typed object.
		}
		o.SetManagedFields(nil)
		manifest, _ := yaml.Marshal(o)
		fmt.Fprintf(out, "---\n%s", manifest)
	}
	fmt.Fprintf(out, "resources of namespace %s (up to %d of each kind):\n", fx.namespace, maxResources)
	err := fx.client.Get(ctx, client.ObjectKeyFromObject(config), config)
	if err == nil {
		addManifest(config)
	}
	for _, kind := range namespacedKinds() {
		all := &unstructured.UnstructuredList{}
		all.SetGroupVersionKind(kind)
		err = errors.Join(err, ignoreMissing(fx.client.List(ctx, all, client.InNamespace(fx.namespace), client.Limit(maxResources))))
		for _, o := range all.Items {
			addManifest(&o)
		}
	}
	events := &corev1.EventList{}
	if err := errors.Join(err, fx.client.List(ctx, events, client.InNamespace(fx.namespace), client.Limit(maxLines))); err != nil {
		fmt.Fprintf(out, "cannot read everything: %v\n", err)
	}
	for _, e := range events.Items {
		fmt.Fprintf(out, "event of %s %s: %s: %s\n", e.InvolvedObject.Kind, e.InvolvedObject.Name, e.Reason, e.Message)
	}
	if fx.provider != nil {
		fmt.Fprintf(out, "the provider's last log lines about the namespace:\n%s",
			tail(strings.Join(fx.provider.getLogLinesWith(fx.namespace), ""), maxLines))
	}
	return out.String()
}

// forceDeleteObjects deletes the objects of some kinds regardless of their finalizers.
func (env *environment) forceDeleteObjects(ctx context.Context, namespace string, kinds []schema.GroupVersionKind) (err error) {
	for _, kind := range kinds {
		all := &metav1.PartialObjectMetadataList{}
		all.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		err = errors.Join(err, ignoreMissing(env.client.List(ctx, all, client.InNamespace(namespace))))
		for _, o := range all.Items {
			err = errors.Join(err, ignoreMissing(env.client.Delete(ctx, &o)),
				ignoreMissing(env.client.Patch(ctx, &o, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))))
		}
	}
	return err
}

// ignoreMissing returns nil if an error means that an object or its CRD does not exist.
func ignoreMissing(err error) error {
	if apimeta.IsNoMatchError(err) {
		return nil
	}
	return client.IgnoreNotFound(err)
}
