# Books orders and refunds, one topic of a poll after the other. Bug: commit() without offsets commits both topics.
import asyncio
import os
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

is_fixed = sys.argv[1] == 'fixed'
TOPICS = ['orders', 'refunds']


async def main():
    brokers = os.environ['KAFKA_BROKERS'].split(',')
    consumer = AIOKafkaConsumer(
        *TOPICS, bootstrap_servers=brokers, group_id='billing', enable_auto_commit=False, auto_offset_reset='earliest'
    )
    producer = AIOKafkaProducer(bootstrap_servers=brokers, enable_idempotence=True)
    async with producer, consumer:
        while True:
            poll = await consumer.getmany(timeout_ms=500)
            for topic in TOPICS:
                batches = {partition: records for partition, records in poll.items() if partition.topic == topic}
                for records in batches.values():
                    for record in records:
                        await producer.send_and_wait('bookings', key=record.key, value=record.value)
                if batches:
                    done = {partition: records[-1].offset + 1 for partition, records in batches.items()}
                    await consumer.commit(done if is_fixed else None)


asyncio.run(main())
