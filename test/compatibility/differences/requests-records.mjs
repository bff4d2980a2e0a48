// Records: written, read, looked for; and batches that no broker takes.
import { BatchBuilder, RecordBatch } from '@actorlog/records'

const NOBODYS = 'bWFkZS1mb3ItdGVzdHMtMQ'
/** Old records would be deleted by whichever broker looks first. */
const TIMESTAMP = Date.now() - 60_000

function batch(fields = {}, count = 2) {
  const builder = new BatchBuilder()
  for (let n = 0; n < count; n++) {
    builder.append(TIMESTAMP + n, Buffer.from(`key-${n}`), Buffer.from(`value-${n}`))
  }
  return builder.build(fields)
}

/** A batch with one byte changed, behind its checksum or before. */
function spoiled(at, value, isSummed = false) {
  const bytes = batch()
  bytes[at] = value
  if (isSummed) RecordBatch.updateCrc(bytes, 0)
  return bytes
}

/** A compressed batch with a valid length and checksum, after `change`. */
function compressed(codec, change) {
  const bytes = Buffer.from(batch({ codec }))
  const changed = change(bytes) ?? bytes
  changed.writeInt32BE(changed.length - 12, 8)
  RecordBatch.updateCrc(changed, 0)
  return changed
}

const claiming = (count) => (bytes) => {
  bytes.writeInt32BE(count - 1, 23)
  bytes.writeInt32BE(count, 57)
}

const topicIn = (version, idsFrom, told, name = 'orders', key = 'name') =>
  version >= idsFrom ? { topicId: name === 'orders' ? told.orders : NOBODYS } : { [key]: name }

const produce = (name, records, more = {}) => ({
  api: 'Produce',
  name,
  body: (version, told) => ({
    transactionalId: null,
    acks: -1,
    timeoutMs: 5000,
    topicData: [
      {
        ...topicIn(version, 13, told, more.topic),
        partitionData: [{ index: more.index ?? 0, records }],
      },
    ],
    ...more.request,
  }),
})

const fetch = (name, partition, more = {}) => ({
  api: 'Fetch',
  name,
  body: (version, told) => ({
    maxWaitMs: 10,
    minBytes: 1,
    topics: [
      {
        ...topicIn(version, 13, told, more.topic, 'topic'),
        partitions: [
          {
            partition: 0,
            fetchOffset: 0,
            partitionMaxBytes: 1_000_000,
            ...(typeof partition === 'function' ? partition(version) : partition),
          },
        ],
      },
    ],
    ...more.request?.(version),
  }),
})

const find = (name, timestamps, more = {}) => ({
  api: 'ListOffsets',
  name,
  body: (version) => ({
    replicaId: -1,
    topics: [
      {
        name: more.topic ?? 'orders',
        partitions: timestamps.map((timestamp, index) => ({
          partitionIndex: more.partition ?? index,
          timestamp,
          ...(version >= 4 && more.epoch !== undefined ? { currentLeaderEpoch: more.epoch } : {}),
        })),
      },
    ],
    ...(version >= 2 ? { isolationLevel: more.isolation ?? 0 } : {}),
  }),
})

export const recordSteps = [
  produce('a good batch', batch()),
  produce('a batch of nothing', batch().subarray(0, 61)),
  { ...produce('nothing', null), once: true },
  produce('no bytes', new Uint8Array(0)),
  produce('to an unknown topic', batch(), { topic: 'nowhere' }),
  produce('to an unknown partition', batch(), { index: 9 }),
  produce('with two acknowledgements', batch(), { request: { acks: 2 } }),
  produce('for the leader alone', batch(), { request: { acks: 1 }, index: 1 }),
  produce('two batches', Buffer.concat([batch(), batch()])),
  produce('a batch that is cut off', batch().subarray(0, 80)),
  produce('a wrong checksum', spoiled(100, 77)),
  produce('of an older format', spoiled(16, 1)),
  produce('with an unknown codec', spoiled(22, 7, true)),
  produce('as a control batch', spoiled(22, 0x20, true)),
  produce('with a wrong count', spoiled(60, 9, true)),
  produce('with wrong offsets', spoiled(26, 9, true)),
  ...['gzip', 'snappy', 'lz4', 'zstd'].flatMap((codec) =>
    Object.entries({
      'that is whole': () => {},
      'that is cut off': (bytes) => bytes.subarray(0, bytes.length - 12),
      'with a record too few': claiming(3),
      'with a record too many': claiming(1),
      'that hides a late timestamp': (bytes) => void bytes.writeBigInt64BE(2n ** 42n, 27),
    }).map(([name, change]) => ({
      ...produce(`a compressed batch ${name}, ${codec}`, compressed(codec, change)),
      from: 12,
    })),
  ),
  produce('with a wrong base offset', spoiled(7, 5)),
  produce(
    'with sequences of nobody we know',
    batch({ producerId: 4711, producerEpoch: 0, baseSequence: 5 }),
  ),
  produce('the same again', batch({ producerId: 4711, producerEpoch: 0, baseSequence: 5 })),
  produce('with a gap', batch({ producerId: 4711, producerEpoch: 0, baseSequence: 50 })),
  produce('of an old epoch', batch({ producerId: 4711, producerEpoch: -1, baseSequence: 7 })),
  produce('with a producer and no sequence', batch({ producerId: 4711, producerEpoch: 0 })),
  fetch('from the beginning', {}),
  fetch('the first batch, whatever its size', { partitionMaxBytes: 1 }),
  fetch('beyond the end', { fetchOffset: 100_000 }),
  fetch('before the beginning', { fetchOffset: -1 }),
  fetch('an unknown partition', { partition: 9 }),
  fetch('an unknown topic', {}, { topic: 'nowhere' }),
  fetch('in a later epoch', (version) => (version >= 9 ? { currentLeaderEpoch: 99 } : {})),
  fetch('what is committed', {}, { request: () => ({ isolationLevel: 1 }) }),
  fetch(
    'in an unknown session',
    {},
    {
      request: (version) => (version >= 7 ? { sessionId: 4711, sessionEpoch: 3 } : {}),
    },
  ),
  fetch(
    'in a session that never was',
    {},
    {
      request: (version) => (version >= 7 ? { sessionId: 0, sessionEpoch: 3 } : {}),
    },
  ),
  find('the ends', [-1, -1, -1]),
  find('the beginnings', [-2, -2, -2]),
  find('the newest, the earliest here, what is tiered', [-3, -4, -5]),
  find('of special times that came later', [-6, -7, -8]),
  find('by time', [TIMESTAMP, TIMESTAMP + 1, TIMESTAMP + 2]),
  find('the ends of what is committed', [-1, -2], { isolation: 1 }),
  find('in an unknown topic', [-1], { topic: 'nowhere' }),
  find('in an unknown partition', [-1], { partition: 9 }),
  find('in a later epoch', [-1], { epoch: 99 }),
  find('twice', [-1, -2], { partition: 0 }),
  {
    api: 'OffsetForLeaderEpoch',
    name: 'known, unknown, later',
    body: (version) => ({
      ...(version >= 3 ? { replicaId: -1 } : {}),
      topics: ['orders', 'nowhere'].map((topic) => ({
        topic,
        partitions: [
          { partition: 0, leaderEpoch: 0 },
          { partition: 1, leaderEpoch: 5 },
          { partition: 2, leaderEpoch: -1 },
          { partition: 9, leaderEpoch: 0 },
        ],
      })),
    }),
  },
  {
    api: 'InitProducerId',
    name: 'idempotent',
    body: () => ({ transactionalId: null, transactionTimeoutMs: 1000 }),
  },
  {
    api: 'InitProducerId',
    name: 'with an id of its own',
    from: 3,
    body: () => ({
      transactionalId: null,
      transactionTimeoutMs: 1000,
      producerId: 4711,
      producerEpoch: 0,
    }),
  },
  {
    api: 'InitProducerId',
    name: 'for a transaction without a name',
    body: () => ({ transactionalId: '', transactionTimeoutMs: 1000 }),
  },
  {
    api: 'DescribeProducers',
    name: 'known, unknown',
    body: () => ({
      topics: ['orders', 'nowhere', 'a b'].map((name) => ({ name, partitionIndexes: [0, 1, 9] })),
    }),
  },
  ...[
    ['some', 'orders', 0, 1],
    ['none', 'orders', 0, 0],
    ['all', 'orders', 1, -1],
    ['more than there are', 'orders', 2, 1000],
    ['before the first', 'orders', 0, -2],
    ['of an unknown partition', 'orders', 9, 1],
    ['of an unknown topic', 'nowhere', 0, 1],
    ['of an internal topic', '__consumer_offsets', 0, 1],
  ].map(([name, topic, partitionIndex, offset]) => ({
    api: 'DeleteRecords',
    name,
    body: () => ({
      topics: [{ name: topic, partitions: [{ partitionIndex, offset }] }],
      timeoutMs: 5000,
    }),
  })),
]
