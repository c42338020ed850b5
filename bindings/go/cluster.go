// Package kafkette starts a Kafka cluster for a test, without Docker.
//
//	k := kafkette.Start(t, kafkette.Options{Brokers: 3})
//	topic := k.Topic()
//	k.Produce(topic, "two books")
//	k.Broker(k.Until.Leader(topic, 0)).Kill()
//	records := k.Read(topic)
//
// Methods fail the test instead of returning an error, so a failed check cannot go unnoticed.
// [Cluster.Try] returns the error instead. A failed test logs a [Diagnosis].
//
// The cluster runs in a child process, the engine, which ends with the test process. Its executable
// is $KAFKETTE_EXECUTABLE, or else kafkette in the nearest node_modules/.bin or on the PATH.
package kafkette

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// Cluster is a running cluster. It is safe for concurrent use, but like t.Fatal, a method that
// fails must run on the test's goroutine. Use [Cluster.With] in a subtest, and [Cluster.Try] in
// other goroutines.
type Cluster struct {
	// Until waits for a state of the cluster.
	Until Waits
	// Check verifies delivery guarantees.
	Check Checks

	*lease
	t reporter
	// watch is nil without a test.
	watch *watch
}

// A lease is one user's access to an engine. Ending it cancels its requests, so that a leftover
// goroutine cannot change the cluster of a later test.
type lease struct {
	engine  *engine
	ctx     context.Context
	cancel  context.CancelFunc
	isEnded atomic.Bool
	watches watchList
	// parents has the parent tests whose subtests have begun. It is nil for a cluster from Start.
	parents map[string]bool
}

type reporter interface {
	Helper()
	Fatal(...any)
	Cleanup(func())
	Skipped() bool
}

// Start returns a cluster that only this test uses. When the test ends, a fault that never fired
// fails it, and the cluster is reset for the next test with the same options. The clients that a
// failed test leaves behind do not reach later tests. Each test that runs at the same time has its
// own engine, so call t.Parallel before Start.
func Start(t testing.TB, options ...Options) *Cluster {
	t.Helper()
	e, err := acquire(only(t, options), func(text string) { t.Log(text) })
	if err != nil {
		t.Fatal(err)
	}
	l := newLease(e)
	k := l.bind(t, l.watchTest(t))
	t.Cleanup(func() {
		t.Helper()
		if k.isEnded.Swap(true) {
			return
		}
		k.explainFailures()
		k.watch.revokeIfFailed()
		k.cancel()
		if err := e.endFaults(); err != nil && !t.Skipped() {
			t.Error(err)
			k.watch.explain(err)
		}
		k.watches.close()
		if k.watch.end() && abandon(e) {
			return
		}
		if err := release(e); err != nil && err.Code != "ENGINE_DIED" {
			t.Log("The cluster is not reused, because its reset failed:", err)
		}
	})
	return k
}

// Launch starts a cluster that belongs to no test, for TestMain. It is never reset automatically,
// and runs until [Cluster.Stop] or the end of the process. Its methods panic with an [*Error];
// call them through [Cluster.With] or [Cluster.Try] to avoid that.
func Launch(options ...Options) (*Cluster, error) {
	spec, err := specOf(only(panicker{}, options))
	if err != nil {
		return nil, err
	}
	e, err := startEngine(spec, logToStderr)
	if err != nil {
		return nil, err
	}
	l := newLease(e)
	l.parents = map[string]bool{}
	return l.bind(panicker{}, nil), nil
}

// With returns the same cluster for another test, such as a subtest. Its methods fail t, its
// faults end with t, and t logs a diagnosis if it fails.
func (k *Cluster) With(t testing.TB) *Cluster {
	t.Helper()
	return k.bind(t, k.watchTest(t))
}

// Try calls f, and returns the [*Error] of the first method that fails, which ends f. The test
// does not fail. f must use its own argument, on its own goroutine.
func (k *Cluster) Try(f func(k *Cluster)) (err error) {
	r := &catcher{reporter: k.t}
	defer func() {
		r.isDone.Store(true)
		if caught := r.caught.Load(); caught != nil {
			if other := recover(); other != nil && other != caught {
				panic(other)
			}
			err = caught
		}
	}()
	f(k.bind(r, k.watch))
	return nil
}

// Stop ends the engine, and fails if a fault never fired. It is safe to call twice. A cluster from
// [Start] needs no Stop.
func (k *Cluster) Stop() {
	k.t.Helper()
	if k.watch.revocation() != nil || k.isEnded.Swap(true) {
		return
	}
	defer k.engine.stop()
	defer k.watches.close()
	k.explainFailures()
	k.cancel()
	k.must(k.engine.endFaults())
}

// Addrs returns the host:port of each broker that the cluster started with.
func (k *Cluster) Addrs() []string { return strings.Split(k.BootstrapServers(), ",") }

// BootstrapServers returns [Cluster.Addrs] as the value of bootstrap.servers.
func (k *Cluster) BootstrapServers() string { return k.engine.ready.BootstrapServers }

// Env returns KAFKA_BOOTSTRAP_SERVERS and the other variables that point a program at the cluster.
func (k *Cluster) Env() map[string]string {
	k.t.Helper()
	return call[struct{ Env map[string]string }](k, "GET", "/", nil).Env
}

// RegistryURL returns the URL of the schema registry, which requires [Options.Registry].
func (k *Cluster) RegistryURL() string {
	k.t.Helper()
	return call[struct{ URL string }](k, "GET", "/registry", nil).URL
}

// ConnectURL returns the URL of the Connect REST API, which requires [Options.Connect].
func (k *Cluster) ConnectURL() string {
	k.t.Helper()
	return call[struct{ URL string }](k, "GET", "/connect", nil).URL
}

// DashboardURL returns a link that logs a browser in to the dashboard, unless that has a token of
// its own. It requires [Options.Dashboard].
func (k *Cluster) DashboardURL() string {
	k.t.Helper()
	url := k.engine.ready.DashboardURL
	if url == "" {
		k.must(errorf("CONFIG", "This cluster has no dashboard; use Options{Dashboard: true}"))
	}

	var config struct{ Dashboard struct{ Token string } }
	if json.Unmarshal([]byte(k.engine.spec.config), &config) == nil && config.Dashboard.Token != "" {
		return url
	}
	return strings.TrimSuffix(url, "/") + "/login#token=" + k.engine.token
}

// AdvanceClock moves the cluster's time forward and returns it. It requires [VirtualClock].
func (k *Cluster) AdvanceClock(d time.Duration) time.Time {
	k.t.Helper()
	clock := call[struct{ NowMs float64 }](k, "POST", "/clock/advance", Args{"duration": millis(d)})
	return time.UnixMilli(int64(clock.NowMs))
}

// Reset returns the cluster to its state after the start, and fails if a fault never fired.
func (k *Cluster) Reset() {
	k.t.Helper()
	k.must(k.watch.revocation())
	k.explainFailures()
	if err := k.engine.request(k.ctx, "POST", "/endFaults", nil, nil); err != nil {
		// The reset follows the diagnosis of this failure.
		defer k.engine.request(k.ctx, "POST", "/reset", nil, nil)
		k.must(err)
	}
	k.Request("POST", "/reset", nil, nil)
}

// Request calls any route of the control API, and decodes the JSON response into result unless
// that is nil. Escape the names in path with url.PathEscape.
func (k *Cluster) Request(method, path string, args Args, result any) {
	k.t.Helper()
	k.must(k.watch.revocation())
	err := k.engine.request(k.watch.during(k.ctx), method, path, args, result)
	// A wait that outlives its test must not return the records of a later one.
	k.must(cmp.Or(k.watch.revocation(), err))
}

func call[Result any](k *Cluster, method, path string, args Args) (result Result) {
	k.t.Helper()
	k.Request(method, path, args, &result)
	return result
}

func (k *Cluster) must(err *Error) {
	k.t.Helper()
	if err == nil {
		return
	}
	if _, isTest := k.t.(testing.TB); isTest {
		if k.watch.revocation() != nil {
			// t.Fatal panics once its test has ended.
			logToStderr(err.Error())
			runtime.Goexit()
		}
		// The diagnosis precedes the deferred calls that close the test's clients.
		err = k.watch.annotate(err)
	}
	k.t.Fatal(err)
}

func newLease(e *engine) *lease {
	ctx, cancel := context.WithCancel(context.Background())
	return &lease{engine: e, ctx: ctx, cancel: cancel}
}

func (l *lease) bind(t reporter, w *watch) *Cluster {
	k := &Cluster{lease: l, t: t, watch: w}
	k.Until, k.Check = Waits{k: k}, Checks{k}
	return k
}

func logToStderr(text string) { fmt.Fprintln(os.Stderr, text) }

// only returns the value of an optional last parameter.
func only[T any](t reporter, values []T) (value T) {
	t.Helper()
	if len(values) > 1 {
		t.Fatal(errorf("CONFIG", "Expected at most one %T, not %d", value, len(values)))
	}
	if len(values) == 1 {
		return values[0]
	}
	return value
}

// A panicker reports the failures of a cluster that has no test.
type panicker struct{}

func (panicker) Helper()           {}
func (panicker) Fatal(args ...any) { panic(args[0]) }
func (panicker) Cleanup(func())    {}
func (panicker) Skipped() bool     { return false }

// A catcher unwinds to Try. A handle that outlives Try fails the test again.
type catcher struct {
	reporter
	caught atomic.Pointer[Error]
	isDone atomic.Bool
}

func (c *catcher) Fatal(args ...any) {
	c.Helper()
	if c.isDone.Load() {
		c.reporter.Fatal(args...)
	}
	c.caught.Store(args[0].(*Error))
	panic(args[0])
}
