// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// This file uses every identifier that the released version (dd64a65) exported, to prove that
// programs written for it still compile. The list was generated with go/types. Do not add newer
// identifiers.

// deepCopied requires the methods that every released struct has.
func deepCopied[T any, P interface {
	*T
	DeepCopy() *T
	DeepCopyInto(*T)
}](in T) T {
	out := new(T)
	P(&in).DeepCopyInto(out)
	return *P(out).DeepCopy()
}

var (
	number *int64
	code   *int32
	yes    *bool
	text   *string
	at     *metav1.Time

	releasedSecret      = deepCopied(v1alpha1.SecretReference{Name: "", Namespace: ""})
	releasedCredentials = deepCopied(v1alpha1.Credentials{Source: xpv2.CredentialsSourceNone, SecretRef: &releasedSecret})
	releasedKey         = deepCopied(v1alpha1.SecretKeyReference{SecretReference: releasedSecret, Key: ""})
	releasedTLS         = deepCopied(v1alpha1.TLS{
		CASecretRef:                &releasedKey,
		ClientCertificateSecretRef: &releasedSecret,
		ServerName:                 "",
		InsecureSkipVerify:         false,
	})
	releasedServers = []v1alpha1.Server{deepCopied(v1alpha1.Server{
		Name:        "",
		URL:         "",
		Credentials: &releasedCredentials,
		TLS:         &releasedTLS,
	})}
	releasedHosts  = deepCopied(v1alpha1.Hosts{Storage: v1alpha1.HostStorageAuto, Shared: false, Persist: v1alpha1.HostPersistenceNever})
	releasedConfig = deepCopied(v1alpha1.ProviderConfigSpec{
		Servers:          releasedServers,
		Hosts:            releasedHosts,
		Credentials:      releasedCredentials,
		TLS:              &releasedTLS,
		Timeout:          metav1.Duration{},
		SnapshotInterval: metav1.Duration{},
	})
	releasedAccess = deepCopied(v1alpha1.Access{
		Namespaces: new(deepCopied(v1alpha1.NamespaceSelector{
			MatchLabels: map[string]string{},
			MatchExpressions: []v1alpha1.NamespaceExpression{
				deepCopied(v1alpha1.NamespaceExpression{Key: "", Operator: metav1.LabelSelectorOpIn, Values: []string{}}),
			},
		})),
		Subnets: []string{},
		Adopt:   v1alpha1.TakeoverAny,
	})
	releasedConfigStatus = deepCopied(v1alpha1.ProviderConfigStatus{
		ProviderConfigStatus: xpv2.ProviderConfigStatus{},
		Serving:              "",
		Orphans:              *new(int64),
		Servers: []v1alpha1.ServerStatus{deepCopied(v1alpha1.ServerStatus{
			Name:    "",
			State:   v1alpha1.ServerUp,
			Since:   at,
			Version: "",
			Storage: v1alpha1.HostStorageAuto,
			HAState: "",
			HA: []v1alpha1.HAStatus{deepCopied(v1alpha1.HAStatus{
				Mode:       "",
				ServerName: "",
				Role:       "",
				State:      "",
				PeerName:   "",
				PeerState:  "",
			})},
			Reservations: number,
			LastRead:     at,
			Message:      "",
			Warnings:     []string{},
		})},
	})

	releasedParameters = deepCopied(v1alpha1.KeaReservationParameters{
		Subnet:        "",
		SubnetID:      number,
		HWAddress:     "",
		IPAddress:     "",
		Hostname:      text,
		ClientClasses: []string{},
		OptionData: []v1alpha1.OptionData{deepCopied(v1alpha1.OptionData{
			Name:          "",
			Code:          code,
			Space:         "",
			Data:          "",
			AlwaysSend:    yes,
			NeverSend:     yes,
			ClientClasses: []string{},
			CSVFormat:     yes,
		})},
		NextServer:     text,
		ServerHostname: text,
		BootFileName:   text,
	})
	releasedObservation = deepCopied(v1alpha1.KeaReservationObservation{
		SubnetID:      number,
		Subnet:        "",
		HWAddress:     "",
		IPAddress:     "",
		Hostname:      "",
		ClientClasses: []string{},
		OptionData: []v1alpha1.OptionObservation{deepCopied(v1alpha1.OptionObservation{
			Name:          "",
			Code:          code,
			Space:         "",
			Data:          "",
			AlwaysSend:    yes,
			NeverSend:     yes,
			ClientClasses: []string{},
			CSVFormat:     yes,
		})},
		NextServer:     "",
		ServerHostname: "",
		BootFileName:   "",
		Gateway:        "",
		DNSServers:     []string{},
		Lease:          new(deepCopied(v1alpha1.Lease{IPAddress: "", Expires: at})),
		Servers: []v1alpha1.ServerObservation{deepCopied(v1alpha1.ServerObservation{
			Name:     "",
			SubnetID: number,
			State:    v1alpha1.ServerStateReserved,
			Message:  "",
		})},
	})

	releasedReservation = deepCopied(v1alpha1.KeaReservation{
		TypeMeta:   metav1.TypeMeta{},
		ObjectMeta: metav1.ObjectMeta{},
		Spec:       deepCopied(v1alpha1.KeaReservationSpec{ManagedResourceSpec: xpv2.ManagedResourceSpec{}, ForProvider: releasedParameters}),
		Status: deepCopied(v1alpha1.KeaReservationStatus{
			ManagedResourceStatus: xpv2.ManagedResourceStatus{},
			AtProvider:            releasedObservation,
		}),
	})
	releasedProviderConfig = deepCopied(v1alpha1.ProviderConfig{
		TypeMeta:   metav1.TypeMeta{},
		ObjectMeta: metav1.ObjectMeta{},
		Spec:       releasedConfig,
		Status:     releasedConfigStatus,
	})
	releasedClusterProviderConfig = deepCopied(v1alpha1.ClusterProviderConfig{
		TypeMeta:   metav1.TypeMeta{},
		ObjectMeta: metav1.ObjectMeta{},
		Status:     releasedConfigStatus,
		Spec: deepCopied(v1alpha1.ClusterProviderConfigSpec{
			ProviderConfigSpec: releasedConfig,
			Access:             []v1alpha1.Access{releasedAccess},
			FormerClusterUIDs:  []string{},
		}),
	})
)

var _ = []client.ObjectList{
	new(deepCopied(v1alpha1.KeaReservationList{
		TypeMeta: metav1.TypeMeta{},
		ListMeta: metav1.ListMeta{},
		Items:    []v1alpha1.KeaReservation{releasedReservation},
	})),
	new(deepCopied(v1alpha1.ProviderConfigList{
		TypeMeta: metav1.TypeMeta{},
		ListMeta: metav1.ListMeta{},
		Items:    []v1alpha1.ProviderConfig{releasedProviderConfig},
	})),
	new(deepCopied(v1alpha1.ClusterProviderConfigList{
		TypeMeta: metav1.TypeMeta{},
		ListMeta: metav1.ListMeta{},
		Items:    []v1alpha1.ClusterProviderConfig{releasedClusterProviderConfig},
	})),
}

var _ interface {
	client.Object
	GetCondition(xpv2.ConditionType) xpv2.Condition
	SetConditions(...xpv2.Condition)
	GetManagementPolicies() xpv2.ManagementPolicies
	SetManagementPolicies(xpv2.ManagementPolicies)
	GetProviderConfigReference() *xpv2.ProviderConfigReference
	SetProviderConfigReference(*xpv2.ProviderConfigReference)
	GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference
	SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference)
	GetObservedGeneration() int64
	SetObservedGeneration(int64)
	GetLastHandledReconcileAt() string
	SetLastHandledReconcileAt(string)
} = &releasedReservation

var _ interface{ GetItems() []resource.Managed } = &v1alpha1.KeaReservationList{}

var _ = []interface {
	client.Object
	GetCondition(xpv2.ConditionType) xpv2.Condition
	SetConditions(...xpv2.Condition)
	GetSpec() *v1alpha1.ProviderConfigSpec
	GetServers() []v1alpha1.ServerStatus
	SetServers(s []v1alpha1.ServerStatus, serving string)
	GetUsers() int64
	SetUsers(int64)
	GetOrphans() int64
	SetOrphans(int64)
}{&releasedProviderConfig, &releasedClusterProviderConfig}

var (
	_ func(*runtime.Scheme) error = v1alpha1.AddToScheme
	_ schema.GroupVersion         = v1alpha1.SchemeGroupVersion
	_ schema.GroupResource        = v1alpha1.KeaReservationGroupResource
	_                             = []schema.GroupVersionKind{v1alpha1.KeaReservationGroupVersionKind, v1alpha1.ProviderConfigGroupVersionKind, v1alpha1.ClusterProviderConfigGroupVersionKind}
)

// TestReleasedConstants checks the values that users' manifests, statuses and alerts depend on.
func TestReleasedConstants(t *testing.T) {
	expectConstants(t, map[string]string{
		v1alpha1.Group:                     "kea.crossplane.io",
		v1alpha1.KeaReservationKind:        "KeaReservation",
		v1alpha1.ProviderConfigKind:        "ProviderConfig",
		v1alpha1.ClusterProviderConfigKind: "ClusterProviderConfig",
		v1alpha1.AnnotationKeyAbandon:      "kea.crossplane.io/abandon",
		v1alpha1.AnnotationKeyAdopt:        "kea.crossplane.io/adopt",
	})
	expectConstants(t, map[v1alpha1.HostPersistence]v1alpha1.HostPersistence{
		v1alpha1.HostPersistenceConfigWrite: "ConfigWrite",
		v1alpha1.HostPersistenceNever:       "Never",
	})
	expectConstants(t, map[v1alpha1.HostStorage]v1alpha1.HostStorage{
		v1alpha1.HostStorageAuto:     "Auto",
		v1alpha1.HostStorageDatabase: "Database",
		v1alpha1.HostStorageMemory:   "Memory",
	})
	expectConstants(t, map[v1alpha1.ServerHealth]v1alpha1.ServerHealth{
		v1alpha1.ServerDown:      "Down",
		v1alpha1.ServerReturning: "Returning",
		v1alpha1.ServerUp:        "Up",
	})
	expectConstants(t, map[v1alpha1.ServerState]v1alpha1.ServerState{
		v1alpha1.ServerStateAbsent:    "Absent",
		v1alpha1.ServerStateBlocked:   "Blocked",
		v1alpha1.ServerStateOutOfDate: "OutOfDate",
		v1alpha1.ServerStateReserved:  "Reserved",
		v1alpha1.ServerStateUnknown:   "Unknown",
	})
	expectConstants(t, map[v1alpha1.Takeover]v1alpha1.Takeover{
		v1alpha1.TakeoverAny:      "Any",
		v1alpha1.TakeoverNever:    "Never",
		v1alpha1.TakeoverUnmarked: "Unmarked",
	})
	expectConstants(t, map[xpv2.ConditionType]xpv2.ConditionType{
		v1alpha1.TypeHealthy:        "Healthy",
		v1alpha1.TypeLeaseConfirmed: "LeaseConfirmed",
		v1alpha1.TypeReplicated:     "Replicated",
	})
	expectConstants(t, map[xpv2.ConditionReason]xpv2.ConditionReason{
		v1alpha1.ReasonAddressConflict:    "AddressConflict",
		v1alpha1.ReasonAddressDeclined:    "AddressDeclined",
		v1alpha1.ReasonAddressDiffers:     "AddressDiffers",
		v1alpha1.ReasonAddressInUse:       "AddressInUse",
		v1alpha1.ReasonAddressNotInSubnet: "AddressNotInSubnet",
		v1alpha1.ReasonAllServersServe:    "AllServersServe",
		v1alpha1.ReasonAwaitingLease:      "AwaitingLease",
		v1alpha1.ReasonDatabaseReadOnly:   "DatabaseReadOnly",
		v1alpha1.ReasonHookMissing:        "HookMissing",
		v1alpha1.ReasonHostNotAllowed:     "HostNotAllowed",
		v1alpha1.ReasonIgnoredByKea:       "IgnoredByKea",
		v1alpha1.ReasonInvalid:            "Invalid",
		v1alpha1.ReasonLeaseMatches:       "LeaseMatches",
		v1alpha1.ReasonLeasesUnknown:      "LeasesUnknown",
		v1alpha1.ReasonLimitExceeded:      "LimitExceeded",
		v1alpha1.ReasonNoActiveLease:      "NoActiveLease",
		v1alpha1.ReasonNoHostDatabase:     "NoHostDatabase",
		v1alpha1.ReasonNoPermission:       "PermissionMissing",
		v1alpha1.ReasonNoSubnets:          "NoSubnets",
		v1alpha1.ReasonNotAllowed:         "NotAllowed",
		v1alpha1.ReasonNotReserved:        "NotReserved",
		v1alpha1.ReasonNotSaved:           "MemoryHostsNotSaved",
		v1alpha1.ReasonOnEveryServer:      "OnEveryServer",
		v1alpha1.ReasonOpaqueOption:       "OpaqueOption",
		v1alpha1.ReasonOtherLease:         "OtherAddressLeased",
		v1alpha1.ReasonOwnedByAnother:     "OwnedByAnother",
		v1alpha1.ReasonProbeSucceeded:     "ProbeSucceeded",
		v1alpha1.ReasonRefused:            "Refused",
		v1alpha1.ReasonReserved:           "Reserved",
		v1alpha1.ReasonSecretUnusable:     "SecretUnusable",
		v1alpha1.ReasonServersMissing:     "ServersMissing",
		v1alpha1.ReasonServersNotServing:  "ServersNotServing",
		v1alpha1.ReasonSubnetNotFound:     "SubnetNotFound",
		v1alpha1.ReasonTwoLeases:          "TwoLeases",
		v1alpha1.ReasonUnauthorized:       "Unauthorized",
		v1alpha1.ReasonUnexpectedAnswer:   "UnexpectedAnswer",
		v1alpha1.ReasonUnreachable:        "Unreachable",
	})
}

// expectConstants reports an error for each constant that differs from its expected value.
func expectConstants[T ~string](t *testing.T, constants map[T]T) {
	t.Helper()
	for got, want := range constants {
		if got != want {
			t.Errorf("a constant was %q in the released version, and is %q", want, got)
		}
	}
}
