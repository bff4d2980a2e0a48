// The logs of all partitions on disk at the end of a run, to compare replicas.

import { forEachBatch, RecordBatch } from '@actorlog/records'
import type { StoredBatch, StoredReplica } from '@actorlog/simulator-checkers/checkers'
import type { SimWorld } from '../world/sim-world.ts'
import { wrongEntriesOf } from './wrong-entries.ts'

/** `…/orders-0/00000000000000000000.log` */
const SEGMENT = /\/([^/]+)-(\d+)\/(\d{20})\.log$/
const LOG_SUFFIX = /log$/

/** The contents of one log's segments. */
interface Stored extends Pick<StoredReplica, 'isWhole' | 'batches' | 'wrongEntries'> {
  /** Of the oldest segment: the start of a log without batches. */
  readonly baseOffset: number
}

/** Reads every replica of these topics on every broker. */
export function storedReplicas(
  world: SimWorld,
  topics: readonly string[],
): readonly StoredReplica[] {
  return world.cluster.brokers.flatMap((broker) => replicasOf(world, broker, topics))
}

function replicasOf(world: SimWorld, broker: number, topics: readonly string[]): StoredReplica[] {
  const logs = new Map<string, Stored>()
  for (const { path } of world.disks.files(broker)) {
    const [, topic, number, baseOffset] = SEGMENT.exec(path) ?? []
    if (topic === undefined || number === undefined || !topics.includes(topic)) continue
    const bytes = world.disks.read(broker, path)
    if (bytes === undefined) continue
    const name = `${topic}-${number}`
    const [before, segment] = [logs.get(name), segmentOf(bytes)]
    const beside = (suffix: string) => world.disks.read(broker, path.replace(LOG_SUFFIX, suffix))
    const wrongEntries = wrongEntriesOf({
      baseOffset: Number(baseOffset),
      log: bytes,
      index: beside('index'),
      timeIndex: beside('timeindex'),
    })
    logs.set(name, {
      batches: [...(before?.batches ?? []), ...segment.batches],
      isWhole: before?.isWhole !== false && segment.isWhole,
      wrongEntries: [...(before?.wrongEntries ?? []), ...wrongEntries],
      baseOffset: Math.min(before?.baseOffset ?? Number.POSITIVE_INFINITY, Number(baseOffset)),
    })
  }
  return [...logs].map(([name, { batches, isWhole, wrongEntries, baseOffset }]) => {
    const cut = name.lastIndexOf('-')
    const [topic, partition] = [name.slice(0, cut), Number(name.slice(cut + 1))]
    const known = world.cluster.partition(topic, partition)
    return {
      broker,
      topic,
      partition,
      isLeader: known?.leader === broker,
      isInSync: known?.isr.includes(broker) ?? false,
      logStartOffset: batches[0]?.baseOffset ?? baseOffset,
      batches,
      isWhole,
      wrongEntries,
    }
  })
}

function segmentOf(bytes: Uint8Array): Pick<Stored, 'isWhole' | 'batches'> {
  const batches: StoredBatch[] = []
  const end = forEachBatch(bytes, 0, bytes.length, (at, sizeBytes) => {
    batches.push({
      baseOffset: RecordBatch.baseOffset(bytes, at),
      lastOffset: RecordBatch.lastOffset(bytes, at),
      leaderEpoch: RecordBatch.partitionLeaderEpoch(bytes, at),
      isControl: RecordBatch.isControl(bytes, at),
      producerId: RecordBatch.producerId(bytes, at),
      producerEpoch: RecordBatch.producerEpoch(bytes, at),
      baseSequence: RecordBatch.baseSequence(bytes, at),
      lastSequence: RecordBatch.lastSequence(bytes, at),
      sizeBytes,
      crc: RecordBatch.computeCrc(bytes, at),
      isSound: RecordBatch.crcMatches(bytes, at),
    })
  })
  return { batches, isWhole: end === bytes.length }
}
