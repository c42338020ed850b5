// The Go services. The arguments are a service's name, and "slow" or "fixed".
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	ctx     = context.Background()
	brokers = strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	isFixed = os.Args[2] == "fixed"
)

func main() {
	map[string]func(){
		"sync-commit":    syncCommit,
		"batch-timeout":  batchTimeout,
		"partition-size": partitionSize,
		"schema-parsing": schemaParsing,
	}[os.Args[1]]()
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Without a CommitInterval, ReadMessage waits for a commit of each record.
func syncCommit() {
	config := kafka.ReaderConfig{Brokers: brokers, GroupID: "billing", Topic: "orders"}
	if isFixed {
		config.CommitInterval = time.Second
	}

	writer := newWriter()
	writer.Async = true
	writer.BatchTimeout = 10 * time.Millisecond
	relay(kafka.NewReader(config), writer)
}

// WriteMessages waits until its batch is full, or for the default timeout of one second.
func batchTimeout() {
	config := kafka.ReaderConfig{Brokers: brokers, GroupID: "billing", Topic: "orders"}
	config.CommitInterval = time.Second

	writer := newWriter()
	if isFixed {
		writer.Async = true
		writer.BatchTimeout = 10 * time.Millisecond
	}
	relay(kafka.NewReader(config), writer)
}

func newWriter() *kafka.Writer {
	return &kafka.Writer{Addr: kafka.TCP(brokers...), Topic: "invoices", RequiredAcks: kafka.RequireAll}
}

func relay(reader *kafka.Reader, writer *kafka.Writer) {
	for {
		order, err := reader.ReadMessage(ctx)
		check(err)
		check(writer.WriteMessages(ctx, kafka.Message{Key: order.Key, Value: order.Value}))
	}
}

// A partition's limit has room for about a dozen records.
func partitionSize() {
	limit := int32(1024)
	if isFixed {
		limit = 1 << 20
	}
	relayFetches(func() {}, kgo.FetchMaxPartitionBytes(limit))
}

// The schema is parsed twice for each record.
func schemaParsing() {
	fields := make([]string, 400)
	for index := range fields {
		fields[index] = fmt.Sprintf(`{"name":"field%d","type":["null","string"],"default":null}`, index)
	}

	text := []byte(`{"type":"record","name":"Order","fields":[` + strings.Join(fields, ",") + `]}`)
	parse := func() {
		var writerSchema, readerSchema any
		check(json.Unmarshal(text, &writerSchema))
		check(json.Unmarshal(text, &readerSchema))
	}

	if isFixed {
		parse()
		parse = func() {}
	}
	relayFetches(parse)
}

func relayFetches(handle func(), options ...kgo.Opt) {
	common := []kgo.Opt{kgo.SeedBrokers(brokers...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders")}
	client, err := kgo.NewClient(append(common, options...)...)
	check(err)

	for {
		client.PollFetches(ctx).EachRecord(func(order *kgo.Record) {
			handle()
			invoice := &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value}
			client.Produce(ctx, invoice, func(_ *kgo.Record, err error) { check(err) })
		})
	}
}
