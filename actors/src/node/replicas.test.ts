// Replicas follow the metadata until their broker stops.
import { ONE_UUID, type Uuid } from '@actorlog/bytes'
import { FileError, type Files, faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import {
  type BrokerImage,
  type PartitionImage,
  PersistentMap,
  type TopicImage,
} from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { BatchBuilder } from '@actorlog/records'
import type { AnyRef } from '@actorlog/runtime'
import {
  type Log,
  OFFSET_CHECKPOINTS,
  readOffsetCheckpoint,
  type StorageError,
} from '@actorlog/storage'
import t from 'tap'
import { BARE_IMAGE, IMAGE, uuid, viewOf } from '../api/fixtures/small-cluster.ts'
import type { PartitionProps } from '../partition/partition.ts'
import type { PlacedDirectory } from '../protocols/data-thread-protocol.ts'
import type { LiveView } from '../view/live-view.ts'
import { DataFolders } from './data-folders.ts'
import type { Move } from './log-mover.ts'
import { Replicas } from './replicas.ts'

type Spawned = PartitionProps & { readonly log: Log; readonly ref: AnyRef }

/** The replicas of broker 1; messages to other actors are only recorded. */
function hosted(files: Files, { paths = ['/data'], image = IMAGE } = {}) {
  const spawned: Spawned[] = []
  const failures: Error[] = []
  /** Error codes sent to requests that wait at removed replicas. */
  const reasons = new Set<number | undefined>()
  /** Messages to actors, and the pauses between them. */
  const told: string[] = []
  const moves: Move[] = []
  const places: PlacedDirectory[] = []
  const view = { ...viewOf({ image }), gates: new Map() }
  let ids = 101
  let refs = 0
  const identity = { brokerId: 1, clusterId: 'a-cluster' }
  const folders = new DataFolders({
    files,
    paths,
    newDirectoryId: () => uuid(ids++),
    ...identity,
  })
  const context = {
    timestamp: 1,
    now: 1,
    random: { bytes: (length: number) => new Uint8Array(length) },
    thread: {},
    doors: { files },
    spawn: (kind: { name: string }, props: PartitionProps) => {
      const ref = ++refs as AnyRef
      if (kind.name === 'partition')
        spawned.push({ ...props, ref, log: replicas.take(props.logId) })
      return ref
    },
    tell: (_ref: unknown, message: { type: string; errorCode?: number; move?: Move }) => {
      const { type, errorCode, move } = message
      told.push(type)
      if (move !== undefined) moves.push(move)
      if (type === 'remove') reasons.add(errorCode)
    },
    stop: () => {},
    count: () => {},
    trace: () => {},
  }
  const replicas: Replicas = new Replicas({
    view: view as unknown as LiveView,
    folders,
    context: context as never,
    storageFailed: (error) => failures.push(error),
    placed: (place) => places.push(place),
    tell: () => {},
    route: () => {},
    lost: () => {},
  })
  follow()
  /** Applies an image completely, counting the pauses. */
  function follow(before?: typeof IMAGE): number {
    let pauses = 0
    for (const _ of replicas.follow(before)) {
      told.push('pause')
      pauses++
    }
    return pauses
  }
  const show = (image: typeof IMAGE) => {
    const before = view.image
    Object.assign(view, { image })
    return follow(before)
  }
  const named = () => files.list('/data').folders
  const moveReplica = replicas.moveReplica.bind(replicas)
  return {
    ...{ replicas, show, spawned, failures, reasons, told, moves, places, moveReplica },
    folders: named,
  }
}

t.test('the folder of a deleted replica is renamed immediately', async (t) => {
  const { folders, show } = hosted(new MemoryFiles())
  t.ok(folders().includes('orders-0'))
  show(BARE_IMAGE)
  t.notOk(folders().includes('orders-0'))
})

t.test('a new log is added to the recovery point checkpoint immediately', async (t) => {
  const files = new MemoryFiles()
  const named = () =>
    readOffsetCheckpoint(files, `/data/${OFFSET_CHECKPOINTS.recoveryPoint}`).map((it) => it.topic)
  const { show } = hosted(files)
  t.ok(named().includes('orders'))
  show(BARE_IMAGE)
  show(IMAGE)
  t.ok(named().includes('orders'))
})

t.test('many replicas are created and removed in small batches', async (t) => {
  const { show, spawned } = hosted(new MemoryFiles())
  const topics = [...IMAGE.topics.values()].map((topic) => {
    const partitions = Array.from({ length: 200 }, () => topic.partitions[0] as PartitionImage)
    return [topic.id, { ...topic, partitions }] as const
  })
  const hostedBefore = spawned.length
  const pauses = show({ ...IMAGE, topics: PersistentMap.of(topics) })
  t.ok(spawned.length - hostedBefore > 300)
  t.ok(pauses > 3, 'other messages run in between')
  t.ok(show(BARE_IMAGE) > 3)
})

t.test('coordinators learn of a deleted topic before it can be recreated', async (t) => {
  const { show, told } = hosted(new MemoryFiles())
  const topics = [...IMAGE.topics.values()].map((topic) => {
    const partitions = Array.from({ length: 200 }, () => topic.partitions[0] as PartitionImage)
    return [topic.id, { ...topic, partitions }] as const
  })
  show({ ...IMAGE, topics: PersistentMap.of(topics) })
  told.length = 0
  show(BARE_IMAGE)
  t.ok(told.includes('pause'))
  const first = told.indexOf('topicsDeleted')
  t.ok(first >= 0 && first < told.indexOf('pause'), 'coordinators are told before clients')
})

t.test('requests at a replica that moved away are told to find the leader', async (t) => {
  const deleted = hosted(new MemoryFiles())
  deleted.show(BARE_IMAGE)
  t.same([...deleted.reasons], [errorCodes.UNKNOWN_TOPIC_OR_PARTITION])
  const moved = hosted(new MemoryFiles())
  const topics = [...IMAGE.topics.values()].map((topic) => {
    const partitions = topic.partitions.map((partition) => ({ ...partition, replicas: [2, 3] }))
    return [topic.id, { ...topic, partitions }] as const
  })
  moved.show({ ...IMAGE, topics: PersistentMap.of(topics) })
  t.same([...moved.reasons], [errorCodes.NOT_LEADER_OR_FOLLOWER])
})

t.test(
  'a write error of a replica whose folder was deleted is not reported as a disk failure',
  async (t) => {
    const files = new MemoryFiles()
    const { show, spawned, replicas } = hosted(files)
    const [{ log, topicId, index, ref }] = spawned as [Spawned]
    log.append(oneRecord(), { leaderEpoch: 6, timestamp: 1 })
    const report = { topicId, index, replica: ref, failure: { code: 'ENOENT', path: log.folder } }
    t.match(replicas.failureOf(report), { code: 'ENOENT' }, 'it is while the replica is hosted')
    show(BARE_IMAGE)
    files.removeFolder(log.folder)
    const missed = caught(() => log.roll(2))
    t.match(missed, { code: 'ENOENT' })
    t.equal(replicas.failureOf(report), undefined)
  },
)

t.test('a disk failure while flushing an old segment is reported', async (t) => {
  let isBroken = false
  const rule = ({ operation }: { readonly operation: string }) =>
    isBroken && operation === 'sync' ? { code: 'EIO' } : undefined
  const { replicas, spawned, failures } = hosted(faultyFiles(new MemoryFiles(), rule))
  const [{ log }] = spawned as [Spawned]
  log.append(oneRecord(), { leaderEpoch: 6, timestamp: 1 })
  log.roll(2)
  isBroken = true
  replicas.flushSealed(2)
  t.match(failures, [{ code: 'EIO', folder: '/data/orders-0' }])
})

t.test('a new replica moves to another directory if its disk fails immediately', async (t) => {
  const rule = ({ operation, path }: { readonly operation: string; readonly path: string }) =>
    operation === 'makeFolder' && path.startsWith('/more/') ? { code: 'EIO' } : undefined
  const files = faultyFiles(new MemoryFiles(), rule)
  const broker = hosted(files, { paths: ['/data', '/more'], image: BARE_IMAGE })
  const [orders] = [...IMAGE.topics.values()] as [TopicImage]
  const partitions = orders.partitions.map((each) => {
    return { ...each, replicas: [1], directories: [ONE_UUID], leader: 1 }
  })
  broker.show({ ...IMAGE, topics: PersistentMap.of([[orders.id, { ...orders, partitions }]]) })
  t.equal(broker.spawned.length + broker.failures.length, partitions.length)
  t.ok(broker.failures.length > 0)
  for (const failure of broker.failures) t.ok(broker.replicas.lose(failure))
  const folders = broker.spawned.map(({ log }) => log.folder).sort()
  t.same(folders, ['/data/orders-0', '/data/orders-1', '/data/orders-2'])
})

t.test('a replica moved this way inherits no checkpoint of a deleted topic', async (t) => {
  const rule = ({ operation, path }: { readonly operation: string; readonly path: string }) =>
    operation === 'makeFolder' && path.startsWith('/more/') ? { code: 'EIO' } : undefined
  const files = faultyFiles(new MemoryFiles(), rule)
  const [orders, offsets] = [...IMAGE.topics.values()] as [TopicImage, TopicImage]
  const only = (topic: TopicImage, directory: Uuid): [Uuid, TopicImage] => {
    const [first] = topic.partitions as [PartitionImage]
    const partition = { ...first, replicas: [1], directories: [directory], leader: 1 }
    return [topic.id, { ...topic, partitions: [partition] }]
  }
  const stays = only(offsets, uuid(101))
  const imageOf = (...topics: [Uuid, TopicImage][]) => {
    return { ...IMAGE, topics: PersistentMap.of([stays, ...topics]) }
  }
  const image = imageOf(only(orders, uuid(101)))
  const { replicas, show, spawned, failures } = hosted(files, { paths: ['/data', '/more'], image })
  const log = spawned.find(({ topicName }) => topicName === 'orders')?.log
  log?.append(oneRecord(), { leaderEpoch: 6, timestamp: 1 })
  log?.roll(2)
  replicas.flushSealed(2)
  replicas.checkpointRecovery()
  const pointOfOrders = () =>
    readOffsetCheckpoint(files, `/data/${OFFSET_CHECKPOINTS.recoveryPoint}`).find(
      ({ topic }) => topic === 'orders',
    )?.offset
  t.equal(pointOfOrders(), 1)
  show(imageOf())
  show(imageOf(only({ ...orders, id: uuid(55) }, ONE_UUID)))
  for (const failure of failures) replicas.lose(failure)
  t.equal(spawned.at(-1)?.log.folder, '/data/orders-0')
  t.equal(pointOfOrders(), 0)
})

t.test('a log whose old disk fails at the end of its move waits for the controller', async (t) => {
  let isBroken = false
  const rule = ({ operation, path }: { readonly operation: string; readonly path: string }) =>
    isBroken && operation === 'syncFolder' && path === '/old' ? { code: 'EIO' } : undefined
  const [orders] = [...IMAGE.topics.values()] as [TopicImage]
  const imageIn = (directory: Uuid) => {
    const [first] = orders.partitions as [PartitionImage]
    const partition = { ...first, replicas: [1], isr: [1], directories: [directory], leader: 1 }
    const topic = { ...orders, partitions: [partition] }
    return { ...IMAGE, topics: PersistentMap.of([[orders.id, topic]]) }
  }
  const broker = hosted(faultyFiles(new MemoryFiles(), rule), {
    paths: ['/data', '/old', '/new'],
    image: imageIn(uuid(102)),
  })
  const { replicas, spawned, moves, places } = broker
  const [{ log }] = spawned as [Spawned]
  for (let count = 0; count < 3; count++) log.append(oneRecord(), { leaderEpoch: 6, timestamp: 1 })
  log.highWatermark = 3
  log.advanceLogStart(2)
  t.equal(broker.moveReplica({ topic: 'orders', partition: 0 }, '/new'), errorCodes.NONE)
  isBroken = true
  const [move] = moves as [Move]
  const failure = caught(() => move.settle())
  move.failed(failure)
  t.same(places, [{ topicId: orders.id, index: 0, directoryId: uuid(103) }])
  t.ok(replicas.lose(failure))
  t.same(replicas.logs, [], 'a power loss could bring the old folder back')
  replicas.checkpointRecovery()
  broker.show(imageIn(uuid(103)))
  const again = spawned.at(-1)?.log
  const { logStartOffset, highWatermark, endOffset } = log
  t.match(again, { folder: '/new/orders-0', logStartOffset, highWatermark, endOffset })
  t.equal(logStartOffset, 2)
})

t.test('a broker registered without directories stops when any of them fails', async (t) => {
  const paths = ['/data', '/more']
  const failure = new FileError('EIO', 'write', '/more/orders-0')
  t.ok(hosted(new MemoryFiles(), { paths }).replicas.lose(failure))
  const own = { ...(IMAGE.brokers.get(1) as BrokerImage), directories: [] }
  const image = { ...IMAGE, brokers: IMAGE.brokers.set(1, own) }
  t.notOk(hosted(new MemoryFiles(), { paths, image }).replicas.lose(failure))
})

function oneRecord(): Uint8Array {
  const builder = new BatchBuilder(100)
  builder.append(1, null, new Uint8Array(9))
  return builder.build()
}

function caught(act: () => void): StorageError {
  try {
    act()
  } catch (error) {
    return error as StorageError
  }
  throw new Error('nothing was thrown')
}
