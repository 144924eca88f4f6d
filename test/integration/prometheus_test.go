// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// A prometheusServer evaluates the shipped rules. A scrape has a time limit, which the provider can exceed on a busy
// machine. So refresh reads the metrics without a limit, and Prometheus scrapes the latest copy.
type prometheusServer struct {
	url    string
	source func(context.Context) (string, error)

	mu      sync.Mutex // guards read, and orders the copies
	read    time.Time
	metrics atomic.Pointer[string]
}

func startPrometheus(t *testing.T, source func(context.Context) (string, error)) *prometheusServer {
	t.Helper()
	p := &prometheusServer{source: source}
	p.metrics.Store(new(""))
	target := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		_, _ = io.WriteString(w, *p.metrics.Load())
	}))
	t.Cleanup(target.Close)
	var rules struct{ Spec json.RawMessage }
	manifest, err := os.ReadFile(filepath.Join(testenv.Root(), "monitoring", "rules.yaml"))
	if err := errors.Join(err, yaml.Unmarshal(manifest, &rules)); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	config := fmt.Appendf(nil, "{global: {scrape_interval: 1s, evaluation_interval: 500ms}, rule_files: [rules.yaml], "+
		"scrape_configs: [{job_name: provider-kea, static_configs: [{targets: [%q]}]}]}", target.Listener.Addr())
	for name, content := range map[string][]byte{"rules.yaml": rules.Spec, "prometheus.yaml": config} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	p.url = testenv.StartPrometheus(t, filepath.Join(dir, "prometheus.yaml"))
	return p
}

// refreshMetrics copies the provider's metrics, unless another test has just done so.
func (p *prometheusServer) refreshMetrics(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.read) < 500*time.Millisecond {
		return nil
	}
	text, err := p.source(ctx)
	if err == nil {
		p.metrics.Store(&text)
		p.read = time.Now()
	}
	return err
}

// awaitData waits until an expression has data.
func (p *prometheusServer) awaitData(t testing.TB, format string, args ...any) {
	t.Helper()
	expr := fmt.Sprintf(format, args...)
	testenv.Eventually(t, "data for "+expr, func(ctx context.Context) error {
		_, err := queryPrometheus(ctx, p.url, expr)
		return errors.Join(err, p.refreshMetrics(ctx))
	})
}
