"""confluent-kafka with group.protocol=consumer (KIP-848): prints `ok NAME` or `FAILED NAME` for each check.

    python consumer_groups.py HOST:PORT,...
"""

import sys
import time
import traceback

from confluent_kafka import Consumer, ConsumerGroupType, Producer
from confluent_kafka.admin import AdminClient, NewTopic

servers = {"bootstrap.servers": sys.argv[1]}
admin = AdminClient(servers)
producer = Producer(servers)
members, sent, read = [], [], []
failures = 0


def check(act):
    global failures
    begin = time.monotonic()
    try:
        act()
        until(None, lambda: set(read) >= set(sent))
        assert sorted(read) == sorted(sent), "a record was read twice"
        print(f"ok      KIP-848: {act.__doc__} ({(time.monotonic() - begin) * 1000:.0f} ms)", flush=True)
    except Exception:  # pylint: disable=broad-except
        failures += 1
        print(f"FAILED  KIP-848: {act.__doc__}\n{traceback.format_exc()}", flush=True)
    for member in list(members):
        leave(member)
    sent.clear()
    read.clear()


def create(topic):
    admin.create_topics([NewTopic(topic, 6, 3)])[topic].result(20)


def join(group, topic, **options):
    settings = {"group.id": group, "group.protocol": "consumer", "auto.offset.reset": "earliest"}
    member = Consumer({**servers, **settings, **options})
    member.subscribe([topic])
    members.append(member)
    return member


def leave(member):
    members.remove(member)
    member.close()


def owned():
    return [len(member.assignment()) for member in members]


def until(topic, is_true):
    """Polls all members until it is true, while records are written to the topic, if one is given."""
    end = time.monotonic() + 30
    while not is_true():
        assert time.monotonic() < end, f"they own {owned()}, and have read {len(read)} of {len(sent)}"
        if topic is not None:
            sent.append(b"%d" % len(sent))
            producer.produce(topic, sent[-1], partition=len(sent) % 6)
            producer.flush(20)
        for member in members:
            record = member.poll(0.02)
            assert record is None or record.error() is None, record.error()
            read.extend([] if record is None else [record.value()])


def describe(group):
    return admin.describe_consumer_groups([group])[group].result(20)


@check
def share():
    """two members share a topic, and one takes over"""
    create("shared")
    join("sharing", "shared")
    until("shared", lambda: owned() == [6])
    second = join("sharing", "shared", **{"group.remote.assignor": "range"})
    until("shared", lambda: owned() == [3, 3])
    group = describe("sharing")
    assert (group.type, group.partition_assignor) == (ConsumerGroupType.CONSUMER, "range"), vars(group)
    leave(second)
    until("shared", lambda: owned() == [6])


@check
def regex():
    """a regular expression also finds a topic that is created later"""
    create("log-a")
    join("logs", "^log-.*")
    until("log-a", lambda: owned() == [6])
    create("log-b")
    until("log-b", lambda: owned() == [12])


@check
def static():
    """a static member gets its partitions back"""
    create("static")
    first = join("static", "static", **{"group.instance.id": "one"})
    join("static", "static")
    until("static", lambda: owned() == [3, 3])
    places = sorted(place.partition for place in first.assignment())
    leave(first)
    second = join("static", "static", **{"group.instance.id": "one"})
    until("static", lambda: owned() == [3, 3])
    assert sorted(place.partition for place in second.assignment()) == places


@check
def migration():
    """a classic group is upgraded and downgraded while it reads"""
    create("mixed")
    join("mixed", "mixed", **{"group.protocol": "classic", "heartbeat.interval.ms": 100})
    until("mixed", lambda: owned() == [6])
    newer = join("mixed", "mixed")
    until("mixed", lambda: owned() == [3, 3])
    assert describe("mixed").type == ConsumerGroupType.CONSUMER
    leave(newer)
    until("mixed", lambda: owned() == [6])
    assert describe("mixed").type == ConsumerGroupType.CLASSIC


sys.exit(1 if failures else 0)
