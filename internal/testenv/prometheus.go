// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"testing"
)

// Promtool runs promtool in dir, and fails the test with its output if it reports an error.
func Promtool(tb testing.TB, dir string, args ...string) {
	tb.Helper()
	NeedsServer(tb)
	bin, err := hackBin("prometheus")
	if err != nil {
		tb.Fatal(err)
	}
	cmd := exec.Command(filepath.Join(bin, "promtool"), args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		tb.Errorf("promtool %v: %v\n%s", args, err, out)
	}
}

// StartPrometheus starts Prometheus with a configuration file and returns its URL. The server is
// stopped when the test ends.
func StartPrometheus(tb testing.TB, config string) string {
	tb.Helper()
	NeedsServer(tb)
	bin, err := hackBin("prometheus")
	if err != nil {
		tb.Fatal(err)
	}
	address, err := FreeAddress()
	if err != nil {
		tb.Fatal(err)
	}
	dir := tb.TempDir()
	p, err := startProcess(filepath.Join(dir, "prometheus.log"), nil, filepath.Join(bin, "prometheus"),
		"--config.file="+config, "--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+address)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(p.stop)
	url := "http://" + address
	err = p.awaitReady(func(ctx context.Context) error {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/-/ready", nil)
		if err != nil {
			return err
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return err
		}
		if err := resp.Body.Close(); err != nil || resp.StatusCode != http.StatusOK {
			return errors.Join(err, errors.New(resp.Status))
		}
		return nil
	})
	if err != nil {
		tb.Fatal(fmt.Errorf("cannot start Prometheus: %w", err))
	}
	return url
}
