// `actorlog consume`: prints a topic's records, for people or for programs.

import { setTimeout } from 'node:timers/promises'
import { ActorlogError, type Client, type Consumer, type TopicPartition } from '@actorlog/client'
import { type DecodedParts, decodedJson, withText } from '@actorlog/schema-registry/record-decoder'
import { type Command, Option } from 'commander'
import { noPartition } from '../../library/partitions/no-partition.ts'
import { partitionName } from '../../library/partitions/partition-name.ts'
import { type OffsetRange, offsetRanges } from '../../library/records/offset-range.ts'
import { isEmptyRange, watchEnds } from '../../library/records/read-bounds.ts'
import {
  kcatLine,
  printDecoded,
  type RawConsumedRecord,
  recordFields,
} from '../../library/records/record-line.ts'
import { jsonLine, prettyJson } from '../../library/text/json.ts'
import { count as counted, plural } from '../../library/text/plural.ts'
import { printableJson } from '../../library/text/printable.ts'
import { CommandError, usageError } from '../command-error.ts'
import type { Cutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, repeated, wholeNumber, withGlobals } from '../globals.ts'
import { type Io, written } from '../io.ts'
import { warner } from '../output/warning.ts'
import { incomplete } from '../partial-answer.ts'
import { PartitionBounds } from '../records/partition-bounds.ts'
import { recordFormat } from '../records/record-format.ts'
import { withProtoFlags } from '../schemas/proto-flags.ts'
import { registryUrlOption } from '../schemas/registry-flags.ts'
import { withClient } from '../session.ts'
import { type DecodingFlags, RecordSelector } from './consume-decoding.ts'
import { consumeShared, type ShareFlags, type ShareMode, shareModeOf } from './consume-share.ts'

type Isolation = 'read_committed' | 'read_uncommitted'
type GroupProtocol = 'classic' | 'consumer'
type Options = DecodingFlags &
  Pick<ShareFlags, 'share' | 'release' | 'reject'> & {
    readonly topic: readonly string[]
    readonly offset: readonly string[]
    readonly partitions?: string
    readonly partition?: string
    readonly group?: string
    readonly groupProtocol?: GroupProtocol
    readonly num?: string
    readonly maxMessages?: string
    readonly count?: string
    readonly exit?: true
    readonly tail?: string
    readonly regex?: true
    readonly readCommitted?: true
    readonly isolationLevel?: Isolation
  }
type RawConsumer = Consumer<Uint8Array | null, Uint8Array | null>

/** How long a command with an end waits for a missing leader. By then the controller has fenced a silent broker. */
const LEADER_WAIT_MS = 10_000
const LOOK_AGAIN_MS = 250

export function consumeCommand(io: Io): Command {
  const made = withGlobals(command('consume', 'read records from topics'), { isEndless: true })
    .argument('[topic...]')
    .option('-t, --topic <topic>', 'same as the argument (repeatable)', repeated, [])
    .option(
      '-o, --offset <offset>',
      'start (default), end, 47, +2, -3, 2:5, @time or @from:to',
      repeated,
      [],
    )
    .option('--from-beginning', 'the default: the start, or the committed offsets of a group')
    .option('-p, --partitions <list>', 'only these partitions, comma-separated')
    .option('--partition <list>', 'same as --partitions')
    .option('-g, --group <group>', 'join a consumer group and commit offsets')
    .addOption(
      new Option(
        '--group-protocol <name>',
        'with -g: consumer lets the broker assign (KIP-848)',
      ).choices(['classic', 'consumer']),
    )
    .option('--share', 'with -g: join a share group, which reads the topics as a queue')
    .option('--release', 'with --share: release the records instead of accepting them')
    .option('--reject', 'with --share: reject the records instead of accepting them')
    .option('-n, --num <count>', 'stop after this many records')
    .option('--max-messages <count>', 'same as --num')
    .option('-c, --count <count>', 'same as --num')
    .option('-e, --exit', 'stop at the current end of the topics')
    .option('--tail <count>', 'start this many records before the end of each partition')
    .option('-r, --regex', 'the topics are regular expressions, matched once at the start')
    .option('--filter-key <glob>', "only records whose whole key matches, such as 'cart-*'")
    .option('--filter-value <glob>', "only records whose whole value matches, such as '*error*'")
    .option(
      '--filter-header <name=glob>',
      'only records with such a header (repeatable)',
      repeated,
      [],
    )
    .option(
      '--where <expression>',
      "only records for which this JavaScript is true: 'value.total > 9'",
    )
    .option('-f, --format <format>', "output format, such as '%p %o %k %v\\n'")
    .option('-J, --envelope', "print kcat's JSON, one record per line")
    .option('--decode', 'decode Avro, Protobuf and framed JSON also with --json, -J and -f')
    .option('--raw', 'print keys and values without decoding them')
    .addOption(registryUrlOption())
    .option('--meta-only', 'omit keys, values and headers')
    .option('--read-committed', 'omit records of open and aborted transactions')
    .addOption(
      new Option('--isolation-level <level>', "Kafka's spelling of --read-committed").choices([
        'read_committed',
        'read_uncommitted',
      ]),
    )
  return withProtoFlags(made, 'decode values as plain Protobuf, by this .proto file').action(
    async (named: string[], options: Options) => {
      const job = jobFor(io, named, options)
      const read = async (client: Client, cutoff: Cutoff): Promise<void> => {
        const topics = options.regex ? await topicsMatching(client, job.topics) : job.topics
        await job.selector.open(cutoff.signal)
        await consume(io, client, { ...job, topics }, cutoff).finally(() => job.selector.report())
        job.selector.expectDecoded()
      }
      await withClient(io, job.globals, read, { endsItself: true })
    },
  )
}

/** What to read, validated before connecting. */
interface Job {
  readonly topics: readonly string[]
  readonly partitions: readonly number[] | undefined
  readonly group: string | undefined
  readonly groupProtocol: GroupProtocol
  readonly share: ShareMode | undefined
  /** Undefined in a group. */
  readonly range: OffsetRange | undefined
  readonly limit: number | undefined
  readonly exits: boolean
  readonly selector: RecordSelector
  readonly isolation: Isolation
  readonly globals: Globals
  /** `broker` is the leader of the record's partition, if known. */
  readonly print: (
    record: RawConsumedRecord,
    decoded: DecodedParts,
    broker?: number,
  ) => string | Uint8Array
}

function jobFor(io: Io, named: readonly string[], options: Options): Job {
  const globals = globalsOf(options)
  const { group } = options
  const tail = wholeNumber(options.tail, '--tail', { min: 0 })
  const offset = tail === undefined ? options.offset : [...options.offset, `-${tail}`]
  const selector = new RecordSelector(io, globals, options)
  if (options.share && (selector.hasFilter || tail !== undefined)) {
    throw usageError('a share group acknowledges every record it gets: omit --tail and the filters')
  }
  const topics = [...new Set([...named, ...options.topic])]
  if (topics.length === 0) {
    throw usageError("missing required argument 'topic'", 'actorlog consume --help')
  }
  const share = shareModeOf(options, {
    hasPartitions: (options.partitions ?? options.partition) !== undefined,
    hasIsolation: options.readCommitted === true || options.isolationLevel !== undefined,
  })
  if (group !== undefined && share === undefined && offset.some((word) => word !== 'stored')) {
    throw usageError('a group resumes at its committed offsets: omit either -g or the offset')
  }
  if (group === undefined && options.groupProtocol !== undefined) {
    throw usageError('--group-protocol needs a group: -g GROUP')
  }
  if (group === undefined && offset.includes('stored')) {
    throw usageError('-o stored needs the group that stored the offsets: -g GROUP')
  }
  return {
    topics,
    partitions: (options.partitions ?? options.partition)
      ?.split(',')
      .map((word) => wholeNumber(word.trim(), '-p', { min: 0 }) as number),
    group,
    share,
    groupProtocol: options.groupProtocol ?? 'classic',
    range: group === undefined ? offsetRanges(offset, Date.now(), warner(io, globals)) : undefined,
    limit: wholeNumber(options.num ?? options.maxMessages ?? options.count, '-n', { min: 0 }),
    exits: options.exit === true,
    selector,
    isolation: options.readCommitted
      ? 'read_committed'
      : (options.isolationLevel ?? 'read_uncommitted'),
    globals,
    print: printer(globals, options),
  }
}

async function consume(io: Io, client: Client, job: Job, cutoff: Cutoff): Promise<void> {
  const { topics, range, group, partitions, limit, globals } = job
  if (limit === 0) return
  const places = await placesOf(client, job)
  const warn = warner(io, globals)
  if (job.share !== undefined) {
    const read = await consumeShared(io, client, { ...job, ...job.share }, places, cutoff, warn)
    return report(io, job, { ...read, hasEnd: job.exits }, cutoff)
  }
  const giveUpAt = performance.now() + LEADER_WAIT_MS
  const bounds = new PartitionBounds(places, job)
  const { starts, ends, hasEnd } = bounds
  await bounds.lookUp(client.admin, cutoff, warn)
  if (bounds.missing !== undefined) warn(`not read until a leader responds: ${bounds.missing}`)
  else if (range !== undefined && hasEnd && isEmptyRange(starts, ends)) return
  const stop = new AbortController()
  let [isComplete, isAssigned] = [false, false]
  const end = (): void => {
    isComplete = true
    stop.abort()
  }
  cutoff.onReached(() => stop.abort())
  const consumer: RawConsumer = client.consumer({
    topics,
    ...(group === undefined ? {} : { group, groupProtocol: job.groupProtocol }),
    ...(partitions === undefined ? {} : { partitions }),
    // Without a group this applies only if records are deleted before they are read: what is left is not skipped.
    from: group === undefined ? 'earliest' : 'committed',
    isolation: job.isolation,
    signal: stop.signal,
    onAssigned: (assigned) => {
      isAssigned = true
      seek(assigned)
    },
  })
  const sought = new Set<string>()
  const seek = (assigned: readonly TopicPartition[]): void => {
    for (const place of range === undefined ? [] : assigned) {
      const name = partitionName(place)
      const start = bounds.isMissing(name) ? 'latest' : starts.get(name)
      if (start !== undefined && !sought.has(name)) consumer.seek(place, start)
      if (start !== 'latest') sought.add(name)
    }
  }
  const follow = async (): Promise<void> => {
    while (bounds.missing !== undefined && !(hasEnd && performance.now() > giveUpAt)) {
      await setTimeout(LOOK_AGAIN_MS, undefined, { signal: stop.signal })
      await bounds.lookUp(client.admin, cutoff, warn, stop.signal).catch((error: unknown) => {
        if (!(error instanceof ActorlogError && error.retriable)) throw error
      })
      seek(consumer.assignment())
    }
    if (hasEnd) watchEnds(consumer, ends, end)
  }
  let failure: unknown
  const following = follow().catch((error: unknown) => {
    if (!stop.signal.aborted) failure = error
    stop.abort()
  })
  const leaders = new Map(places.map((place) => [partitionName(place), place.leader]))
  let count = 0
  try {
    count = await print(io, consumer, job, { bounds, end, leaders, cutoff })
  } finally {
    stop.abort()
    await following
    await consumer.close()
  }
  if (failure !== undefined) throw failure
  if (group !== undefined && !isAssigned && cutoff.isTimedOut)
    warn(`group ${group} has assigned no partition: it is rebalancing, or has no coordinator`)
  report(io, job, { count, isComplete, hasEnd, missing: bounds.missing }, cutoff)
}

interface Progress {
  readonly count: number
  readonly isComplete: boolean
  readonly hasEnd: boolean
  /** The partitions that could not be read, and why. */
  readonly missing: string | undefined
}

/** Fails if partitions were not read, or the cutoff came before the limit or the end. */
function report(
  io: Io,
  { limit, globals }: Job,
  { count, isComplete, hasEnd, missing }: Progress,
  cutoff: Cutoff,
): void {
  if (count === limit) return
  if (isComplete && missing !== undefined) throw incomplete(missing)
  if (isComplete) return
  const why = missing === undefined ? '' : `; not read: ${missing}`
  if (limit !== undefined)
    throw cutoff.error(`${counted(count)} of ${plural(limit, 'record')}${why}`)
  if (hasEnd) throw cutoff.error(`${plural(count, 'record')} read, but not all${why}`)
  if (missing !== undefined && cutoff.isTimedOut) throw incomplete(missing)
  // An endless command has no other way to end.
  if (!globals.quiet && !globals.json) io.stderr.write(`${plural(count, 'record')} read\n`)
}

interface Reading {
  readonly cutoff: Cutoff
  readonly bounds: PartitionBounds
  readonly end: () => void
  readonly leaders: ReadonlyMap<string, number>
}

/**
 * Prints until the consumer ends; returns the number of records. Every printed record counts as done, the last one
 * too.
 */
async function print(io: Io, consumer: RawConsumer, job: Job, reading: Reading): Promise<number> {
  const until = job.range?.untilTimestamp
  let count = 0
  for await (const record of consumer) {
    const name = partitionName(record)
    // Its partition is read from the right offset once that is known.
    if (job.range !== undefined && reading.bounds.isMissing(name)) continue
    const end = reading.bounds.ends.get(name)
    const isBeyond = end !== undefined && record.offset >= end
    const isLate = until !== undefined && record.timestamp.getTime() >= until
    // This record is not printed, but asking for it has marked the previous one as done.
    if (count === job.limit) break
    // A group commits every record it has passed, so it prints those that arrived after the start as well.
    if ((isBeyond && job.group === undefined) || isLate) continue
    let decoded = job.selector.select(record)
    if (decoded instanceof Promise) {
      try {
        decoded = await decoded
      } catch (error) {
        // Leaving the loop keeps the record from being committed.
        if (reading.cutoff.isReached) break
        throw error
      }
    }
    if (decoded === undefined) continue
    await written(io.stdout, job.print(record, decoded, reading.leaders.get(name)))
    count += 1
    // Ends the consumer even if no further record arrives.
    if (count === job.limit) setImmediate(reading.end)
  }
  return count
}

function printer(globals: Globals, options: Options): Job['print'] {
  const metaOnly = options.metaOnly === true
  if (options.format !== undefined) {
    const format = recordFormat(options.format)
    if (!options.decode && options.proto === undefined) return format
    return (record, decoded) =>
      format(withText(record, decoded, (it) => printableJson(decodedJson(it))))
  }
  if (options.envelope) return (record, decoded, broker) => kcatLine(record, broker, decoded)
  const json = globals.json ? jsonLine : prettyJson
  return (record, decoded) => printDecoded(recordFields(record, metaOnly), decoded, json)
}

async function topicsMatching(client: Client, patterns: readonly string[]): Promise<string[]> {
  const expressions = patterns.map((pattern) => {
    try {
      return new RegExp(pattern)
    } catch (error) {
      throw usageError(error instanceof Error ? error.message : String(error))
    }
  })
  const names = (await client.admin.listTopics()).map(({ name }) => name)
  const found = names.filter((name) => expressions.some((expression) => expression.test(name)))
  if (found.length > 0) return found
  throw new CommandError(`no topic matches ${patterns.join(' or ')}`, {
    code: 'UNKNOWN_TOPIC_OR_PARTITION',
    exitCode: exitCodes.notFound,
    tries: ['actorlog topic list'],
  })
}

async function placesOf(
  client: Client,
  { topics, partitions: only }: Job,
): Promise<(TopicPartition & { readonly leader: number })[]> {
  const described = await client.admin.describeTopics(topics, { offsets: false })
  return described.flatMap(({ name: topic, partitions }) => {
    const missing = only?.find((partition) => partition >= partitions.length)
    if (missing !== undefined) throw noPartition(topic, missing, partitions.length)
    return partitions
      .filter(({ partition }) => only?.includes(partition) ?? true)
      .map(({ partition, leader }) => ({ topic, partition, leader }))
  })
}
