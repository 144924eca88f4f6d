// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// cost contains the counters of all programs at one time, or the difference between two readings.
type cost struct {
	at time.Time
	// writes is the API server's count of write requests, by verb and resource. It excludes the creation
	// of NetworkConfigurations and KeaSubnets, which the benchmark sends.
	writes    map[string]float64
	conflicts float64 // writes that failed with status 409
	// commands counts the commands that the provider sent to Kea. waited is their total duration in
	// seconds. Both are by command.
	commands map[string]float64
	waited   map[string]float64
	// reconciles counts the reconciles of KeaReservations. queued is the total depth of all work queues.
	reconciles, queued float64
	// cpu contains the CPU seconds of each program.
	cpu map[string]float64
}

const (
	providerProgram  = "provider"
	apiServerProgram = "API server"
	etcdProgram      = "etcd"
	keaProgram       = "Kea"
)

// writeVerbs lists the verbs of write requests.
var writeVerbs = []string{"POST", "PUT", "PATCH", "APPLY", "DELETE", "DELETECOLLECTION"}

// providerGroups lists the API groups that the provider writes to. Kubernetes itself writes to other
// groups, such as those of leases, flow schemas and service accounts.
var providerGroups = []string{"kea.crossplane.io", "vitistack.io", "events.k8s.io"}

func (w *world) cost() cost {
	w.b.Helper()
	c, err := w.readCost(w.b.Context())
	if err != nil {
		w.b.Fatal(err)
	}
	return c
}

func newCost() cost {
	return cost{
		at:       time.Now(),
		writes:   map[string]float64{},
		commands: map[string]float64{},
		waited:   map[string]float64{},
		cpu:      map[string]float64{},
	}
}

func (w *world) readCost(ctx context.Context) (cost, error) {
	c := newCost()
	text, err := get(ctx, w.apiHTTP, w.apiURL()+"/metrics")
	if err != nil {
		return c, err
	}
	for _, s := range samples(text, "apiserver_request_total", "process_cpu_seconds_total") {
		c.addAPI(s)
	}
	if text, err = get(ctx, w.plainHTTP, w.plane.Env.ControlPlane.Etcd.URL.String()+"/metrics"); err == nil {
		for _, s := range samples(text, "process_cpu_seconds_total") {
			c.cpu[etcdProgram] = s.value
		}
	}
	for _, k := range w.servers() {
		c.cpu[keaProgram] += cpuSeconds(k.PID())
	}
	return c, w.readProvider(ctx, &c)
}

// readProvider adds the provider's metrics to c, if the provider is running.
func (w *world) readProvider(ctx context.Context, c *cost) error {
	if w.provider == nil {
		return nil
	}
	text, err := get(ctx, w.plainHTTP, "http://"+w.provider.metrics+"/metrics")
	if err != nil {
		return err
	}
	names := []string{
		"provider_kea_command_duration_seconds",
		"controller_runtime_reconcile_total",
		"workqueue_depth",
		"process_cpu_seconds_total",
	}
	for _, s := range samples(text, names...) {
		c.addProvider(s)
	}
	return nil
}

func (c *cost) addAPI(s sample) {
	if s.name == "process_cpu_seconds_total" {
		c.cpu[apiServerProgram] = s.value
		return
	}
	verb := s.labels["verb"]
	resource := s.labels["resource"]
	if s.labels["subresource"] != "" {
		resource += "/" + s.labels["subresource"]
	}
	if !isProviderWrite(verb, s.labels["group"], resource) {
		return
	}
	c.writes[verb+" "+resource] += s.value
	if s.labels["code"] == "409" {
		c.conflicts += s.value
	}
}

// isProviderWrite reports whether a request to the API server counts as a write of the provider.
func isProviderWrite(verb, group, resource string) bool {
	if !slices.Contains(writeVerbs, verb) {
		return false
	}
	if verb == "POST" && (resource == "networkconfigurations" || resource == "keasubnets") {
		return false // The benchmark creates these objects.
	}
	if strings.HasPrefix(resource, "networknamespaces") {
		return false // The provider only reads these objects.
	}
	isCoreEvent := group == "" && resource == "events"
	return isCoreEvent || slices.Contains(providerGroups, group)
}

func (c *cost) addProvider(s sample) {
	switch s.name {
	case "provider_kea_command_duration_seconds_count":
		c.commands[s.labels["command"]] += s.value
	case "provider_kea_command_duration_seconds_sum":
		c.waited[s.labels["command"]] += s.value
	case "controller_runtime_reconcile_total":
		if strings.Contains(s.labels["controller"], "keareservation") {
			c.reconciles += s.value
		}
	case "workqueue_depth":
		c.queued += s.value
	case "process_cpu_seconds_total":
		c.cpu[providerProgram] = s.value
	}
}

// since returns the difference from an earlier reading of the same processes.
func (c *cost) since(before cost) cost {
	return cost{
		at:         before.at,
		writes:     minus(c.writes, before.writes),
		conflicts:  c.conflicts - before.conflicts,
		commands:   minus(c.commands, before.commands),
		waited:     minus(c.waited, before.waited),
		reconciles: c.reconciles - before.reconciles,
		queued:     c.queued,
		cpu:        minus(c.cpu, before.cpu),
	}
}

func minus(a, b map[string]float64) map[string]float64 {
	out := map[string]float64{}
	for k, v := range a {
		if d := v - b[k]; d > 0 {
			out[k] = d
		}
	}
	return out
}

func total(m map[string]float64) (sum float64) {
	for _, v := range m {
		sum += v
	}
	return sum
}

// formatPerItem formats counts divided by n: the total, and each part that is at least 2% of the total.
func formatPerItem(m map[string]float64, n int) string {
	var parts []string
	for _, k := range largestFirst(m) {
		if m[k] >= total(m)/50 {
			parts = append(parts, fmt.Sprintf("%s %.2f", k, m[k]/float64(n)))
		}
	}
	out := fmt.Sprintf("%.2f", total(m)/float64(n))
	if len(parts) > 0 {
		out += " (" + strings.Join(parts, ", ") + ")"
	}
	return out
}

// formatCounts formats the total and all counts, the largest first.
func formatCounts(m map[string]float64) string {
	if len(m) == 0 {
		return "0"
	}
	var parts []string
	for _, k := range largestFirst(m) {
		parts = append(parts, fmt.Sprintf("%s %.0f", k, m[k]))
	}
	return fmt.Sprintf("%.0f (%s)", total(m), strings.Join(parts, ", "))
}

// largestFirst returns the keys in descending order of their counts. Equal counts are sorted by key.
func largestFirst(counts map[string]float64) []string {
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), strings.Compare(a, b))
	})
}

// cpuSeconds returns the CPU time of a process, or 0 on systems other than Linux.
func cpuSeconds(pid int) float64 {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(b), ") ") // The program's name may contain spaces.
	f := strings.Fields(rest)
	if len(f) < 13 {
		return 0
	}
	user, _ := strconv.ParseFloat(f[11], 64)
	system, _ := strconv.ParseFloat(f[12], 64)
	return (user + system) / 100 // /proc reports CPU time in hundredths of a second.
}

// memory returns a process's resident memory in MB: the current value, its file-backed part, and the peak
// since the process started. All are 0 on systems other than Linux.
func memory(pid int) (now, file, peak float64) {
	b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	for line := range strings.Lines(string(b)) {
		f := strings.Fields(line)
		if len(f) != 3 {
			continue
		}
		v, _ := strconv.ParseFloat(f[1], 64)
		switch f[0] {
		case "VmRSS:":
			now = v / 1000
		case "RssFile:":
			file = v / 1000
		case "VmHWM:":
			peak = v / 1000
		}
	}
	return now, file, peak
}
