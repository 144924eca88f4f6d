// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

var tools = flag.String("tools", "", "directory with external-dns and kyverno")

func toolPath(t *testing.T, name string) string {
	t.Helper()
	if *tools == "" {
		t.Skip("this test needs " + name + ": run make test-integrations")
	}
	return filepath.Join(*tools, name)
}

func integrationExample(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(testenv.Root(), "examples", "integrations", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// startExternalDNS runs external-dns with the guide's arguments and permissions, and with a zone in its memory.
// It returns the log file.
func startExternalDNS(fx *fixture, t *testing.T, program string) string {
	t.Helper()
	for _, o := range parseObjects(t, integrationExample(t, "external-dns.yaml")) {
		fx.createObject(&o)
	}
	var args []string
	if err := yaml.Unmarshal([]byte(manualCode(t, "integrations.md", "--source=unstructured")), &args); err != nil {
		t.Fatal(err)
	}
	config, err := clientcmd.Load(shared.plane.Kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	for _, user := range config.AuthInfos {
		user.Impersonate = "system:serviceaccount:external-dns:external-dns"
	}
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	log, err := os.Create(kubeconfig + ".log")
	if err := errors.Join(err, clientcmd.WriteToFile(*config, kubeconfig)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program, append(args, "--kubeconfig="+kubeconfig, "--namespace="+fx.namespace,
		"--provider=inmemory", "--inmemory-zone=example.com", "--interval=1s", "--metrics-address=127.0.0.1:0")...)
	cmd.Stderr = log
	testenv.DieWithParent(cmd)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Wait()
		_ = log.Close()
	})
	return log.Name()
}

func TestExternalDNS(t *testing.T) {
	program := toolPath(t, "external-dns")
	t.Parallel()
	fx := newDualStack(t)
	paused := fx.newNumberedReservation(2)
	paused.Annotations = map[string]string{"crossplane.io/paused": "true"}
	ipv4 := fx.newReservation("web", reservationParams{HWAddress: macOf(4), Hostname: new("web"), Allocate: &v1alpha1.Allocation{}})
	ipv6 := &v1alpha1.KeaReservation6{ObjectMeta: metav1.ObjectMeta{Namespace: fx.namespace, Name: "web"}}
	ipv6.Spec.ProviderConfigReference = ipv4.Spec.ProviderConfigReference.DeepCopy()
	ipv6.Spec.ForProvider = v1alpha1.KeaReservation6Parameters{
		Subnet:      "2001:db8:123::/64",
		HWAddress:   macOf(4),
		Hostname:    new("web"),
		IPAddresses: []string{"2001:db8:123::4"},
	}
	for _, r := range []client.Object{
		fx.newNumberedReservation(1),
		paused,
		fx.newReservation("waiting", reservationParams{HWAddress: macOf(3), Hostname: new("waiting")}),
		ipv4,
		ipv6,
	} {
		fx.createObject(r)
	}
	fx.awaitConditions(ipv4, isReady)
	log := startExternalDNS(fx.fixture, t, program)
	awaitChanges := func(verb string) {
		name := "web." + fx.namespace + ".hosts.example.com"
		want := []string{name + " A " + ipv4.Status.AtProvider.IPAddress, name + " AAAA 2001:db8:123::4"}
		testenv.Eventually(t, verb+" of two records", func(context.Context) error {
			text, err := os.ReadFile(log)
			var got []string
			for _, m := range regexp.MustCompile(verb+`: (\S+) \d+ IN (A+) +(\S+)`).FindAllStringSubmatch(string(text), -1) {
				got = append(got, strings.Join(m[1:], " "))
			}
			slices.Sort(got)
			if !slices.Equal(got, want) || strings.Contains(string(text), "level=error") {
				return fmt.Errorf("want %q in the log:\n%s", want, text)
			}
			return err
		})
	}
	awaitChanges("CREATE")
	fx.deleteObject(ipv4.DeepCopy())
	fx.deleteObject(ipv6)
	awaitChanges("DELETE")
}

func TestKyverno(t *testing.T) {
	program := toolPath(t, "kyverno")
	t.Parallel()
	fx := newDualStack(t)
	dir := t.TempDir()
	fx.createObject(&parseObjects(t, integrationExample(t, "kyverno-rbac.yaml"))[0])
	var machines strings.Builder
	for n, interfaces := range []string{`[{name: pod}, {name: lan, macAddress: "` + macOf(0) + `"}]`, `[{name: lan}]`, `null`} {
		fmt.Fprintf(&machines, "---\napiVersion: kubevirt.io/v1\nkind: VirtualMachine\nmetadata: {namespace: %s, name: vm%d, uid: uid%[2]d}\n"+
			"spec: {template: {spec: {domain: {devices: {interfaces: %s}}}}}\n", fx.namespace, n, interfaces)
	}
	policy := strings.Replace(integrationExample(t, "kyverno.yaml"), "name: default", "name: "+fx.namespace, 1)
	if err := errors.Join(os.WriteFile(dir+"/policy.yaml", []byte(policy), 0o600), os.WriteFile(dir+"/vms.yaml", []byte(machines.String()), 0o600)); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command(program, "apply", dir+"/policy.yaml", "--resource", dir+"/vms.yaml", "--output", dir).CombinedOutput()
	text, readErr := os.ReadFile(dir + "/reserve-vm-address-generated.yaml")
	if err := errors.Join(err, readErr); err != nil || strings.Count(string(text), "kind: KeaReservation") != 1 {
		t.Fatalf("want one KeaReservation: %v\n%s%s", err, out, text)
	}
	r := &v1alpha1.KeaReservation{}
	if err := yaml.UnmarshalStrict(text, r); err != nil {
		t.Fatal(err)
	}
	expectEqual(t, "the owner", r.OwnerReferences[0].UID, "uid0")
	fx.createObject(r)
	fx.awaitConditions(r, isReady)
	if leased, err := fx.relay.Lease(macOf(0), addr("10.123.0.1"), testenv.Patience); leased.String() != r.Status.AtProvider.IPAddress {
		t.Errorf("the machine leased %s, want %s: %v", leased, r.Status.AtProvider.IPAddress, err)
	}
}
