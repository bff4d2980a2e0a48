// The lines of the images' logs that wait strategies look for. They are written once the service answers requests.

export const RYUK_READY = 'Started!'
export const REGISTRY_READY = 'Server started, listening for requests...'
export const REDPANDA_READY: readonly string[] = [
  'Started Kafka API server',
  'Successfully started Redpanda!',
]
/** The line of the image ogunalp/kafka-native. */
export const NATIVE_READY = 'Kafka broker started'

export function zooKeeperReadyLines(port: number): string[] {
  return [`binding to port 0.0.0.0/0.0.0.0:${port}`, 'ZooKeeper audit is disabled.']
}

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
    // Strimzi's module waits for this line, unless it uses KRaft.
    ...(hasZooKeeper ? [`Recorded new controller, from now on will use node ${id}`] : []),
    ...ports.map((port) => `Awaiting socket connections on 0.0.0.0:${port}.`),
    `[BrokerLifecycleManager id=${id}] The broker has been unfenced. Transitioning from RECOVERY to RUNNING.`,
    `[BrokerServer id=${id}] Transition from STARTING to STARTED (kafka.server.BrokerServer)`,
    `Kafka startTimeMs: ${startedAtMs}`,
    `[KafkaServer id=${id}] started (kafka.server.KafkaServer)`,
    `[KafkaRaftServer nodeId=${id}] Kafka Server started (kafka.server.KafkaRaftServer)`,
  ]
}
