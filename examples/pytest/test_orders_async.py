import asyncio

import pytest
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer


async def send_and_receive(servers):
    async with AIOKafkaProducer(bootstrap_servers=servers) as producer:
        await producer.send_and_wait("orders", b"9.5", key=b"cart-1")
    async with AIOKafkaConsumer("orders", bootstrap_servers=servers, auto_offset_reset="earliest") as consumer:
        return await asyncio.wait_for(consumer.getone(), 30)


@pytest.mark.kafka_topic("orders", partitions=3)
def test_an_order_comes_back(kafka):
    record = asyncio.run(send_and_receive(kafka.bootstrap_servers))
    assert (record.key, record.value, record.offset) == (b"cart-1", b"9.5", 0)
