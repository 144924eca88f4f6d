// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

type object = client.Object

// Each scenario has its own namespace. It also needs its own hardware addresses, because duplicates
// are detected across namespaces.
var scenarios = map[string]func(*fixture){
	"HappyPath":           happyPath,
	"InvalidMAC":          invalidMAC,
	"InfiniBand":          infiniBand,
	"LossThatPasses":      lossThatPasses,
	"NetworkComesLater":   networkComesLater,
	"SeveralNetworks":     severalNetworks,
	"PrefixChange":        prefixChange,
	"ConfigChange":        configChange,
	"MalformedAnnotation": malformedAnnotation,
	"MACRemoved":          macRemoved,
	"ProviderChange":      providerChange,
	"Duplicate":           duplicate,
	"ForeignChild":        foreignChild,
	"OrphanAdopted":       orphanAdopted,
	"MessagesPassedUp":    messagesPassedUp,
	"Quiet":               quiet,
	"OthersStatus":        othersStatus,
	"OldFinalizer":        oldFinalizer,
	"Deletion":            deletion,
	"Wider":               wider,
	"Alias":               alias,
	"NetworkRecreated":    networkRecreated,
	"UnknownDHCPServer":   unknownDHCPServer,
	"OlderAddsMAC":        olderAddsMAC,
	"Allocation":          allocation,
	"AllocationAfterMove": allocationAfterMove,
	"ForgedOwner":         forgedOwner,
}

func happyPath(fx *fixture) {
	nn := fx.network("net", "10.1.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:01:01", "02-00-00-00-01-0A"}, func(nc *vitistack.NetworkConfiguration) {
		nc.Spec.NetworkInterfaces[0].Vlan = "7"
	})

	first := fx.awaitChild(nc, "02:00:00:00:01:01")
	second := fx.awaitChild(nc, "02:00:00:00:01:0a")
	fx.expectEqual("name", "vm-02000000010a", second.Name)
	fx.expectEqual("spec", v1alpha1.KeaReservationParameters{Subnet: "10.1.0.0/24", HWAddress: "02:00:00:00:01:0a"}, second.Spec.ForProvider)
	fx.expectEqual("provider configuration", &xpv2.ProviderConfigReference{
		Kind: "ClusterProviderConfig",
		Name: "default",
	}, second.Spec.ProviderConfigReference)
	fx.expectEqual("owners", []metav1.OwnerReference{expand.ControllerRef(nc)}, second.OwnerReferences)
	fx.expectEqual("labels", map[string]string{expand.LabelNetworkConfiguration: nc.Name, expand.LabelNetworkNamespace: nn.Name}, second.Labels)
	fx.expectEqual("finalizers", []string{managed.FinalizerName}, second.Finalizers)
	fx.expectEqual("annotations", map[string]string{"crossplane.io/external-name": "02:00:00:00:01:0a"}, second.Annotations)

	fx.setUnready(first, v1alpha1.ReasonAwaitingLease, "no lease")
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "eth0: 02:00:00:00:01:01 is waiting for a DHCP lease")
	created := nc.Status.Created

	fx.change(first, func() {
		first.Status.AtProvider.Gateway = "10.1.0.1"
		first.Status.AtProvider.DNSServers = []string{"10.0.0.2", "10.0.0.3"}
	})
	fx.reserve(first, "10.1.0.5")
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "reserved in Kea: 1 of 2", "eth1")
	fx.reserve(second, "10.1.0.6")
	fx.awaitPhase(nc, vitistack.PhaseReady, "reserved in Kea: 2 of 2")

	want := []vitistack.NetworkConfigurationInterface{
		fx.reserved("eth0", "02:00:00:00:01:01", "10.1.0.5", "10.1.0.0/24"),
		fx.reserved("eth1", "02-00-00-00-01-0A", "10.1.0.6", "10.1.0.0/24"),
	}
	want[0].Vlan = "7"
	want[0].IPv4Gateway = "10.1.0.1"
	want[0].DNS = []string{"10.0.0.2", "10.0.0.3"}
	fx.expectEqual("interfaces", want, nc.Status.NetworkInterfaces)
	fx.expectEqual("created", created, nc.Status.Created)
}

func invalidMAC(fx *fixture) {
	fx.network("net", "10.2.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:02:01", "nonsense", "02:00:00:00:02:01"})
	fx.awaitPhase(nc, vitistack.PhaseError, `eth1: cannot read "nonsense"`)
	fx.awaitEvent(nc, string(reasonInvalidMAC), `cannot read "nonsense"`)
	fx.reserve(fx.awaitChild(nc, "02:00:00:00:02:01"), "10.2.0.5")
	fx.awaitPhase(nc, vitistack.PhaseError, `eth1: cannot read "nonsense"`, "reserved in Kea: 2 of 3")
	fx.expectEqual("interfaces", []vitistack.NetworkConfigurationInterface{
		fx.reserved("eth0", "02:00:00:00:02:01", "10.2.0.5", "10.2.0.0/24"),
		fx.pending("eth1", "nonsense", "10.2.0.0/24"),
		fx.reserved("eth2", "02:00:00:00:02:01", "10.2.0.5", "10.2.0.0/24"),
	}, nc.Status.NetworkInterfaces)

	fx.change(nc, func() { nc.Spec.NetworkInterfaces = Interfaces("02:00:00:00:02:01") })
	fx.awaitPhase(nc, vitistack.PhaseReady, "reserved in Kea: 1 of 1")
}

// infiniBand covers a machine with both Ethernet and InfiniBand (20-byte address) interfaces.
func infiniBand(fx *fixture) {
	const address = "80:00:02:08:fe:80:00:00:00:00:00:00:00:02:c9:03:00:00:00:01"
	fx.network("net", "10.18.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:12:01", address, "02:00:00:00:12:02"})
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "eth1", address)
	fx.reserveAll(nc, map[string]string{"02:00:00:00:12:01": "10.18.0.5", "02:00:00:00:12:02": "10.18.0.6"})
	fx.awaitPhase(nc, vitistack.PhaseReady, "reserved in Kea: 2 of 3", `eth1: cannot read "`+address+`"`, "it has 20 bytes")
	fx.expectEqual("interfaces", []vitistack.NetworkConfigurationInterface{
		fx.reserved("eth0", "02:00:00:00:12:01", "10.18.0.5", "10.18.0.0/24"),
		fx.pending("eth1", address, "10.18.0.0/24"),
		fx.reserved("eth2", "02:00:00:00:12:02", "10.18.0.6", "10.18.0.0/24"),
	}, nc.Status.NetworkInterfaces)

	alone := fx.machine("alone", []string{address})
	fx.awaitPhase(alone, vitistack.PhaseError, `eth0: cannot read "`+address+`"`)
}

func networkComesLater(fx *fixture) {
	nc := fx.machine("vm", []string{"02:00:00:00:03:01"})
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "waiting for a NetworkNamespace in namespace "+fx.namespace)
	nn := fx.network("net", "")
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "waiting for NetworkNamespace net to get its status.ipv4Prefix")
	fx.setPrefix(nn, "10.3.0.0/24")
	fx.reserveAll(nc, map[string]string{"02:00:00:00:03:01": "10.3.0.5"})

	// Reservations are kept while the network is temporarily missing.
	fx.delete(nn)
	fx.awaitPhase(nc, vitistack.PhaseReconciling, "waiting for a NetworkNamespace", "reserved in Kea: 1 of 1")
	fx.expectEqual("interfaces", []vitistack.NetworkConfigurationInterface{
		fx.reserved("eth0", "02:00:00:00:03:01", "10.3.0.5", "10.3.0.0/24"),
	}, nc.Status.NetworkInterfaces)
	fx.network("net", "10.3.0.0/24")
	fx.awaitPhase(nc, vitistack.PhaseReady)
}

func severalNetworks(fx *fixture) {
	fx.network("b", "10.4.0.0/24")
	fx.network("c", "10.4.1.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:04:01"})
	// b is older than c, or wins the tie by name.
	fx.expectEqual("subnet", "10.4.0.0/24", fx.awaitChild(nc, "02:00:00:00:04:01").Spec.ForProvider.Subnet)
	fx.awaitEvent(nc, string(reasonNetworkGuess), "using the oldest, b")

	if !fx.allocation {
		return // an old CRD has no networkNamespaceName
	}
	named := fx.machine("named", []string{"02:00:00:00:04:02"}, func(nc *vitistack.NetworkConfiguration) {
		nc.Spec.NetworkNamespaceName = "c"
	})
	fx.expectEqual("subnet", "10.4.1.0/24", fx.awaitChild(named, "02:00:00:00:04:02").Spec.ForProvider.Subnet)
	missing := fx.machine("missing", []string{"02:00:00:00:04:03"}, func(nc *vitistack.NetworkConfiguration) {
		nc.Spec.NetworkNamespaceName = "d"
	})
	fx.awaitPhase(missing, vitistack.PhaseReconciling, "waiting for NetworkNamespace d")
}

func malformedAnnotation(fx *fixture) {
	nn := fx.network("net", "10.7.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:07:01"})
	fx.reserveAll(nc, map[string]string{"02:00:00:00:07:01": "10.7.0.5"})
	child := fx.awaitChild(nc, "02:00:00:00:07:01")

	annotate(fx, nn, "other")
	fx.awaitPhase(nc, vitistack.PhaseError, `is "other": use the format <Kind>/<name>, for example ClusterProviderConfig/default`)
	fx.expectEqual("interfaces", []vitistack.NetworkConfigurationInterface{
		fx.reserved("eth0", "02:00:00:00:07:01", "10.7.0.5", "10.7.0.0/24"),
	}, nc.Status.NetworkInterfaces)
	annotate(fx, nn, "ClusterProviderConfig/default")
	fx.awaitPhase(nc, vitistack.PhaseReady)
	fx.expectEqual("KeaReservation", child.UID, fx.awaitChild(nc, "02:00:00:00:07:01").UID)
}

func annotate(fx *fixture, o object, config string) {
	fx.Helper()
	fx.change(o, func() { o.SetAnnotations(map[string]string{network.AnnotationProviderConfig: config}) })
}

func macRemoved(fx *fixture) {
	fx.network("net", "10.8.0.0/24")
	nc := fx.machine("vm", []string{"02:00:00:00:08:01", "02:00:00:00:08:02"})
	fx.reserveAll(nc, map[string]string{"02:00:00:00:08:01": "10.8.0.5", "02:00:00:00:08:02": "10.8.0.6"})
	fx.change(nc, func() { nc.Spec.NetworkInterfaces = nc.Spec.NetworkInterfaces[1:] })
	fx.untilGone(fx.childKey(nc, "02:00:00:00:08:01"))
	fx.awaitPhase(nc, vitistack.PhaseReady, "1 of 1")
	fx.expectEqual("interfaces", []vitistack.NetworkConfigurationInterface{
		fx.reserved("eth1", "02:00:00:00:08:02", "10.8.0.6", "10.8.0.0/24"),
	}, nc.Status.NetworkInterfaces)
}
