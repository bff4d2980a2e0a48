from contextlib import closing

import pytest
from confluent_kafka import Consumer
from orders import place_order


@pytest.mark.kafka_topic("orders", partitions=1)
def test_an_order_reaches_billing(kafka):
    place_order(kafka.bootstrap_servers, "cart-1", 9.5)
    settings = {"bootstrap.servers": kafka.bootstrap_servers, "group.id": "billing", "auto.offset.reset": "earliest"}
    with closing(Consumer(settings)) as consumer:
        consumer.subscribe(["orders"])
        record = consumer.poll(30)
    assert (record.key(), record.value()) == (b"cart-1", b"9.5")


@pytest.mark.kafka_topic("orders", partitions=1)
def test_each_test_starts_with_an_empty_topic(kafka):
    assert place_order(kafka.bootstrap_servers, "cart-2", 20) == 0


@pytest.mark.kafka_topic("orders", partitions=1, replicas=3)
def test_an_order_is_placed_while_a_broker_is_down(kafka):
    with kafka.fault("kill", "leader of orders-0") as fault:
        assert place_order(kafka.bootstrap_servers, "cart-3", 5) == 0
        assert fault.fired == 1
