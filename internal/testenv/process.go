// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// stopLimit is how long a process may take to exit before it is killed.
const stopLimit = 20 * time.Second

// errExited means that a process exited before it was ready.
var errExited = errors.New("the process exited")

// A process is a running program whose output goes to a file.
type process struct {
	cmd  *exec.Cmd
	log  string
	done chan struct{} // closed when the process has exited
}

// startProcess starts a program that exits with the test process, even if that is killed. Output is
// appended, so the log covers all restarts.
func startProcess(log string, env []string, name string, args ...string) (*process, error) {
	out, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, fmt.Errorf("cannot open the log of %s: %w", name, err)
	}
	defer func() { _ = out.Close() }() // the child has its own descriptor

	cmd := exec.Command(name, args...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdout = out
	cmd.Stderr = out
	DieWithParent(cmd)
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start %s: %w", name, err)
	}
	p := &process{cmd: cmd, log: log, done: make(chan struct{})}
	go func() {
		_ = cmd.Wait() // cmd.ProcessState records the exit status.
		close(p.done)
	}()
	return p, nil
}

// awaitReady waits until check succeeds. If the process exits first or the wait times out, the process
// is killed and the error includes the end of its log.
func (p *process) awaitReady(check func(context.Context) error) error {
	err := Poll("the server with the log "+p.log, func(ctx context.Context) error {
		if p.ended() {
			return fmt.Errorf("%w with %s", errExited, p.cmd.ProcessState)
		}
		return check(ctx)
	})
	if err != nil {
		p.kill()
		return fmt.Errorf("%w; the end of its log:\n%s", err, tail(readLog(p.log), 30))
	}
	return nil
}

func (p *process) ended() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// signal sends s and waits for the process to exit. It kills the process after the timeout.
func (p *process) signal(s os.Signal, timeout time.Duration) {
	if p == nil {
		return
	}
	_ = p.cmd.Process.Signal(s) // The process may have exited already.
	select {
	case <-p.done:
	case <-time.After(timeout):
		_ = p.cmd.Process.Kill()
		<-p.done
	}
}

func (p *process) stop()      { p.signal(syscall.SIGTERM, stopLimit) }
func (p *process) interrupt() { p.signal(os.Interrupt, stopLimit) }
func (p *process) kill()      { p.signal(os.Kill, stopLimit) }

func readLog(file string) string {
	b, err := os.ReadFile(file)
	if err != nil {
		return err.Error()
	}
	return string(b)
}

func tail(s string, lines int) string {
	all := strings.Split(strings.TrimRight(s, "\n"), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}
