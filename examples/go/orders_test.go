// Run with: go test. docs/guides/other-languages.md says how to get the kafkette executable.
package orders

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafkette"
)

func TestOrdersSurviveTheLossOfTheirLeader(t *testing.T) {
	k := kafkette.Start(t, kafkette.Options{Brokers: 3})
	topic := k.Topic()
	order := newProducer(t, k, topic)

	order("two books")
	k.Broker(k.Until.Leader(topic, 0)).Kill()
	order("a lamp")

	if got := kafkette.Values(k.Read(topic)); !slices.Equal(got, []string{"two books", "a lamp"}) {
		t.Errorf("the topic has %q", got)
	}
}

func TestAnOrderIsWrittenOnceWhenTheResponseIsLost(t *testing.T) {
	k := kafkette.Start(t, kafkette.Options{Brokers: 3})
	order := newProducer(t, k, k.Topic())
	// The test fails if this fault never fires.
	k.Fault(kafkette.FaultOptions{API: "Produce", Disconnect: true, Applied: true})

	order("two books")

	// With kgo.DisableIdempotentWrite, the retry would write a duplicate.
	k.Check.NoDuplicates()
}

func newProducer(t *testing.T, k *kafkette.Cluster, topic string) func(value string) {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(k.Addrs()...),
		kgo.DefaultProduceTopic(topic),
		// By default, franz-go waits up to 5 seconds before it looks for a new leader.
		kgo.MetadataMinAge(100*time.Millisecond),
	)
	if err != nil {
		t.Fatal(err)
	}
	// A cleanup also runs after t.Fatal.
	t.Cleanup(client.Close)
	return func(value string) {
		t.Helper()
		if err := client.ProduceSync(t.Context(), kgo.StringRecord(value)).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
}
