"""Python's Testcontainers, as its users call it."""

import traceback

from kafka import KafkaProducer
from testcontainers.core.container import DockerContainer
from testcontainers.core.network import Network
from testcontainers.core.waiting_utils import wait_for_logs
from testcontainers.kafka import KafkaContainer


def check(run):
    try:
        run()
        print("ok", run.__doc__)
    except Exception:
        print("FAILED", run.__doc__, traceback.format_exc())


def send(address):
    producer = KafkaProducer(bootstrap_servers=address)
    try:
        return producer.send("orders", b"paid").get(30).offset
    finally:
        producer.close()


@check
def zookeeper():
    """the module with ZooKeeper, a variable and a script"""
    with KafkaContainer().with_env("KAFKA_NUM_PARTITIONS", "4") as kafka:
        assert send(kafka.get_bootstrap_server()) == 0
        code, output = kafka.exec("kafka-topics --bootstrap-server localhost:9092 --describe")
        assert code == 0 and b"PartitionCount: 4" in output, output


@check
def kraft():
    """the module with KRaft on a network"""
    with Network() as network:
        with KafkaContainer().with_kraft().with_network(network).with_network_aliases("kafka") as kafka:
            assert send(kafka.get_bootstrap_server()) == 0


@check
def generic():
    """generic containers without variables, on a fixed port"""
    for image in ["apache/kafka:4.0.0", "confluentinc/confluent-local:7.6.0"]:
        with DockerContainer(image).with_bind_ports(9092, 9092) as kafka:
            wait_for_logs(kafka, "Kafka Server started", interval=0.05)
            assert send("localhost:9092") == 0


@check
def refused():
    """another image fails by its name"""
    try:
        DockerContainer("postgres:16").start()
    except Exception as error:
        assert "does not support the image postgres:16" in str(error)
    else:
        raise AssertionError("it has started")
