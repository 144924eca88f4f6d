// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/time/rate"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// A provider is a running process of the provider's binary.
type provider struct {
	metrics string // the address of the metrics endpoint
	logFile string
	cmd     *exec.Cmd

	lastScrape lastScrape
}

// startProvider starts the provider's binary and waits until it is ready. It writes the kubeconfig and the
// log to dir.
func startProvider(dir string, kubeconfig []byte, flags, env []string) (*provider, error) {
	file := filepath.Join(dir, "kubeconfig")
	if err := os.WriteFile(file, kubeconfig, 0o600); err != nil {
		return nil, err
	}
	metrics, err := testenv.FreeAddress()
	if err != nil {
		return nil, err
	}
	health, err := testenv.FreeAddress()
	if err != nil {
		return nil, err
	}
	p := &provider{logFile: filepath.Join(dir, "provider.log"), metrics: metrics, lastScrape: lastScrape{limit: rate.NewLimiter(4, 4)}}
	log, err := os.Create(p.logFile)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	// The long poll interval proves that the provider reacts to events.
	p.cmd = exec.Command(shared.program, "--poll=24h", "--metrics-bind-address="+p.metrics, "--health-probe-bind-address="+health)
	p.cmd.Args = slices.Concat(p.cmd.Args, testenv.ShippedFlags(), flags)
	// Cached objects share their parts (see cached.Share), so an edit in place would corrupt many of them.
	// client-go's mutation detector ends the provider after such an edit.
	p.cmd.Env = slices.Concat(testenv.ProviderEnviron(), []string{"KUBECONFIG=" + file, "KUBE_CACHE_MUTATION_DETECTOR=true"}, env)
	p.cmd.Stdout = log
	p.cmd.Stderr = log
	testenv.DieWithParent(p.cmd)
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start the provider: %w", err)
	}
	err = testenv.Poll("the start of the provider", func(ctx context.Context) error {
		_, err := httpGet(ctx, "http://"+health+"/readyz")
		if err == nil {
			_, err = httpGet(ctx, "http://"+p.metrics+"/metrics") // The two servers start independently.
		}
		if err != nil {
			return fmt.Errorf("%w; see %s", err, p.logFile)
		}
		return nil
	})
	if err != nil {
		p.stop()
		return nil, fmt.Errorf("the provider did not get ready:\n%s", tail(p.getLog(), 30))
	}
	return p, nil
}

// stop shuts the provider down gracefully.
func (p *provider) stop() {
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	_ = p.cmd.Wait()
}

// kill terminates the provider as a crash would.
func (p *provider) kill() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait()
}

// hasCrashed reports whether the process has exited with an error or was killed.
func (p *provider) hasCrashed() bool {
	return p.cmd.ProcessState != nil && !p.cmd.ProcessState.Success()
}

// getLog returns the provider's complete log.
func (p *provider) getLog() string {
	b, _ := os.ReadFile(p.logFile)
	return string(b)
}

// getLogLinesWith returns the lines of the log that contain a text.
func (p *provider) getLogLinesWith(text string) (lines []string) {
	log, err := os.Open(p.logFile)
	if err != nil {
		return nil
	}
	defer func() { _ = log.Close() }()
	scanner := bufio.NewScanner(log)
	scanner.Buffer(make([]byte, bufio.MaxScanTokenSize), math.MaxInt)
	for wanted := []byte(text); scanner.Scan(); {
		if bytes.Contains(scanner.Bytes(), wanted) {
			lines = append(lines, scanner.Text()+"\n")
		}
	}
	return lines
}

// lastScrape is the most recent response of a provider's metrics endpoint.
type lastScrape struct {
	mu      sync.Mutex // guards the fields, and is held during a request
	limit   *rate.Limiter
	started time.Time
	text    string
}

// getMetrics returns metrics that were collected after the call began. Requests are rate limited and
// shared by concurrent calls, because collecting the metrics of all tests is expensive.
func (p *provider) getMetrics(ctx context.Context) (string, error) {
	called := time.Now()
	last := &p.lastScrape
	last.mu.Lock()
	defer last.mu.Unlock()
	if last.started.After(called) {
		return last.text, nil
	}
	if err := last.limit.Wait(ctx); err != nil {
		return "", err
	}
	started := time.Now()
	text, err := httpGet(ctx, "http://"+p.metrics+"/metrics")
	if err == nil {
		last.started = started
		last.text = text
	}
	return text, err
}

// getCommandCounts counts the commands that the provider has sent to the servers of a provider configuration,
// according to its metrics.
func (p *provider) getCommandCounts(ctx context.Context, config string) (map[string]int, error) {
	text, err := p.getMetrics(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot read the provider's metrics: %w", err)
	}
	out := map[string]int{}
	for line := range strings.Lines(text) {
		sample, isCount := strings.CutPrefix(line, `provider_kea_command_duration_seconds_count{command="`)
		if !isCount || !strings.Contains(sample, `,config="`+config+`"`) {
			continue
		}
		command, _, _ := strings.Cut(sample, `"`)
		_, value, _ := strings.Cut(sample, "} ")
		n, err := strconv.Atoi(strings.TrimSpace(value))
		if err != nil {
			return nil, fmt.Errorf("cannot read the provider's metrics: %w", err)
		}
		out[command] += n
	}
	return out, nil
}

// describeAPIRequests returns the provider's request counts by status code. client-go repeats a refused or stale watch
// without logging it, so only these counts tell such a loop from a request that has no answer.
func (p *provider) describeAPIRequests() string {
	ctx, cancel := context.WithTimeout(context.Background(), testenv.Patience)
	defer cancel()
	text, err := p.getMetrics(ctx)
	if err != nil {
		return "unknown: " + err.Error()
	}
	var counts strings.Builder
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "rest_client_requests_total") {
			counts.WriteString(line)
		}
	}
	return counts.String()
}

// httpGet returns the body at a URL. Any status except 200 is an error.
func httpGet(ctx context.Context, url string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	req.Header.Set("Accept-Encoding", "identity") // The provider is on this machine.
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer func() { _ = resp.Body.Close() }()
	b, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = errors.New(resp.Status)
	}
	return string(b), err
}

// tail returns the last lines of a text.
func tail(s string, lines int) string {
	all := strings.Split(strings.TrimSpace(s), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}
