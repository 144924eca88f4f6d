// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// AddProvisioning reads spec.networkProvisioning from the API server, and sets it in the networks that may have
// lost it. VitiStack v1.0.0 drops that field, and with it the gateway, in the conversion to v1alpha1. The options
// must select all of the networks. Call AddProvisioning only if vitistack.HidesProvisioning is true.
func AddProvisioning(ctx context.Context, apiServer client.Reader, networks []*vitistack.NetworkNamespace, options ...client.ListOption) error {
	if !slices.ContainsFunc(networks, (*vitistack.NetworkNamespace).MayLackProvisioning) {
		return nil
	}
	// A scheme can contain only one version of the type, so the list is unstructured.
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(vitistack.ProvisioningGroupVersion.WithKind(vitistack.NetworkNamespaceKind + "List"))
	if err := apiServer.List(ctx, list, options...); err != nil {
		return fmt.Errorf("cannot read the gateways of the NetworkNamespaces: %w", err)
	}
	specs := map[types.UID]vitistack.NetworkNamespaceSpec{}
	for i := range list.Items {
		spec, err := specOf(&list.Items[i])
		if err != nil {
			return fmt.Errorf("cannot read the gateway of NetworkNamespace %s: %w", list.Items[i].GetName(), err)
		}
		specs[list.Items[i].GetUID()] = spec
	}
	for _, nn := range networks {
		if nn.MayLackProvisioning() {
			nn.Spec.NetworkProvisioning = specs[nn.UID].NetworkProvisioning
		}
	}
	return nil
}

func specOf(u *unstructured.Unstructured) (spec vitistack.NetworkNamespaceSpec, _ error) {
	text, err := json.Marshal(u.Object["spec"])
	if err != nil {
		return spec, err
	}
	err = json.Unmarshal(text, &spec)
	return spec, err
}
