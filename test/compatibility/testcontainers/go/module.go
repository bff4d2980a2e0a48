// The check of Go's Kafka module, which is released apart from the library.
package main

import "github.com/testcontainers/testcontainers-go/modules/kafka"

func init() {
	check("the Kafka module, with a cluster id that is no UUID, and a stop and start", func() {
		container := must(kafka.Run(ctx, "confluentinc/confluent-local:7.5.0", kafka.WithClusterID("test-cluster")))
		same(0, send(must(container.Brokers(ctx))...))
		same(nil, container.Stop(ctx, nil))
		same(nil, container.Start(ctx))
		same(1, send(must(container.Brokers(ctx))...))
		same(nil, container.Terminate(ctx))
	})
}
