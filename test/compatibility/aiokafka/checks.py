"""aiokafka against a running cluster: prints `ok NAME` or `FAILED NAME` for its check.

    python checks.py HOST:PORT,...
"""

import asyncio
import logging
import sys
import traceback

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, ConsumerRebalanceListener

# It logs every topic that does not exist yet.
logging.getLogger("aiokafka.cluster").setLevel(logging.CRITICAL)

NAME = "pattern subscriptions read every record of topics that are auto-created afterwards"


class Joined(ConsumerRebalanceListener):
    def __init__(self):
        self.event = asyncio.Event()

    def on_partitions_revoked(self, revoked):
        pass

    def on_partitions_assigned(self, assigned):
        self.event.set()


async def subscribe_then_create(producer, prefix):
    """Creates each topic between rebalances: aiokafka's fetcher ends with an AssertionError if a
    matching topic appears just as a rebalance completes."""
    options = {"metadata_max_age_ms": 200, "heartbeat_interval_ms": 100, "fetch_max_wait_ms": 50}
    async with AIOKafkaConsumer(
        bootstrap_servers=sys.argv[1], group_id=prefix, auto_offset_reset="earliest", **options
    ) as consumer:
        joined = Joined()
        consumer.subscribe(pattern=f"^{prefix}-", listener=joined)
        await asyncio.wait_for(joined.event.wait(), 30)
        for topic in (f"{prefix}-{number}" for number in range(3)):
            unread = {(topic, b"%d" % number) for number in range(10)}
            for _, value in unread:
                await producer.send_and_wait(topic, value)
            while unread:
                record = await asyncio.wait_for(consumer.getone(), 30)
                unread.discard((record.topic, record.value))


async def main():
    async with AIOKafkaProducer(bootstrap_servers=sys.argv[1]) as producer:
        await asyncio.gather(*(subscribe_then_create(producer, f"group{at}") for at in range(3)))


try:
    asyncio.run(main())
    print(f"ok      {NAME}")
except Exception:  # pylint: disable=broad-except
    print(f"FAILED  {NAME}\n{traceback.format_exc()}")
    sys.exit(1)
