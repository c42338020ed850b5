package kafkette

import (
	"context"
	"fmt"
	"path"
)

// begin tells the engine that the test has begun. Hold the lock of the watchList, and call it
// before the watch is active. A dead engine is reported by the test's next call.
func (w *watch) begin() {
	list := &w.lease.watches
	isFirst := len(list.active) == 0
	// TestMain or a parent test may have started a service before its first test.
	parent := path.Dir(w.t.Name())
	afterSetup := isFirst && w.lease.parents != nil && !w.lease.parents[parent]
	if afterSetup {
		w.lease.parents[parent] = true
	}

	args := Args{"name": w.t.Name(), "afterSetup": afterSetup, "concurrent": !isFirst}
	_ = w.lease.engine.request(w.lease.ctx, "POST", "/tests", args, &w.id)
}

// revokeIfFailed makes the handles of a failed test reject further calls.
func (w *watch) revokeIfFailed() {
	w.isRevoked.Store(w.t.Failed())
}

// revocation returns nil unless the test has failed and ended. w may be nil.
func (w *watch) revocation() *Error {
	if w == nil || !w.isRevoked.Load() {
		return nil
	}
	return errorf("TEST_ENDED", "The test %q has failed, so it can no longer use the cluster", w.t.Name())
}

// end has the engine fence the clients that a failed test left behind, and reports whether they are
// the cluster's only clients.
func (w *watch) end() (isAbandoned bool) {
	w.revokeIfFailed()
	var result struct{ Abandoned bool }
	route := fmt.Sprintf("/tests/%d/end", w.id)
	_ = w.lease.engine.request(context.Background(), "POST", route, Args{"failed": w.t.Failed()}, &result)
	return result.Abandoned
}
