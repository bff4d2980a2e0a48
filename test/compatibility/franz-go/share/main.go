// franz-go's share consumer on a topic with the records 0 to 9: prints `ok NAME` or `FAILED NAME`.
//
//	share HOST:PORT,... TOPIC
package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	var failures atomic.Int32
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.ConsumeTopics(os.Args[2]),
		kgo.ShareGroup(os.Args[2]),
		kgo.ShareMaxRecords(4),
		kgo.ShareMaxRecordsStrict(),
		kgo.FetchMaxWait(200*time.Millisecond),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			for _, result := range results {
				if result.Err != nil {
					failures.Add(1)
					fmt.Println(result.Err)
				}
			}
		}),
	)
	if err != nil {
		panic(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 40*time.Second)
	defer cancel()
	var seen []string
	for len(seen) < 11 && ctx.Err() == nil {
		for _, record := range client.PollFetches(ctx).Records() {
			name := fmt.Sprintf("%s#%d", record.Value, record.DeliveryCount())
			seen = append(seen, name)
			switch name {
			case "1#1":
				record.Ack(kgo.AckRenew)
				client.FlushAcks(ctx)
				record.Ack(kgo.AckAccept)
			case "3#1":
				record.Ack(kgo.AckRelease)
			case "5#1":
				record.Ack(kgo.AckReject)
			default:
				record.Ack(kgo.AckAccept)
			}
		}
		client.FlushAcks(ctx)
	}
	client.Close()
	slices.Sort(seen)
	const check = "franz-go accepts, releases, rejects and renews"
	if strings.Join(seen, " ") != "0#1 1#1 2#1 3#1 3#2 4#1 5#1 6#1 7#1 8#1 9#1" || failures.Load() > 0 {
		fmt.Printf("FAILED  %s\n%v\n", check, seen)
		os.Exit(1)
	}
	fmt.Printf("ok      %s\n", check)
}
