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
	s.run(fmt.Sprintf(`kubectl apply %s -f - <<EOF
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet
metadata: {name: hand-made}
spec: {providerConfigRef: {kind: ClusterProviderConfig, name: %[2]s}, forProvider: {subnet: %[3]s}}
---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata: {name: camera}
spec: {providerConfigRef: {kind: ClusterProviderConfig, name: %[2]s}, forProvider: {subnet: %[3]s, hwAddress: "%[4]s"}}
EOF`, flags, s.namespace, subnet, camera))
	s.awaitManaged()
}

// backUp runs the manual's backup, and returns the backup's directory.
func (s *site) backUp() string {
	s.t.Helper()
	dir := filepath.Join(s.t.TempDir(), "backup")
	s.run(s.quoted("backup.md", ">\"$backup/resources.json\"") + `mv "$backup" ` + dir)
	return dir
}

func (s *site) restoreFrom(dir string) {
	s.t.Helper()
	s.run("cd " + dir + "\n" + s.quoted("backup.md", "kubectl patch --local"))
}

// applyAfterRestore runs the last steps of a restore.
func (s *site) applyAfterRestore(dir, flags string) {
	s.t.Helper()
	s.run("cd " + dir + "\n" + s.quoted("backup.md", "managedFields"))
	s.applyNetwork()
	for name, hw := range siteMachines {
		s.create(s.networkConfiguration(name, hw))
	}
	s.adoptFromGit(flags)
	s.awaitSnapshots(2)
}

// restoreBackupAfterKeaRestart takes the backup while Kea has neither the pinned addresses nor their leases.
func restoreBackupAfterKeaRestart(s *site) {
	// A KeaReservation that is generated after its machine's first lease has the annotation expected-address.
	generated := s.reservationOf(vm2)
	s.delete(s.networkConfiguration("vm2"))
	s.awaitGone(generated)
	s.awaitSnapshots(2)
	s.create(s.networkConfiguration("vm2", vm2))
	equal(s.t, "the expected address", s.reservationOf(vm2).Annotations[v1alpha1.AnnotationKeyExpectedAddress], "10.70.0.5")
	s.adoptFromGit("")

	s.provider.stop()
	s.command("lease4-wipe", object{"subnet-id": 0})
	s.kea.Restart(s.t)
	backup := s.backUp()
	s.own.deleteAll()
	s.startProvider()
	s.restoreFrom(backup)
	s.awaitManaged()
	s.applyAfterRestore(backup, "")
}

func restoreBackupInNewCluster(s *site) {
	s.adoptFromGit("--server-side")
	applyField := func(field string) {
		s.run(fmt.Sprintf(`kubectl apply --server-side --field-manager=git -f - <<<'{"apiVersion": "kea.crossplane.io/v1alpha1", "kind": "KeaReservation",
			"metadata": {"name": "printer"}, "spec": {"forProvider": {%s "hwAddress": %q}}}'`, field, printer))
		s.awaitManaged()
	}
	applyField(`"bootFileName": "install.0",`)
	backup := s.backUp()
	s.provider.stop()
	s.enterNewCluster()
	s.restoreFrom(backup)
	uid, err := os.ReadFile(filepath.Join(backup, "cluster-uid"))
	if err != nil {
		s.t.Fatal(err)
	}
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.FormerClusterUIDs = []string{string(uid)} })
	s.awaitManaged()
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.FormerClusterUIDs = nil })
	s.applyAfterRestore(backup, "--server-side")
	applyField(`"bootFileName": "changed.0",`)
	applyField("")
}
