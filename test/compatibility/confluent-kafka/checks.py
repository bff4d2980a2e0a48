"""confluent-kafka against a running cluster: prints `ok NAME` or `FAILED NAME` for each check.

    python checks.py HOST:PORT,...
"""

import sys
import time
import traceback

from confluent_kafka import (
    Consumer,
    ConsumerGroupTopicPartitions,
    Producer,
    TopicPartition,
)
from confluent_kafka.admin import AdminClient, NewTopic, OffsetSpec

servers = {"bootstrap.servers": sys.argv[1]}
RECORDS = 600
failures = 0


def check(act):
    global failures
    name = act.__doc__
    begin = time.monotonic()
    try:
        act()
        print(f"ok      {name} ({(time.monotonic() - begin) * 1000:.0f} ms)", flush=True)
    except Exception:  # pylint: disable=broad-except
        failures += 1
        print(f"FAILED  {name}\n{traceback.format_exc()}", flush=True)


def send(count, **options):
    producer = Producer({**servers, **options})
    errors = []
    for number in range(count):
        delivered = {"partition": number % 6, "on_delivery": lambda error, _: errors.append(error)}
        producer.produce("orders", b"%d" % number, **delivered)
    assert producer.flush(20) == 0, "not all were sent"
    assert errors == [None] * count, errors


def read(count):
    consumer = Consumer({**servers, "group.id": "readers", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    seen = set()
    end = time.monotonic() + 20
    while len(seen) < count and time.monotonic() < end:
        record = consumer.poll(0.2)
        if record is not None:
            assert record.error() is None, record.error()
            seen.add((record.partition(), record.offset()))
    consumer.close()
    assert len(seen) == count, len(seen)


admin = AdminClient(servers)


@check
def topics():
    """creates and describes a topic"""
    admin.create_topics([NewTopic("orders", 6, 3)])["orders"].result(20)
    assert len(admin.list_topics("orders", 20).topics["orders"].partitions) == 6
    assert len(admin.describe_cluster().result(20).nodes) == 3


for codec in ("none", "gzip", "snappy", "lz4", "zstd"):

    def compressed(codec=codec):
        send(RECORDS, **{"compression.type": codec, "enable.idempotence": True})

    compressed.__doc__ = f"{RECORDS} records, idempotent, {codec}"
    check(compressed)


@check
def groups():
    """a group reads all, and goes on where it was"""
    read(5 * RECORDS)
    send(RECORDS)
    read(RECORDS)
    asked = [ConsumerGroupTopicPartitions("readers")]
    offsets = admin.list_consumer_group_offsets(asked)["readers"].result(20).topic_partitions
    assert sum(each.offset for each in offsets) == 6 * RECORDS, offsets


@check
def offsets():
    """offsets: the ends, the beginnings, by time"""
    specs = [OffsetSpec.latest(), OffsetSpec.earliest(), OffsetSpec.for_timestamp(0)]
    asked = {TopicPartition("orders", at): spec for at, spec in enumerate(specs)}
    found = [answer.result(20).offset for answer in admin.list_offsets(asked).values()]
    assert found == [RECORDS, 0, 0], found


sys.exit(1 if failures else 0)
