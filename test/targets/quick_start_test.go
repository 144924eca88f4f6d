// SPDX-License-Identifier: Apache-2.0

package targets

import (
	"flag"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

var useCompose = flag.Bool("compose", false, "run the quick start's Kea with Docker Compose, on port 8000")

const quickStartPage = "docs/kea-operator.md"

// TestQuickStart runs the commands of the quick start in docs/kea-operator.md.
func TestQuickStart(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	sh := newCluster(t).with("DIR=" + t.TempDir())
	startKea := startSampleKea
	if *useCompose {
		startKea = startComposeKea
	}
	url, restartKea := startKea(t, sh)
	commands := func(label string) string {
		return strings.ReplaceAll(strings.Join(blocks(t, quickStartPage, "sh "+label), ""), "http://localhost:8000", url)
	}
	listReservations := strings.TrimSpace(commands("reservations"))
	sh.eventually(t, listReservations)

	install, run, _ := strings.Cut(commands("run"), "\n")
	sh.succeeds(t, install)
	sh.succeeds(t, `make build OUTPUT="$DIR"`)
	sh.start(t, strings.Replace(run, "make run", makeRun, 1))

	sh.succeeds(t, commands("quickstart"), "Lease for address 10.123.0.123", "demo-000212345678")
	sh.succeeds(t, listReservations, "00:02:12:34:56:78", "10.123.0.123")
	sh.eventually(t, "kubectl wait --for=condition=Healthy --timeout=0 clusterproviderconfig/default")

	restartKea()
	sh.eventually(t, listReservations+" | grep 10.123.0.123")
	sh.succeeds(t, `cd "$DIR"; ./provider explain 10.123.0.123`, "10.123.0.123, active until")

	deleteMachine, deleteNamespace, _ := strings.Cut(commands("delete"), "\n")
	sh.succeeds(t, deleteMachine)
	sh.eventually(t, listReservations+" | grep '0 IPv4 host'")
	sh.succeeds(t, deleteNamespace)
}

// TestQuickStartLogin checks the login that the quick start names for the Kea of make kea-up.
func TestQuickStartLogin(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	const startKea, login = `eval "$(make -s kea-up)"`, "-u crossplane:demo"
	port := freePort(t)
	sh := shell{"STATE_DIR=" + t.TempDir(), "PORT=" + port}
	sh.succeeds(t, "cat "+quickStartPage, startKea, login)

	defer sh.succeeds(t, "make kea-down")
	sh.succeeds(t, startKea)
	withLogin := strings.NewReplacer("curl", "curl "+login, "8000", port)
	sh.succeeds(t, withLogin.Replace(blocks(t, quickStartPage, "sh reservations")[0]), "IPv4 host(s) found")
}

// startComposeKea runs compose.yaml until the test ends. restart kills, restarts and then replaces the container.
func startComposeKea(t *testing.T, sh shell) (url string, restart func()) {
	sh = sh.with("COMPOSE_PROJECT_NAME=provider-kea-test")
	t.Cleanup(func() { sh.succeeds(t, "docker compose down --volumes") })
	sh.succeeds(t, blocks(t, quickStartPage, "sh compose")[0])
	return "http://localhost:8000", func() {
		sh.succeeds(t, "docker compose kill; docker compose up --wait")
		sh.succeeds(t, "docker compose restart; docker compose up --wait")
		sh.succeeds(t, "docker compose down; docker compose up --wait")
	}
}

// startSampleKea runs the configuration of compose.yaml without a container, on a free port of the loopback interface.
func startSampleKea(t *testing.T, sh shell) (url string, restart func()) {
	port := freePort(t)
	sh = sh.with("PORT=" + port)
	sh.succeeds(t, `sed "s|eth0|lo/127.0.0.1|; s/0[.]0[.]0[.]0/127.0.0.1/; s/8000/$PORT/" hack/docker/kea-dhcp4.conf >"$DIR/kea.conf"`)
	const run = `exec hack/kea run "$DIR/kea.conf" -X -p $((PORT - 12000))` // See dhcp_port in hack/kea.
	stop := sh.start(t, run)
	return "http://localhost:" + port, func() {
		stop()
		sh.start(t, run)
	}
}
