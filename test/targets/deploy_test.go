// SPDX-License-Identifier: Apache-2.0

package targets

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	listCRDs     = `kubectl get crds -o jsonpath='{.items[*].metadata.name}'`
	applyExample = "kubectl apply -f examples/networkconfiguration.yaml"
	deployment   = "kubectl -n provider-kea get deployment provider-kea -o jsonpath="
	settings     = `kubectl -n provider-kea get secret provider-kea-env -o go-template='{{range $k, $v := .data}}{{$k}}={{base64decode $v}} {{end}}'`
)

var (
	providerCRDs = []string{
		"clusterproviderconfigs.kea.crossplane.io", "keareservation6s.kea.crossplane.io", "keareservations.kea.crossplane.io",
		"keasubnet6s.kea.crossplane.io", "keasubnets.kea.crossplane.io", "providerconfigs.kea.crossplane.io",
	}
	vitistackCRDs = []string{"networkconfigurations.vitistack.io", "networknamespaces.vitistack.io"}
	allCRDs       = slices.Sorted(slices.Values(slices.Concat(providerCRDs, vitistackCRDs)))

	remedyLine = regexp.MustCompile(`(?m)^  kubectl .*$`)
)

// TestCluster runs the targets in sequence on one control plane. Each step starts where the previous step ended.
func TestCluster(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	sh := newCluster(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T, shell)
	}{
		{"Install", install},
		{"Run", run},
		{"DeployRefuses", deployRefuses},
		{"Deploy", deploy},
		{"Undeploy", undeploy},
		{"Uninstall", uninstall},
		{"ForeignCRDs", foreignCRDs},
	} {
		if !t.Run(step.name, func(t *testing.T) { step.run(t, sh) }) {
			return
		}
	}
}

func install(t *testing.T, sh shell) {
	sh.succeeds(t, "make install")
	sh.prints(t, listCRDs, allCRDs...)
	sh.succeeds(t, applyExample)
	// Manifests for github.com/vitistack/crds remain valid.
	sh.succeeds(t, `sed -E 's/# (clusterIdentifier|environment|provider):/\1:/' examples/networkconfiguration.yaml | kubectl apply -f -`, "example configured")
}

// run follows "Running the provider locally" in CONTRIBUTING.md. It leaves resources with finalizers behind.
func run(t *testing.T, sh shell) {
	port := freePort(t)
	dir := t.TempDir()
	sh = sh.with("STATE_DIR="+dir, "PORT="+port, "DIR="+dir)
	defer sh.succeeds(t, "make kea-down")
	sh.succeeds(t, `make kea-up >"$DIR/exports"; . "$DIR/exports"
		for n in 1 2; do
			curl -fsS -u "$KEA_BASIC_AUTH_USERNAME:$KEA_BASIC_AUTH_PASSWORD" -H 'Content-Type: application/json' "$KEA_URL" \
				-d '{"command": "lease4-add", "arguments": {"ip-address": "10.123.0.10'$n'", "hw-address": "00:02:12:34:57:0'$n'"}}'
		done
		make build OUTPUT="$DIR"`)

	stop := sh.start(t, `. "$DIR/exports"; `+makeRun)
	defer stop()

	sh.succeeds(t, `eval "$(sed -n 's/^#   kubectl/kubectl/p' examples/networkconfiguration.yaml)"
		kubectl wait --for=condition=Ready --timeout=5m networkconfiguration/machine01`)
	sh.prints(t, "kubectl get networkconfiguration machine01 -o jsonpath='{.status.networkInterfaces[*].ipv4Addresses[*]}'", "10.123.0.101", "10.123.0.102")
	sh.eventually(t, "kubectl get clusterproviderconfig default -o jsonpath={.metadata.finalizers} | grep in-use")
}

func deployRefuses(t *testing.T, sh shell) {
	sh.fails(t, "make deploy", "IMG must be an image reference")
	sh.fails(t, `make deploy IMG='a" b'`, "IMG must be an image reference")
	sh.fails(t, "KEA_BASIC_AUTH_PASSWORD=new make deploy IMG=image", "KEA_URL is not set")
	sh.fails(t, "KEA_URL=https://kea1.example.com KEA_TLS_CA_FILE=ca.crt make deploy IMG=image", "KEA_TLS_SECRET_NAME")

	sh.succeeds(t, "kubectl create deployment old --image=registry.example.com/viti-kea-operator:v0.0.41")
	sh.fails(t, "make deploy IMG=image", "kubectl -n default scale deployment old --replicas=0")
	sh.succeeds(t, "kubectl -n default scale deployment old --replicas=0")

	sh.succeeds(t, "kubectl create deployment other --image=registry.example.com/provider-kea:v0.1.0")
	sh.fails(t, "make deploy IMG=image", "default/other already runs the provider")
	sh.succeeds(t, "kubectl delete deployment other")
	sh.fails(t, "kubectl get namespace provider-kea", "NotFound")
}

func deploy(t *testing.T, sh shell) {
	const (
		password = `p$a"s's\#`
		tagged   = "registry.example.com:5000/team/provider-kea:1.10"
		template = deployment + "'{.spec.template}'"
		image    = deployment + "'{.spec.template.spec.containers[*].image}'"
	)
	pinned := tagged + "@sha256:" + strings.Repeat("0", 64)
	manifests := sh.succeeds(t, "cat cluster/standalone/*")

	sh.succeeds(t, "make deploy IMG="+tagged, "To configure Kea")
	sh.prints(t, image, tagged)

	out := sh.with("KEA_BASIC_AUTH_PASSWORD="+password, "KEA_PORT=", "KEA_TIMEOUT_SECONDS=5").
		succeeds(t, "make deploy KEA_URL=http://kea1.example.com IMG="+pinned)
	sh.prints(t, image, pinned)
	sh.prints(t, settings, "KEA_BASIC_AUTH_PASSWORD="+password, "KEA_TIMEOUT_SECONDS=5", "KEA_URL=http://kea1.example.com")
	before := sh.succeeds(t, template, `"name":"provider-kea-env"`)
	if strings.Contains(out+before, `p$a`) {
		t.Errorf("the password appears in the output or in the Deployment:\n%s\n%s", out, before)
	}

	sh.succeeds(t, "make deploy IMG="+pinned, "keeping the settings")
	if after := sh.succeeds(t, template); after != before {
		t.Errorf("without KEA_* variables, want an unchanged pod template %s, got %s", before, after)
	}

	// The previous password must not be sent to a new server.
	sh.succeeds(t, "KEA_URL=http://127.0.0.1:8000 make deploy IMG="+pinned, "loopback")
	sh.prints(t, settings, "KEA_URL=http://127.0.0.1:8000")
	if sh.succeeds(t, template) == before {
		t.Error("want new settings to change the pod template, which restarts the pod")
	}
	if sh.succeeds(t, "cat cluster/standalone/*") != manifests {
		t.Error("make deploy modified cluster/standalone")
	}
}

func undeploy(t *testing.T, sh shell) {
	// An installation with Crossplane uses cluster/rbac.
	sh.succeeds(t, "kubectl -n provider-kea create secret generic users-own && kubectl create -f cluster/rbac/clusterrolebinding.yaml")

	const left = "kubectl -n provider-kea get deployments,secrets,serviceaccounts,roles,rolebindings -o name; " +
		"kubectl get clusterroles,clusterrolebindings -o name | sed -n /provider-kea/p"
	sh.succeeds(t, "make undeploy")
	sh.prints(t, left, "secret/users-own", "clusterrole.rbac.authorization.k8s.io/provider-kea", "clusterrolebinding.rbac.authorization.k8s.io/provider-kea")
	sh.succeeds(t, "kubectl delete clusterrolebinding provider-kea && make undeploy")
	sh.prints(t, left, "secret/users-own")
	sh.prints(t, "kubectl get namespace provider-kea -o jsonpath={.status.phase}", "Active")
	sh.prints(t, listCRDs, allCRDs...)

	sh.succeeds(t, "kubectl -n provider-kea create secret generic provider-kea-env --from-literal=KEA_URL=mine")
	sh.fails(t, "KEA_URL=http://kea1.example.com make deploy IMG=image", "will not be overwritten")
	sh.prints(t, settings, "KEA_URL=mine")
}

func uninstall(t *testing.T, sh shell) {
	// A user who may delete CRDs but not list resources must not conclude that no resources exist.
	kubeconfig := t.TempDir() + "/kubeconfig"
	limited := sh.with("KUBECONFIG=" + kubeconfig)
	sh.succeeds(t, `kubectl create clusterrole crds --verb='*' --resource=customresourcedefinitions
		kubectl create clusterrolebinding crds --clusterrole=crds --user=limited
		kubectl config view --raw | awk '{print} /^  user:$/ {print "    as: limited"}' >`+kubeconfig)
	limited.eventually(t, "kubectl get crds")
	limited.fails(t, "make uninstall", "cannot list clusterproviderconfigs.kea.crossplane.io")

	out := sh.fails(t, "make uninstall", "clusterproviderconfigs.kea.crossplane.io: 1", "keareservations.kea.crossplane.io: 2", "networkconfigurations.vitistack.io: 1")
	sh.prints(t, listCRDs, allCRDs...)
	// No provider is running to remove the finalizers.
	sh.succeeds(t, strings.Join(remedyLine.FindAllString(out, -1), "\n"))
	sh.succeeds(t, "make uninstall")
	sh.prints(t, listCRDs)
	sh.succeeds(t, "make uninstall", "no CRDs to delete")
}

func foreignCRDs(t *testing.T, sh shell) {
	const versions = "kubectl get crds -o jsonpath='{range .items[*]}{.metadata.name}={.metadata.generation} {end}'"

	// VitiStack installs one CRD before make install, and replaces the other afterwards.
	sh.succeeds(t, `kubectl create -f internal/composition/vitistack/testdata/networkconfigurations.yaml
		make install
		kubectl apply --server-side --force-conflicts -f internal/composition/vitistack/testdata/networknamespaces-v0.8.70.yaml`)
	sh.eventually(t, applyExample)

	sh.succeeds(t, `kubectl patch crd keasubnets.kea.crossplane.io --type=merge -p '{"spec": {"names": {"shortNames": ["changed"]}}, "metadata": {"ownerReferences":
		[{"apiVersion": "apiextensions.crossplane.io/v1alpha1", "kind": "ManagedResourceDefinition", "name": "keasubnets.kea.crossplane.io", "uid": "1"}]}}'`)
	before := strings.Fields(sh.succeeds(t, versions))
	sh.succeeds(t, "make install", "Crossplane manages", "networknamespaces.vitistack.io already exists")
	sh.fails(t, "make uninstall", "Crossplane manages")
	sh.fails(t, "make deploy IMG=image", "Crossplane already runs")
	sh.prints(t, versions, before...)
	sh.succeeds(t, `kubectl patch crd keasubnets.kea.crossplane.io --type=merge -p '{"metadata": {"ownerReferences": null}}'`)

	sh.succeeds(t, "make uninstall", "keeping the CRD networkconfigurations.vitistack.io", "keeping the CRD networknamespaces.vitistack.io")
	sh.prints(t, versions, "networkconfigurations.vitistack.io=1", "networknamespaces.vitistack.io=2")

	// The example also applies with v1.0.0. No conversion webhook runs here.
	sh.succeeds(t, `kubectl delete -f examples/networkconfiguration.yaml
		kubectl delete crd networknamespaces.vitistack.io
		kubectl patch --local -f internal/composition/vitistack/testdata/networknamespaces-v1.0.0.yaml --type=merge -p '{"spec": {"conversion": null}}' -o json | kubectl create -f -`)
	sh.eventually(t, applyExample)
}

// TestBrokenCluster checks that no target mistakes an error for an empty cluster.
func TestBrokenCluster(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	dir := t.TempDir()
	bin, err := shell{}.command("hack/kubernetes bin").Output()
	if err != nil {
		t.Fatal(err)
	}
	sh := shell{"KUBECONFIG=" + dir + "/kubeconfig", "KUBECACHEDIR=" + dir, "KUBECTL=" + strings.TrimSpace(string(bin)) + "/kubectl"}
	sh.succeeds(t, `"$KUBECTL" config set-cluster broken --server=`+server.URL+`
		"$KUBECTL" config set-context broken --cluster=broken
		"$KUBECTL" config use-context broken`)
	for _, target := range []string{"install", "uninstall", "deploy IMG=image", "undeploy"} {
		sh.fails(t, "make "+target, "cannot list the cluster's CRDs")
	}
	sh.fails(t, "make install KUBECTL="+dir+"/missing", "install kubectl")
}
