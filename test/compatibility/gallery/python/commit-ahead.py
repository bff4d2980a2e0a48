# Prints clicks, in a group of the consumer protocol (KIP-848). Bug: it adds 1 to a position that is already the next offset.
import os
import sys

from confluent_kafka import Consumer, TopicPartition

is_fixed = sys.argv[1] == 'fixed'
consumer = Consumer({
    'bootstrap.servers': os.environ['KAFKA_BROKERS'],
    'group.id': 'clicks',
    'group.protocol': 'consumer',
    'auto.offset.reset': 'earliest',
    'enable.auto.commit': False,
})
consumer.subscribe(['clicks'])
while True:
    click = consumer.poll(1)
    if click is None or click.error():
        continue
    print(click.value())
    [position] = consumer.position([TopicPartition(click.topic(), click.partition())])
    position.offset += 0 if is_fixed else 1
    consumer.commit(offsets=[position], asynchronous=False)
