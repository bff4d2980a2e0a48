// Forwards jobs. Bug: the worker ends at its first error, while the process lives on.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func work(client *kgo.Client, isFixed bool) {
	ctx := context.Background()
	for {
		for _, job := range client.PollFetches(ctx).Records() {
			for client.ProduceSync(ctx, &kgo.Record{Topic: "done", Key: job.Key, Value: job.Value}).FirstErr() != nil {
				if !isFixed {
					client.Close()
					return
				}
				time.Sleep(100 * time.Millisecond)
			}
			client.MarkCommitRecords(job)
		}
	}
}

func main() {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...),
		kgo.ConsumerGroup("jobs"), kgo.ConsumeTopics("jobs"), kgo.AutoCommitMarks(),
		kgo.DisableIdempotentWrite(), kgo.RecordRetries(1),
	)
	if err != nil {
		log.Fatal(err)
	}
	go work(client, os.Args[1] == "fixed")
	for range time.Tick(time.Minute) {
		log.Print("alive")
	}
}
