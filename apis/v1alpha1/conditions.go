// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// Condition types of a KeaReservation, beside Ready and Synced.
const (
	// TypeReplicated reports whether every server that should have the
	// reservation has it.
	TypeReplicated xpv2.ConditionType = "Replicated"

	// TypeLeaseConfirmed reports whether the device's active lease is the
	// reserved address: True, False (it has another), or Unknown (it has none).
	TypeLeaseConfirmed xpv2.ConditionType = "LeaseConfirmed"
)

// Condition types that KeaReservations and KeaSubnets share.
const (
	// TypeWarning reports a setting that Kea accepts but that is unlikely to work as
	// intended. The condition is present, with status True, only while there is a warning.
	TypeWarning xpv2.ConditionType = "Warning"
)

// Reasons of the Warning condition. The reason is that of the first warning; the message
// lists all warnings.
const (
	// ReasonUndefinedClass means that the resource names a client class that Kea does not
	// define. Define the class in Kea, or correct its name.
	ReasonUndefinedClass xpv2.ConditionReason = "UndefinedClass"
	// ReasonRouterAddress means that a router lies inside a pool or outside the subnet, or
	// that a reservation uses a router's address. Change the router, the pool or the
	// reserved address.
	ReasonRouterAddress xpv2.ConditionReason = "RouterAddress"
	// ReasonOptionProblem means that clients do not receive a DHCP option as it is written.
	// Correct the option that the message names.
	ReasonOptionProblem xpv2.ConditionReason = "OptionProblem"
	// ReasonBootClassesOnPool means that a boot class is evaluated only for a pool, so
	// clients with a reservation outside the pool get no boot file from it. List the class
	// in spec.forProvider.evaluateAdditionalClasses.
	ReasonBootClassesOnPool xpv2.ConditionReason = "BootClassesOnPool"
	// ReasonHAServerName means that ha-server-name is unknown, has no effect, or is set on
	// only some subnets of a server. In a single pair, remove haServerName from all
	// subnets. On a server with several relationships, set it on every subnet.
	ReasonHAServerName xpv2.ConditionReason = "HAServerName"
	// ReasonPoolAddresses means that a pool contains the network or broadcast address, or
	// that both servers of a load-balancing pair lease from the same pool. Change the pool
	// as the message describes.
	ReasonPoolAddresses xpv2.ConditionReason = "PoolAddresses"
	// ReasonNestedSubnet means that an enclosing subnet with a lower ID receives this
	// subnet's clients. Set spec.forProvider.relay, or remove one of the two subnets.
	ReasonNestedSubnet xpv2.ConditionReason = "NestedSubnet"
	// ReasonSharedNetworkConflict means that authoritative or interface differs between
	// the subnet and its shared network, so Kea could not start with this configuration.
	// Set the field to the shared network's value.
	ReasonSharedNetworkConflict xpv2.ConditionReason = "SharedNetworkConflict"
	// ReasonOutsideAccess means that an existing relay, interface or shared network of the
	// subnet can attract another tenant's clients. Remove the setting, or list it in
	// spec.access of the ClusterProviderConfig.
	ReasonOutsideAccess xpv2.ConditionReason = "OutsideAccess"
)

// Condition types of a KeaSubnet, beside Ready, Synced and Replicated.
const (
	// TypePersisted reports whether Kea keeps the subnet over a restart by itself. The
	// provider restores it otherwise.
	TypePersisted xpv2.ConditionType = "Persisted"
)

// Condition types of a provider configuration, beside Ready. Ready is True if at
// least one server serves without a problem: what is wrong with the others is in
// Healthy. With one server both are True or False together.
const (
	// TypeHealthy reports whether every server serves without a problem. Its message
	// names each that does not, what is wrong, and since when.
	TypeHealthy xpv2.ConditionType = "Healthy"
)

// Reasons of a KeaReservation's Ready condition.
const (
	// ReasonReserved means that Kea has the reservation as wanted, and nothing is
	// known that would make Kea ignore it.
	ReasonReserved xpv2.ConditionReason = "Reserved"
	// ReasonAwaitingLease means that no address is set, and the device has no
	// active lease in the subnet.
	ReasonAwaitingLease xpv2.ConditionReason = "AwaitingLease"
	// ReasonSubnetNotFound means that Kea does not have the subnet: the message
	// names those that it has, and one that it had before counts as removed after
	// a minute.
	ReasonSubnetNotFound xpv2.ConditionReason = "SubnetNotFound"
	// ReasonAddressConflict means that the address is reserved for another host,
	// which the message names. Choose another address, or remove that
	// reservation. To swap two addresses, give one of the two devices a free
	// address first.
	ReasonAddressConflict xpv2.ConditionReason = "AddressConflict"
	// ReasonAddressNotInSubnet means that the address is not one of the subnet's
	// host addresses.
	ReasonAddressNotInSubnet xpv2.ConditionReason = "AddressNotInSubnet"
	// ReasonOwnedByAnother means that the reservation is marked as another
	// resource's, which the message names if it is of this cluster. Delete that
	// resource if it is in the same namespace: this one gets the reservation with its
	// address. Else set the annotation kea.crossplane.io/adopt to "true", if
	// spec.access lets it count.
	ReasonOwnedByAnother xpv2.ConditionReason = "OwnedByAnother"
	// ReasonNotAllowed means that the namespace may not use the subnet, or may
	// not take over the reservation that Kea has already. Have it allowed in
	// spec.access of the provider configuration, or remove that reservation from
	// Kea.
	ReasonNotAllowed xpv2.ConditionReason = "NotAllowed"
	// ReasonAddressDiffers means that Kea has a reservation of the device that
	// belongs to no resource, with another address: it is not changed.
	ReasonAddressDiffers xpv2.ConditionReason = "AddressDiffers"
	// ReasonMayServeDHCPv6 means that Kea's hosts-database has a reservation of the
	// device that belongs to no resource, and differs from the spec. It is not
	// changed, as that would erase a DHCPv6 reservation in the same row. If
	// kea-dhcp4 alone uses the database, set spec.hosts.dhcp4Only of the provider
	// configuration; else set the annotation kea.crossplane.io/adopt to "true" if
	// the row may be replaced.
	ReasonMayServeDHCPv6 xpv2.ConditionReason = "MayServeDHCPv6"
	// ReasonHookMissing means that Kea lacks a hook library that is needed. Add
	// the library that the message names to hooks-libraries of kea-dhcp4.
	ReasonHookMissing xpv2.ConditionReason = "HookMissing"
	// ReasonOpaqueOption means that the reservation has an option whose content
	// Kea does not return, so that a change would erase it. Set the option's data
	// in spec.forProvider.optionData, or remove the option in Kea.
	ReasonOpaqueOption xpv2.ConditionReason = "OpaqueOption"
	// ReasonIgnoredByKea means that Kea has the reservation, and it or a part of it
	// has no effect, for the reason in the message. Do what the message says, for
	// example change reservations-in-subnet in Kea.
	ReasonIgnoredByKea xpv2.ConditionReason = "IgnoredByKea"
	// ReasonRefused means that Kea refused the change, for the reason in the
	// message, or did not keep all of it.
	ReasonRefused xpv2.ConditionReason = "Refused"
)

// Reasons of a KeaReservation's LeaseConfirmed condition.
const (
	// ReasonLeaseMatches means that the device has the reserved address.
	ReasonLeaseMatches xpv2.ConditionReason = "LeaseMatches"
	// ReasonOtherLease means that the device has another address until it asks
	// again. Renew the device's lease to have it at once.
	ReasonOtherLease xpv2.ConditionReason = "OtherAddressLeased"
	// ReasonTwoLeases means that the device has two active leases, under two
	// client-ids, as firmware and operating system have. Set match-client-id to
	// false in Kea, for the subnet or globally.
	ReasonTwoLeases xpv2.ConditionReason = "TwoLeases"
	// ReasonAddressInUse means that the reserved address is leased to another
	// device, which keeps it. Wait until that lease ends, or release it; the
	// device gets another address meanwhile.
	ReasonAddressInUse xpv2.ConditionReason = "AddressInUse"
	// ReasonAddressDeclined means that a device found the reserved address in use
	// and declined it, so that Kea does not offer it for a while
	// (decline-probation-period). Find the device that uses the address without
	// DHCP.
	ReasonAddressDeclined xpv2.ConditionReason = "AddressDeclined"
	// ReasonNoActiveLease means that the device has no active lease in the
	// subnet.
	ReasonNoActiveLease xpv2.ConditionReason = "NoActiveLease"
	// ReasonLeasesUnknown means that leases cannot be read, or the resource may
	// not read them. Load libdhcp_lease_cmds.so in Kea if the message says so.
	ReasonLeasesUnknown xpv2.ConditionReason = "LeasesUnknown"
)

// Reasons of a KeaReservation's Replicated condition.
const (
	// ReasonOnEveryServer means that every server that has the subnet has the
	// reservation.
	ReasonOnEveryServer xpv2.ConditionReason = "OnEveryServer"
	// ReasonServersMissing means that the servers in the message do not have the
	// reservation as wanted. Nothing: a server that is down gets it when it
	// returns.
	ReasonServersMissing xpv2.ConditionReason = "ServersMissing"
	// ReasonNotReserved means that there is nothing to replicate, as Ready says.
	ReasonNotReserved xpv2.ConditionReason = "NotReserved"
)

// Reasons of a KeaSubnet's Ready condition, beside OwnedByAnother, NotAllowed,
// HookMissing, OpaqueOption and Refused, which mean what they do for a
// KeaReservation. Nothing is written to any server then.
const (
	// ReasonSubnetOverlaps means that a server has another subnet with some of the
	// addresses, which the message names: Kea would serve the devices of both by one
	// of them. Choose another prefix, or remove that subnet.
	ReasonSubnetOverlaps xpv2.ConditionReason = "SubnetOverlaps"
	// ReasonSubnetIDsDiffer means that the subnet has different ids, on two servers,
	// or in Kea and in the spec: leases of one server mean nothing to the other then.
	// Give it the same id everywhere, as the message says.
	ReasonSubnetIDsDiffer xpv2.ConditionReason = "SubnetIDsDiffer"
	// ReasonSubnetIDInUse means that the subnet-id belongs to another subnet, or to a
	// former one of which reservations or leases are left: their devices would get
	// their old addresses in the new network. Remove them, or set
	// spec.forProvider.subnetId to a free one.
	ReasonSubnetIDInUse xpv2.ConditionReason = "SubnetIDInUse"
	// ReasonSharedNetworkNotFound means that a server does not have the shared
	// network. Add it to the configuration of the server that the message names.
	ReasonSharedNetworkNotFound xpv2.ConditionReason = "SharedNetworkNotFound"
	// ReasonAwaitingServer means that the provider cannot reach a server with which its
	// partner still works: a subnet on one of them alone would be served by neither.
	// Nothing: it is written when the server can be reached, or its partner gives it up.
	ReasonAwaitingServer xpv2.ConditionReason = "AwaitingServer"
)

// Reasons of a KeaSubnet's Persisted condition.
const (
	// ReasonWrittenToFile means that Kea has written the subnet to its configuration file.
	ReasonWrittenToFile xpv2.ConditionReason = "WrittenToFile"
	// ReasonOnlyInMemory means that Kea has the subnet, or its last change, in memory
	// only. Set spec.hosts.persist of the provider configuration to ConfigWrite to have
	// it written to the file.
	ReasonOnlyInMemory xpv2.ConditionReason = "OnlyInMemory"
)

// Reasons of a provider configuration's Healthy condition, beside those of Ready:
// False has the reason of Ready if the configuration cannot be used at all, or if
// every server serves and one of them has a problem.
const (
	// ReasonAllServersServe means that every server serves without a problem.
	ReasonAllServersServe xpv2.ConditionReason = "AllServersServe"
	// ReasonServersNotServing means that a server is down, or being read after it
	// has returned. The message names the server, the cause, and since when; the
	// others serve meanwhile.
	ReasonServersNotServing xpv2.ConditionReason = "ServersNotServing"
)

// Reasons of a provider configuration's Ready condition, beside
// ReasonHookMissing. If it is False, the reason is that of the first server that
// serves with a problem, or of the first server if none serves.
const (
	// ReasonProbeSucceeded means that a server answers, accepts the credentials,
	// and has what is needed.
	ReasonProbeSucceeded xpv2.ConditionReason = "ProbeSucceeded"
	// ReasonSecretUnusable means that the credentials or certificates from a Secret or
	// from the environment are missing or invalid. Correct the Secret or the variable
	// that the message names.
	ReasonSecretUnusable xpv2.ConditionReason = "SecretUnusable"
	// ReasonUnreachable means that Kea does not answer: it is down, the address
	// is wrong, or TLS fails. The message says which.
	ReasonUnreachable xpv2.ConditionReason = "Unreachable"
	// ReasonUnauthorized means that Kea refuses the credentials or a command, or
	// the port is that of an HA listener. Correct the Secret, the account's
	// permissions, or the URL.
	ReasonUnauthorized xpv2.ConditionReason = "Unauthorized"
	// ReasonNoHostDatabase means that Kea has no hosts-database, and
	// spec.hosts.storage is Database. Configure one in Kea, or set storage to
	// Auto.
	ReasonNoHostDatabase xpv2.ConditionReason = "NoHostDatabase"
	// ReasonDatabaseReadOnly means that Kea may not write its hosts-database.
	// Make the database writable in Kea, or set spec.hosts.storage to Memory:
	// addresses that are reserved in the database still count as taken.
	ReasonDatabaseReadOnly xpv2.ConditionReason = "DatabaseReadOnly"
	// ReasonNoSubnets means that Kea answers and has no subnets: its
	// configuration may not have arrived yet. Configure subnets, unless a sidecar
	// sends them.
	ReasonNoSubnets xpv2.ConditionReason = "NoSubnets"
	// ReasonNotSaved means that Kea cannot write reservations in memory to its
	// configuration file, as spec.hosts.persist asks, or would lose an option.
	// Make the file writable, set the option as the message says, or set persist
	// to Never.
	ReasonNotSaved xpv2.ConditionReason = "MemoryHostsNotSaved"
	// ReasonLimitExceeded means that an answer of Kea is too large, or the server
	// has more reservations than the provider can keep. The message names the
	// limit.
	ReasonLimitExceeded xpv2.ConditionReason = "LimitExceeded"
	// ReasonUnexpectedAnswer means that the answer is not Kea's, or Kea refuses a
	// command for a reason that the provider does not know. The message has the
	// answer.
	ReasonUnexpectedAnswer xpv2.ConditionReason = "UnexpectedAnswer"
	// ReasonNoPermission means that the provider may not read Kubernetes objects
	// that it needs. Apply what the message names.
	ReasonNoPermission xpv2.ConditionReason = "PermissionMissing"
	// ReasonHostNotAllowed means that the provider's operators do not allow
	// ProviderConfigs to lead to the host of a server. Use another host, or have
	// it listed in --allowed-kea-hosts.
	ReasonHostNotAllowed xpv2.ConditionReason = "HostNotAllowed"
	// ReasonInvalid means that the configuration cannot be used as it is. The
	// message says why.
	ReasonInvalid xpv2.ConditionReason = "Invalid"
)

// AnnotationKeyAbandon names servers, with commas between them, that the deletion of a KeaReservation
// does not wait for: what they hold stays there.
const AnnotationKeyAbandon = Group + "/abandon"

// AnnotationKeyConfirmRemovals set to "true" on a KeaSubnet lets its deletion end active
// leases, and remove reservations that belong to no resource.
const AnnotationKeyConfirmRemovals = Group + "/confirm-removals"

// AnnotationKeyExpectedAddress is on a KeaReservation that the provider has created with the address of the
// device's lease. Until that is reserved, an ipAddress that is equal to it counts as not set.
const AnnotationKeyExpectedAddress = Group + "/expected-address"

// AnnotationKeyAdopt set to "true" on a KeaReservation takes over a host
// reservation that is marked as another owner's, and changes the address of one
// that is not marked, as far as access of the provider configuration allows. On a
// KeaSubnet it takes over a subnet that is marked as another owner's.
const AnnotationKeyAdopt = Group + "/adopt"
