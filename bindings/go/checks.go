package kafkette

import "time"

// Checks verifies delivery guarantees. A check fails with the code "CHECK_FAILED" for a violation
// or if it found nothing to verify, and with "CHECK_INCONCLUSIVE" if it cannot decide.
type Checks struct{ k *Cluster }

// CheckOptions narrows a check. A check rejects an option that does not apply to it.
type CheckOptions struct {
	// Topic defaults to every topic that a client produced to.
	Topic string `json:"topic,omitempty"`
	// By identifies a record for NoDuplicates and ExactlyOnce: "key" or "value".
	// For Order, that part must be a decimal integer that ascends.
	By string `json:"by,omitempty"`
	// RequestTimeout is the producers' timeout, for Order and NoDuplicates. An equal record that
	// follows a response this slow counts as a retry.
	RequestTimeout time.Duration `json:"-"`
}

// NoAckedLoss checks that every record acknowledged with acks=all is at its acknowledged offset.
func (c Checks) NoAckedLoss(options ...CheckOptions) {
	c.k.t.Helper()
	c.k.Request("POST", "/check/noAckedLoss", c.args(options), nil)
}

// Order checks that each partition has the records of a producer in the order they were sent.
func (c Checks) Order(options ...CheckOptions) {
	c.k.t.Helper()
	c.k.Request("POST", "/check/order", c.args(options), nil)
}

// NoDuplicates checks that no retry wrote a record twice or, with By, that no key or value repeats.
func (c Checks) NoDuplicates(options ...CheckOptions) {
	c.k.t.Helper()
	c.k.Request("POST", "/check/noDuplicates", c.args(options), nil)
}

// ExactlyOnce checks that each committed record of one topic is in another topic once.
func (c Checks) ExactlyOnce(from, into string, options ...CheckOptions) {
	c.k.t.Helper()
	args := c.args(options)
	args["from"], args["into"] = from, into
	c.k.Request("POST", "/check/exactlyOnce", args, nil)
}

func (c Checks) args(options []CheckOptions) Args {
	c.k.t.Helper()
	o := only(c.k.t, options)
	return c.k.args(o).withMillis("requestTimeoutMs", o.RequestTimeout)
}
