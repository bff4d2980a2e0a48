// The settings that Kafka 4.4 has added. Only a cluster with that Kafka version knows them.
import {
  DEAD_LETTER_BROKER_KEYS,
  DEAD_LETTER_GROUP_KEYS,
  DEAD_LETTER_TOPIC_KEYS,
} from './dead-letter-keys.ts'
import {
  boolean,
  type ConfigKey,
  int,
  javaClass,
  type KeyOptions,
  list,
  long,
  text,
} from './key.ts'
import { atLeast, between } from './validity.ts'

/** The longest array that a JVM can allocate, and so Kafka's way to say that there is no limit. */
const DECOMPRESSED_BYTES_MAX = 2_147_483_639

const PROTOCOLS = ['consumer', 'share', 'streams']

const dynamic = { update: 'cluster-wide' } as const
const from = (name: string): KeyOptions => ({ ...dynamic, synonyms: [name] })
const internal = (min: number): KeyOptions => ({ internal: true, valid: atLeast(min) })

export const KAFKA_4_4_TOPIC_KEYS: readonly ConfigKey[] = [
  ...DEAD_LETTER_TOPIC_KEYS,
  int(
    'max.decompressed.message.bytes',
    DECOMPRESSED_BYTES_MAX,
    'The largest record that is accepted in a compressed batch, after decompression. Lookups by time and compaction fail at a larger one that is already stored.',
    { ...from('max.decompressed.message.bytes'), valid: between(1, DECOMPRESSED_BYTES_MAX) },
  ),
  long(
    'remote.copy.lag.bytes',
    -1,
    'With tiered storage: newer bytes before a segment is copied.',
    {
      ...from('log.remote.copy.lag.bytes'),
      valid: atLeast(-1),
    },
  ),
  long('remote.copy.lag.ms', 0, 'With tiered storage: the age at which a segment is copied.', {
    ...from('log.remote.copy.lag.ms'),
    valid: atLeast(-1),
  }),
]

export const KAFKA_4_4_GROUP_KEYS: readonly ConfigKey[] = [
  ...DEAD_LETTER_GROUP_KEYS,
  ...PROTOCOLS.map((protocol) =>
    boolean(
      `${protocol}.assignor.offload.enable`,
      true,
      `Whether a background thread computes the assignments of a ${protocol} group.`,
      { ...from(`group.${protocol}.assignor.offload.enable`), internal: true },
    ),
  ),
  long(
    'streams.acceptable.recovery.lag',
    10_000,
    'The lag up to which a member counts as caught up with the state of a task.',
    { ...from('group.streams.acceptable.recovery.lag'), ...internal(0) },
  ),
  text(
    'streams.assignor.name',
    null,
    'The task assignor of a streams group; only sticky exists.',
    from('group.streams.assignors'),
  ),
  int('streams.num.warmup.replicas', 2, 'How many warm-up tasks a streams group runs at a time.', {
    ...from('group.streams.num.warmup.replicas'),
    ...internal(0),
  }),
  list(
    'streams.rack.aware.assignment.tags',
    [],
    'The client tags that members of a streams group should have; a member without them is told.',
    from('group.streams.rack.aware.assignment.tags'),
  ),
  int(
    'streams.task.offset.interval.ms',
    60_000,
    'How often a member of a streams group reports the offsets of its tasks.',
    { ...from('group.streams.task.offset.interval.ms'), ...internal(1) },
  ),
]

export const KAFKA_4_4_BROKER_KEYS: readonly ConfigKey[] = [
  ...DEAD_LETTER_BROKER_KEYS,
  ...PROTOCOLS.map((protocol) =>
    boolean(
      `group.${protocol}.assignor.offload.enable`,
      true,
      `Default of ${protocol}.assignor.offload.enable.`,
      { ...dynamic, internal: true },
    ),
  ),
  long(
    'group.streams.acceptable.recovery.lag',
    10_000,
    'Default of streams.acceptable.recovery.lag.',
    internal(0),
  ),
  list('group.streams.assignors', ['sticky'], 'The task assignors that streams groups may use.'),
  int('group.streams.max.warmup.replicas', 20, 'The maximum that a group can set.', internal(0)),
  int(
    'group.streams.min.task.offset.interval.ms',
    15_000,
    "The least value of a group's streams.task.offset.interval.ms.",
    internal(1),
  ),
  int(
    'group.streams.num.warmup.replicas',
    2,
    'Default of streams.num.warmup.replicas.',
    internal(0),
  ),
  list(
    'group.streams.rack.aware.assignment.tags',
    [],
    'Default of streams.rack.aware.assignment.tags.',
  ),
  int(
    'group.streams.task.offset.interval.ms',
    60_000,
    'Default of streams.task.offset.interval.ms.',
    internal(1),
  ),
  javaClass(
    'group.streams.topology.description.plugin.class',
    null,
    'The plug-in that stores the descriptions of topologies.',
  ),
  long('log.remote.copy.lag.bytes', -1, 'Default of remote.copy.lag.bytes.', {
    ...dynamic,
    valid: atLeast(-1),
  }),
  long('log.remote.copy.lag.ms', 0, 'Default of remote.copy.lag.ms.', {
    ...dynamic,
    valid: atLeast(-1),
  }),
  int(
    'max.decompressed.message.bytes',
    DECOMPRESSED_BYTES_MAX,
    'Default of the topic setting of this name.',
    { ...dynamic, valid: between(1, DECOMPRESSED_BYTES_MAX) },
  ),
]
