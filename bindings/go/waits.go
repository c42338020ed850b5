package kafkette

import "time"

// Waits waits for a state of the cluster. A wait fails the test after 10 seconds, with a
// description of the actual state.
type Waits struct {
	k       *Cluster
	timeout time.Duration
}

// Group describes a consumer group.
type Group struct {
	State   string
	Members []Member
}

// Member is a consumer in a [Group], with its assignment.
type Member struct {
	MemberID, ClientID string
	Partitions         []TopicPartition
}

// TopicPartition identifies a partition.
type TopicPartition struct {
	Topic     string
	Partition int
}

// Offset is a committed offset, which is that of the next record to read.
type Offset struct {
	Topic     string `json:"topic"`
	Partition int    `json:"partition"`
	Offset    int64  `json:"offset"`
}

// Within returns the same waits with another timeout: k.Until.Within(time.Minute).Quiet().
func (w Waits) Within(timeout time.Duration) Waits { return Waits{w.k, timeout} }

// Leader waits until a running broker leads the partition, and returns its ID.
func (w Waits) Leader(topic string, partition int) int {
	w.k.t.Helper()
	return wait[int](w, "leader", Args{"topic": topic, "partition": partition})
}

// LeaderIs waits until this broker leads the partition.
func (w Waits) LeaderIs(topic string, partition, broker int) {
	w.k.t.Helper()
	wait[int](w, "leader", Args{"topic": topic, "partition": partition, "broker": broker})
}

// ISR waits until the partition's ISR has exactly size replicas, and returns their IDs.
func (w Waits) ISR(topic string, partition, size int) []int {
	w.k.t.Helper()
	return wait[[]int](w, "isr", Args{"topic": topic, "partition": partition, "size": size})
}

// QuorumLeader waits until the controller quorum has a leader, and returns its ID.
func (w Waits) QuorumLeader() int {
	w.k.t.Helper()
	return wait[int](w, "quorumLeader", Args{})
}

// GroupStable waits until the group has members and is not rebalancing.
func (w Waits) GroupStable(group string) Group {
	w.k.t.Helper()
	return wait[Group](w, "groupStable", Args{"group": group})
}

// Assigned waits until every partition of the group's topics is assigned, optionally to this
// number of members.
func (w Waits) Assigned(group string, members ...int) Group {
	w.k.t.Helper()
	return wait[Group](w, "assigned", w.groupArgs(group, members))
}

// Consuming waits like Assigned, and until the members have fetched all their partitions. A
// consumer that starts at the latest offset then misses no later record.
func (w Waits) Consuming(group string, members ...int) Group {
	w.k.t.Helper()
	return wait[Group](w, "consuming", w.groupArgs(group, members))
}

func (w Waits) groupArgs(group string, members []int) Args {
	w.k.t.Helper()
	args := Args{"group": group}
	if len(members) > 0 {
		args["members"] = only(w.k.t, members)
	}
	return args
}

// Lag waits until the group has committed all but atMost records, and returns its lag.
func (w Waits) Lag(group string, atMost int64) int64 {
	w.k.t.Helper()
	return wait[int64](w, "lag", Args{"group": group, "atMost": atMost})
}

// OffsetsCommitted waits until the group has committed these offsets.
func (w Waits) OffsetsCommitted(group string, offsets ...Offset) {
	w.k.t.Helper()
	wait[any](w, "offsetsCommitted", Args{"group": group, "offsets": offsets})
}

// ConnectorRunning waits until a connector and all its tasks are running.
func (w Waits) ConnectorRunning(connector string) {
	w.k.t.Helper()
	wait[any](w, "connectorRunning", Args{"connector": connector})
}

// Throttled waits until a broker has throttled the client for exceeding a quota.
func (w Waits) Throttled(clientID string) {
	w.k.t.Helper()
	wait[any](w, "throttled", Args{"clientId": clientID})
}

// Quiet waits until leaders, ISRs and groups are stable.
func (w Waits) Quiet() {
	w.k.t.Helper()
	wait[any](w, "quiet", Args{})
}

func wait[Result any](w Waits, name string, args Args) Result {
	w.k.t.Helper()
	return call[Result](w.k, "POST", "/until/"+name, args.withMillis("timeoutMs", w.timeout))
}
