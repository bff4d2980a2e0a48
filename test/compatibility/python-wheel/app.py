"""Writes an invoice for each order, and commits an order only when its invoice is acknowledged."""

import os
import signal

from confluent_kafka import Consumer, KafkaException, Producer

servers = {"bootstrap.servers": os.environ["KAFKA_BROKERS"]}
producer = Producer({**servers, "enable.idempotence": True})
consumer = Consumer(
    {
        **servers,
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "enable.auto.offset.store": False,
        "auto.commit.interval.ms": 200,
        "session.timeout.ms": 6000,
    }
)
signals = []
signal.signal(signal.SIGTERM, lambda number, _: signals.append(number))


def expect_delivered(error, _):
    if error:
        raise KafkaException(error)


consumer.subscribe(["orders"])
while not signals:
    orders = [it for it in consumer.consume(100, 0.1) if not it.error()]
    for order in orders:
        producer.produce("invoices", order.value(), order.key(), on_delivery=expect_delivered)
    producer.flush()
    for order in orders:
        consumer.store_offsets(order)
consumer.close()
