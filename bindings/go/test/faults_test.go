package test

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafkette"
)

var neverFires = kafkette.FaultOptions{API: "Produce", Disconnect: true}

func send(t testing.TB, client *kgo.Client, topic, value string) {
	t.Helper()
	record := &kgo.Record{Topic: topic, Value: []byte(value)}
	expectEqual(t, client.ProduceSync(context.Background(), record).FirstErr(), nil)
}

func TestBrokers(t *testing.T) {
	k := kafkette.Start(t, three)
	until := k.Until.Within(patience)
	topic := k.Topic()
	send(t, newClient(t, k), topic, "a")
	id := until.Leader(topic, 0)
	leader, state := k.Broker(id), func() broker { return brokersOf(k)[id-1] }

	leader.Pause()
	expectEqual(t, state().IsPaused, true)
	leader.Resume()
	expectEqual(t, state().IsPaused, false)
	leader.Stop()
	expectEqual(t, state().IsRunning, false)
	expectEqual(t, until.Leader(topic, 0) != id && until.QuorumLeader() != id, true)
	leader.Start()
	expectEqual(t, len(until.ISR(topic, 0, 3)), 3)
	k.Request("POST", "/move/leader", kafkette.Args{"topic": topic, "partition": 0, "broker": id}, nil)
	until.LeaderIs(topic, 0, id)
	leader.Kill()
	expectEqual(t, state().IsRunning, false)
	leader.Restart()
	until.Quiet()
	k.Check.NoAckedLoss()
	k.Check.Order(kafkette.CheckOptions{Topic: topic, RequestTimeout: time.Second})
	expectCode(t, k, "NO_BROKER", func(k *kafkette.Cluster) { k.Broker(9).Kill() })
}

func TestGroups(t *testing.T) {
	const group = "a/b?c=%d é"
	k := kafkette.Start(t, three)
	until := k.Until.Within(patience)
	topic := k.Topic()
	k.Produce(topic, "a")
	client := newClient(t, k, kgo.ClientID("shop"), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.FetchMaxWait(10*time.Millisecond))
	expectEqual(t, until.Assigned(group, 1).Members[0].Partitions, []kafkette.TopicPartition{{Topic: topic}})
	expectEqual(t, len(until.Consuming(group, 1).Members), 1)
	expectEqual(t, until.GroupStable(group).Members[0].ClientID, "shop")
	expectEqual(t, client.CommitRecords(context.Background(), client.PollFetches(context.Background()).Records()...), nil)
	until.OffsetsCommitted(group, kafkette.Offset{Topic: topic, Offset: 1})
	k.Produce(topic, "b")
	expectEqual(t, until.Lag(group, 5), 1)
	expectCode(t, k, "TIMEOUT", func(k *kafkette.Cluster) { k.Until.Within(time.Millisecond).Assigned(group, 2) })
}

func TestLostResponse(t *testing.T) {
	k := kafkette.Start(t, three)
	safe, unsafe := k.Topic(), k.Topic()
	expectCode(t, k, "CHECK_FAILED", func(k *kafkette.Cluster) { k.Check.NoAckedLoss() })
	for topic, options := range map[string][]kgo.Opt{safe: nil, unsafe: {kgo.DisableIdempotentWrite()}} {
		lost := k.Fault(kafkette.FaultOptions{API: "Produce", Topic: topic, Disconnect: true, Applied: true})
		send(t, newClient(t, k, options...), topic, "a")
		expectEqual(t, lost.Hit(), 1)
		lost.Remove()
		lost.Remove()
	}
	k.Check.NoDuplicates(kafkette.CheckOptions{Topic: safe})
	expectFailure(t, "CHECK_FAILED", func(t testing.TB) { k.With(t).Check.NoDuplicates() })
	copied := k.Topic()
	k.Produce(copied, "a")
	k.Check.ExactlyOnce(safe, copied, kafkette.CheckOptions{By: "value"})
	expectCode(t, k, "CHECK_FAILED", func(k *kafkette.Cluster) { k.Check.ExactlyOnce(safe, unsafe) })
}

func TestFaultsFire(t *testing.T) {
	k := kafkette.Start(t, three)
	topic, client := k.Topic(), newClient(t, k)
	slow := k.Fault(kafkette.FaultOptions{API: "Produce", Delay: time.Millisecond, Times: kafkette.Always})
	send(t, client, topic, "a")
	send(t, client, topic, "b")
	expectEqual(t, slow.Hit(kafkette.HitOptions{Hits: 2, Timeout: patience}), 2)

	disk := k.DiskFault(kafkette.DiskFaultOptions{Broker: kafkette.Int(1), Delay: time.Millisecond})
	k.Topic()
	disk.Hit()
	disk.Remove()

	cut := k.Cut(kafkette.CutOptions{Between: []kafkette.Side{{1, 2, 3}, {"/^cut/"}}})
	pinged, blocked := make(chan error), newClient(t, k, kgo.ClientID("cut-off"))
	go func() { pinged <- blocked.Ping(context.Background()) }()
	cut.Hit()
	cut.Remove()
	expectEqual(t, <-pinged, nil)
}

func TestUnfiredFaultFailsTheTest(t *testing.T) {
	for name, test := range map[string]func(k *kafkette.Cluster){
		"fault":   func(k *kafkette.Cluster) { k.Fault(neverFires) },
		"removed": func(k *kafkette.Cluster) { k.Fault(neverFires).Remove() },
		"reset":   func(k *kafkette.Cluster) { k.Fault(neverFires); k.Reset() },
		"in Try":  func(k *kafkette.Cluster) { _ = k.Try(func(k *kafkette.Cluster) { k.Fault(neverFires) }) },
		"cut": func(k *kafkette.Cluster) {
			k.Cut(kafkette.CutOptions{From: kafkette.Side{1}, To: kafkette.Side{"nobody"}})
		},
		"disk fault": func(k *kafkette.Cluster) { k.DiskFault(kafkette.DiskFaultOptions{Topic: "none", Full: true}) },
		"request": func(k *kafkette.Cluster) {
			k.Request("POST", "/faults", kafkette.Args{"api": "Produce", "silence": true}, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			expectFailure(t, "FAULT_NOT_FIRED", func(t testing.TB) { test(kafkette.Start(t, three)) })
		})
	}
	kafkette.Start(t, three).Fault(kafkette.FaultOptions{API: "Produce", Silence: true, Optional: true})
}

func TestUnfiredFaultDoesNotFailASkippedTest(t *testing.T) {
	p := run(t, func(t testing.TB) {
		kafkette.Start(t, three).Fault(neverFires)
		t.SkipNow()
	})
	expectEqual(t, p.isFailed, false)
}

func TestOlderReleaseWithRestrictions(t *testing.T) {
	policy := map[string]any{"topicConfigs": map[string]any{"segment.bytes": true}}
	k := kafkette.Start(t, kafkette.Options{Protocol: "3.9", Policy: policy})
	expectCode(t, k, "POLICY_VIOLATION", func(k *kafkette.Cluster) {
		k.Topic(kafkette.TopicOptions{Configs: kafkette.Configs{"retention.ms": 1}})
	})

	topic := k.Topic(kafkette.TopicOptions{Configs: kafkette.Configs{"segment.bytes": 1024}})
	k.Cut(kafkette.CutOptions{Between: []kafkette.Side{{"clients"}, {1}}, Idle: 10 * time.Minute, Optional: true})
	send(t, newClient(t, k, kgo.ClientID("shop")), topic, "on a new connection")

	report := k.UpgradeCheck()
	expectEqual(t, report.Verdict, "fail")
	expectEqual(t, report.Findings[0].Subject, "topic config segment.bytes")
	expectEqual(t, report.Clients[0].ClientID, "shop")
}
