// Stores an invoice for each order, and only logs an error of the database.
package main

import (
	"context"
	"log"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx, isFixed := context.Background(), slices.Contains(os.Args, "fixed")
	db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	must(err)
	_, err = db.Exec(ctx, "create table if not exists invoices (order_id text primary key)")
	must(err)
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.FetchMaxWait(200*time.Millisecond), kgo.HeartbeatInterval(time.Second),
	)
	must(err)
	for {
		records := client.PollFetches(ctx).Records()
		for _, order := range records {
			for {
				_, err := db.Exec(ctx, "insert into invoices values ($1) on conflict do nothing", string(order.Key))
				if err != nil {
					log.Print(err)
				}
				if err == nil || !isFixed {
					break
				}
				time.Sleep(200 * time.Millisecond)
			}
		}
		if err := client.CommitRecords(ctx, records...); err != nil {
			log.Print(err)
		}
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
