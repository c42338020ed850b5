package test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafkette"
)

// three has the options that most tests share, so that they reuse one engine.
var three = kafkette.Options{Brokers: 3, Properties: map[string]any{"offsets.topic.num.partitions": 1}}

// patience allows for a busy machine.
const patience = time.Minute

// A probe stands in for a test that is expected to fail.
type probe struct {
	testing.TB
	mu                  sync.Mutex
	output              string
	isFailed, isSkipped bool
	cleanups            []func()
}

func (p *probe) Log(args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.output += fmt.Sprintln(args...)
}

func (p *probe) Error(args ...any) { p.Log(args...); p.isFailed = true }
func (p *probe) Fatal(args ...any) { p.Error(args...); runtime.Goexit() }
func (p *probe) SkipNow()          { p.isSkipped = true; runtime.Goexit() }
func (p *probe) Failed() bool      { return p.isFailed }
func (p *probe) Skipped() bool     { return p.isSkipped }
func (p *probe) Cleanup(f func())  { p.cleanups = append(p.cleanups, f) }

func run(t testing.TB, test func(t testing.TB)) *probe {
	p := &probe{TB: t}
	p.Cleanup(func() { test(p) })
	for len(p.cleanups) > 0 {
		last, done := p.cleanups[len(p.cleanups)-1], make(chan struct{})
		p.cleanups = p.cleanups[:len(p.cleanups)-1]
		go func() { defer close(done); last() }()
		<-done
	}
	return p
}

func expectFailure(t *testing.T, text string, test func(t testing.TB)) {
	t.Helper()
	if p := run(t, test); !p.isFailed || !strings.Contains(p.output, text) {
		t.Fatalf("expected a failure with %q; failed: %v, output:\n%s", text, p.isFailed, p.output)
	}
}

func expectCode(t *testing.T, k *kafkette.Cluster, code string, f func(k *kafkette.Cluster)) {
	t.Helper()
	var failure *kafkette.Error
	if err := k.Try(f); !errors.As(err, &failure) || failure.Code != code {
		t.Fatalf("expected the code %s, not %v", code, err)
	}
}

func expectEqual[T any](t testing.TB, actual, expected T) {
	t.Helper()
	if !reflect.DeepEqual(actual, expected) {
		t.Fatalf("expected %#v\nactual   %#v", expected, actual)
	}
}

func eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting until", what)
		}
	}
}

func newClient(t testing.TB, k *kafkette.Cluster, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	backoff := kgo.RetryBackoffFn(func(int) time.Duration { return 10 * time.Millisecond })
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(k.Addrs()...), backoff, kgo.MetadataMinAge(10*time.Millisecond))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

type broker struct {
	ID, PID             int
	IsRunning, IsPaused bool
}

func brokersOf(k *kafkette.Cluster) (brokers []broker) {
	k.Request("GET", "/brokers", nil, &brokers)
	return brokers
}

// isRunning is false for a zombie, which a container may never reap.
func isRunning(pid int) bool {
	stat, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
	return err == nil && !strings.Contains(string(stat), ") Z ")
}

func writeScript(t *testing.T, path, script string) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte("#!/bin/sh\n"+script), 0o755)); err != nil {
		t.Fatal(err)
	}
	return path
}
