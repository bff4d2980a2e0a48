# Adds the tax to each accepted order. With COMMIT_FIRST=1 it commits before the result is stored, and can lose it.
import json
import os
import signal

from confluent_kafka import Consumer, KafkaException, Producer

commits_first = os.environ.get('COMMIT_FIRST') == '1'
brokers = {'bootstrap.servers': os.environ['KAFKA_BROKERS']}
producer = Producer({**brokers, 'enable.idempotence': True})
consumer = Consumer({
    **brokers,
    'group.id': 'pricing',
    'group.protocol': 'consumer',
    'auto.offset.reset': 'earliest',
    'enable.auto.commit': False,
})
is_stopping = False


def stop(*_):
    global is_stopping
    is_stopping = True


def commit(message):
    try:
        consumer.commit(message, asynchronous=False)
    except KafkaException as error:
        # The next owner of the partition repeats the order.
        print('not committed:', error, flush=True)


def delivered(error, _):
    if error is not None:
        raise KafkaException(error)


signal.signal(signal.SIGTERM, stop)
consumer.subscribe(['accepted'])
while not is_stopping:
    message = consumer.poll(0.2)
    if message is None or message.error():
        continue
    if commits_first:
        commit(message)
    order = json.loads(message.value())
    priced = {'order': order['orderId'], 'cents': order['amount'] * 120}
    producer.produce('priced', json.dumps(priced), message.key(), on_delivery=delivered)
    producer.flush()
    if not commits_first:
        commit(message)
consumer.close()
