package kafkette

import (
	"context"
	"runtime"
	"slices"
	"strings"
	"sync"
)

const maxAbandoned = 4

// idle has the engines that no test is using, oldest first. Each has been reset.
var idle struct {
	sync.Mutex
	engines []*engine
	// abandoned has the engines that are left to the clients of failed tests.
	abandoned []*engine
}

// StopIdle stops the engines that [Start] keeps for later tests. They end with the process anyway,
// so it is needed only before a check for leaked goroutines.
func StopIdle() {
	stopIdle(func(*engine) bool { return true })

	idle.Lock()
	defer idle.Unlock()
	for _, e := range idle.abandoned {
		e.stop()
	}
	idle.abandoned = nil
}

func acquire(options Options, log func(string)) (*engine, *Error) {
	wanted, err := specOf(options)
	if err != nil {
		return nil, err
	}
	for {
		e := takeIdle(func(e *engine) bool { return e.spec == wanted })
		if e == nil {
			return startEngine(wanted, log)
		}
		if e.request(context.Background(), "GET", "/health", nil, nil) == nil {
			e.stderr.logTo(log)
			return e, nil
		}
		e.stop()
	}
}

// release resets the engine for a later test, or else stops it. It returns the error of the reset.
func release(e *engine) *Error {
	if e.spec.hasDataDir {
		e.stop()
		return nil
	}
	if err := e.request(context.Background(), "POST", "/reset", nil, nil); err != nil {
		e.stop()
		return err
	}
	e.stderr.logTo(logToStderr)
	idle.Lock()
	idle.engines = append(idle.engines, e)
	idle.Unlock()
	// By default, go test runs GOMAXPROCS tests at a time.
	stopIdle(func(*engine) bool { return len(idle.engines) > max(4, runtime.GOMAXPROCS(0)) })
	return nil
}

// abandon tries to leave the engine to a failed test's clients, whose new connections would not be
// fenced. It keeps running, so that they get no errors and no other cluster gets its ports.
func abandon(e *engine) bool {
	idle.Lock()
	defer idle.Unlock()
	if e.spec.hasDataDir || strings.Contains(e.spec.config, `"port":`) || len(idle.abandoned) == maxAbandoned {
		return false
	}
	e.stderr.logTo(func(string) {})
	idle.abandoned = append(idle.abandoned, e)
	return true
}

func stopIdle(matches func(*engine) bool) {
	for e := takeIdle(matches); e != nil; e = takeIdle(matches) {
		e.stop()
	}
}

// takeIdle removes the oldest engine that matches. It holds the lock while it calls matches.
func takeIdle(matches func(*engine) bool) *engine {
	idle.Lock()
	defer idle.Unlock()
	at := slices.IndexFunc(idle.engines, matches)
	if at < 0 {
		return nil
	}
	e := idle.engines[at]
	idle.engines = slices.Delete(idle.engines, at, at+1)
	return e
}
