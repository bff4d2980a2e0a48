"""Stores an invoice for each order, in PostgreSQL or SQLite. The first argument names its bug."""
import json
import os
import sqlite3
import sys

from confluent_kafka import Consumer, KafkaException

bug = None if "fixed" in sys.argv else sys.argv[1]
if "DATABASE_URL" in os.environ:
    import psycopg

    db, mark = psycopg.connect(os.environ["DATABASE_URL"]), "%s"
else:
    db, mark = sqlite3.connect("shop.db"), "?"
db.execute("create table if not exists invoices (order_id text)")
db.execute("create table if not exists processed (id text primary key)")
db.commit()

consumer = Consumer({
    "bootstrap.servers": os.environ["KAFKA_BROKERS"],
    "group.id": "billing",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "heartbeat.interval.ms": 1000,
})
consumer.subscribe(["orders"])
while True:
    message = consumer.poll(0.2)
    if message is None:
        continue
    if message.error():
        raise KafkaException(message.error())
    order = json.loads(message.value())["id"]
    if bug == "commit-first":
        consumer.commit(message, asynchronous=False)
    is_new = db.execute(f"insert into processed values ({mark}) on conflict do nothing", (order,)).rowcount > 0
    if bug == "mark-outside":
        db.commit()
    if is_new or bug == "plain-insert":
        db.execute(f"insert into invoices values ({mark})", (order,))
    db.commit()
    if bug != "commit-first":
        consumer.commit(message, asynchronous=False)
