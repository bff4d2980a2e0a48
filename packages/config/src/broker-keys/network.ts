// Listeners, sockets, connections, request queues.
import { type ConfigKey, type ConfigValue, INT_MAX, int, list, long, text } from '../key.ts'
import { atLeast, oneOf, required } from '../validity.ts'

const broker = { update: 'per-broker' } as const
const cluster = { update: 'cluster-wide' } as const

export const NETWORK_KEYS: readonly ConfigKey[] = [
  list(
    'listeners',
    ['PLAINTEXT://:9092'],
    'Where the broker listens: NAME://host:port, comma-separated. Port 0 picks a free one.',
    broker,
  ),
  list(
    'advertised.listeners',
    null,
    'The addresses that clients receive, if they differ from listeners.',
    { synonyms: ['listeners'] },
  ),
  text(
    'listener.security.protocol.map',
    'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'The security protocol of each listener name.',
    broker,
  ),
  text('inter.broker.listener.name', null, 'The listener over which brokers talk to each other.'),
  text(
    'security.inter.broker.protocol',
    'PLAINTEXT',
    'The protocol between brokers where no listener is named for it.',
    { valid: oneOf('PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL') },
  ),
  list(
    'early.start.listeners',
    null,
    'Listeners that open before the broker is ready to authorize.',
  ),
  int('socket.listen.backlog.size', 50, 'Connections that may wait to be accepted.', {
    valid: atLeast(1),
  }),
  int(
    'socket.send.buffer.bytes',
    102_400,
    'The kernel’s send buffer of a connection; -1: the kernel’s default.',
  ),
  int(
    'socket.receive.buffer.bytes',
    102_400,
    'The kernel’s receive buffer of a connection; -1: the kernel’s default.',
  ),
  int(
    'socket.request.max.bytes',
    104_857_600,
    'The largest request; a longer one closes the connection.',
    { valid: atLeast(1) },
  ),
  long(
    'socket.connection.setup.timeout.ms',
    10_000,
    'How long a connection to another broker may take to be set up.',
  ),
  long(
    'socket.connection.setup.timeout.max.ms',
    30_000,
    'The longest that setting up a connection may take after several failures.',
  ),
  int('max.connections', INT_MAX, 'Maximum number of connections to a broker; further ones wait.', {
    ...cluster,
    requires: required((count) => count > 0, 'Invalid max.connections 0'),
    valid: atLeast(0),
  }),
  int(
    'max.connections.per.ip',
    INT_MAX,
    'Maximum number of connections from one address; further ones are closed.',
    {
      ...cluster,
      valid: atLeast(0),
    },
  ),
  text(
    'max.connections.per.ip.overrides',
    '',
    'Limits for individual addresses: address:count, comma-separated.',
    { ...cluster, requires: hostCounts },
  ),
  int('max.connection.creation.rate', INT_MAX, 'New connections per second; further ones wait.', {
    ...cluster,
    requires: required((rate) => rate > 0, 'Invalid max.connection.creation.rate 0'),
    valid: atLeast(0),
  }),
  long(
    'connections.max.idle.ms',
    600_000,
    'A connection without requests for this long is closed.',
  ),
  long(
    'connections.max.reauth.ms',
    0,
    'An authenticated connection must authenticate again after this long; 0: never.',
  ),
  int(
    'connection.failed.authentication.delay.ms',
    100,
    'Delay before a connection is closed after its authentication failed.',
    { valid: atLeast(0) },
  ),
  int(
    'queued.max.requests',
    500,
    'Maximum number of queued requests before a broker stops reading from its connections.',
    { valid: atLeast(1) },
  ),
  long('queued.max.request.bytes', -1, 'Maximum bytes of queued requests; -1: no limit.'),
  int('request.timeout.ms', 30_000, 'How long a broker waits for a response from another.'),
  int(
    'num.network.threads',
    3,
    'Threads that read and write sockets; here a broker has one thread.',
    { ...cluster, valid: atLeast(1) },
  ),
  int('num.io.threads', 8, 'Threads that process requests; here a broker has one thread.', {
    ...cluster,
    valid: atLeast(1),
  }),
  int('background.threads', 10, 'Threads for background work; here actors do it.', {
    ...cluster,
    valid: atLeast(1),
  }),
  int('fetch.max.bytes', 57_671_680, 'The maximum size of a fetch response.', {
    valid: atLeast(1024),
  }),
  int(
    'max.incremental.fetch.session.cache.slots',
    1000,
    'Maximum number of fetch sessions of a broker (KIP-227).',
    { valid: atLeast(0) },
  ),
  int(
    'max.request.partition.size.limit',
    2000,
    'Maximum number of partitions in a DescribeTopicPartitions response.',
    { valid: atLeast(1) },
  ),
]

function hostCounts(value: ConfigValue): string | undefined {
  const entries = value === '' ? [] : String(value).split(',')
  return entries.every((entry) => /^\S+:\d+$/.test(entry.trim()))
    ? undefined
    : 'max.connections.per.ip.overrides is a list of host:count, with commas between'
}
