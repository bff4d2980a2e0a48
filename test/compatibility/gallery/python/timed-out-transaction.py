# Writes a receipt for each order, exactly once. Bug: after a transaction that timed out it goes on from its position.
import os
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

is_fixed = sys.argv[1] == 'fixed'
servers = {'bootstrap.servers': os.environ['KAFKA_BROKERS']}
consumer = Consumer({**servers, 'group.id': 'receipts', 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
consumer.subscribe(['orders'])


def new_producer():
    producer = Producer({**servers, 'transactional.id': 'receipts'})
    producer.init_transactions()
    return producer


producer = new_producer()
while True:
    order = consumer.poll(1)
    if order is None or order.error():
        continue
    try:
        producer.begin_transaction()
        producer.produce('receipts', order.value(), order.key())
        done = [TopicPartition('orders', order.partition(), order.offset() + 1)]
        producer.send_offsets_to_transaction(done, consumer.consumer_group_metadata())
        producer.commit_transaction()
    except KafkaException as error:
        print(error, flush=True)
        time.sleep(0.1)
        producer = new_producer()
        if is_fixed:
            consumer.seek(TopicPartition('orders', order.partition(), order.offset()))
