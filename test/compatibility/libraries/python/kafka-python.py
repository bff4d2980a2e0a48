import os

from kafka import KafkaConsumer, KafkaProducer

servers = os.environ["KAFKA_BROKERS"].split(",")
producer = KafkaProducer(bootstrap_servers=servers, acks="all", enable_idempotence=True)
consumer = KafkaConsumer(
    "orders", bootstrap_servers=servers, group_id="billing", auto_offset_reset="earliest", enable_auto_commit=False
)
while True:
    orders = [order for batch in consumer.poll(200).values() for order in batch]
    for sent in [producer.send("invoices", order.value, order.key) for order in orders]:
        sent.get()
    if orders:
        consumer.commit()
