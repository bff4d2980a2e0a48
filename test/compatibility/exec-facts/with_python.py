"""Tests with confluent-kafka and kafka-python that fail. The argument names one. Each ends with `test failed:`."""
import json
import os
import socket
import subprocess
import sys

BROKERS = os.environ["KAFKA_BROKERS"]


def producer(**more):
    from confluent_kafka import Producer

    return Producer({"bootstrap.servers": BROKERS, "client.id": "checkout", "log_level": 0, **more})


def consumer(topic="orders", **more):
    from confluent_kafka import Consumer

    settings = {"group.id": "billing", "auto.offset.reset": "earliest", "enable.partition.eof": True}
    made = Consumer({"bootstrap.servers": BROKERS, "fetch.wait.max.ms": 50, "log_level": 0, **settings, **more})
    if topic:
        made.subscribe([topic])
    return made


def to_end(reader, partitions=1):
    """The values up to the end of that many partitions, or up to an error."""
    values = []
    while partitions > 0:
        record = reader.poll(60)
        if record.error():
            partitions -= 1
        else:
            values.append(record.value())
    return values


def send(*values, **more):
    writer = producer(**more)
    for value in values:
        writer.produce("orders", value)
    writer.flush()


def pure_send(*values, topic="orders", **more):
    from kafka import KafkaProducer

    writer = KafkaProducer(bootstrap_servers=BROKERS, client_id="checkout", **more)
    for value in values:
        writer.send(topic, value).get(60)
    writer.close()


def pure_read(topic, count, **more):
    """Waits for that many records, or for two seconds after it has its partitions."""
    from kafka import KafkaConsumer

    settings = {"group_id": "billing", "auto_offset_reset": "earliest", "client_id": "reader", **more}
    reader = KafkaConsumer(topic, bootstrap_servers=BROKERS, fetch_max_wait_ms=50, **settings)
    values, polls = [], 0
    while len(values) < count and polls < 20:
        values += [record.value for records in reader.poll(100).values() for record in records]
        polls += bool(reader.assignment())
    reader.close()
    return values


def no_flush():
    writer = producer(**{"linger.ms": 60000})
    writer.produce("orders", b"a")
    assert to_end(consumer()) == [b"a"]


def no_commit():
    writer = producer(**{"transactional.id": "payments"})
    writer.init_transactions()
    writer.begin_transaction()
    writer.produce("orders", b"a")
    writer.flush()
    assert to_end(consumer()) == [b"a"]


def another_address():
    with socket.create_server(("127.0.0.1", 0)) as other:
        writer = producer(**{"bootstrap.servers": f"127.0.0.1:{other.getsockname()[1]}"})
        writer.produce("orders", b"a")
        assert writer.flush(0.3) == 0


def misspelt_topic():
    pure_send(b"a", b"b")
    assert pure_read("order", 2) == [b"a", b"b"]


def large_record():
    pure_send(b"a" * 2_000_000, max_request_size=5_000_000)


def group_of_an_earlier_test():
    pure_send(b"a", b"b")
    pure_read("orders", 2)
    assert pure_read("orders", 2) == [b"a", b"b"]


def wrong_deserializer():
    pure_send(str({"id": 1}).encode())
    pure_read("orders", 1, value_deserializer=json.loads)


def member_and_exit():
    to_end(consumer(**{"client.id": "first-test"}))
    os._exit(0)


def earlier_consumer_not_closed():
    subprocess.run([sys.executable, __file__, "member_and_exit"], check=True)
    send(b"a")
    assert consumer(**{"client.id": "second-test"}).poll(5) is not None


def wrong_partition():
    from confluent_kafka import TopicPartition

    writer = producer()
    writer.produce("orders", b"a", partition=2)
    writer.flush()
    reader = consumer(None)
    reader.assign([TopicPartition("orders", 0, 0)])
    assert to_end(reader) == [b"a"]


def missing_partition():
    from confluent_kafka import TopicPartition

    send(b"a")
    reader = consumer(None)
    reader.assign([TopicPartition("orders", 5)])
    reader.committed(reader.assignment(), timeout=60)
    raise AssertionError("no record")


def missing_topic():
    assert to_end(consumer("invoices")) == [b"a"]


def aborted():
    writer = producer(**{"transactional.id": "payments"})
    writer.init_transactions()
    writer.begin_transaction()
    writer.produce("orders", b"a")
    writer.flush()
    writer.abort_transaction()
    assert to_end(consumer()) == [b"a"]


def new_protocol_at_the_end():
    send(b"a", b"b")
    assert to_end(consumer(**{"group.protocol": "consumer", "auto.offset.reset": "latest"})) == [b"a", b"b"]


def no_coordinator():
    assert consumer().poll(4) is not None


def subscribed_before_the_topic():
    reader = consumer("invoices", **{"client.id": "reader"})
    assert reader.poll(60).error()
    pure_send(b"a", topic="invoices")
    assert reader.poll(0) is not None


def old_timestamps():
    from confluent_kafka import TopicPartition

    writer = producer()
    writer.produce("orders", b"a", timestamp=1_500_000_000)
    writer.flush()
    watcher = consumer(None, **{"client.id": "watcher"})
    while watcher.get_watermark_offsets(TopicPartition("orders", 0))[0] == 0:
        watcher.poll(0.1)
    assert to_end(consumer()) == [b"a"]


def one_short_poll():
    send(b"a")
    reader = consumer(**{"client.id": "reader"})
    assert reader.poll(1) is not None


def closed_before_the_write():
    pure_read("orders", 1)
    pure_send(b"a")
    assert False


def pattern_of_librdkafka():
    reader = consumer("^orders.*", **{"client.id": "audit"})
    to_end(reader)
    pure_send(b"a", topic="orders-eu")
    assert reader.poll(1) is not None


def only_asks_for_its_commit():
    from confluent_kafka import TopicPartition

    send(b"a")
    reader = consumer(None, **{"client.id": "reader"})
    assert reader.committed([TopicPartition("orders", 0)])[0].offset == 1


def assigned_at_the_end():
    from confluent_kafka import OFFSET_END, TopicPartition

    send(b"a")
    reader = consumer(None, **{"client.id": "reader"})
    reader.assign([TopicPartition("orders", 0, OFFSET_END)])
    assert to_end(reader) == [b"a"]


def connects_in_vain():
    """It waits for a greeting, as the client of another protocol does."""
    host, port = BROKERS.rsplit(":", 1)
    socket.create_connection((host, int(port)), timeout=10).recv(1)


def seek_past_the_records():
    from confluent_kafka import TopicPartition

    send(b"a", b"b")
    reader = consumer(None, **{"client.id": "reader"})
    reader.assign([TopicPartition("orders", 0, 1)])
    assert to_end(reader) == [b"a", b"b"]


def old_protocol_version():
    with socket.create_connection(tuple(BROKERS.split(":"))) as connection:
        connection.sendall(bytes.fromhex("0000000d 0020 0000 00000001 0003") + b"old")
        assert connection.recv(1)


def sound_clean_up():
    from confluent_kafka.admin import AdminClient

    admin, writer = AdminClient({"bootstrap.servers": BROKERS}), producer()
    for topic in ["first", "second"]:
        writer.produce(topic, b"a")
        writer.flush()
        reader = consumer(topic, **{"group.id": topic, "fetch.wait.max.ms": 5000, "enable.partition.eof": False})
        reader.poll(60)
        if topic == "first":
            reader.close()
        admin.delete_topics([topic])[topic].result()
    reader.poll(2)
    assert 1 + 1 == 3


def sound_transactions():
    writer = producer(**{"transactional.id": "payments"})
    writer.init_transactions()
    for end in [writer.commit_transaction, writer.abort_transaction, writer.commit_transaction]:
        writer.begin_transaction()
        writer.produce("orders", b"a")
        writer.flush()
        end()
    reader, values = consumer(), []
    while len(values) < 2:
        values += to_end(reader)
    assert 1 + 1 == 3


def sound_restart():
    for value in [b"a", b"b"]:
        send(value, acks=0 if value == b"a" else -1)
        reader, values = consumer(**{"group.protocol": "consumer"}), []
        while not values:
            values += to_end(reader)
        reader.get_watermark_offsets(reader.assignment()[0])
        reader.close()
    assert 1 + 1 == 3


def sound_new_topic():
    pure_send(b"a", b"b", topic="invoices")
    pure_read("invoices", 2)
    assert 1 + 1 == 3


try:
    globals()[sys.argv[1]]()
except Exception as error:
    print("test failed:", repr(error)[:200], flush=True)
    os._exit(1)
