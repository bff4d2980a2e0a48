import asyncio
import os

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer


async def main():
    servers = os.environ["KAFKA_BROKERS"]
    producer = AIOKafkaProducer(bootstrap_servers=servers, enable_idempotence=True)
    consumer = AIOKafkaConsumer(
        "orders", bootstrap_servers=servers, group_id="billing", auto_offset_reset="earliest", enable_auto_commit=False
    )
    async with producer, consumer:
        while True:
            for partition, orders in (await consumer.getmany(timeout_ms=200)).items():
                await asyncio.gather(*[await producer.send("invoices", each.value, each.key) for each in orders])
                await consumer.commit({partition: orders[-1].offset + 1})


asyncio.run(main())
