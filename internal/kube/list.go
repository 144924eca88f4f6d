// SPDX-License-Identifier: Apache-2.0

// Package kube and the packages below it contain helpers for Kubernetes that know nothing about Kea.
package kube

import (
	"context"
	"iter"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// List returns the objects of a list, which it reads in pages of a size, because there can be tens of
// thousands. It does not modify empty. An error ends the sequence.
func List(ctx context.Context, reader client.Reader, empty client.ObjectList, size int64, opts ...client.ListOption) iter.Seq2[client.Object, error] {
	return func(yield func(client.Object, error) bool) {
		for token := ""; ; {
			var items []runtime.Object
			page := empty.DeepCopyObject().(client.ObjectList)
			err := reader.List(ctx, page, append(slices.Clip(opts), client.Limit(size), client.Continue(token))...)
			if err == nil {
				items, err = apimeta.ExtractList(page)
			}
			if err != nil {
				yield(nil, err)
				return
			}
			for _, o := range items {
				if !yield(o.(client.Object), nil) {
					return
				}
			}
			token = page.GetContinue()
			if token == "" {
				return
			}
		}
	}
}
