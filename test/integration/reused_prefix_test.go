// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/testenv"
)

const reusedPrefix, reusedRouter = "10.20.0.0/24", "10.20.0.1"

// A reuse has a namespace with a generated subnet in which a client has a lease, and a second namespace
// that gets the same prefix.
type reuse struct {
	*dualStack

	// next is the fixture of the second namespace. It uses the provider configuration of the first.
	next *fixture
	// network and generated are in the first namespace.
	network   *crds.NetworkNamespace
	generated *v1alpha1.KeaSubnet
	id        uint32
	leased    netip.Addr
}

// newReuse creates both namespaces. The subnet's pool is edited, so that it differs from the template's pool.
func newReuse(t *testing.T) *reuse {
	t.Helper()
	fx := &reuse{dualStack: newDualStack(t)}
	fx.next = shared.newFixture(t, fx.kea)
	fx.network = fx.networkNamespace(reusedPrefix)
	edit(fx.fixture, fx.network, func(nn *crds.NetworkNamespace) { nn.Annotations["kea.crossplane.io/subnet"] = "managed" })
	fx.generated = fx.awaitSubnetOf(reusedPrefix)
	edit(fx.fixture, fx.generated, func(s *v1alpha1.KeaSubnet) { s.Spec.ForProvider.Pools[0].First = "10.20.0.100" })
	fx.await(fx.generated, isReady, isSynced)
	fx.id = uint32(*fx.generated.Status.AtProvider.SubnetID)
	fx.leased = awaitLeaseIn(t, fx.relay, macOf(1), reusedRouter)
	return fx
}

// reassign gives the second namespace a NetworkNamespace with the prefixes of the first.
func (fx *reuse) reassign() {
	fx.t.Helper()
	nn := fx.network.DeepCopy()
	nn.ObjectMeta = metav1.ObjectMeta{Namespace: fx.next.namespace, Name: nn.Name, Annotations: nn.Annotations}
	fx.create(nn)
	nn.Status = fx.network.Status
	fx.setPrefix(nn, reusedPrefix)
}

func (fx *reuse) firstNamespace() *corev1.Namespace {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: fx.namespace}}
}

// deleteFirstNamespace deletes the first namespace, and waits until the lease blocks the deletion.
func (fx *reuse) deleteFirstNamespace() {
	fx.t.Helper()
	fx.delete(fx.firstNamespace())
	fx.await(fx.generated, is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: "1 active lease"})
}

// setAdoption gives all namespaces access to all subnets, with an adoption policy.
func (fx *reuse) setAdoption(policy v1alpha1.Takeover) {
	fx.t.Helper()
	edit(fx.fixture, fx.clusterConfig(), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Access = []v1alpha1.Access{{ManageSubnets: true, Adopt: policy}}
	})
}

// awaitRefusal waits until the KeaSubnet of the second namespace reports that it may not take the subnet over.
func (fx *reuse) awaitRefusal() {
	fx.t.Helper()
	successor := &v1alpha1.KeaSubnet{ObjectMeta: metav1.ObjectMeta{Namespace: fx.next.namespace, Name: fx.network.Name}}
	fx.await(successor, notReady(v1alpha1.ReasonOwnedByAnother, "adopt: Any")...)
}

// awaitNextOwner waits until a server has a subnet with the ownership marker of the second namespace.
func (fx *reuse) awaitNextOwner(at *kea.Client, id uint32) {
	fx.t.Helper()
	testenv.Eventually(fx.t, "the second namespace to own the subnet", func(ctx context.Context) error {
		config, err := at.SubnetConfig(ctx, id)
		if owner, _ := ownership.MarkOf(config.UserContext); !strings.HasPrefix(owner.Resource, fx.next.namespace+"/") {
			return errors.Join(err, fmt.Errorf("the owner is %q", owner.Resource))
		}
		return nil
	})
}

// checkTakenOver checks that the first namespace is deleted, and that the subnet survives a restart of Kea.
func (fx *reuse) checkTakenOver() {
	fx.t.Helper()
	successor := fx.next.awaitSubnetOf(reusedPrefix)
	equal(fx.t, "the subnet-id", uint32(*successor.Status.AtProvider.SubnetID), fx.id)
	equal(fx.t, "the start of the pool", successor.Status.AtProvider.Pools[0].First, "10.20.0.100")
	fx.awaitGone(fx.firstNamespace())
	fx.kea.Restart(fx.t)
	fx.awaitNextOwner(fx.at, fx.id)
	if err := fx.relay.Renew(macOf(1), fx.leased, testenv.Patience); err != nil {
		fx.t.Errorf("the client cannot renew %s: %v", fx.leased, err)
	}
}

// TestReusedPrefix deletes a namespace whose generated subnet has a lease, and gives the prefix to another namespace.
func TestReusedPrefix(t *testing.T) {
	t.Parallel()
	for name, run := range map[string]func(*reuse){
		"DualStack":        reuseBothPrefixes,
		"SharedBefore":     reuseSharedPrefix,
		"FinalizerRemoved": reuseWithoutFinalizer,
		"AllowedLater":     reuseAfterRestart,
		"NeverAllowed":     reuseAfterLastLease,
		"OpaqueOption":     reuseWithOpaqueOption,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(newReuse(t))
		})
	}
}

func reuseBothPrefixes(fx *reuse) {
	edit(fx.fixture, fx.clusterConfig(), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.DHCP6.SubnetTemplate = &v1alpha1.SubnetTemplate6{}
	})
	fx.network.Status.IPv6Prefix = lab6
	fx.setPrefix(fx.network, reusedPrefix)
	generated6 := fx.keaSubnet6(fx.network.Name, "")
	fx.await(generated6, isReady, isSynced)
	id6 := uint32(*generated6.Status.AtProvider.SubnetID)
	if _, err := fx.relay6.Lease(device6(1), labLink, testenv.Patience); err != nil {
		fx.t.Fatal(err)
	}

	fx.deleteFirstNamespace()
	if message := fx.generated.GetCondition(xpv2.TypeSynced).Message; strings.Contains(message, "finalizers") {
		fx.t.Errorf("the message advises removing the finalizer: %s", message)
	}
	fx.reassign()
	fx.checkTakenOver()
	fx.kea6.Restart(fx.t)
	fx.awaitNextOwner(fx.at6, id6)
}

func reuseSharedPrefix(fx *reuse) {
	fx.reassign()
	printer := fx.reservation("printer", v1alpha1.KeaReservationParameters{
		Subnet:    reusedPrefix,
		HWAddress: macOf(2),
		IPAddress: "10.20.0.50",
	})
	printer.Namespace = fx.next.namespace
	fx.create(printer)
	fx.await(printer, isReady, isSynced)

	fx.delete(fx.firstNamespace())
	fx.checkTakenOver()
	testenv.Eventually(fx.t, "the printer to be offered its address", func(context.Context) error {
		offer, err := fx.relay.Offer(macOf(2), addr(reusedRouter), testenv.Patience)
		if err == nil && offer.Address != addr("10.20.0.50") {
			err = fmt.Errorf("the offer is %s", offer.Address)
		}
		return err
	})
}

func reuseWithoutFinalizer(fx *reuse) {
	fx.deleteFirstNamespace()
	edit(fx.fixture, fx.generated, func(s *v1alpha1.KeaSubnet) { s.Finalizers = nil })
	fx.awaitGone(fx.generated)
	fx.reassign()
	fx.checkTakenOver()
}

// reuseAfterRestart restarts Kea while spec.access holds up the hand-over.
func reuseAfterRestart(fx *reuse) {
	fx.setAdoption(v1alpha1.TakeoverUnmarked)
	fx.deleteFirstNamespace()
	fx.reassign()
	fx.awaitRefusal()

	fx.kea.Restart(fx.t)
	awaitSubnet(fx.t, fx.at, fx.id, true)
	fx.awaitRefusal()
	if err := fx.client.Get(fx.t.Context(), client.ObjectKeyFromObject(fx.generated), fx.generated); err != nil {
		fx.t.Fatalf("the first KeaSubnet has given up the subnet: %v", err)
	}

	fx.setAdoption(v1alpha1.TakeoverAny)
	fx.checkTakenOver()
}

// reuseAfterLastLease checks that the second namespace gets a new subnet once the first subnet is deleted.
func reuseAfterLastLease(fx *reuse) {
	fx.setAdoption(v1alpha1.TakeoverUnmarked)
	fx.deleteFirstNamespace()
	fx.reassign()
	fx.awaitRefusal()

	fx.command("lease4-del", object{"ip-address": fx.leased})
	fx.awaitGone(fx.firstNamespace())
	created := fx.next.awaitSubnetOf(reusedPrefix)
	equal(fx.t, "the start of the pool", created.Status.AtProvider.Pools[0].First, "10.20.0.4")
	if _, err := fx.relay.Lease(macOf(2), addr(reusedRouter), testenv.Patience); err != nil {
		fx.t.Error(err)
	}
}

// reuseWithOpaqueOption hands over a subnet whose ownership marker cannot be rewritten.
func reuseWithOpaqueOption(fx *reuse) {
	edit(fx.fixture, fx.generated, func(s *v1alpha1.KeaSubnet) {
		vendor := v1alpha1.OptionData{Code: new(int32(43)), CSVFormat: new(false), Data: "0104C0A80001"}
		s.Spec.ForProvider.OptionData = append(s.Spec.ForProvider.OptionData, vendor)
	})
	fx.await(fx.generated, isReady, isSynced)
	fx.deleteFirstNamespace()
	fx.reassign()
	fx.checkTakenOver()
}

// TestPlanReusedPrefix previews --manage-subnets for the second namespace.
func TestPlanReusedPrefix(t *testing.T) {
	t.Parallel()
	fx := newReuse(t)
	fx.deleteFirstNamespace()
	delete(fx.network.Annotations, "kea.crossplane.io/subnet")
	fx.reassign()
	args := []string{"-n", fx.next.namespace, "--manage-subnets", kubeconfigOf(t, shared.plane), "--provider-config=ClusterProviderConfig/" + fx.namespace}
	equal(t, "the plan", fmt.Sprint(actionsOf(planReport(t, 1, "", args...))), "[adopt KeaSubnet net]")
}
