// Go's Testcontainers with generic containers, as its users call it.
package main

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/exec"
	"github.com/testcontainers/testcontainers-go/network"
	"github.com/testcontainers/testcontainers-go/wait"
	"github.com/twmb/franz-go/pkg/kgo"
)

var ctx = context.Background()

func main() {
	check("a generic container: network, pull, port check, reuse, script, stop and start", func() {
		shared := must(network.New(ctx))
		request := testcontainers.GenericContainerRequest{Started: true, Reuse: true}
		request.ContainerRequest = testcontainers.ContainerRequest{
			Name: "shop-kafka", Image: "apache/kafka:4.0.0", AlwaysPullImage: true,
			ExposedPorts: []string{"9092/tcp"},
			Networks:     []string{shared.Name}, NetworkAliases: map[string][]string{shared.Name: {"kafka"}},
			WaitingFor: wait.ForListeningPort("9092/tcp"),
		}
		first := must(testcontainers.GenericContainer(ctx, request))
		same(0, send(must(first.PortEndpoint(ctx, "9092/tcp", ""))))
		kafka := must(testcontainers.GenericContainer(ctx, request))
		list := strings.Fields("/opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092 --list")
		code, output, err := kafka.Exec(ctx, list, exec.Multiplexed())
		same(0, must(code, err))
		same("orders\n", string(must(io.ReadAll(output))))
		same(nil, kafka.Stop(ctx, nil))
		same(nil, kafka.Start(ctx))
		same(1, send(must(kafka.PortEndpoint(ctx, "9092/tcp", ""))))
		same(nil, kafka.Terminate(ctx))
		same(nil, shared.Remove(ctx))
	})
	check("another image fails by its name", func() {
		request := testcontainers.ContainerRequest{Image: "postgres:16"}
		_, err := testcontainers.GenericContainer(ctx, testcontainers.GenericContainerRequest{ContainerRequest: request})
		same(true, strings.Contains(fmt.Sprint(err), "does not support the image postgres:16"))
	})
}

// send writes a record, and returns its offset.
func send(addresses ...string) int {
	client := must(kgo.NewClient(kgo.SeedBrokers(addresses...), kgo.AllowAutoTopicCreation()))
	defer client.Close()
	return int(must(client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte("paid")}).First()).Offset)
}

func check(name string, run func()) {
	defer func() {
		if failure := recover(); failure != nil {
			fmt.Println("FAILED", name, failure)
		}
	}()
	run()
	fmt.Println("ok", name)
}

func must[T any](value T, err error) T {
	same(nil, err)
	return value
}

func same(wanted, got any) {
	if wanted != got {
		panic(fmt.Sprintf("wanted %v, got %v", wanted, got))
	}
}
