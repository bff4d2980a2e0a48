# Books orders in SQLite, and commits every five seconds. Bug: an order that is delivered again is booked again.
import os
import sqlite3
import sys

from confluent_kafka import Consumer

database = sqlite3.connect('bookings.db', isolation_level=None)
database.execute('create table if not exists bookings (id text)')
if sys.argv[1] == 'check':
    [(booked,)] = database.execute('select count(*) from bookings')
    print(f"{booked} bookings for {os.environ['ACTORLOG_FED']} orders")
    sys.exit(booked != int(os.environ['ACTORLOG_FED']))
if sys.argv[1] == 'fixed':
    database.execute('create unique index if not exists once on bookings (id)')

consumer = Consumer({
    'bootstrap.servers': os.environ['KAFKA_BROKERS'],
    'group.id': 'bookings',
    'auto.offset.reset': 'earliest',
    'enable.auto.offset.store': False,
})
consumer.subscribe(['orders'])
while True:
    order = consumer.poll(1)
    if order is None or order.error():
        continue
    database.execute('insert or ignore into bookings values (?)', [order.key().decode()])
    consumer.store_offsets(order)
