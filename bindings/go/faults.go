package kafkette

import (
	"fmt"
	"sync/atomic"
	"time"
)

// Always is the value of [FaultOptions.Times] that hits every matching request.
const Always = -1

// FaultOptions selects requests, and at least one effect: Error, Delay, Disconnect or Silence.
// The requests of a [Cluster]'s own methods never match.
type FaultOptions struct {
	// API is Kafka's name for the request, such as "Produce". It is required.
	API    string `json:"api"`
	Broker *int   `json:"broker,omitempty"`
	// ClientID is a pattern if it is between slashes: "/^orders-/".
	ClientID  string `json:"clientId,omitempty"`
	Topic     string `json:"topic,omitempty"`
	Partition *int   `json:"partition,omitempty"`
	// Group and TransactionalID require an API whose requests name them.
	Group           string `json:"group,omitempty"`
	TransactionalID string `json:"transactionalId,omitempty"`
	// From is "clients", the default, or "brokers".
	From string `json:"from,omitempty"`
	// Nth is the first matching request to hit, and Times is how many to hit. Both default to 1.
	Nth   int `json:"nth,omitempty"`
	Times int `json:"times,omitempty"`

	// Error is the Kafka error to respond with, such as "NOT_LEADER_OR_FOLLOWER".
	Error string        `json:"error,omitempty"`
	Delay time.Duration `json:"-"`
	// Disconnect closes the connection instead of responding.
	Disconnect bool `json:"disconnect,omitempty"`
	// Silence sends no response.
	Silence bool `json:"silence,omitempty"`
	// Applied processes the request first, so that only the response is affected.
	Applied bool `json:"applied,omitempty"`
	// Optional allows the fault to end without having fired.
	Optional bool `json:"optional,omitempty"`
}

// Side is one side of a cut. It lists broker IDs, "brokers" for all other brokers, "clients" for
// all clients, client IDs, and client ID patterns between slashes.
type Side []any

// CutOptions blocks both directions with Between, or one direction with From and To.
type CutOptions struct {
	// Between has two sides: []Side{{1}, {2, 3}}.
	Between []Side `json:"between,omitempty"`
	From    Side   `json:"from,omitempty"`
	To      Side   `json:"to,omitempty"`
	// Idle limits the cut to the connections that have been idle for this long.
	Idle time.Duration `json:"-"`
	// Optional allows the cut to end without having blocked anything.
	Optional bool `json:"optional,omitempty"`
}

// DiskFaultOptions selects logs, by default all, and one of Full, Fails, Delay, Corrupt and Torn.
type DiskFaultOptions struct {
	Broker *int `json:"broker,omitempty"`
	// Directory is the number of a log directory, from 1.
	Directory int    `json:"directory,omitempty"`
	Topic     string `json:"topic,omitempty"`
	Partition *int   `json:"partition,omitempty"`

	// Full makes writes fail with ENOSPC.
	Full bool `json:"full,omitempty"`
	// Fails is the operation that fails with EIO: "write", "read" or "sync".
	Fails string `json:"fails,omitempty"`
	// Delay slows every fsync.
	Delay time.Duration `json:"-"`
	// Corrupt makes reads flip a bit in the batch with this offset. It requires Topic.
	Corrupt *int `json:"corrupt,omitempty"`
	// Torn lets the next broker start find only half of the last batch. It requires Topic.
	Torn bool `json:"torn,omitempty"`
	// Optional allows the fault to end without having fired.
	Optional bool `json:"optional,omitempty"`
}

// Fault is an active request fault, cut or disk fault. It ends with [Fault.Remove] or with the
// test, and then fails the test if it has not fired as specified, unless it is optional.
type Fault struct {
	k         *Cluster
	path      string
	isRemoved atomic.Bool
}

// HitOptions defaults to one hit within 10 seconds.
type HitOptions struct {
	Hits    int           `json:"hits,omitempty"`
	Timeout time.Duration `json:"-"`
}

// Fault injects a fault into matching requests.
func (k *Cluster) Fault(options FaultOptions) *Fault {
	k.t.Helper()
	args := k.args(options).withMillis("delayMs", options.Delay)
	if options.Times == Always {
		args["times"] = "Infinity"
	}
	return k.inject("/faults", args)
}

// Cut partitions the network. Blocked data is delivered when the cut is removed.
func (k *Cluster) Cut(options CutOptions) *Fault {
	k.t.Helper()
	return k.inject("/cuts", k.args(options).withMillis("idleMs", options.Idle))
}

// DiskFault injects a disk fault.
func (k *Cluster) DiskFault(options DiskFaultOptions) *Fault {
	k.t.Helper()
	return k.inject("/disk-faults", k.args(options).withMillis("delayMs", options.Delay))
}

// Hit waits until the fault has fired, and returns its number of hits.
func (f *Fault) Hit(options ...HitOptions) int {
	f.k.t.Helper()
	o := only(f.k.t, options)
	return call[struct{ Hits int }](f.k, "POST", f.path+"/hit", f.k.args(o).withMillis("timeoutMs", o.Timeout)).Hits
}

// Remove ends the fault. It is safe to call twice.
func (f *Fault) Remove() {
	f.k.t.Helper()
	f.k.must(f.remove())
}

func (f *Fault) remove() *Error {
	if f.isRemoved.Swap(true) || f.k.isEnded.Load() {
		return nil
	}
	err := f.k.engine.request(f.k.ctx, "DELETE", f.path, nil, nil)
	if err != nil && (err.Code == "NO_FAULT" || err.Code == "NO_CUT") {
		return nil // Reset has verified and removed it.
	}
	return err
}

func (k *Cluster) inject(path string, args Args) *Fault {
	k.t.Helper()
	f := &Fault{k: k, path: fmt.Sprintf("%s/%d", path, call[struct{ ID int }](k, "POST", path, args).ID)}
	k.t.Cleanup(func() {
		k.t.Helper()
		k.watch.explain(nil)
		if err := f.remove(); !k.t.Skipped() {
			k.must(err)
		}
	})
	return f
}
