"""A web API whose bug is its first argument: an outbox that marks its events as sent before it sends them, or none."""
import json
import os
import sqlite3
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

from confluent_kafka import Producer

bug = None if "fixed" in sys.argv else sys.argv[1]
mark = "%s" if "DATABASE_URL" in os.environ else "?"


def connect():
    if "DATABASE_URL" in os.environ:
        import psycopg

        return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
    db = sqlite3.connect("shop.db", timeout=30, isolation_level=None, check_same_thread=False)
    db.execute("pragma journal_mode=wal")
    return db


def send(ids):
    acknowledged = []
    for each in ids:
        producer.produce("orders", "placed", each, on_delivery=lambda error, sent: error or acknowledged.append(sent.key().decode()))
    producer.flush()
    return acknowledged


class Api(BaseHTTPRequestHandler):
    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["content-length"])))
        try:
            orders.execute(f"insert into orders values ({mark}, {int(bug == 'dual-write')})", (order["id"],))
        except Exception as error:
            print(error, flush=True)
            os._exit(1)
        if bug == "dual-write":
            send([order["id"]])
        self.send_response(201)
        self.end_headers()

    def log_message(self, *_):
        pass


def mark_sent(ids):
    for each in ids:
        outbox.execute(f"update orders set sent = 1 where id = {mark}", (each,))


orders, outbox = connect(), connect()
orders.execute("create table if not exists orders (id text primary key, sent integer)")
producer = Producer({"bootstrap.servers": os.environ["KAFKA_BROKERS"], "enable.idempotence": True})
server = HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Api)
threading.Thread(target=server.serve_forever, daemon=True).start()
while True:
    ids = [row[0] for row in outbox.execute("select id from orders where sent = 0")]
    if bug == "outbox":
        mark_sent(ids)
    mark_sent(send(ids) if ids else [])
    time.sleep(0.2)
