// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The names that kea-operator's README uses.
const (
	operatorName      = "kea-operator"
	operatorRelease   = "vitistack-kea-operator"
	operatorNamespace = "vitistack"
)

// fromKeaOperator upgrades a release of a stand-in for kea-operator's chart, and rolls it back. The
// cluster has none of the provider's CRDs. The test creates the reservations that kea-operator would.
func (h helm) fromKeaOperator(t *testing.T, w *world) {
	runOnRelease := func(command string, args ...string) {
		t.Helper()
		h.run(t, append([]string{command, operatorRelease, "--namespace=" + operatorNamespace}, args...)...)
	}
	server, err := url.Parse(w.kea.URL)
	if err != nil {
		t.Fatal(err)
	}
	secondary := testenv.StartKea(t, testenv.KeaOptions{
		Address:  server.Hostname(),
		Username: username,
		Password: password,
		Subnets:  []testenv.Subnet{{ID: 1, Prefix: subnet}},
	})
	secondaryClient, err := kea.NewClient(kea.Config{URL: secondary.URL, Username: username, Password: password})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(secondaryClient.Close)
	kubectl(t, "create", "namespace", operatorNamespace)
	kubectl(t, "-n", operatorNamespace, "create", "secret", "generic", "kea-credentials", "--from-literal=user="+username, "--from-literal=password="+password)
	programs := w.watchPrograms(t)
	runOnRelease("install", filepath.Join("testdata", operatorName),
		"--set=standInImage="+w.registry+"/function-auto-ready:"+thisBuild,
		"--set=kea.url=http://"+server.Hostname()+",kea.port="+server.Port(),
		"--set=kea.secondaryUrls={"+secondary.URL+"}",
		"--set=image.tag=v0.1.1,leaderElection.enabled=true,kea.pinReservations=log,kea.primaryRetries=0",
		"--set=kea.auth.existingSecret=kea-credentials,kea.auth.usernameKey=user",
		"--set-string=kea.tls.insecure=false",
		"--set=readinessProbe.httpGet.port=9995,readinessProbe.periodSeconds=1,service.type=NodePort")

	// kea-operator reserves an address, or only a hardware address if the device has no lease yet.
	name := "migrated" + string(h)
	reservedMAC := "00:02:12:34:5c:1" + string(h)
	leasedMAC := "00:02:12:34:5c:2" + string(h)
	addresses := map[string]netip.Addr{reservedMAC: netip.MustParseAddr("10.123.0.6" + string(h)), leasedMAC: {}}
	for mac, address := range addresses {
		r := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(mac), IPAddress: address}
		if err := w.keaClient.AddReservation(t.Context(), kea.TargetMemory, r); err != nil {
			t.Fatal(err)
		}
	}
	addresses[leasedMAC] = w.wire.device(t, leasedMAC).obtain()
	applyNetworkConfiguration(t, machines, name, reservedMAC, leasedMAC)
	checkAddresses := func(when string) {
		t.Helper()
		for mac, want := range addresses {
			if got, err := w.reservedAddress(t.Context(), mac); err != nil || got != want {
				t.Errorf("%s, Kea reserves %s for %s instead of %s: %v", when, got, mac, want, err)
			}
		}
	}
	programs.awaitRunning(t, operatorName)

	// The kubelet must not expand this text in the pod's variables.
	const optionData = "$(KEA_BASIC_AUTH_PASSWORD)$$"
	notes := h.run(t, w.documentedHelm(t, "replace", "--set=kea.hosts.dhcp4Only=true",
		`--set-json=kea.subnetTemplate={"optionData": [{"name": "domain-name", "data": "`+optionData+`"}]}`)...)
	for _, value := range []string{"service.type", "leaderElection.enabled", "kea.pinReservations", "kea.primaryRetries"} {
		if !strings.Contains(notes, value+": ") {
			t.Errorf("the install notes do not list %s, which has no effect", value)
		}
	}
	programs.awaitRunning(t, providerName)
	w.awaitMachine(t, machines, name)
	h.upgradeAsDocumented(t, w, operatorRelease, operatorNamespace)
	checkAddresses("after the upgrade")
	for mac, address := range addresses {
		(&world{keaClient: secondaryClient}).awaitReservedInKea(t, mac, address)
	}
	w.awaitCondition(t, v1alpha1.KeaSubnetGroupVersionKind, client.ObjectKey{Namespace: machines, Name: "network"}, "Ready", corev1.ConditionTrue)
	if got := kubectl(t, "get", "clusterproviderconfigs", "default", "--output=jsonpath={.spec.hosts.dhcp4Only}"); got != "true" {
		t.Errorf("kea.hosts.dhcp4Only has no effect: spec.hosts.dhcp4Only is %q", got)
	}
	if got := kubectl(t, "get", "clusterproviderconfigs", "default", "--output=jsonpath={.spec.subnetTemplate.optionData[0].data}"); got != optionData {
		t.Errorf("the option data of kea.subnetTemplate is %q, want %q", got, optionData)
	}
	if log := kubectl(t, "-n", operatorNamespace, "logs", "deployment/"+providerName); containsErrorOrSecret(log) {
		t.Errorf("the log contains an error or a secret:\n%s", log)
	}
	args := append(w.pushedChart(), "--namespace="+operatorNamespace, "--dry-run=server", "--take-ownership", "--set=kea.servers[0].name=a,kea.servers[0].url="+w.kea.URL)
	for command, release := range map[string]string{"upgrade": operatorRelease, "install": "another"} {
		out, err := h.try(t, append([]string{command, release}, args...)...)
		if err == nil || !strings.Contains(out, "Helm cannot replace its settings") {
			t.Errorf("helm %s with kea.servers, which would keep the generated settings, was not refused: %v", command, err)
		}
	}

	runOnRelease("rollback", "1")
	runDocumented(t, "reschedule")
	programs.awaitRunning(t, operatorName)
	runDocumented(t, "rollback")
	checkAddresses("after the rollback")
	if diff := cmp.Diff([]string{operatorName, providerName, operatorName}, slices.Compact(programs.history)); diff != "" {
		t.Errorf("the programs that ran, in order: -want, +got:\n%s", diff)
	}
	runOnRelease("uninstall")
	kubectl(t, "delete", "namespace", operatorNamespace, "--timeout=60s")
}

// A programWatch follows which programs have a pod that can write to Kea.
type programWatch struct {
	events <-chan watch.Event
	// pods contains the pods that are assigned to a node and have not exited, by name.
	pods map[string]*corev1.Pod
	// history lists each program when it starts.
	history []string
}

func (w *world) watchPrograms(t *testing.T) *programWatch {
	t.Helper()
	// The pods of the chart's hooks have other names, and do not contact Kea.
	programs, err := labels.Parse(nameLabel + " in (" + operatorName + "," + providerName + ")")
	if err != nil {
		t.Fatal(err)
	}
	// The namespace is new, so the watch can start at any resource version.
	pods, err := w.client.Watch(t.Context(), &corev1.PodList{}, client.InNamespace(operatorNamespace), client.MatchingLabelsSelector{Selector: programs},
		&client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: "0"}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pods.Stop)
	return &programWatch{events: pods.ResultChan(), pods: map[string]*corev1.Pod{}}
}

const nameLabel = "app.kubernetes.io/name"

// awaitRunning reads events until a pod of the program is ready. The test fails if any event shows
// pods of both programs.
func (p *programWatch) awaitRunning(t *testing.T, program string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testenv.Patience)
	defer cancel()
	for {
		pod, err := p.next(ctx)
		if err != nil {
			t.Fatalf("while waiting for %s to run: %v", program, err)
		}
		if p.pods[pod.Name] != nil && pod.Labels[nameLabel] == program && isPodReady(pod) {
			return
		}
	}
}

// next records the next event, and returns its pod.
func (p *programWatch) next(ctx context.Context) (*corev1.Pod, error) {
	var event watch.Event
	select {
	case event = <-p.events:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	pod, ok := event.Object.(*corev1.Pod)
	if !ok {
		return nil, fmt.Errorf("the watch ended: %v", event.Object)
	}
	if event.Type == watch.Deleted || !canWriteToKea(pod) {
		delete(p.pods, pod.Name)
		return pod, nil
	}
	for _, other := range p.pods {
		if other.Labels[nameLabel] != pod.Labels[nameLabel] {
			return nil, errors.New("the pods " + other.Name + " and " + pod.Name + " can write to Kea at the same time")
		}
	}
	if len(p.pods) == 0 {
		p.history = append(p.history, pod.Labels[nameLabel])
	}
	p.pods[pod.Name] = pod
	return pod, nil
}

// canWriteToKea reports whether a pod is assigned to a node and has not exited.
func canWriteToKea(pod *corev1.Pod) bool {
	if pod.Spec.NodeName == "" {
		return false
	}
	return pod.Status.Phase != corev1.PodSucceeded && pod.Status.Phase != corev1.PodFailed
}
