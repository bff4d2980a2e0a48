"""Transactions with kafka-python: prints `ok NAME` or `FAILED NAME` for each check.

    python transactions.py HOST:PORT,...
"""

import sys
import traceback

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition
from kafka.admin import NewTopic
from kafka.errors import InvalidProducerEpochError, ProducerFencedError

servers = sys.argv[1].split(",")
admin = KafkaAdminClient(bootstrap_servers=servers)
admin.create_topics([NewTopic("tx", 1, 3)])
admin.close()


def producer_of(name):
    producer = KafkaProducer(bootstrap_servers=servers, transactional_id=name)
    producer.init_transactions()
    return producer


def outcomes():
    """transactions: only committed records and offsets take effect"""
    producer, at = producer_of("outcomes"), TopicPartition("tx", 0)
    for offset, value in ((1, b"first"), (2, b"aborted"), (None, b"last")):
        producer.begin_transaction()
        producer.send("tx", value).get(30)
        if offset is not None:
            producer.send_offsets_to_transaction({at: OffsetAndMetadata(offset, "", -1)}, "tx-reader")
        (producer.abort_transaction if value == b"aborted" else producer.commit_transaction)()
    producer.close()
    consumer = KafkaConsumer(
        bootstrap_servers=servers,
        group_id="tx-reader",
        isolation_level="read_committed",
        enable_auto_commit=False,
        consumer_timeout_ms=30_000,
    )
    consumer.assign([at])
    assert consumer.committed(at) == 1
    consumer.seek(at, 0)
    assert [next(consumer).value for _ in range(2)] == [b"first", b"last"]
    consumer.close()


def fencing():
    """transactions: a second producer fences the first"""
    older = producer_of("fenced")
    older.begin_transaction()
    older.send("tx", b"zombie").get(30)
    producer_of("fenced").close()
    try:
        older.commit_transaction()
        raise AssertionError("it may commit")
    except (ProducerFencedError, InvalidProducerEpochError):
        older.close(timeout=1)


failures = 0
for act in (outcomes, fencing):
    try:
        act()
        print(f"ok      {act.__doc__}", flush=True)
    except Exception:  # pylint: disable=broad-except
        failures += 1
        print(f"FAILED  {act.__doc__}\n{traceback.format_exc()}", flush=True)
sys.exit(1 if failures else 0)
