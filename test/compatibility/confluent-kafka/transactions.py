"""Transactions with confluent-kafka: prints `ok NAME` or `FAILED NAME` for each check.

    python transactions.py HOST:PORT,...
"""

import sys
import time
import traceback

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

servers = {"bootstrap.servers": sys.argv[1]}
admin = AdminClient(servers)
for created in admin.create_topics([NewTopic(name, 1) for name in ("tx-in", "tx-out")]).values():
    created.result()


def producer_of(name):
    producer = Producer({**servers, "transactional.id": name})
    producer.init_transactions(30)
    return producer


def consumer_of(group, topic):
    consumer = Consumer(
        {**servers, "group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False}
    )
    consumer.subscribe([topic])
    return consumer


def read_until(consumer, last):
    values, end = [], time.monotonic() + 30
    while last not in values:
        assert time.monotonic() < end, values
        message = consumer.poll(0.1)
        if message is not None and message.error() is None:
            values.append(message.value())
    return values


def outcomes():
    """transactions: only what is committed is read"""
    producer = producer_of("outcomes")
    for value in (b"first", b"aborted", b"last"):
        producer.begin_transaction()
        producer.produce("tx-in", value)
        producer.flush(30)
        (producer.abort_transaction if value == b"aborted" else producer.commit_transaction)(30)
    consumer = consumer_of("tx-reader", "tx-in")
    assert read_until(consumer, b"last") == [b"first", b"last"]
    consumer.close()


def offsets():
    """transactions: offsets are committed with the output, or not at all"""
    producer, consumer = producer_of("copier"), consumer_of("tx-copier", "tx-in")
    for value, end in ((b"first", producer.commit_transaction), (b"last", producer.abort_transaction)):
        read_until(consumer, value)
        producer.begin_transaction()
        producer.produce("tx-out", value)
        position = consumer.position(consumer.assignment())
        producer.send_offsets_to_transaction(position, consumer.consumer_group_metadata(), 30)
        end(30)
    committed = consumer.committed([TopicPartition("tx-in", 0)], 30)
    assert committed[0].offset == 1, committed
    consumer.close()


def fencing():
    """transactions: a second producer fences the first"""
    older = producer_of("fenced")
    older.begin_transaction()
    older.produce("tx-out", b"zombie")
    older.flush(30)
    producer_of("fenced")
    try:
        older.commit_transaction(30)
        raise AssertionError("it may commit")
    except KafkaException as exception:
        assert exception.args[0].code() == KafkaError._FENCED, exception


failures = 0
for act in (outcomes, offsets, fencing):
    try:
        act()
        print(f"ok      {act.__doc__}", flush=True)
    except Exception:  # pylint: disable=broad-except
        failures += 1
        print(f"FAILED  {act.__doc__}\n{traceback.format_exc()}", flush=True)
sys.exit(1 if failures else 0)
