// `actorlog consume --share`: prints records as a member of a share group, and acknowledges each once it is written.

import { ActorlogError, type Admin, type Client } from '@actorlog/client'
import { type PartialCall, partitionName, Unavailable } from '@actorlog/operations'
import type { RawConsumedRecord } from '@actorlog/operations/records'
import type { DecodedParts } from '@actorlog/schema-registry/record-decoder'
import type { Warn } from '@actorlog/user-io'
import { printable, shellWord } from '@actorlog/user-io/text'
import { usageError } from '../command-error.ts'
import type { Cutoff } from '../cutoff.ts'
import { ClosedOutputError, type Io } from '../io.ts'
import { BatchedOutput, type Line } from '../output/batched-output.ts'
import type { RecordSelector } from './consume-decoding.ts'

/** How often `--exit` asks whether the group has reached the end. */
const lookEveryMs = 100
const lookUpMs = 30_000
const maxRecordsMax = 500

/** The flags of `consume` that decide about share groups. */
export interface ShareFlags {
  readonly share?: true
  readonly release?: true
  readonly reject?: true
  readonly group?: string
  readonly offset: readonly string[]
}

/** How to read as a member. */
export interface ShareMode {
  readonly group: string
  readonly acknowledgement: 'accept' | 'release' | 'reject'
  /** Where a group that does not exist yet starts; undefined: the start, unless the group has its own setting. */
  readonly from: 'earliest' | 'latest' | undefined
}

/** What to read. */
export interface ShareJob {
  readonly topics: readonly string[]
  readonly limit: number | undefined
  readonly exits: boolean
  readonly selector: RecordSelector
  readonly print: (record: RawConsumedRecord, decoded: DecodedParts, broker?: number) => Line
}

const startWords: ReadonlyMap<string, 'earliest' | 'latest'> = new Map([
  ['start', 'earliest'],
  ['beginning', 'earliest'],
  ['earliest', 'earliest'],
  ['end', 'latest'],
  ['latest', 'latest'],
])

/** Validates the flags; undefined without --share. `others` says which flags of plain consumers were given. */
export function shareModeOf(
  flags: ShareFlags,
  others: { readonly hasPartitions: boolean; readonly hasIsolation: boolean },
): ShareMode | undefined {
  const { share, release, reject, group, offset } = flags
  if (share !== true) {
    if (release || reject) throw usageError('--release and --reject need --share')
    return undefined
  }
  if (group === undefined) {
    throw usageError('--share needs a group', 'actorlog consume TOPIC --share -g GROUP')
  }
  const name = shellWord(group)
  if (release && reject) throw usageError('choose either --release or --reject')
  if (others.hasPartitions) throw usageError('a share group assigns the partitions: omit -p')
  if (others.hasIsolation) {
    throw usageError(
      'the isolation level is a setting of the share group',
      `actorlog config set -g ${name} share.isolation.level=read_committed`,
    )
  }
  const from = startWords.get(offset[0] ?? '')
  if (offset.length > (from === undefined ? 0 : 1)) {
    throw usageError(
      'with --share, -o is start or end, and applies to a new group',
      `actorlog group seek ${name} --help`,
    )
  }
  return { group, from, acknowledgement: release ? 'release' : reject ? 'reject' : 'accept' }
}

/** Prints until the limit, the end or the cutoff. `places` are the partitions of the topics. */
export async function consumeShared(
  io: Io,
  client: Client,
  job: ShareJob & ShareMode,
  places: readonly {
    readonly topic: string
    readonly partition: number
    readonly leader: number
  }[],
  cutoff: Cutoff,
  warn: Warn,
): Promise<{
  readonly count: number
  readonly isComplete: boolean
  readonly missing: string | undefined
}> {
  const { admin } = client
  const { group, topics, limit } = job
  const unavailable = new Unavailable()
  const timeout = Math.min(lookUpMs, Math.ceil(cutoff.remainingMs / 2))
  const call = { timeout, onUnavailable: unavailable.add }
  const latest = await admin.listOffsets(places, 'latest', call)
  if (unavailable.text !== undefined) warn(`not read until a leader responds: ${unavailable.text}`)
  await createGroup(admin, job, places, call)
  const ends = job.exits ? latest : undefined
  const stop = new AbortController()
  cutoff.onReached(() => stop.abort())
  let failure: ActorlogError | undefined
  const consumer = client.shareConsumer({
    group,
    topics,
    acknowledgement: 'explicit',
    // Records that are locked but not printed would use up their deliveries.
    ...(limit === undefined ? {} : { maxRecords: Math.min(limit, maxRecordsMax) }),
    signal: stop.signal,
    onAcknowledged: ({ error }) => {
      if (error === undefined || error.code === failure?.code) return
      failure = error
      io.stderr.write(`warning: records may be delivered again: ${printable(error.message)}\n`)
    },
  })
  let isComplete = false
  const watching = (async () => {
    while (ends !== undefined && !stop.signal.aborted) {
      await cutoff.pause(lookEveryMs)
      isComplete = await hasReached(admin, group, ends, stop.signal)
      if (isComplete) stop.abort()
    }
  })()
  const leaders = new Map(places.map((place) => [partitionName(place), place.leader]))
  const output = new BatchedOutput(io.stdout)
  let count = 0
  try {
    for await (const record of consumer) {
      const decoded = (await job.selector.select(record)) ?? {}
      void output.add(job.print(record, decoded, leaders.get(partitionName(record))))
      await output.flush()
      count += 1
      if (!stop.signal.aborted) consumer[job.acknowledgement](record)
      if (count === limit) break
    }
  } catch (error) {
    // The cutoff has ended a lookup, whose record is released.
    if (!cutoff.isReached || error instanceof ClosedOutputError) throw error
  } finally {
    stop.abort()
    await watching
    await consumer.close()
  }
  return { count, isComplete, missing: job.exits ? unavailable.text : undefined }
}

/** A new group starts where other uses of `consume` do, at the start; Kafka's default for share groups is the end. */
async function createGroup(
  admin: Admin,
  { group, from }: ShareMode,
  places: readonly { readonly topic: string; readonly partition: number }[],
  call: PartialCall,
): Promise<void> {
  try {
    await admin.describeGroups([group], { lag: 'offsets', onUnavailable: () => {} })
    return
  } catch (error) {
    if (!(error instanceof ActorlogError && error.code === 'GROUP_ID_NOT_FOUND')) throw error
  }
  const settings = await admin.describeConfigs({ type: 'group', name: group })
  const reset = settings.find(({ name }) => name === 'share.auto.offset.reset')
  if (from === undefined && reset?.source === 'DYNAMIC_GROUP_CONFIG') return
  const found = await admin.listOffsets(places, from ?? 'earliest', call)
  const known = new Map(found.map((it) => [partitionName(it), it.offset]))
  // Where the start is unknown, 0 stands for it. The end is where a partition starts by default.
  const offsets = (from === 'latest' ? found : places).map(({ topic, partition }) => {
    return { topic, partition, offset: known.get(partitionName({ topic, partition })) ?? 0n }
  })
  await admin.alterShareGroupOffsets(group, offsets).catch((error: ActorlogError) => {
    // Another member was faster.
    if (error.code !== 'NON_EMPTY_GROUP') throw error
  })
}

/** Whether the group, with all its members, has finished as many records as there were at the start. */
async function hasReached(
  admin: Admin,
  group: string,
  ends: readonly {
    readonly topic: string
    readonly partition: number
    readonly offset: bigint | undefined
  }[],
  signal: AbortSignal,
): Promise<boolean> {
  // The group may not exist yet, and lasting errors end the consumer itself.
  const [described] = await admin
    .describeGroups([group], { signal, lag: 'offsets', onUnavailable: () => {} })
    .catch(() => [])
  const offsets = new Map(described?.offsets.map((it) => [partitionName(it), it]))
  return ends.every((end) => {
    const { logEndOffset, lag } = offsets.get(partitionName(end)) ?? {}
    return (
      logEndOffset !== undefined && lag !== undefined && logEndOffset - lag >= (end.offset ?? 0n)
    )
  })
}
