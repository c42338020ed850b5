// An at-least-once relay from orders to invoices, with franz-go.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func main() {
	options := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("relay"),
		kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(),
		kgo.Rack(os.Getenv("KAFKA_CLIENT_RACK")),
	}
	client, err := kgo.NewClient(append(options, security()...)...)
	if err != nil {
		log.Fatal(err)
	}

	ctx := context.Background()
	for {
		fetches := client.PollFetches(ctx)
		fetches.EachError(func(topic string, partition int32, err error) { log.Println(topic, partition, err) })

		var copies []*kgo.Record
		fetches.EachRecord(func(record *kgo.Record) {
			copies = append(copies, &kgo.Record{Topic: "invoices", Key: record.Key, Value: record.Value})
		})
		if err := client.ProduceSync(ctx, copies...).FirstErr(); err != nil {
			log.Fatal(err)
		}
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			log.Println(err)
		}
	}
}

func security() []kgo.Opt {
	user := os.Getenv("KAFKA_SASL_USERNAME")
	if user == "" {
		return nil
	}

	ca, err := os.ReadFile(os.Getenv("KAFKA_SSL_CA_LOCATION"))
	if err != nil {
		log.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)

	login := scram.Auth{User: user, Pass: os.Getenv("KAFKA_SASL_PASSWORD")}
	return []kgo.Opt{kgo.DialTLSConfig(&tls.Config{RootCAs: roots}), kgo.SASL(login.AsSha512Mechanism())}
}
