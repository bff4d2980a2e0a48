# Writes an invoice for each order, one partition of a poll after another. Bug: commit() without offsets commits all of them.
import asyncio
import os
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

is_fixed = sys.argv[1] == 'fixed'


async def main():
    brokers = os.environ['KAFKA_BROKERS'].split(',')
    consumer = AIOKafkaConsumer(
        'orders', bootstrap_servers=brokers, group_id='billing', enable_auto_commit=False, auto_offset_reset='earliest'
    )
    producer = AIOKafkaProducer(bootstrap_servers=brokers, enable_idempotence=True)
    async with producer, consumer:
        while True:
            for partition, orders in (await consumer.getmany(timeout_ms=500)).items():
                for order in orders:
                    await producer.send_and_wait('invoices', key=order.key, value=order.value)
                await consumer.commit({partition: orders[-1].offset + 1} if is_fixed else None)


asyncio.run(main())
