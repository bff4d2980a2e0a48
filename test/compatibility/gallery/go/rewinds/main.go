// Writes an invoice for each order. Bug: after an error of a fetch, it starts from the beginning.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx := context.Background()
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.KeepRetryableFetchErrors(),
	)
	if err != nil {
		log.Fatal(err)
	}
	for {
		fetches := client.PollFetches(ctx)
		fetches.EachError(func(topic string, partition int32, err error) {
			log.Print(err)
			if os.Args[1] != "fixed" {
				next := kgo.EpochOffset{Epoch: -1, Offset: 0}
				client.SetOffsets(map[string]map[int32]kgo.EpochOffset{topic: {partition: next}})
			}
		})
		for _, order := range fetches.Records() {
			invoice := &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value}
			if err := client.ProduceSync(ctx, invoice).FirstErr(); err != nil {
				log.Fatal(err)
			}
		}
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			log.Print(err)
		}
	}
}
