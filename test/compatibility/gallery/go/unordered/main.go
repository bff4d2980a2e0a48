// Enriches changes, with zstd. Bug: each gets a goroutine, so those of a backlog overtake each other.
package main

import (
	"context"
	"log"
	"math/rand"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx := context.Background()
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...),
		kgo.ConsumerGroup("enricher"), kgo.ConsumeTopics("changes"), kgo.DisableAutoCommit(),
		kgo.ProducerBatchCompression(kgo.ZstdCompression()),
	)
	if err != nil {
		log.Fatal(err)
	}
	enrich := func(change *kgo.Record) {
		time.Sleep(time.Duration(rand.Intn(20)) * time.Millisecond) // A lookup.
		enriched := &kgo.Record{Topic: "enriched", Value: change.Value}
		if err := client.ProduceSync(ctx, enriched).FirstErr(); err != nil {
			log.Fatal(err)
		}
	}
	for {
		var busy sync.WaitGroup
		for _, change := range client.PollFetches(ctx).Records() {
			if os.Args[1] == "fixed" {
				enrich(change)
			} else {
				busy.Go(func() { enrich(change) })
			}
		}
		busy.Wait()
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			log.Print(err)
		}
	}
}
