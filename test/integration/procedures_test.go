// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A procedure is a task in the manual that changes a cluster or Kea.
type procedure struct {
	name string
	// page and heading locate the instructions in docs.
	page, heading string
	steps         func(*site)
	// changes lists the entries that must change, with a part of their new values. Nothing else may change.
	changes siteState

	// disruptive means that the steps stop the provider or affect the whole cluster.
	disruptive bool
	// unmanaged means that the site is not managed after the steps.
	unmanaged bool
}

var noNetwork = siteState{siteSubnet: removed, vm1: removed, vm2: removed, printer: removed, guest: removed}

var newCard = siteState{printer: removed, mac: "is offered 10.70.0.2 "}

// newDNSServer is a part of an offer with the former router.
const newDNSServer = "[10 70 0 1] [10 0 0 54]"

// noGateway is a part of an offer with the unspecified router.
const noGateway = "[0 0 0 0]"

var procedures = []procedure{
	{
		name:    "TakeOverAndSaveFile",
		page:    "takeover.md",
		heading: "Taking over an existing Kea",
		steps:   takeOverAndSaveFile,
		changes: siteState{camera: removed},
	},
	{name: "TakeOverAndEmptyFile", page: "takeover.md", heading: "Taking over an existing Kea", steps: takeOverAndEmptyFile},
	{name: "ReplaceCard", page: "tasks.md", heading: "Replacing a network card", steps: replaceCardAndDeleteLease, changes: newCard},
	{
		name:    "ReplaceCardWithExpireLease",
		page:    "tasks.md",
		heading: "Replacing a network card",
		steps:   replaceCardWithExpireLease,
		changes: newCard,
		// The printers of other sites have the same MAC address, and a device that a resource names keeps its lease.
		disruptive: true,
	},
	{
		name:    "MoveToAnotherSubnet",
		page:    "tasks.md",
		heading: "Moving a machine to another subnet",
		steps:   moveToAnotherSubnet,
		changes: siteState{printer: "is offered 10.123.0.10 "},
	},
	{
		name:    "RenumberNetwork",
		page:    "tasks.md",
		heading: "Renumbering a network",
		steps:   renumberNetwork,
		changes: siteState{"subnet 172425344": "10.71.0.4-10.71.0.254", vm1: "is offered 10.71.0.", vm2: "is offered 10.71.0."},
	},
	{
		name:    "RenumberUnderSameID",
		page:    "tasks.md",
		heading: "Splitting a network, or keeping the subnet ID",
		steps:   renumberUnderSameID,
		changes: siteState{
			siteSubnet: "10.71.0.0/24",
			vm1:        "is offered 10.71.0.",
			vm2:        "is offered 10.71.0.",
			printer:    "is offered 10.71.0.2 ",
			guest:      removed,
		},
	},
	{
		name:    "JoinSubnets",
		page:    "tasks.md",
		heading: "Joining two subnets",
		steps:   joinSubnets,
		changes: siteState{siteSubnet: "10.70.0.0/23", mac: "is offered 10.70.1.10 "},
	},
	{name: "RetireSubnet", page: "tasks.md", heading: "Retiring a subnet", steps: retireSubnet, changes: noNetwork},
	{name: "EditKeasFile", page: "tasks.md", heading: "Editing Kea's file", steps: editKeasFile, changes: siteState{camera: "edited.0", printer: removed}},
	{name: "ChangePassword", page: "tasks.md", heading: "Changing Kea's password", steps: changePassword},
	{name: "UpgradeKea", page: "tasks.md", heading: "Upgrading Kea", steps: upgradeKea},
	{name: "AddHealthChecks", page: "gitops.md", heading: "Health check", steps: addHealthChecks},
	{name: "AdoptReservation", page: "reservations.md", heading: "Adopting existing reservations", steps: adoptCamera},
	{name: "PreventAdoption", page: compositionPage, heading: "Networks", steps: preventAdoption},
	{name: "Import", page: "cli.md", heading: "provider import", steps: importHandMade},
	{name: "RevokeAccess", page: "tenants.md", heading: "Restricting subnets", steps: revokeAccess, unmanaged: true},
	{name: "RenameReservation", page: "reservations.md", heading: "Renaming a KeaReservation", steps: renamePrinter},
	{
		name:    "SwapAddresses",
		page:    "reservations.md",
		heading: "Swapping two addresses",
		steps:   swapAddresses,
		changes: siteState{printer: "is offered 10.70.0.5 ", vm2: "is offered 10.70.0.2 "},
	},
	{name: "RenameSubnet", page: "subnets.md", heading: "Adopting an existing subnet", steps: func(s *site) { renameSubnet(s) }},
	{name: "UndoSubnetDeletion", page: "subnets.md", heading: "Deletion", steps: undoSubnetDeletion},
	{name: "DeleteSubnetWithLeases", page: "subnets.md", heading: "Deletion", steps: deleteSubnetWithLeases, changes: noNetwork},
	{
		name:    "DeleteGeneratedSubnet",
		page:    "vitistack.md",
		heading: "Subnets",
		steps:   deleteGeneratedSubnet,
		changes: siteState{siteSubnet: `"comment":"edited"`},
	},
	{
		name:    "ChangeGeneratedOptions",
		page:    "vitistack.md",
		heading: "Subnet template",
		steps:   changeGeneratedOptions,
		changes: siteState{siteSubnet: "10.0.0.54", vm1: newDNSServer, vm2: newDNSServer, printer: newDNSServer, guest: newDNSServer},
		// The command edits all namespaces.
		disruptive: true,
	},
	{
		name:    "DeleteNamespace",
		page:    "vitistack.md",
		heading: "Subnets",
		steps:   deleteNamespace,
		changes: siteState{vm1: removed, vm2: removed, printer: removed},
	},
	{name: "RecreateNetwork", page: "vitistack.md", heading: "Subnets", steps: recreateNetwork},
	{
		name:    "DeleteGeneratedReservations",
		page:    "vitistack.md",
		heading: "Deleting generated KeaReservations",
		steps:   deleteGeneratedReservations,
	},
	{
		name:    "AllocateBeforeBoot",
		page:    "vitistack.md",
		heading: "Addresses before the first boot",
		steps:   allocateBeforeBoot,
		changes: siteState{mac: "is offered 10.70.0."},
	},
	{
		name:    "WidenNetwork",
		page:    "subnets.md",
		heading: "Resizing the subnet",
		steps:   widenNetwork,
		changes: siteState{siteSubnet: "10.70.0.4-10.70.1.254"},
	},
	{
		name:    "CardWithoutGateway",
		page:    "subnets.md",
		heading: "Clients without a gateway",
		steps:   removeGatewayOfCard,
		changes: siteState{printer: noGateway},
	},
	{
		name:    "NetworkWithoutGateway",
		page:    "subnets.md",
		heading: "Clients without a gateway",
		steps:   removeGatewayOfNetwork,
		changes: siteState{siteSubnet: "classless-static-route", vm1: noGateway, vm2: noGateway, printer: noGateway, guest: noGateway},
	},
	{name: "UndoWidening", page: "subnets.md", heading: "Resizing the subnet", steps: undoWidening},
	{
		name:    "MoveMachines",
		page:    "vitistack.md",
		heading: "Changing a machine's address or network",
		steps:   moveMachines,
		changes: siteState{"subnet 172425344": "10.71.0.4-10.71.0.254", vm1: "is offered 10.71.0.4 ", vm2: "is offered 10.71.0.5 "},
	},
	{
		name:    "EnlargePool",
		page:    "operations.md",
		heading: "When a subnet is nearly full",
		steps:   enlargePool,
		changes: siteState{siteSubnet: "10.70.0.3-10.70.0.254"},
	},
	{name: "KeepOrphan", page: "operations.md", heading: "Keeping an orphan", steps: keepOrphan},
	{name: "DeleteOrphan", page: "operations.md", heading: "Deleting an orphan", steps: deleteOrphan, changes: siteState{printer: removed}},
	{name: "KeepOrphanedSubnet", page: "operations.md", heading: "Orphaned subnets", steps: keepOrphanedSubnet},
	{name: "UndoConfigDeletion", page: "configuration.md", heading: "Deletion", steps: undoConfigDeletion},
	{name: "EnableTLS", page: "configuration.md", heading: "Credentials and TLS", steps: enableTLS},
	{name: "EnableConfigWrite", page: "configuration.md", heading: "Surviving a Kea restart", steps: enableConfigWrite},
	{name: "EnableAndDisableDHCPv6", page: "configuration.md", heading: "DHCPv6 servers", steps: enableAndDisableDHCPv6},
	{name: "AddAndRemoveServer", page: "several-servers.md", heading: "Adding, replacing or removing a server", steps: addAndRemoveServer},
	{name: "ReplaceServer", page: "several-servers.md", heading: "Adding, replacing or removing a server", steps: replaceServer},
	{
		name:    "AbandonServer",
		page:    "several-servers.md",
		heading: "Completing a blocked deletion",
		steps:   abandonServer,
		changes: siteState{printer: removed},
	},
	{
		name:    "MoveToDatabaseAndBack",
		page:    "several-servers.md",
		heading: "Moving reservations between memory and a database",
		steps:   moveToDatabaseAndBack,
	},

	{
		name:       "FirstExample",
		page:       "../README.md",
		heading:    "Example",
		steps:      runFirstExample,
		changes:    siteState{"00:02:12:34:56:7d": "is offered 10.123.0.10 "},
		disruptive: true,
	},
	{
		name:       "RestoreBackup",
		page:       "backup.md",
		heading:    "Restoring resources from a backup",
		steps:      restoreBackupAfterKeaRestart,
		disruptive: true,
	},
	{
		name:       "RestoreBackupInNewCluster",
		page:       "backup.md",
		heading:    "Restoring resources from a backup",
		steps:      restoreBackupInNewCluster,
		disruptive: true,
	},
	{name: "Rebuild", page: "backup.md", heading: "Rebuilding a cluster", steps: rebuild, disruptive: true},
	{
		name:       "RebuildAfterReplacements",
		page:       "backup.md",
		heading:    "Rebuilding a cluster",
		steps:      rebuildAfterReplacements,
		disruptive: true,
	},
	{name: "MoveToAnotherCluster", page: "backup.md", heading: "Moving to another cluster", steps: moveToAnotherCluster, disruptive: true},
	{name: "MoveOneMachine", page: "backup.md", heading: "Moving to another cluster", steps: moveOneMachine, disruptive: true},
	{name: "MoveToAnotherShard", page: "operations.md", heading: "Several processes", steps: moveToAnotherShard, disruptive: true},
	{name: "RestoreEtcd", page: "backup.md", heading: "Restoring an etcd backup", steps: restoreEtcd, disruptive: true},
	{
		name:       "RestoreWithOwnerReferences",
		page:       "backup.md",
		heading:    "Restoring resources from a backup",
		steps:      restoreWithOwnerReferences,
		disruptive: true,
	},
	{
		name:       "RestoreWithoutOwnerReferences",
		page:       "backup.md",
		heading:    "Restoring resources from a backup",
		steps:      restoreWithoutOwnerReferences,
		disruptive: true,
	},
	{
		name:       "RestoreLostAdoptedSubnet",
		page:       "backup.md",
		heading:    "Restoring resources from a backup",
		steps:      restoreLostAdoptedSubnet,
		disruptive: true,
	},
	{
		name:       "MigrateFromKeaOperator",
		page:       "kea-operator.md",
		heading:    "Migrate an installation",
		steps:      migrateFromKeaOperator,
		disruptive: true,
	},
	{name: "KeepReservationOfMachine", page: "kea-operator.md", heading: "Differences from kea-operator", steps: keepReservationOfMachine},
	{name: "RemoveSubnetFinalizer", page: "subnets.md", heading: "Deletion", steps: removeSubnetFinalizer, disruptive: true},
	{
		name:       "UndoSubnetDeletionAfterRestart",
		page:       "subnets.md",
		heading:    "Deletion",
		steps:      undoSubnetDeletionAfterRestart,
		disruptive: true,
	},
	{name: "ReinstallAndRestart", page: "backup.md", heading: "Rebuilding a cluster", steps: reinstallAndRestart, disruptive: true},
	{name: "RemoveHelmRelease", page: "upgrade.md", heading: "Removing only the Helm release", steps: removeHelmRelease, disruptive: true},
}

// crdProcedures delete the CRDs or need spec.networkNamespaceName in VitiStack's CRD, so they cannot use borrowCluster.
var crdProcedures = []procedure{
	{
		name:    "SplitNetwork",
		page:    "tasks.md",
		heading: "Splitting a network, or keeping the subnet ID",
		steps:   splitNetwork,
		changes: siteState{
			siteSubnet:         "10.70.0.0/25",
			"subnet 172359872": "10.70.0.128/25",
			vm2:                "is offered 10.70.0.200 ",
			guest:              "10 70 0 129",
		},
	},
	{name: "RollBackAndInstall", page: "kea-operator.md", heading: "Rolling back to kea-operator", steps: rollBackAndInstall},
	{name: "ProviderDeletedByMistake", page: "backup.md", heading: "The provider was deleted by mistake", steps: providerDeletedByMistake},
	{name: "ProviderReinstalledEarly", page: "backup.md", heading: "The provider was deleted by mistake", steps: providerReinstalledEarly},
	{name: "ConfigCRDDeletedByMistake", page: "backup.md", heading: "The provider was deleted by mistake", steps: configCRDDeletedByMistake},
	{
		name:    "UnusedCRDDeletedByMistake",
		page:    "backup.md",
		heading: "The provider was deleted by mistake",
		steps:   unusedCRDDeletedByMistake,
		changes: siteState{printer: removed},
	},
	{name: "Uninstall", page: "upgrade.md", heading: "Uninstalling", steps: uninstall, unmanaged: true},
	{name: "UninstallAndEmptyKea", page: "upgrade.md", heading: "Uninstalling", steps: uninstallAndEmptyKea, changes: noNetwork, unmanaged: true},
	{
		name:    "StartCleanAfterTrial",
		page:    "configuration.md",
		heading: "Connecting to Kea",
		steps:   startCleanAfterTrial,
		changes: siteState{
			siteSubnet:  removed,
			"subnet 70": "10.70.0.100-10.70.0.200",
			vm1:         "is offered 10.70.0.100 ",
			vm2:         "is offered 10.70.0.101 ",
			printer:     "is offered 10.70.0.2 with [] []",
			guest:       "[] []",
		},
	},
	// This procedure is the last, because it installs VitiStack's CRD without the patch.
	{name: "VitiStackDeletedByMistake", page: "backup.md", heading: "VitiStack's CRDs were deleted by mistake", steps: vitiStackDeletedByMistake},
}

// mainProcedures run without ALL_TESTS. The other procedures are variants of these, or use features that
// other tests cover.
var mainProcedures = []string{
	"FirstExample", "SwapAddresses", "RetireSubnet", "DeleteGeneratedSubnet", "DeleteGeneratedReservations", "MoveMachines",
	"UndoWidening", "TakeOverAndEmptyFile", "ReplaceCard", "RestoreBackup", "Rebuild", "MigrateFromKeaOperator",
}

// TestProcedures follows each procedure of the manual on a new site, and compares Kea's subnets,
// reservations and offers before and after. The steps that need Crossplane or Helm are imitated here,
// and the end-to-end test runs them with those programs.
func TestProcedures(t *testing.T) {
	t.Parallel()
	for _, p := range procedures {
		t.Run(p.name, func(t *testing.T) {
			if !slices.Contains(mainProcedures, p.name) {
				testenv.SkipUnlessAllTests(t)
			}
			t.Parallel()
			var own *cluster
			if p.disruptive {
				own = borrowCluster(t)
			}
			p.run(t, own)
		})
	}
}

func TestCRDProcedures(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	own := newCluster(t, allCRDs...)
	own.patchVitiStackCRD(vitistack.NetworkConfigurationResource)
	for _, p := range crdProcedures {
		t.Run(p.name, func(t *testing.T) {
			own.t = t
			t.Cleanup(own.deleteAllObjects) // The provider is stopped first.
			p.run(t, own)
		})
	}
}

func (p procedure) run(t *testing.T, own *cluster) {
	if !regexp.MustCompile(`(?m)^#+ ` + regexp.QuoteMeta(p.heading) + `$`).MatchString(manualPage(t, p.page)) {
		t.Errorf("docs/%s has no section %q: update the procedure", p.page, p.heading)
	}
	if own != nil {
		own.kubeconfig = own.plane.Kubeconfig
		own.startProvider()
	}
	s := newSite(t, own)
	var before siteState
	testenv.Eventually(t, "Kea to be read", func(ctx context.Context) (err error) {
		before, err = s.getState(ctx)
		return err
	})
	if want := "is offered 10.70.0.4 with [10 70 0 1] [10 0 0 53] vm1 00000fa0 bios.0"; !strings.HasSuffix(before[vm1], want) {
		t.Fatalf("before the procedure, the first machine has %q, want %q", before[vm1], want)
	}
	p.steps(s)
	if !p.unmanaged {
		s.awaitManagedSite()
	}
	testenv.Eventually(t, "only the expected changes in Kea", func(ctx context.Context) error {
		after, err := s.getState(ctx)
		if err != nil {
			return err
		}
		return before.compareWith(after, p.changes)
	})
}
