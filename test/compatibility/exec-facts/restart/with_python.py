"""The program of restart.mjs for the clients of Python: `with_python.py CLIENT SHORTFALL`."""
import asyncio
import os
import sys

BROKERS = os.environ["KAFKA_BROKERS"]
SHORTFALL = int(sys.argv[2])
VALUES = [b"a", b"b", b"c"]
WRITER = {"bootstrap_servers": BROKERS, "client_id": "checkout"}
READER = {
    "bootstrap_servers": BROKERS,
    "client_id": "reader",
    "group_id": "billing",
    "auto_offset_reset": "earliest",
    "enable_auto_commit": False,
}


def is_last(offset, end):
    print("got", offset)
    return offset == end - 1


def confluent(end, protocol="classic"):
    from confluent_kafka import Consumer, Producer, TopicPartition

    def dotted(settings):
        return {name.replace("_", "."): value for name, value in settings.items()}

    writer = Producer(dotted(WRITER))
    for value in VALUES:
        writer.produce("orders", value)
    writer.flush()
    reader = Consumer({**dotted(READER), "group.protocol": protocol})
    reader.subscribe(["orders"])
    while not is_last(reader.poll(60).offset(), end):
        pass
    reader.commit(offsets=[TopicPartition("orders", 0, end - SHORTFALL)], asynchronous=False)
    reader.close()


def confluent_new_protocol(end):
    confluent(end, "consumer")


def kafka_python(end):
    from kafka import KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition

    writer = KafkaProducer(**WRITER)
    for value in VALUES:
        writer.send("orders", value).get(60)
    writer.close()
    reader = KafkaConsumer("orders", **READER)
    # Without the topic's metadata, it may first assign itself nothing, and then join again.
    reader.partitions_for_topic("orders")
    while not is_last(next(reader).offset, end):
        pass
    reader.commit({TopicPartition("orders", 0): OffsetAndMetadata(end - SHORTFALL, "", -1)})
    reader.close()


def aiokafka(end):
    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition

    async def run():
        async with AIOKafkaProducer(**WRITER) as writer:
            for value in VALUES:
                await writer.send_and_wait("orders", value)
        async with AIOKafkaConsumer("orders", **READER) as reader:
            while not is_last((await reader.getone()).offset, end):
                pass
            await reader.commit({TopicPartition("orders", 0): end - SHORTFALL})

    asyncio.run(run())


for round_end in [3, 6]:
    globals()[sys.argv[1]](round_end)
