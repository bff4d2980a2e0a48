// Consumer groups (KIP-848), which franz-go uses with ServerSideBalancer.
package main

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// member is a consumer that counts the partitions it owns.
type member struct {
	*kgo.Client
	owned atomic.Int32
}

func joinConsumerGroup(group string, options ...kgo.Opt) *member {
	joined := &member{}
	count := func(sign int32) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(_ context.Context, _ *kgo.Client, topics map[string][]int32) {
			for _, partitions := range topics {
				joined.owned.Add(sign * int32(len(partitions)))
			}
		}
	}
	joined.Client = client(append(options,
		kgo.ServerSideBalancer(),
		kgo.ConsumerGroup(group), kgo.OnPartitionsAssigned(count(1)), kgo.OnPartitionsRevoked(count(-1)))...)
	return joined
}

// settled waits until the consumer group is stable, and each of these members owns `count` partitions.
func settled(ctx context.Context, admin *kadm.Client, group string, count int32, members ...*member) error {
	for ctx.Err() == nil {
		groups, err := admin.DescribeConsumerGroups(ctx, group)
		isSettled := err == nil && groups[group].State == "Stable" && len(groups[group].Members) == len(members)
		for _, each := range members {
			isSettled = isSettled && each.owned.Load() == count
		}
		if isSettled {
			return nil
		}
	}
	return fmt.Errorf("the members of %s do not own %d partitions each", group, count)
}

func consumerGroups(admin *kadm.Client) {
	check("KIP-848: two members share a topic; one takes over and commits", func(ctx context.Context) error {
		if _, err := admin.CreateTopic(ctx, 6, 3, nil, "next"); err != nil {
			return err
		}
		first := joinConsumerGroup("next", kgo.ConsumeTopics("next"))
		defer first.Close()
		second := joinConsumerGroup("next", kgo.ConsumeTopics("next"), kgo.InstanceID("two"))
		if err := settled(ctx, admin, "next", 3, first, second); err != nil {
			return err
		}
		second.Close()
		if _, err := admin.LeaveGroup(ctx, kadm.LeaveGroup("next").InstanceIDs("two")); err != nil {
			return err
		}
		if err := settled(ctx, admin, "next", 6, first); err != nil {
			return err
		}
		if err := produce(ctx, "next", "next", 600); err != nil {
			return err
		}
		if err := read(ctx, first.Client, "next", 600); err != nil {
			return err
		}
		if err := first.CommitUncommittedOffsets(ctx); err != nil {
			return err
		}
		offsets, err := admin.FetchOffsets(ctx, "next")
		var sum int64
		offsets.Each(func(offset kadm.OffsetResponse) { sum += offset.At })
		if err == nil && sum != 600 {
			return fmt.Errorf("%d records are committed", sum)
		}
		return err
	})
	check("KIP-848: a regular expression also finds a topic that is created later", func(ctx context.Context) error {
		reader := joinConsumerGroup("logs", kgo.ConsumeTopics("log-.*"), kgo.ConsumeRegex())
		defer reader.Close()
		for at, topic := range []string{"log-a", "log-b"} {
			if _, err := admin.CreateTopic(ctx, 2, 3, nil, topic); err != nil {
				return err
			}
			if err := produce(ctx, topic, topic, 50); err != nil {
				return err
			}
			reader.ForceMetadataRefresh()
			if err := read(ctx, reader.Client, topic, 50); err != nil {
				return err
			}
			if err := settled(ctx, admin, "logs", int32(2*at+2), reader); err != nil {
				return err
			}
		}
		return nil
	})
}
