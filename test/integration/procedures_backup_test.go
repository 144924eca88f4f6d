// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// adoptFromGit applies manifests that adopt the hand-made subnet and reservation, and omit their settings.
func (s *site) adoptFromGit(flags string) {
	s.t.Helper()
	s.runShell(fmt.Sprintf(`kubectl apply %s -f - <<EOF
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet
metadata: {name: hand-made, annotations: {crossplane.io/external-name: %[3]s}}
spec: {providerConfigRef: {kind: ClusterProviderConfig, name: %[2]s}, forProvider: {subnet: %[3]s}}
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata: {name: camera, annotations: {crossplane.io/external-name: "%[4]s"}}
spec: {providerConfigRef: {kind: ClusterProviderConfig, name: %[2]s}, forProvider: {subnet: %[3]s, hwAddress: "%[4]s"}}
EOF`, flags, s.namespace, subnet, camera))
	s.awaitManagedSite()
}

// createBackup runs the manual's backup, and returns the backup's directory.
func (s *site) createBackup() string {
	s.t.Helper()
	dir := filepath.Join(s.t.TempDir(), "backup")
	s.runShell(s.getManualCode("backup.md", ">\"$backup/resources.json\"") + `mv "$backup" ` + dir)
	return dir
}

func (s *site) restoreBackup(dir string) {
	s.t.Helper()
	s.runShell("cd " + dir + "\n" + s.getManualCode("backup.md", "kubectl patch --local"))
}

// applyAfterRestore runs the last steps of a restore.
func (s *site) applyAfterRestore(dir, flags string) {
	s.t.Helper()
	s.runShell("cd " + dir + "\n" + s.getManualCode("backup.md", "managedFields"))
	s.applyNetwork()
	for name, hw := range siteMachines {
		s.createObject(s.newNetworkConfiguration(name, hw))
	}
	s.adoptFromGit(flags)
	s.awaitSnapshots(2)
}

// restoreBackupAfterKeaRestart takes the backup while Kea has neither the pinned addresses nor their leases.
func restoreBackupAfterKeaRestart(s *site) {
	// A KeaReservation that is generated after its machine's first lease has the annotation expected-address.
	generated := s.awaitReservationOf(vm2)
	s.deleteObject(s.newNetworkConfiguration("vm2"))
	s.awaitDeletion(generated)
	s.awaitSnapshots(2)
	s.createObject(s.newNetworkConfiguration("vm2", vm2))
	expectEqual(s.t, "the expected address", s.awaitReservationOf(vm2).Annotations[v1alpha1.AnnotationKeyExpectedAddress], "10.70.0.5")
	s.adoptFromGit("")

	s.provider.stop()
	s.sendCommand("lease4-wipe", jsonObject{"subnet-id": 0})
	s.kea.Restart(s.t)
	backup := s.createBackup()
	s.ownCluster.deleteAllObjects()
	s.startProvider()
	s.restoreBackup(backup)
	s.awaitManagedSite()
	s.applyAfterRestore(backup, "")
}

func restoreBackupInNewCluster(s *site) {
	s.adoptFromGit("--server-side")
	applyField := func(field string) {
		s.runShell(fmt.Sprintf(`kubectl apply --server-side --field-manager=git -f - <<<'{"apiVersion": "kea.crossplane.io/v1alpha1", "kind": "KeaReservation",
			"metadata": {"name": "printer"}, "spec": {"forProvider": {%s "hwAddress": %q}}}'`, field, printer))
		s.awaitManagedSite()
	}
	applyField(`"bootFileName": "install.0",`)
	backup := s.createBackup()
	s.provider.stop()
	s.enterNewCluster()
	uid, err := os.ReadFile(filepath.Join(backup, "cluster-uid"))
	if err != nil {
		s.t.Fatal(err)
	}
	config := s.newConfig()
	config.Spec.FormerClusterUIDs = []string{string(uid)}
	s.createObject(config)
	s.restoreBackup(backup)
	s.awaitManagedSite()
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.FormerClusterUIDs = nil })
	s.applyAfterRestore(backup, "--server-side")
	applyField(`"bootFileName": "changed.0",`)
	applyField("")
}
