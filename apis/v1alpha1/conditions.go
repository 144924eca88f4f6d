// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// Condition types of a KeaReservation, in addition to Ready and Synced.
const (
	// TypeReplicated reports whether every server that should have the object has it.
	TypeReplicated xpv2.ConditionType = "Replicated"

	// TypeLeaseConfirmed compares the client's active lease with the reserved address. It is
	// True if they match, False if they differ, and Unknown if the client has no active lease.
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
	// ReasonUndefinedClass means that the resource names a client class that Kea does not define,
	// or the subnet is restricted to a class that Kea assigns only after it has selected a subnet.
	// Define the class in Kea, correct its name, or move it from the subnet to the pools.
	ReasonUndefinedClass xpv2.ConditionReason = "UndefinedClass"
	// ReasonRouterAddress means that a router lies inside a pool, lies outside the subnet or is
	// set only in pools, or that a reservation uses a router's address. Change the router, the
	// pool or the reserved address.
	ReasonRouterAddress xpv2.ConditionReason = "RouterAddress"
	// ReasonOptionProblem means that clients do not receive a DHCP option as it is written,
	// or that an option was lost in a restart of Kea. Correct or set the option that the
	// message names.
	ReasonOptionProblem xpv2.ConditionReason = "OptionProblem"
	// ReasonBootClassesOnPool means that a boot class is evaluated only for a pool, so
	// clients with a reservation outside the pool get no boot file from it. List the class
	// in spec.forProvider.evaluateAdditionalClasses.
	ReasonBootClassesOnPool xpv2.ConditionReason = "BootClassesOnPool"
	// ReasonHAServerName means that ha-server-name is unknown, has no effect, or is set on
	// only some subnets of a server. In a single pair, remove haServerName from all
	// subnets. On a server with several relationships, set it on every subnet.
	ReasonHAServerName xpv2.ConditionReason = "HAServerName"
	// ReasonPoolAddresses means that a pool contains the network, broadcast or anycast address,
	// two servers can lease one of its addresses to two clients, or a load-balancing
	// server has too few addresses. Change the pool or the servers as the message describes.
	ReasonPoolAddresses xpv2.ConditionReason = "PoolAddresses"
	// ReasonLifetimeMismatch means that the timers and lifetimes of a KeaSubnet6 are out of order,
	// because some of them are inherited. Set the fields that the message names.
	ReasonLifetimeMismatch xpv2.ConditionReason = "LifetimeMismatch"
	// ReasonNestedSubnet means that an enclosing subnet with a lower ID receives this
	// subnet's clients. Delete this subnet, or create it again with a lower subnetId.
	ReasonNestedSubnet xpv2.ConditionReason = "NestedSubnet"
	// ReasonLeasesLostAtRestart means that the subnet is not persisted and lease-checks
	// is fix-del or del, so a restart or reload of Kea deletes the subnet's leases. Set
	// lease-checks to warn in Kea, or set spec.hosts.persist to ConfigWrite in the provider
	// configuration.
	ReasonLeasesLostAtRestart xpv2.ConditionReason = "LeasesLostAtRestart"
	// ReasonSharedNetworkConflict means that the subnet and its shared network have different values of
	// authoritative, interface or rapid-commit, which Kea would reject at its next start.
	// Set the shared network's value in the spec. Correct rapid-commit in Kea.
	ReasonSharedNetworkConflict xpv2.ConditionReason = "SharedNetworkConflict"
	// ReasonOutsideAccess means that an existing relay, interface or shared network of a subnet, or
	// the circuit-id or flex-id of an existing reservation, can attract another tenant's clients.
	// Remove the setting, or list it in spec.access of the ClusterProviderConfig.
	ReasonOutsideAccess xpv2.ConditionReason = "OutsideAccess"
	// ReasonIdentifierProblem means that the identifier is unlikely to match a client, or that Kea's
	// leases do not show it, so an allocation renumbers a client that is already running. Correct the
	// identifier, or set spec.forProvider.ipAddress to the client's current address.
	ReasonIdentifierProblem xpv2.ConditionReason = "IdentifierProblem"

	// ReasonHidesReservation means that Kea uses this reservation instead of another reservation of the
	// same client, so edits of the other reservation have no effect. Make such edits in this resource.
	ReasonHidesReservation xpv2.ConditionReason = "HidesReservation"
	// ReasonMayBeIgnored means that Kea does not listen on a subnet's interface, two subnets have
	// the same relay or interface, or Kea uses a reservation only with some of the client's subnets
	// or leases. Change the subnet, or delete the lease, that the message names.
	ReasonMayBeIgnored xpv2.ConditionReason = "MayBeIgnored"

	// ReasonNoConnectionDetails means that spec.writeConnectionSecretToRef is set, but the kind has no
	// connection details, so no Secret is written. Remove the field, and read the values from
	// status.atProvider.
	ReasonNoConnectionDetails xpv2.ConditionReason = "NoConnectionDetails"
)

// Condition types of a KeaSubnet, in addition to Ready, Synced and Replicated.
const (
	// TypePersisted reports whether the subnet is in Kea's configuration file. If it is not, the
	// provider restores it after a restart of Kea.
	TypePersisted xpv2.ConditionType = "Persisted"
)

// Condition types of a provider configuration, in addition to Ready. Ready is True if at least
// one server works, and Healthy reports on all servers.
const (
	// TypeHealthy reports whether every server is available and has no problem. The message
	// names each affected server, its problem, and when the problem began.
	TypeHealthy xpv2.ConditionType = "Healthy"
)

// Reasons of a KeaReservation's Ready condition.
const (
	// ReasonReserved means that Kea has the reservation as specified, and no known setting makes
	// Kea ignore it.
	ReasonReserved xpv2.ConditionReason = "Reserved"
	// ReasonAwaitingLease means that ipAddress is not set and the client has no active lease in
	// the subnet. Start the machine so that it requests a lease, or set
	// spec.forProvider.ipAddress or spec.forProvider.allocate.
	ReasonAwaitingLease xpv2.ConditionReason = "AwaitingLease"
	// ReasonNoLeaseToPin means that ipAddress is not set, and Kea cannot give the client a lease in the
	// subnet that shows its identifier. Set spec.forProvider.ipAddress, or change the pool or setting
	// named in the message.
	ReasonNoLeaseToPin xpv2.ConditionReason = "NoLeaseToPin"

	// ReasonOtherReservation means that another reservation matches the client, and Kea prefers it or
	// its settings cannot be copied. Manage that reservation instead, by naming its subnet and
	// identifier, or delete it in Kea.
	ReasonOtherReservation xpv2.ConditionReason = "OtherReservation"

	// ReasonWouldLoseAddress means that the reservation is not written, because the client would lose
	// its current address without getting the reserved one, or an allocation would renumber it. Set
	// spec.forProvider.ipAddress, or change the setting named in the message.
	ReasonWouldLoseAddress xpv2.ConditionReason = "WouldLoseAddress"

	// ReasonNoFreeAddress means that spec.forProvider.allocate selects no free address. Free an
	// address, enlarge the pools, or set a larger range in allocate.first and allocate.last. The
	// provider proceeds as soon as an address is free.
	ReasonNoFreeAddress xpv2.ConditionReason = "NoFreeAddress"
	// ReasonSubnetNotFound means that Kea does not have the subnet. Create the subnet, for
	// example with a KeaSubnet, or recreate the resource with an existing subnet. If the subnet was
	// only resized, update spec.forProvider.subnet instead. A subnet that disappears
	// from Kea is reported after one minute.
	ReasonSubnetNotFound xpv2.ConditionReason = "SubnetNotFound"
	// ReasonAddressConflict means that another host has a reservation for the address. Choose
	// another address, or remove that reservation. To swap two addresses, follow the steps in
	// docs/reservations.md.
	ReasonAddressConflict xpv2.ConditionReason = "AddressConflict"
	// ReasonAddressNotInSubnet means that the address is outside the subnet, or is its network,
	// broadcast or Subnet-Router anycast address. Correct spec.forProvider.ipAddress or ipAddresses.
	ReasonAddressNotInSubnet xpv2.ConditionReason = "AddressNotInSubnet"
	// ReasonOwnedByAnother means that the object in Kea belongs to another resource. If that
	// resource is in the same namespace, delete it, and this resource inherits the object.
	// Otherwise, set the annotation kea.crossplane.io/adopt to "true". If spec.access is set, the
	// annotation requires adopt: Any. In a rebuilt cluster, set spec.formerClusterUIDs in the
	// ClusterProviderConfig instead.
	ReasonOwnedByAnother xpv2.ConditionReason = "OwnedByAnother"
	// ReasonNotAllowed means that spec.access of the ClusterProviderConfig does not allow this
	// namespace to use the subnet, to adopt or hide the existing object, or to use a relay,
	// interface, shared network or type of identifier. Ask the administrator to extend spec.access, or
	// change the resource.
	ReasonNotAllowed xpv2.ConditionReason = "NotAllowed"
	// ReasonAlreadyExists means that Kea already has the reservation or subnet without an ownership
	// marker. To adopt it, set the annotation crossplane.io/external-name to the value in the
	// message. Otherwise, delete the resource, which leaves the object in Kea.
	ReasonAlreadyExists xpv2.ConditionReason = "AlreadyExists"
	// ReasonAddressDiffers means that Kea has an unowned reservation for the client with a
	// different address. Set spec.forProvider.ipAddress to that address, or set the annotation
	// kea.crossplane.io/adopt to "true" to change the reservation.
	ReasonAddressDiffers xpv2.ConditionReason = "AddressDiffers"
	// ReasonMayServeDHCPv6 means that an unowned reservation in the hosts database differs from
	// the spec, and updating it could erase a DHCPv6 reservation in the same row. If only
	// kea-dhcp4 uses the database, set spec.hosts.dhcp4Only in the provider configuration. To
	// replace this one row, set the annotation kea.crossplane.io/adopt to "true".
	ReasonMayServeDHCPv6 xpv2.ConditionReason = "MayServeDHCPv6"
	// ReasonMayServeDHCPv4 means that an unowned reservation in the hosts database differs from
	// the spec of a KeaReservation6, and updating it could erase a DHCPv4 reservation in the same
	// row. If the row serves only kea-dhcp6, set the annotation kea.crossplane.io/adopt to "true".
	ReasonMayServeDHCPv4 xpv2.ConditionReason = "MayServeDHCPv4"
	// ReasonHookMissing means that Kea has not loaded a required hook library. Add the library
	// named in the message to hooks-libraries in the configuration of the daemon, and reload Kea.
	ReasonHookMissing xpv2.ConditionReason = "HookMissing"
	// ReasonOpaqueOption means that an update would erase an option whose content Kea does not
	// return, such as option 43. Set the option's data in spec.forProvider.optionData, or remove
	// the option in Kea.
	ReasonOpaqueOption xpv2.ConditionReason = "OpaqueOption"
	// ReasonIgnoredByKea means that Kea has the object, but all or part of it has no effect.
	// Change the setting named in the message, for example reservations-in-subnet in Kea, an
	// undefined client class, an option that would reach clients empty, or another reservation that
	// Kea prefers.
	ReasonIgnoredByKea xpv2.ConditionReason = "IgnoredByKea"
	// ReasonRefused means that Kea rejected the change, or the provider did not send it because
	// the result would be harmful or too large. Follow the remedy in the message. The last
	// accepted configuration stays in effect.
	ReasonRefused xpv2.ConditionReason = "Refused"
)

// Reasons of a resource that was never observed, in addition to those of its provider configuration.
const (
	// ReasonProviderConfigNotFound means that spec.providerConfigRef names no existing provider
	// configuration. Create the configuration, or correct the kind or the name.
	ReasonProviderConfigNotFound xpv2.ConditionReason = "ProviderConfigNotFound"
)

// Reasons of a KeaReservation's LeaseConfirmed condition.
const (
	// ReasonLeaseMatches means that the client's active lease is for the reserved address.
	ReasonLeaseMatches xpv2.ConditionReason = "LeaseMatches"
	// ReasonOtherLease means that the client still holds a lease for a different address. Renew
	// the lease on the client, or wait for its next renewal.
	ReasonOtherLease xpv2.ConditionReason = "OtherAddressLeased"
	// ReasonTwoLeases means that the client holds two active leases because its firmware and its
	// operating system send different client IDs. Delete the unused lease with provider lease delete.
	// Unless clients share a MAC address, then set matchClientId to false, as the message describes.
	// In DHCPv6, wait until the firmware's lease expires.
	ReasonTwoLeases xpv2.ConditionReason = "TwoLeases"
	// ReasonAddressInUse means that the reserved address is leased to another client or under a former
	// subnet ID, so this client cannot get that address for now. If the message refers to the Ready condition, resolve
	// that condition and keep the lease, which can belong to the machine that has the reservation. Otherwise, wait until
	// the lease expires, or delete it once its client no longer uses the address.
	ReasonAddressInUse xpv2.ConditionReason = "AddressInUse"
	// ReasonAddressDeclined means that a client found the reserved address in use and declined
	// it, so Kea withholds it for decline-probation-period. Find the host that uses the address
	// without DHCP, and reconfigure it.
	ReasonAddressDeclined xpv2.ConditionReason = "AddressDeclined"
	// ReasonNoActiveLease means that the client has no active lease in the subnet. This is
	// normal while the machine is off.
	ReasonNoActiveLease xpv2.ConditionReason = "NoActiveLease"
	// ReasonLeasesUnknown means that the provider cannot read the client's leases. If the
	// message names libdhcp_lease_cmds.so, load that hook library in Kea. Otherwise, resolve the
	// problem in the Ready condition.
	ReasonLeasesUnknown xpv2.ConditionReason = "LeasesUnknown"
)

// Reasons of a KeaReservation's Replicated condition.
const (
	// ReasonOnEveryServer means that every server that should have the object has it as
	// specified.
	ReasonOnEveryServer xpv2.ConditionReason = "OnEveryServer"
	// ReasonServersMissing means that the object is missing or out of date on the servers named
	// in the message. Bring back a server that is down, and the provider updates it. For a server
	// that shares no leases, follow the remedy in the message.
	ReasonServersMissing xpv2.ConditionReason = "ServersMissing"
	// ReasonNotReserved means that there is nothing to replicate yet. Resolve the problem in the
	// Ready condition.
	ReasonNotReserved xpv2.ConditionReason = "NotReserved"
)

// Reasons of a KeaSubnet's Ready condition, in addition to OwnedByAnother, NotAllowed, AlreadyExists,
// HookMissing, OpaqueOption, IgnoredByKea and Refused, which it shares with KeaReservation.
const (
	// ReasonSubnetOverlaps means that the prefix would overlap another subnet in Kea, and Kea would
	// serve the clients of both from only one of the two subnets. Choose another prefix, or remove
	// the other subnet if no client uses it. If you have narrowed the subnet, narrow it in Kea's file too.
	ReasonSubnetOverlaps xpv2.ConditionReason = "SubnetOverlaps"
	// ReasonSubnetIDsDiffer means that the subnet's ID differs between two servers, or between
	// Kea and the spec. Give the subnet the same ID on all servers, and omit or correct
	// spec.forProvider.subnetId.
	ReasonSubnetIDsDiffer xpv2.ConditionReason = "SubnetIDsDiffer"
	// ReasonSubnetIDInUse means that the ID belongs to another subnet, or to reservations or
	// leases left by a deleted subnet, whose clients would get their old addresses in the new
	// network. Remove the leftovers, or set spec.forProvider.subnetId to an unused ID.
	ReasonSubnetIDInUse xpv2.ConditionReason = "SubnetIDInUse"
	// ReasonSharedNetworkNotFound means that a server does not have the shared network. Add the
	// network to that server's configuration, or correct spec.forProvider.sharedNetworkName.
	ReasonSharedNetworkNotFound xpv2.ConditionReason = "SharedNetworkNotFound"
	// ReasonSettingsUnknown means that Kea has lost a subnet with settings that the spec omits, and the
	// KeaSubnet has lost the status that recorded them, for example in a restore from a backup. Add the
	// subnet to Kea again. Alternatively, add the settings to the spec, and then remove the annotation
	// kea.crossplane.io/settings-in-kea.
	ReasonSettingsUnknown xpv2.ConditionReason = "SettingsUnknown"
	// ReasonAwaitingServer means that a subnet's change or an allocation waits for an unreachable
	// server, because partners need the same subnets, and that server may have leased any
	// address. Restore the connection, or add the missing
	// partner to the servers. The provider also proceeds once the other server is in the
	// partner-down state, or once you remove a dead server that has no partner. Narrowing a subnet
	// waits for every server in the list.
	ReasonAwaitingServer xpv2.ConditionReason = "AwaitingServer"
)

// Reasons of a KeaSubnet's Persisted condition.
const (
	// ReasonWrittenToFile means that Kea has written the subnet to its configuration file.
	ReasonWrittenToFile xpv2.ConditionReason = "WrittenToFile"
	// ReasonOnlyInMemory means that the subnet or its latest change exists only in Kea's memory,
	// and the provider restores it after a restart. To save it in Kea's configuration file, set
	// spec.hosts.persist to ConfigWrite in the provider configuration.
	ReasonOnlyInMemory xpv2.ConditionReason = "OnlyInMemory"
)

// Reasons of a provider configuration's Healthy condition. Healthy has the same reason as Ready
// if the configuration cannot be used at all, or if all servers are available and one of them
// has a problem.
const (
	// ReasonAllServersServe means that every server is available and has no problem.
	ReasonAllServersServe xpv2.ConditionReason = "AllServersServe"
	// ReasonServersNotServing means that a server is down, is still being read, or fails some or all
	// DHCP clients. Follow the remedy in the message. The provider keeps using every server that is Up.
	ReasonServersNotServing xpv2.ConditionReason = "ServersNotServing"
)

// Reasons of a provider configuration's Ready condition, in addition to HookMissing. If Ready is
// False, the reason describes the first available server that has a problem, or the first
// server if none is available.
const (
	// ReasonProbeSucceeded means that a server responds, accepts the credentials and has the
	// required hook libraries. If a ClusterProviderConfig has no spec.access, the message reports that
	// anyone who may create a KeaSubnet can change any subnet.
	ReasonProbeSucceeded xpv2.ConditionReason = "ProbeSucceeded"
	// ReasonSecretUnusable means that the credentials or certificates are missing or invalid.
	// Correct the Secret or the environment variable named in the message.
	ReasonSecretUnusable xpv2.ConditionReason = "SecretUnusable"
	// ReasonUnreachable means that the provider cannot connect to Kea. Check that kea-dhcp4 is
	// running, that the URL points to its control socket, and that the TLS settings match its
	// certificate.
	ReasonUnreachable xpv2.ConditionReason = "Unreachable"
	// ReasonUnauthorized means that Kea rejects the credentials or a command, or the port
	// belongs to a high-availability listener. Correct the Secret, the account's permissions or
	// the URL.
	ReasonUnauthorized xpv2.ConditionReason = "Unauthorized"
	// ReasonNoHostDatabase means that spec.hosts.storage is Database but Kea has no hosts
	// database. Configure hosts-database in Kea, or set storage to Auto.
	ReasonNoHostDatabase xpv2.ConditionReason = "NoHostDatabase"
	// ReasonDatabaseReadOnly means that Kea's hosts database is read-only. Make the database
	// writable, or set spec.hosts.storage to Memory; addresses reserved in the database are
	// still treated as taken.
	ReasonDatabaseReadOnly xpv2.ConditionReason = "DatabaseReadOnly"
	// ReasonNoSubnets means that Kea responds but has lost all its subnets within the last minute.
	// Wait if a sidecar supplies the configuration; otherwise, restore the subnets in Kea's
	// configuration.
	ReasonNoSubnets xpv2.ConditionReason = "NoSubnets"
	// ReasonNotSaved means that spec.hosts.persist is ConfigWrite, but Kea cannot write its
	// configuration file, or writing it would damage the configuration. Follow the remedy in the
	// message, or set persist to Never.
	ReasonNotSaved xpv2.ConditionReason = "MemoryHostsNotSaved"
	// ReasonLimitExceeded means that a response from Kea, or the number of reservations, exceeds
	// a limit of the provider. Follow the remedy in the message. For a larger memory
	// limit, use a ClusterProviderConfig instead of a ProviderConfig.
	ReasonLimitExceeded xpv2.ConditionReason = "LimitExceeded"
	// ReasonUnexpectedAnswer means that the response is not from Kea, or Kea rejects a command
	// for an unknown reason. Check that the URL points to the control socket of one kea-dhcp4,
	// and look for the command in Kea's log.
	ReasonUnexpectedAnswer xpv2.ConditionReason = "UnexpectedAnswer"
	// ReasonNoPermission means that the provider may not read Kubernetes objects that it needs.
	// Grant its service account the permission named in the message.
	ReasonNoPermission xpv2.ConditionReason = "PermissionMissing"
	// ReasonHostNotAllowed means that a namespaced ProviderConfig may not connect to the
	// server's host, or that --secret-namespaces does not list the ProviderConfig's namespace.
	// Use another host or a ClusterProviderConfig, or ask the administrator to extend the flag that
	// the message names.
	ReasonHostNotAllowed xpv2.ConditionReason = "HostNotAllowed"
	// ReasonInvalid means that the spec of the provider configuration cannot be used. Correct
	// the field named in the message.
	ReasonInvalid xpv2.ConditionReason = "Invalid"
)

// AnnotationKeyAbandon lists, separated by commas, the servers that the deletion of a
// KeaReservation or KeaSubnet does not wait for. The object stays on those servers.
const AnnotationKeyAbandon = Group + "/abandon"

// AnnotationKeyConfirmRemovals set to "true" allows a KeaSubnet to be deleted while it has
// active leases or unowned reservations. Those reservations are deleted with the subnet.
// It also lets an edit remove the only router of a generated KeaSubnet.
// On a resource or its provider configuration, it also lets the deletion of a CRD delete the
// resource's object from Kea.
const AnnotationKeyConfirmRemovals = Group + "/confirm-removals"

// AnnotationKeyExpectedAddress is set by the provider on a KeaReservation that it creates
// with the address of the client's lease. Until that address is reserved, an ipAddress with
// the same value is treated as unset.
const AnnotationKeyExpectedAddress = Group + "/expected-address"

// AnnotationKeyAdopt set to "true" takes over a reservation or subnet that belongs to
// another resource, and allows the address of an unowned reservation to be changed. The
// adoption policy in spec.access can forbid both.
const AnnotationKeyAdopt = Group + "/adopt"
