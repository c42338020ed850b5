package kafkette

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// The engine has shorter timeouts of its own. These apply if it hangs.
	startTimeout = 2 * time.Minute
	stopTimeout  = 10 * time.Second
	// exitDelay is how long the exit may follow a broken connection.
	exitDelay = 2 * time.Second
	tailBytes = 16 << 10
)

// An engine is a `kafkette start` process. It stops when its standard input closes, which the
// operating system guarantees when this process ends. Other child processes do not inherit the pipe.
type engine struct {
	spec   spec
	token  string
	client *http.Client
	cmd    *exec.Cmd
	stdin  io.Closer
	stderr stderr
	exited chan struct{}
	ready  struct{ BootstrapServers, ControlURL, DashboardURL string }
}

func startEngine(spec spec, log func(string)) (*engine, *Error) {
	if spec.hasPort {
		// An idle engine may be listening on the port.
		stopIdle(func(other *engine) bool { return other.spec.hasPort })
	}
	e := &engine{spec: spec, client: newHTTPClient(), exited: make(chan struct{})}
	if err := e.start(); err != nil {
		return nil, errorf("ENGINE_START", "%s did not start: %v%s", spec.executable, err, e.stderr.quote())
	}
	e.stderr.logTo(log)
	return e, nil
}

func (e *engine) start() error {
	// Only this user can read the file, which may contain passwords.
	config, err := os.CreateTemp("", "kafkette-*.json")
	if err != nil {
		return err
	}
	defer os.Remove(config.Name())
	_, writeErr := config.WriteString(e.spec.config)
	token := make([]byte, 16)
	_, randErr := rand.Read(token)
	e.token = hex.EncodeToString(token)

	e.cmd = exec.Command(e.spec.executable, "start", "--json", "--control-port", "0", "--config", config.Name())
	if !e.spec.hasPort {
		e.cmd.Args = append(e.cmd.Args, "--port", "0")
	}
	e.cmd.Env = append(slices.DeleteFunc(os.Environ(), configuresEngine), "KAFKETTE_CONTROL_TOKEN="+e.token, "KAFKETTE_LANGUAGE=go")
	e.cmd.Stderr, e.cmd.WaitDelay = &e.stderr, exitDelay
	stdin, stdinErr := e.cmd.StdinPipe()
	// Wait would close a StdoutPipe before the last output of the process has been read.
	stdout, stdoutWriter := io.Pipe()
	e.cmd.Stdout = stdoutWriter
	e.stdin = stdin
	if err := errors.Join(writeErr, config.Close(), randErr, stdinErr); err != nil {
		return err
	}
	if err := e.cmd.Start(); err != nil {
		return err
	}
	go func() {
		_ = e.cmd.Wait() // ProcessState has the result.
		_ = stdoutWriter.Close()
		close(e.exited)
	}()
	return e.awaitReadyLine(stdout)
}

func (e *engine) awaitReadyLine(stdout io.Reader) error {
	lines := make(chan []byte, 1)
	go func() {
		line, _ := bufio.NewReader(stdout).ReadBytes('\n')
		lines <- line
		_, _ = io.Copy(&e.stderr, stdout)
	}()
	select {
	case line := <-lines:
		if json.Unmarshal(line, &e.ready) == nil && e.ready.ControlURL != "" {
			return nil
		}
		e.stop()
		if len(line) == 0 {
			return errors.New(e.cmd.ProcessState.String())
		}
		return fmt.Errorf("expected a line of JSON, not %.200q", line)
	case <-time.After(startTimeout):
		e.stop()
		return fmt.Errorf("it was not ready after %v", startTimeout)
	}
}

// configuresEngine reports whether a variable, meant for the application, would change the cluster.
func configuresEngine(variable string) bool {
	name, _, _ := strings.Cut(strings.ToUpper(variable), "=")
	return strings.HasPrefix(name, "KAFKA_") ||
		slices.Contains([]string{"CLUSTER_ID", "NODE_OPTIONS", "KAFKETTE_SETTINGS", "KAFKETTE_USERS"}, name)
}

func (e *engine) stop() {
	e.client.CloseIdleConnections()
	_ = e.stdin.Close()
	if !e.exitsWithin(stopTimeout) {
		_ = e.cmd.Process.Kill()
		<-e.exited
	}
	e.stderr.logTo(func(string) {})
}

func (e *engine) exitsWithin(timeout time.Duration) bool {
	select {
	case <-e.exited:
		return true
	case <-time.After(timeout):
		return false
	}
}

func (e *engine) endFaults() *Error {
	return e.request(context.Background(), "POST", "/endFaults", nil, nil)
}

// explain returns the error for a request that got no response.
func (e *engine) explain(cause error) *Error {
	// The wait for its output adds another exitDelay.
	if e.exitsWithin(2 * exitDelay) {
		return errorf("ENGINE_DIED", "The engine has died (%v)%s", e.cmd.ProcessState, e.stderr.quote())
	}
	return errorf("UNEXPECTED", "%v", cause)
}

// stderr passes the engine's standard error to its current user, and keeps the end for errors.
type stderr struct {
	mu   sync.Mutex
	log  func(string)
	tail []byte
}

func (s *stderr) Write(text []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tail = append(s.tail, text...)
	if s.log != nil {
		s.tail = s.tail[max(0, len(s.tail)-tailBytes):]
		s.log(strings.TrimRight(string(text), "\r\n"))
	}
	return len(text), nil
}

// logTo sets the receiver. The first one also gets the output of the start.
func (s *stderr) logTo(log func(string)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.log == nil && len(s.tail) > 0 {
		log(strings.TrimRight(string(s.tail), "\r\n"))
	}
	s.log = log
}

func (s *stderr) quote() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.TrimRight("\n"+string(s.tail[max(0, len(s.tail)-tailBytes):]), "\r\n")
}
