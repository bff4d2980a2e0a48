"""Faults from pytest. Needs KAFKA_BROKERS, ACTORLOG_URL and ACTORLOG_TOKEN, as `actorlog chaos env` prints them."""
import json
import os
import urllib.request

import pytest
from kafka import KafkaConsumer, KafkaProducer

BROKERS = os.environ["KAFKA_BROKERS"]
# The token must not go through a proxy.
http = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def actorlog(method, path, body=None):
    request = urllib.request.Request(
        os.environ["ACTORLOG_URL"] + "/v1" + path,
        method=method,
        data=None if body is None else json.dumps(body).encode(),
        headers={"Authorization": "Bearer " + os.environ["ACTORLOG_TOKEN"]},
    )
    with http.open(request) as response:
        return json.load(response)


@pytest.fixture
def inject():
    yield lambda **fault: actorlog("POST", "/faults", fault)["id"]
    actorlog("DELETE", "/faults")


def test_the_producer_retries(inject):
    fault = inject(
        kind="refusal",
        target={"calls": {"api": "Produce", "topic": "payments"}},
        params={"error": "NOT_LEADER_OR_FOLLOWER"},
        times=3,
    )
    producer = KafkaProducer(bootstrap_servers=BROKERS, acks="all", retries=10)
    assert producer.send("payments", b"first").get(timeout=60).offset == 0
    assert actorlog("GET", "/faults/" + fault)["fired"] == 3


def test_an_acknowledged_record_survives_its_leader(inject):
    KafkaProducer(bootstrap_servers=BROKERS, acks="all").send("orders", b"paid").get(timeout=60)
    inject(kind="power-failure", target="leader of orders-0", params={"keeps": "nothing"})
    consumer = KafkaConsumer("orders", bootstrap_servers=BROKERS, auto_offset_reset="earliest", consumer_timeout_ms=60000)
    assert next(consumer).value == b"paid"
