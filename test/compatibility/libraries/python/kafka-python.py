import os

from kafka import KafkaConsumer, KafkaProducer

servers = os.environ["KAFKA_BROKERS"].split(",")
producer = KafkaProducer(bootstrap_servers=servers, acks="all", enable_idempotence=True)
consumer = KafkaConsumer(
    "orders", bootstrap_servers=servers, group_id="billing", auto_offset_reset="earliest", enable_auto_commit=False
)
while True:
    # In 3.0.13 a join that ends between two polls is never completed, and the consumer then fetches nothing.
    orders = [order for batch in consumer.poll(60_000).values() for order in batch]
    for sent in [producer.send("invoices", order.value, order.key) for order in orders]:
        sent.get()
    if orders:
        consumer.commit()
