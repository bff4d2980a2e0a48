"""librdkafka's share consumer on a topic with the records 0 to 9: prints `ok NAME` or `FAILED NAME`.

librdkafka.py HOST:PORT,... TOPIC
"""
import sys
import time

from confluent_kafka import AcknowledgeType, ShareConsumer

servers, topic = sys.argv[1:]
consumer = ShareConsumer(
    {"bootstrap.servers": servers, "group.id": topic, "share.acknowledgement.mode": "explicit"}
)
consumer.subscribe([topic])
seen = []
errors = []
deadline = time.monotonic() + 40
while len(seen) < 11 and time.monotonic() < deadline:
    for message in consumer.poll(0.5):
        name = f"{message.value().decode()}#{message.delivery_count()}"
        seen.append(name)
        types = {"3#1": AcknowledgeType.RELEASE, "5#1": AcknowledgeType.REJECT}
        consumer.acknowledge(message, types.get(name, AcknowledgeType.ACCEPT))
    errors += [error for error in consumer.commit_sync().values() if error is not None]
consumer.close()
wanted = [f"{n}#1" for n in range(10)] + ["3#2"]
is_right = sorted(seen) == sorted(wanted) and not errors
print("ok     " if is_right else "FAILED ", "librdkafka accepts, releases and rejects")
if not is_right:
    sys.exit(f"{seen} {errors}")
