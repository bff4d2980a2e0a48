import asyncio
import os

from faststream import AckPolicy, FastStream
from faststream.kafka import KafkaBroker

broker = KafkaBroker(os.environ["KAFKA_BROKERS"].split(","), acks="all", enable_idempotence=True)


@broker.subscriber("orders", group_id="billing", auto_offset_reset="earliest", ack_policy=AckPolicy.NACK_ON_ERROR)
async def bill(order: dict):
    await broker.publish(order, "invoices", key=order["id"].encode())


asyncio.run(FastStream(broker).run())
