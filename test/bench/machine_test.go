// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// describeComputer returns the provider's version and commit, the date, the CPU and the Go version.
func describeComputer() string {
	cpu := runtime.GOARCH
	b, _ := os.ReadFile("/proc/cpuinfo")
	for line := range strings.Lines(string(b)) {
		if name, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(name) == "model name" {
			cpu = strings.TrimSpace(value)
			break
		}
	}
	return fmt.Sprintf("provider-kea %s at %s, %s; %d cores (%s); Go %s",
		version(), commit(), time.Now().UTC().Format(time.DateOnly), runtime.NumCPU(), cpu, strings.TrimPrefix(runtime.Version(), "go"))
}

// version returns the version that the measured commit belongs to.
func version() string {
	makefile, _ := os.ReadFile(filepath.Join(testenv.Root(), "Makefile"))
	for line := range strings.Lines(string(makefile)) {
		if release, ok := strings.CutPrefix(line, "RELEASE := v"); ok {
			return strings.TrimSpace(release)
		}
	}
	return "of an unknown version"
}

// commit returns the commit that is measured. Changes to the benchmark's own results do not make it
// dirty, so that several sizes can be measured from one commit.
func commit() string {
	git := func(args ...string) (string, error) {
		out, err := exec.Command("git", append([]string{"-C", testenv.Root()}, args...)...).Output()
		return strings.TrimSpace(string(out)), err
	}
	name, err := git("describe", "--tags", "--always")
	if err != nil {
		return "an unknown commit"
	}
	if _, err := git("diff", "--quiet", "HEAD", "--", ":!docs/design/benchmarks.*"); err != nil {
		return name + "-dirty"
	}
	return name
}

// loadAverage returns the one-minute load average, or "unknown" on systems other than Linux.
func loadAverage() string {
	b, _ := os.ReadFile("/proc/loadavg")
	one, _, ok := strings.Cut(string(b), " ")
	if !ok {
		return "unknown"
	}
	return one
}

func keaVersion(b *testing.B, url string) string {
	b.Helper()
	k := newKeaClient(url)
	defer k.http.CloseIdleConnections()
	a, err := k.ask(b.Context(), "version-get", nil)
	if err != nil {
		b.Fatal(err)
	}
	return a.Text
}

func (w *world) kubernetesVersion() string {
	w.b.Helper()
	text, err := get(w.b.Context(), w.apiHTTP, w.apiURL()+"/version")
	if err != nil {
		w.b.Fatal(err)
	}
	var v struct {
		GitVersion string `json:"gitVersion"`
	}
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		w.b.Fatal(err)
	}
	return strings.TrimPrefix(v.GitVersion, "v")
}

// otherMemory formats the resident memory of the API server, etcd and Kea.
func (w *world) otherMemory() string {
	w.b.Helper()
	keaNow, _, _ := memory(w.kea.PID())
	var parts []string
	for _, program := range []struct{ name, url string }{
		{apiServerProgram, w.apiURL()}, {etcdProgram, w.plane.Env.ControlPlane.Etcd.URL.String()},
	} {
		c := w.plainHTTP
		if program.name == apiServerProgram {
			c = w.apiHTTP
		}
		text, err := get(w.b.Context(), c, program.url+"/metrics")
		if err != nil {
			w.b.Fatal(err)
		}
		for _, s := range samples(text, "process_resident_memory_bytes") {
			parts = append(parts, fmt.Sprintf("%s %.0f", program.name, s.value/1e6))
		}
	}
	return strings.Join(append(parts, fmt.Sprintf("%s %.0f", keaProgram, keaNow)), ", ")
}

// sleep waits for a fixed time. It is for steps that measure an idle provider.
func (w *world) sleep(d time.Duration) {
	select {
	case <-w.b.Context().Done():
	case <-time.After(d):
	}
}

// profile saves CPU profiles of the provider and the API server in the directory of -profiles until
// the returned function is called, and then their heap profiles. `go tool pprof` adds up several files.
func (w *world) profile(step string) func() {
	w.b.Helper()
	if *profilesFlag == "" {
		return func() {}
	}
	stop := make(chan struct{})
	provider := "http://" + w.provider.pprof
	var wg sync.WaitGroup
	wg.Go(func() { w.saveProfiles(stop, w.plainHTTP, provider, step) })
	wg.Go(func() { w.saveProfiles(stop, w.apiHTTP, w.apiURL(), step+"-apiserver") })
	return func() {
		close(stop)
		wg.Wait()
	}
}

// saveProfiles saves the profiles of the program at url until stop is closed.
func (w *world) saveProfiles(stop <-chan struct{}, c *http.Client, url, name string) {
	save := func(suffix, query string) {
		text, err := get(w.b.Context(), c, url+"/debug/pprof/"+query)
		if err == nil {
			err = os.WriteFile(filepath.Join(*profilesFlag, name+"."+suffix), []byte(text), 0o600)
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
	for i := 0; ; i++ {
		select {
		case <-stop:
			save("heap", "heap")
			return
		default:
			save(fmt.Sprintf("cpu%02d", i), "profile?seconds=5")
		}
	}
}
