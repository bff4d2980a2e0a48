"""aiokafka against a running cluster: prints `ok NAME` or `FAILED NAME` for its check.

    python checks.py HOST:PORT,...
"""

import asyncio
import sys
import traceback

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

NAME = "pattern subscriptions read every record of topics that are auto-created afterwards"


async def subscribe_then_create(producer, prefix):
    sent = {(f"{prefix}-{topic}", b"%d" % value) for topic in range(3) for value in range(10)}
    options = {"metadata_max_age_ms": 200, "heartbeat_interval_ms": 100, "fetch_max_wait_ms": 50}
    async with AIOKafkaConsumer(
        bootstrap_servers=sys.argv[1], group_id=prefix, auto_offset_reset="earliest", **options
    ) as consumer:
        consumer.subscribe(pattern=f"^{prefix}-")
        read = set()
        # Each topic is created by its first record, while the consumer reads or rebalances.
        for topic, value in sorted(sent):
            await producer.send_and_wait(topic, value)
            batches = await consumer.getmany(timeout_ms=20)
            read |= {(record.topic, record.value) for batch in batches.values() for record in batch}
        while read != sent:
            record = await asyncio.wait_for(consumer.getone(), 30)
            read.add((record.topic, record.value))


async def main():
    async with AIOKafkaProducer(bootstrap_servers=sys.argv[1]) as producer:
        await asyncio.gather(*(subscribe_then_create(producer, f"group{at}") for at in range(10)))


try:
    asyncio.run(main())
    print(f"ok      {NAME}")
except Exception:  # pylint: disable=broad-except
    print(f"FAILED  {NAME}\n{traceback.format_exc()}")
    sys.exit(1)
