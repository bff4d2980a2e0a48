// Forwards jobs, beginning with those that come after its first start. Bug: its offsets are kept for only an hour.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

func main() {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...),
		kgo.ConsumerGroup("jobs"), kgo.ConsumeTopics("jobs"), kgo.DisableAutoCommit(),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()), kgo.MaxVersions(kversion.V2_0_0()),
	)
	if err != nil {
		log.Fatal(err)
	}
	ctx := kgo.PreCommitFnContext(context.Background(), func(commit *kmsg.OffsetCommitRequest) error {
		if os.Args[1] != "fixed" {
			commit.RetentionTimeMillis = time.Hour.Milliseconds()
		}
		return nil
	})
	for {
		for _, job := range client.PollFetches(ctx).Records() {
			if err := client.ProduceSync(ctx, &kgo.Record{Topic: "done", Key: job.Key, Value: job.Value}).FirstErr(); err != nil {
				log.Fatal(err)
			}
		}
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			log.Print(err)
		}
	}
}
