"""A web API with an outbox in SQLite, which marks its events as sent before it sends them."""
import json
import os
import sqlite3
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

from confluent_kafka import Producer

is_fixed = "fixed" in sys.argv


def connect():
    db = sqlite3.connect("shop.db", timeout=30)
    db.execute("pragma journal_mode=wal")
    db.execute("create table if not exists orders (id text primary key, sent integer default 0)")
    return db


class Api(BaseHTTPRequestHandler):
    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["content-length"])))
        with connect() as db:
            db.execute("insert into orders (id) values (?)", (order["id"],))
        self.send_response(201)
        self.end_headers()

    def log_message(self, *_):
        pass


def mark_sent(ids):
    with outbox:
        outbox.executemany("update orders set sent = 1 where id = ?", [(each,) for each in ids])


outbox = connect()
producer = Producer({"bootstrap.servers": os.environ["KAFKA_BROKERS"], "enable.idempotence": True})
server = HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Api)
threading.Thread(target=server.serve_forever, daemon=True).start()
while True:
    ids = [row[0] for row in outbox.execute("select id from orders where not sent")]
    if not is_fixed:
        mark_sent(ids)
    acknowledged = []
    for each in ids:
        producer.produce("orders", "placed", each, on_delivery=lambda error, sent: error or acknowledged.append(sent.key().decode()))
    producer.flush()
    mark_sent(acknowledged)
    time.sleep(0.2)
