import os

from confluent_kafka import Consumer, KafkaException, Producer

servers = {"bootstrap.servers": os.environ["KAFKA_BROKERS"]}
producer = Producer({**servers, "enable.idempotence": True})
consumer = Consumer({**servers, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def check(error, _message=None):
    if error:
        raise KafkaException(error)


while True:
    orders = consumer.consume(100, 0.2)
    for order in orders:
        check(order.error())
        producer.produce("invoices", order.value(), order.key(), on_delivery=check)
    producer.flush()
    if orders:
        consumer.commit(asynchronous=False)
