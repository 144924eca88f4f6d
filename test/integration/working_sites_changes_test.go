// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/kea"
)

// This file makes the everyday changes of TestWorkingSites. The provider may refuse none of them.

// Every subnet gets an option with addedDomain, and every IPv4 subnet gets addedRelay.
const (
	addedDomain = "added.example.com"
	addedRelay  = "192.0.2.3"
)

// editSubnets shrinks a pool, adds an option and adds one common relay in every subnet. The provider applies an edit as
// a whole, so the option in an answer shows the other changes too.
func (s *workingSite) editSubnets(manifests []unstructured.Unstructured, before map[siteClient]siteAnswer) {
	s.t.Helper()
	family := s.spec.family
	for i := range manifests {
		if manifests[i].GetKind() != expand.SubnetKind(family).Info().Name {
			continue
		}
		spec := manifests[i].Object["spec"].(jsonObject)
		fields := spec["forProvider"].(jsonObject)
		if pools, _ := fields["pools"].([]any); len(pools) > 0 {
			fields["pools"] = append(s.withoutOneAddress(pools[0].(jsonObject)), pools[1:]...)
		}
		options, _ := fields["optionData"].([]any)
		fields["optionData"] = append(options, newOption(byFamily(family, "domain-name", "domain-search"), addedDomain))
		relays, _, _ := unstructured.NestedSlice(fields, "relay", "ipAddresses")
		if added := any(byFamily(family, addedRelay, "2001:db8:ffff::3")); !slices.Contains(relays, added) {
			fields["relay"] = jsonObject{"ipAddresses": append(relays, added)}
		}

		patch, err := json.Marshal(jsonObject{"spec": spec})
		if err != nil {
			s.t.Fatal(err)
		}
		if err := s.client.Patch(s.t.Context(), manifests[i].DeepCopy(), client.RawPatch(types.MergePatchType, patch)); err != nil {
			s.t.Fatal(err)
		}
	}
	want := maps.Clone(before)
	for c, answer := range want {
		answer.domain = addedDomain
		want[c] = answer
	}
	s.awaitAnswers("an edit", want, reservedMachines|leasedMachines)
}

// withoutOneAddress splits a pool of a spec at an unused address. The pool keeps both ends, which some quirks need.
func (s *workingSite) withoutOneAddress(pool jsonObject) []any {
	s.t.Helper()
	text, isText := pool["pool"].(string)
	if !isText {
		text = fmt.Sprint(pool["first"], "-", pool["last"])
	}
	var whole kea.Pool
	if err := whole.UnmarshalText([]byte(text)); err != nil {
		s.t.Fatal(err)
	}
	omitted := whole.Last.Prev().Prev()
	var parts []any
	for _, r := range []kea.Pool{{First: whole.First, Last: omitted.Prev()}, {First: omitted.Next(), Last: whole.Last}} {
		part := maps.Clone(pool)
		delete(part, "first")
		delete(part, "last")
		part["pool"] = r.String()
		parts = append(parts, part)
	}
	return parts
}

// createSubnets creates the site's new subnets with their reservations, and returns the manifests. The manifests and the
// expected answers come from another Kea, which has these subnets in its file.
func (s *workingSite) createSubnets() []unstructured.Unstructured {
	s.t.Helper()
	model := startWorkingSite(s.t.(*testing.T), siteSpec{family: s.spec.family, topology: standalone, subnets: s.spec.newSubnets})
	want := model.getAnswers()
	manifests := model.importManifests(s.namespace, s.config.Name)
	model.killServers()

	for _, manifest := range manifests {
		created := manifest.DeepCopy()
		created.SetAnnotations(nil) // With an external name, the resource would count as rebuilt.
		s.createObject(created)
	}
	s.awaitAnswers("the creation", want, reservedMachines)
	s.spec.subnets = slices.Concat(s.spec.subnets, s.spec.newSubnets)
	s.bootMachines()
	return manifests
}

// createReservations reserves an address for the addedMachine of each subnet, and returns the manifests.
func (s *workingSite) createReservations() (manifests []unstructured.Unstructured) {
	s.t.Helper()
	for _, sub := range s.spec.subnets {
		if sub.mayLeavePool() {
			s.boot(siteClient{sub, addedMachine})
		}
	}
	s.daemons[0].awaitSnapshots(2) // The provider judges a move only if it knows the lease.
	for _, sub := range s.spec.subnets {
		fields := byFamily(sub.family, jsonObject{"ipAddress": sub.address(addedHost)}, jsonObject{"ipAddresses": []any{sub.address(addedHost)}})
		fields["subnet"] = netip.MustParsePrefix(sub.prefix).Masked().String()
		fields["hwAddress"] = sub.mac(addedMachine)
		manifest := unstructured.Unstructured{Object: jsonObject{
			"metadata": jsonObject{"namespace": s.namespace, "name": fmt.Sprint("added", sub.id)},
			"spec": jsonObject{
				"providerConfigRef": jsonObject{"kind": v1alpha1.ClusterProviderConfigKind, "name": s.config.Name},
				"forProvider":       fields,
			},
		}}
		manifest.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind(expand.KindOf(s.spec.family)))
		s.createObject(manifest.DeepCopy())
		manifests = append(manifests, manifest)
		sub.hasAddedMachine = true
	}
	for _, sub := range s.spec.subnets {
		c := siteClient{sub, addedMachine}
		s.awaitOneServer("the new reservation of "+c.String(), s.activeDaemons(), c, func(n testNetwork) error {
			got, err := c.tryGetAnswer(n)
			return errorIf(got.address != addr(n.address(addedHost)), fmt.Sprint("got ", got, err))
		})
	}
	return manifests
}
