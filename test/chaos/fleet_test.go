// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

// fleet is the desired state. The servers are compared with it at the end of a round.
type fleet struct {
	configs      map[string]string               // the provider configuration of the machines of each namespace
	machines     map[string]*machine             // NetworkConfigurations, by namespace/name
	reservations map[string]*reserved            // resources that users create, by namespace/name
	leased       map[kea.Family]map[int]identity // the identity in the lease of each device
	subnets      map[network]*managedSubnet
	booted       map[int]*bootedMachine // the machines that boot from the network, by device
}

// machine is a NetworkConfiguration. Each device is pinned to the address with its number.
type machine struct {
	devices []int
}

// reserved is a KeaReservation or KeaReservation6 that a user creates.
type reserved struct {
	family kea.Family
	config string
	id     identity
	// addresses contains the numbers of the specified addresses. Without them, the resource allocates
	// from the range that begins at rangeFirst, or else waits for a lease.
	addresses  []int
	rangeFirst int
	hostname   string
	// owner is the resource whose address this resource names. The planner sets contended on the owner.
	owner     string
	contended bool
}

// object returns an empty resource of the right kind.
func (r *reserved) object(name string) client.Object {
	if r.family == kea.DHCPv6 {
		return &v1alpha1.KeaReservation6{ObjectMeta: meta(name)}
	}
	return &v1alpha1.KeaReservation{ObjectMeta: meta(name)}
}

func newFleet() fleet {
	return fleet{
		configs:      firstConfigs(),
		machines:     map[string]*machine{},
		reservations: map[string]*reserved{},
		leased:       map[kea.Family]map[int]identity{kea.DHCPv4: {}, kea.DHCPv6: {}},
		subnets:      map[network]*managedSubnet{},
		booted:       map[int]*bootedMachine{},
	}
}

// patience is how long a user retries a request.
const patience = 2 * time.Minute

// try retries a request that a fault may block.
func (fx *fixture) try(do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(fx.t.Context(), patience)
	defer cancel()
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		err := do(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the request did not succeed within %s: %w", patience, err)
		case <-tick.C:
		}
	}
}

// createMachine implements "machine NAME DEVICES". It creates a NetworkConfiguration.
func (fx *fixture) createMachine(args []string) error {
	devices, err := parseNumbers(args[1])
	if err != nil {
		return err
	}
	fx.fleet.machines[args[0]] = &machine{devices: devices}
	return fx.createObject(newMachine(args[0], devices))
}

func newMachine(name string, devices []int) *vitistack.NetworkConfiguration {
	nc := &vitistack.NetworkConfiguration{ObjectMeta: meta(name)}
	nc.Spec.Name = nc.Name
	nc.Spec.Provider = vitistack.ProviderKea
	nc.Spec.DatacenterIdentifier = "dc1"
	nc.Spec.SupervisorIdentifier = "sv1"
	nc.Spec.ClusterIdentifier = "cluster1"
	nc.Spec.NetworkInterfaces = interfaces(devices)
	return nc
}

// createNetworkNamespace creates a NetworkNamespace whose machines use a provider configuration. A
// network with the fixed subnet is dual-stack.
func (fx *fixture) createNetworkNamespace(name, config, prefix string) error {
	nn := &crds.NetworkNamespace{ObjectMeta: meta(name)}
	nn.Annotations = providerConfigAnnotations(config)
	nn.Spec.DatacenterIdentifier = "dc1"
	nn.Spec.SupervisorIdentifier = "sv1"
	nn.Spec.ClusterIdentifier = "cluster1"
	nn.Spec.Environment = "test"
	nn.Spec.Provider = "example"
	if err := fx.createObject(nn); err != nil {
		return err
	}
	return fx.try(func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(nn), nn); err != nil {
			return err
		}
		nn.Status.IPv4Prefix = prefix
		nn.Status.Created = metav1.Now()
		if prefix == subnet {
			nn.Status.IPv6Prefix = subnet6
		} else if strings.Contains(prefix, ":") {
			nn.Status.IPv4Prefix = ""
			nn.Status.IPv6Prefix = prefix
		}
		return fx.client.Status().Update(ctx, nn)
	})
}

// setDevices implements "devices NAME DEVICES". It changes the interfaces of a machine.
func (fx *fixture) setDevices(args []string) error {
	m, found := fx.fleet.machines[args[0]]
	if !found {
		return nil // Its creation was dropped from the history.
	}
	var err error
	if m.devices, err = parseNumbers(args[1]); err != nil {
		return err
	}
	return fx.edit(&vitistack.NetworkConfiguration{ObjectMeta: meta(args[0])}, func(nc *vitistack.NetworkConfiguration) {
		nc.Spec.NetworkInterfaces = interfaces(m.devices)
	})
}

// move implements "move NAMESPACE CONFIG". It moves a namespace's machines to other servers.
func (fx *fixture) move(args []string) error {
	fx.fleet.configs[args[0]] = args[1]
	nn := &crds.NetworkNamespace{ObjectMeta: meta(args[0] + "/net")}
	return fx.edit(nn, func(nn *crds.NetworkNamespace) { nn.Annotations = providerConfigAnnotations(args[1]) })
}

// createReservation implements "reserve NAME CONFIG IDENTITY ADDRESS". It creates a KeaReservation.
func (fx *fixture) createReservation(args []string) error {
	id, address, err := parseIdentityAndNumber(args[2], args[3])
	if err != nil {
		return err
	}
	fx.fleet.reservations[args[0]] = &reserved{config: args[1], id: id, addresses: []int{address}}
	return fx.createObject(newReservation(args[0], args[1], subnet, id, addressOf(address)))
}

func newReservation(name, config, prefix string, id identity, address netip.Addr) *v1alpha1.KeaReservation {
	r := &v1alpha1.KeaReservation{ObjectMeta: meta(name)}
	r.Spec.ForProvider = v1alpha1.KeaReservationParameters{Subnet: prefix}
	if address.IsValid() {
		r.Spec.ForProvider.IPAddress = address.String()
	}
	r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.Identifier = id.inSpec()
	r.Spec.ProviderConfigReference = referenceTo(config)
	return r
}

func referenceTo(config string) *xpv2.ProviderConfigReference {
	return &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: config}
}

// setAddress implements "readdress NAME ADDRESSES". It changes the addresses of a reservation.
func (fx *fixture) setAddress(args []string) error {
	r, found := fx.fleet.reservations[args[0]]
	if !found {
		return nil
	}
	var err error
	if r.addresses, err = parseNumbers(args[1]); err != nil {
		return err
	}
	if r.family == kea.DHCPv6 {
		return fx.setParameter(r.object(args[0]), "ipAddresses", expandedAddresses(r.addresses))
	}
	return fx.setParameter(r.object(args[0]), "ipAddress", addressOf(r.addresses[0]))
}

// setHostname implements "hostname NAME HOSTNAME". It changes the hostname of a reservation.
func (fx *fixture) setHostname(args []string) error {
	r, found := fx.fleet.reservations[args[0]]
	if !found {
		return nil
	}
	r.hostname = args[1]
	return fx.setParameter(r.object(args[0]), "hostname", r.hostname)
}

// setParameter sets a field of spec.forProvider.
func (fx *fixture) setParameter(o client.Object, field string, value any) error {
	patch, err := json.Marshal(map[string]any{"spec": map[string]any{"forProvider": map[string]any{field: value}}})
	if err != nil {
		return err
	}
	return fx.try(func(ctx context.Context) error {
		return fx.client.Patch(ctx, o, client.RawPatch(types.MergePatchType, patch))
	})
}

// deleteObject implements "delete NAME". It deletes a NetworkConfiguration or a reservation.
func (fx *fixture) deleteObject(args []string) error {
	var o client.Object = &vitistack.NetworkConfiguration{ObjectMeta: meta(args[0])}
	if r, found := fx.fleet.reservations[args[0]]; found {
		o = r.object(args[0])
	}
	delete(fx.fleet.machines, args[0])
	delete(fx.fleet.reservations, args[0])
	return fx.delete(o)
}

// delete deletes an object. Without a precondition, the API server ignores a finalizer that is added
// while it handles the request (Store.Delete in k8s.io/apiserver), and no controller can clean up.
func (fx *fixture) delete(o client.Object) error {
	return fx.try(func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return client.IgnoreNotFound(err)
		}
		return client.IgnoreNotFound(fx.client.Delete(ctx, o, client.Preconditions{ResourceVersion: new(o.GetResourceVersion())}))
	})
}

// createObject creates an object. An earlier attempt may have succeeded despite its error.
func (fx *fixture) createObject(o client.Object) error {
	return fx.try(func(ctx context.Context) error {
		err := fx.client.Create(ctx, o)
		if apierrors.IsAlreadyExists(err) {
			return nil
		}
		return err
	})
}

// edit changes an object, and retries after a conflict.
func (fx *fixture) edit[T client.Object](o T, change func(T)) error {
	return fx.try(func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return err
		}
		change(o)
		return fx.client.Update(ctx, o)
	})
}

func meta(name string) metav1.ObjectMeta {
	namespace, name, _ := strings.Cut(name, "/")
	return metav1.ObjectMeta{Namespace: namespace, Name: name}
}

func nameOf(o client.Object) string {
	return types.NamespacedName{Namespace: o.GetNamespace(), Name: o.GetName()}.String()
}

// providerConfigAnnotations returns the annotations that assign a provider configuration to a NetworkNamespace. They
// confirm the removals, because every move is intended, also to servers without DHCPv6.
func providerConfigAnnotations(config string) map[string]string {
	return map[string]string{
		v1alpha1.Group + "/provider-config":   v1alpha1.ClusterProviderConfigKind + "/" + config,
		v1alpha1.AnnotationKeyConfirmRemovals: "true",
	}
}

func interfaces(devices []int) []crds.NetworkConfigurationInterface {
	out := make([]crds.NetworkConfigurationInterface, 0, len(devices))
	for i, d := range devices {
		out = append(out, crds.NetworkConfigurationInterface{Name: fmt.Sprintf("eth%d", i), MacAddress: macOf(d)})
	}
	return out
}

// parseNumbers parses a list of device or address numbers, such as 1,2,3.
func parseNumbers(s string) ([]int, error) {
	var out []int
	for f := range strings.SplitSeq(s, ",") {
		n, err := strconv.Atoi(f)
		if err != nil {
			return nil, err
		}
		out = append(out, n)
	}
	return out, nil
}

// formatNumbers sorts and formats device or address numbers, such as 1,2,3.
func formatNumbers(devices []int) string {
	var out []string
	for _, d := range slices.Sorted(slices.Values(devices)) {
		out = append(out, strconv.Itoa(d))
	}
	return strings.Join(out, ",")
}
