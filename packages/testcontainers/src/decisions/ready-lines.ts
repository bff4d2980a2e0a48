// The lines of the images' logs that wait strategies look for. They are written once the service answers requests.

export const REGISTRY_READY = 'Server started, listening for requests...'

/** Rust's module waits for this line after it has set `advertised.listeners`. */
export const LISTENERS_CONFIRMED = 'Checking need to trigger auto leader balancing'

export function brokerReadyLines(
  id: number,
  ports: readonly number[],
  hasZooKeeper: boolean,
  startedAtMs: number,
): string[] {
  return [
    // Rust's module takes this line of ZooKeeper's for the sign that Kafka has come.
    ...(hasZooKeeper ? ['Creating new log file'] : []),
    ...ports.map((port) => `Awaiting socket connections on 0.0.0.0:${port}.`),
    `[BrokerLifecycleManager id=${id}] The broker has been unfenced. Transitioning from RECOVERY to RUNNING.`,
    `[BrokerServer id=${id}] Transition from STARTING to STARTED (kafka.server.BrokerServer)`,
    `Kafka startTimeMs: ${startedAtMs}`,
    `[KafkaServer id=${id}] started (kafka.server.KafkaServer)`,
    `[KafkaRaftServer nodeId=${id}] Kafka Server started (kafka.server.KafkaRaftServer)`,
  ]
}
