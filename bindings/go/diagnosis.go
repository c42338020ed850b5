package kafkette

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const (
	diagnosisTimeout = 15 * time.Second
	// deadlineMargin is the most time to reserve for a diagnosis before the -timeout of go test.
	deadlineMargin = 2 * time.Second
)

// Diagnosis says what the cluster saw during a test.
type Diagnosis struct {
	// Cause is a code for the likely cause. It is empty if nothing points at Kafka.
	Cause string
	// Text has at most 15 lines, with the likely cause first.
	Text string
	// TracePath is the HTML file with the trace. It is empty unless traces are on.
	TracePath string
}

// Diagnose describes what the cluster has seen during the test, or without a test, since the start
// or the last reset. A failed test logs its diagnosis without this call.
func (k *Cluster) Diagnose() Diagnosis {
	k.t.Helper()
	var args Args
	if k.watch != nil {
		args = k.watch.describe()
	}
	return call[Diagnosis](k, "POST", "/diagnosis", args)
}

// A watch logs one diagnosis if its test fails.
type watch struct {
	t     testing.TB
	lease *lease
	// id identifies the test in the engine.
	id        int
	isRevoked atomic.Bool
	// since is zero for the start or the last reset.
	since time.Time
	// The lock of the lease's watchList guards these two.
	isConcurrent, hasFailedSubtest bool

	// mu keeps a diagnosis from following the end of the test or the lease.
	mu     sync.Mutex
	isDone bool
}

// A watchList has the running tests that use a lease, oldest first.
type watchList struct {
	sync.Mutex
	active []*watch
	// A test does not reveal when it began, so its period starts at the end of the previous one.
	lastEnd time.Time
}

// watchTest returns the same watch for every call from one test.
func (l *lease) watchTest(t testing.TB) *watch {
	t.Helper()
	l.watches.Lock()
	defer l.watches.Unlock()
	for _, other := range l.watches.active {
		if other.t.Name() == t.Name() {
			return other
		}
	}

	w := &watch{t: t, lease: l, since: l.watches.lastEnd, isDone: l.isEnded.Load()}
	for _, other := range l.watches.active {
		if !w.isSubtestOf(other) {
			w.isConcurrent, other.isConcurrent = true, true
		}
	}
	w.begin()
	l.watches.active = append(l.watches.active, w)

	timer := w.explainBeforeDeadline()
	t.Cleanup(func() {
		t.Helper()
		if timer != nil {
			timer.Stop()
		}
		w.explain(nil)
		w.close()
		if !l.isEnded.Load() {
			w.end()
		}
		w.revokeIfFailed()
		l.watches.remove(w)
	})
	return w
}

func (l *watchList) remove(w *watch) {
	l.Lock()
	defer l.Unlock()
	l.active = slices.DeleteFunc(l.active, func(other *watch) bool { return other == w })
	l.lastEnd = time.Now()
}

// newestFirst puts each subtest before its parent.
func (l *watchList) newestFirst() []*watch {
	l.Lock()
	defer l.Unlock()
	watches := slices.Clone(l.active)
	slices.Reverse(watches)
	return watches
}

func (l *watchList) close() {
	for _, w := range l.newestFirst() {
		w.close()
	}
}

// explainFailures must precede a reset or a stop, which discards the evidence.
func (k *Cluster) explainFailures() {
	k.t.Helper()
	for _, w := range k.watches.newestFirst() {
		w.explain(nil)
	}
}

// explain logs the diagnosis if the test has failed. err is the error that failed it, if known.
func (w *watch) explain(err *Error) {
	w.t.Helper()
	// The cleanups of a test that panics run before it is marked as failed.
	if !w.t.Failed() && !isPanicking() {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if text := w.take(err); text != "" {
		w.t.Log(text)
	}
}

// take returns the diagnosis of a failed test, or nothing if the test has had one. Hold mu.
func (w *watch) take(err *Error) string {
	// A test fails with its subtest, which has logged the diagnosis.
	if hasFailedSubtest := w.markParents(); w.isDone || (hasFailedSubtest && err == nil) {
		return ""
	}
	w.isDone = true
	return w.fetch(err)
}

// annotate adds the diagnosis to an error that is about to fail the test.
func (w *watch) annotate(err *Error) *Error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return &Error{err.Code, strings.TrimSuffix(err.Message+"\n"+w.take(err), "\n")}
}

// explainBeforeDeadline prints to standard output, because the -timeout of go test ends the process
// without running cleanups or flushing the log. It returns nil if there is no deadline.
func (w *watch) explainBeforeDeadline() *time.Timer {
	deadline, ok := deadlineOf(w.t)
	if !ok {
		return nil
	}

	left := time.Until(deadline)
	return time.AfterFunc(left-min(deadlineMargin, left/4), func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		hasSubtest := slices.ContainsFunc(w.lease.watches.newestFirst(), func(other *watch) bool { return other.isSubtestOf(w) })
		if !w.isDone && !hasSubtest {
			fmt.Printf("%s is about to reach the timeout of go test.\n%s\n", w.t.Name(), w.fetch(nil))
		}
	})
}

func (w *watch) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.isDone = true
}

// fetch returns the text of the diagnosis, or the reason why there is none.
func (w *watch) fetch(failure *Error) string {
	args := w.describe()
	if failure != nil {
		args["failure"] = failure.Error()
	}

	ctx, cancel := context.WithTimeout(context.Background(), diagnosisTimeout)
	defer cancel()
	var diagnosis Diagnosis
	err := w.lease.engine.request(w.during(ctx), "POST", "/diagnosis", args, &diagnosis)
	switch {
	case err == nil:
		return diagnosis.Text
	case ctx.Err() != nil:
		return fmt.Sprint("Kafkette could not diagnose this failure within ", diagnosisTimeout)
	default:
		return "Kafkette could not diagnose this failure: " + err.Message
	}
}

func (w *watch) describe() Args {
	w.lease.watches.Lock()
	defer w.lease.watches.Unlock()
	return Args{"test": w.t.Name(), "concurrent": w.isConcurrent}
}

// testStartKey is the context key of the time at which a request's test began.
type testStartKey struct{}

// during makes a request tell the engine when the test began. w may be nil.
func (w *watch) during(ctx context.Context) context.Context {
	if w == nil || w.since.IsZero() {
		return ctx
	}
	return context.WithValue(ctx, testStartKey{}, w.since)
}

// markParents tells the parents about this failure, and reports whether a subtest has done so.
func (w *watch) markParents() bool {
	w.lease.watches.Lock()
	defer w.lease.watches.Unlock()
	for _, other := range w.lease.watches.active {
		if w.isSubtestOf(other) {
			other.hasFailedSubtest = true
		}
	}
	return w.hasFailedSubtest
}

func (w *watch) isSubtestOf(other *watch) bool {
	return strings.HasPrefix(w.t.Name(), other.t.Name()+"/")
}

func deadlineOf(t testing.TB) (deadline time.Time, ok bool) {
	// Deadline panics inside a synctest bubble.
	defer func() { _ = recover() }()
	if test, isTest := t.(interface{ Deadline() (time.Time, bool) }); isTest {
		return test.Deadline()
	}
	return time.Time{}, false
}

// isPanicking looks at the stack, because recover would stop the panic.
func isPanicking() bool {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		frame, more := frames.Next()
		if frame.Function == "runtime.gopanic" {
			return true
		}
		if !more {
			return false
		}
	}
}
