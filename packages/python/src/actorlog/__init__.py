"""An Apache Kafka-compatible cluster. In pytest, ask for the fixture `kafka`."""

from actorlog.cluster import ActorlogError, Cluster, Fault

__all__ = ["ActorlogError", "Cluster", "Fault"]
