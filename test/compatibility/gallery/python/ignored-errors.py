# Writes a receipt for each order. Bug: it commits whether or not the receipt was delivered.
import os
import sys

from confluent_kafka import Consumer, Producer

is_fixed = sys.argv[1] == 'fixed'
servers = {'bootstrap.servers': os.environ['KAFKA_BROKERS']}
producer = Producer({**servers, 'retries': 0, 'compression.type': 'lz4'})
consumer = Consumer({**servers, 'group.id': 'receipts', 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
consumer.subscribe(['orders'])


def deliver(order):
    errors = []
    producer.produce('receipts', order.value(), order.key(), on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    return errors[0] is None


while True:
    order = consumer.poll(1)
    if order is None or order.error():
        continue
    while not deliver(order) and is_fixed:
        pass
    consumer.commit(order, asynchronous=False)
