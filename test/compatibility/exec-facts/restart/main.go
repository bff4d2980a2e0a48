// The program of restart.mjs for the clients of Go: `restart CLIENT SHORTFALL`. It is built in the module of `libraries`.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	ctx       = context.Background()
	brokers   = strings.Split(os.Getenv("KAFKA_BROKERS"), ",")
	shortfall = must(strconv.ParseInt(os.Args[2], 10, 64))
)

func main() {
	round := map[string]func(int64){"franz-go": withFranz, "sarama": withSarama, "kafka-go": withKafkaGo}[os.Args[1]]
	round(3)
	round(6)
}

func withFranz(end int64) {
	writer := must(kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ClientID("checkout")))
	for range 3 {
		check(writer.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte("a")}).FirstErr())
	}
	writer.Close()
	reader := must(kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ClientID("reader"), kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit()))
	defer reader.Close()
	for {
		for _, record := range reader.PollFetches(ctx).Records() {
			if isLast(record.Offset, end) {
				record.Offset -= shortfall
				check(reader.CommitRecords(ctx, record))
				return
			}
		}
	}
}

func withKafkaGo(end int64) {
	writer := kafka.Writer{Addr: kafka.TCP(brokers...), Topic: "orders", RequiredAcks: kafka.RequireAll, BatchSize: 1,
		Transport: &kafka.Transport{ClientID: "checkout"}}
	for range 3 {
		check(writer.WriteMessages(ctx, kafka.Message{Value: []byte("a")}))
	}
	check(writer.Close())
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: "billing", Topic: "orders",
		MaxWait: time.Second, Dialer: &kafka.Dialer{ClientID: "reader"}})
	defer reader.Close()
	for {
		if record := must(reader.FetchMessage(ctx)); isLast(record.Offset, end) {
			record.Offset -= shortfall
			check(reader.CommitMessages(ctx, record))
			return
		}
	}
}

func withSarama(end int64) {
	writing, reading := sarama.NewConfig(), sarama.NewConfig()
	writing.ClientID, reading.ClientID = "checkout", "reader"
	writing.Producer.Return.Successes = true
	reading.Consumer.Offsets.Initial = sarama.OffsetOldest
	writer := must(sarama.NewSyncProducer(brokers, writing))
	for range 3 {
		_, _, err := writer.SendMessage(&sarama.ProducerMessage{Topic: "orders", Value: sarama.StringEncoder("a")})
		check(err)
	}
	check(writer.Close())
	reader := must(sarama.NewConsumerGroup(brokers, "billing", reading))
	check(reader.Consume(ctx, []string{"orders"}, handler{end}))
	check(reader.Close())
}

type handler struct{ end int64 }

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		if isLast(record.Offset, h.end) {
			session.MarkOffset("orders", 0, h.end-shortfall, "")
			break
		}
	}
	return nil
}

func isLast(offset, end int64) bool {
	fmt.Println("got", offset)
	return offset == end-1
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
