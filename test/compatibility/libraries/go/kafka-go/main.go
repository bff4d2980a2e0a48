package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx, brokers := context.Background(), strings.Split(os.Getenv("KAFKA_BROKERS"), ",")
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: "billing", Topic: "orders"})
	writer := &kafka.Writer{
		Addr: kafka.TCP(brokers...), Topic: "invoices", RequiredAcks: kafka.RequireAll, BatchTimeout: time.Millisecond,
	}
	for {
		order, err := reader.FetchMessage(ctx)
		check(err)
		check(writer.WriteMessages(ctx, kafka.Message{Key: order.Key, Value: order.Value}))
		check(reader.CommitMessages(ctx, order))
	}
}
