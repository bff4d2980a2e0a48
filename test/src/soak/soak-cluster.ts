// The brokers of the soak. Whatever they keep for days by default expires within a minute here, so that it is not
// taken for a leak and so that the code which removes it runs.
import { type Cluster, startThreads } from '@actorlog/broker'
import { Client, type ClientOptions } from '@actorlog/client'
import { newAuthority, serverCertificate } from '@actorlog/io-node/local-authority'

const HOST = '127.0.0.1'
/** A thread stands still while its heap is measured, and must not count as dead. */
const STILL_MS_MAX = 120_000
const SETTINGS = {
  'auto.create.topics.enable': false,
  'broker.session.timeout.ms': STILL_MS_MAX,
  'controller.quorum.fetch.timeout.ms': STILL_MS_MAX,
  'replica.lag.time.max.ms': STILL_MS_MAX,
  // After a timeout a follower opens a new fetch session, which would free what the old one has leaked.
  'replica.socket.timeout.ms': STILL_MS_MAX,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': true,
  'delegation.token.secret.key': 'soak',
  'delegation.token.expiry.check.interval.ms': 5_000,
  'log.initial.task.delay.ms': 1_000,
  'log.retention.check.interval.ms': 2_000,
  'log.segment.delete.delay.ms': 1_000,
  'log.cleaner.backoff.ms': 2_000,
  'log.cleaner.delete.retention.ms': 2_000,
  'internal.metadata.log.segment.bytes': 65_536,
  'metadata.log.max.record.bytes.between.snapshots': 32_768,
  'metadata.max.retention.bytes': 131_072,
  'offsets.topic.num.partitions': 3,
  'offsets.topic.segment.bytes': 65_536,
  'offsets.retention.minutes': 1,
  'offsets.retention.check.interval.ms': 2_000,
  'transaction.state.log.num.partitions': 3,
  'transaction.state.log.segment.bytes': 65_536,
  'transactional.id.expiration.ms': 60_000,
  'transaction.remove.expired.transaction.cleanup.interval.ms': 2_000,
  'producer.id.expiration.ms': 60_000,
  'producer.id.expiration.check.interval.ms': 2_000,
  'share.coordinator.state.topic.num.partitions': 3,
  'share.coordinator.state.topic.segment.bytes': 1_048_576,
  'share.coordinator.state.topic.prune.interval.ms': 5_000,
  'group.consumer.assignment.interval.ms': 0,
  'group.share.assignment.interval.ms': 0,
  'group.share.min.heartbeat.interval.ms': 500,
  'group.share.heartbeat.interval.ms': 500,
  'group.streams.assignment.interval.ms': 0,
  'group.streams.initial.rebalance.delay.ms': 0,
} as const

/** Three brokers on threads, each with a plaintext listener and one with TLS and SASL. */
export interface SoakCluster {
  readonly cluster: Cluster
  /** How often `connectSecured` has succeeded. */
  readonly logins: number
  connectSecured(sasl: NonNullable<ClientOptions['sasl']>): Promise<Client>
}

/** Starts them with their data in `folder`. */
export async function startSoakCluster(folder: string): Promise<SoakCluster> {
  const authority = newAuthority()
  const address = { host: HOST, port: 0, advertisedHost: HOST }
  const cluster = await startThreads({
    brokers: 3,
    host: HOST,
    ports: [0, 0, 0],
    folder,
    heartbeatTimeoutMs: STILL_MS_MAX,
    properties: Object.fromEntries(Object.entries(SETTINGS).map(([key, it]) => [key, String(it)])),
    listeners: [
      { name: 'PLAINTEXT', protocol: 'PLAINTEXT', ...address },
      {
        name: 'SASL_SSL',
        protocol: 'SASL_SSL',
        ...address,
        tls: { ...serverCertificate(authority, [HOST]), clientAuth: 'none' },
        sasl: {
          mechanisms: [{ name: 'SCRAM-SHA-256', reauthMs: 0 }],
          users: [],
          frameBytesMax: 4096,
          failureDelayMs: 0,
        },
      },
    ],
    entry: new URL('./broker-thread-main.ts', import.meta.url),
  })
  const secured = cluster.listeners[1]?.bootstrapServers ?? ''
  let logins = 0
  return {
    cluster,
    get logins(): number {
      return logins
    },
    async connectSecured(sasl): Promise<Client> {
      const client = await Client.connect(secured, { tls: { ca: authority.cert }, sasl })
      logins++
      return client
    },
  }
}
