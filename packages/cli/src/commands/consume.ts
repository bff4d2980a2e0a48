// `actorlog consume`: prints a topic's records, for people or for programs.

import type { CallOptions, Client } from '@actorlog/client'
import { partitionName } from '@actorlog/operations'
import type { Taken } from '@actorlog/operations/records'
import {
  FORMATS,
  hasEnd,
  heldText,
  kcatLine,
  type OffsetRange,
  offsetRanges,
  openTransactionsText,
  PartitionBounds,
  placesOf,
  printDecoded,
  type RawConsumedRecord,
  readRecords,
  recordFields,
  type TransactionMark,
  transactionMarks,
  whole,
} from '@actorlog/operations/records'
import {
  type DecodedParts,
  decodedJson,
  decodedText,
  withText,
} from '@actorlog/schema-registry/record-decoder'
import { count as counted, plural, printableJson } from '@actorlog/user-io/text'
import { type Command, Option } from 'commander'
import { CommandError, usageError } from '../command-error.ts'
import type { Cutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, repeated, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { BatchedOutput, type Line } from '../output/batched-output.ts'
import { warner } from '../output/warning.ts'
import { incomplete } from '../partial-answer.ts'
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
    readonly markTransactions?: true
    readonly isolationLevel?: Isolation
  }

/** How long a command with an end waits for a missing leader. By then the controller has fenced a silent broker. */
const LEADER_WAIT_MS = 10_000
/** Without `--timeout`, a transaction that is open at the start gets this long. A processor commits far sooner. */
const TRANSACTION_WAIT_MS = 5_000
/** The time to look for an open transaction after the timeout. */
const EXPLAIN_MS = 1_000
const UNCOMMITTED_ADVICE = 'to read uncommitted records too, add --isolation-level read_uncommitted'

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
    .option('--filter-text <text>', 'only records with this text in the key, the value or a header')
    .option('--filter-key <glob>', "only records whose whole key matches, such as 'cart-*'")
    .option('--filter-value <glob>', "only records whose whole value matches, such as '*error*'")
    .option(
      '--filter-header <name=glob>',
      'only records with such a header (repeatable)',
      repeated,
      [],
    )
    .option(
      '--filter-field <path=glob>',
      "only records whose value has such a field: 'customer.id=42' (repeatable)",
      repeated,
      [],
    )
    .option(
      '--filter-since <time>',
      'only records of this time or later: 2026-12-24T10:00Z, or -2h',
    )
    .option('--filter-until <time>', 'only records from before this time')
    .option(
      '--where <expression>',
      "only records for which this JavaScript is true: 'value.total > 9'",
    )
    .option('-f, --format <format>', "output format, such as '%p %o %k %v\\n'")
    .option('-J, --envelope', "print kcat's JSON, one record per line")
    .option('--decode', 'decode Avro, Protobuf and framed JSON also with --json, -J and -f')
    .option('--raw', 'print keys and values without decoding them')
    .addOption(
      new Option('--key-format <format>', "read keys as Java's serializers write them").choices(
        FORMATS,
      ),
    )
    .addOption(new Option('--value-format <format>', 'the same for values').choices(FORMATS))
    .addOption(registryUrlOption())
    .option('--meta-only', 'omit keys, values and headers')
    .addOption(
      new Option(
        '--mark-transactions',
        'also print records of aborted and open transactions, with the field "transaction"',
      ).conflicts(['format', 'envelope', 'share']),
    )
    .option('--read-committed', 'the default: omit records of open and aborted transactions')
    .addOption(
      new Option('--isolation-level <level>', 'read_uncommitted also prints those records').choices(
        ['read_committed', 'read_uncommitted'],
      ),
    )
  return withProtoFlags(made, 'decode values as plain Protobuf, by this .proto file').action(
    async (named: string[], options: Options) => {
      const job = jobFor(io, named, options)
      const read = async (
        client: Client,
        cutoff: Cutoff,
        isolation = job.isolation,
      ): Promise<void> => {
        const topics = options.regex ? await topicsMatching(client, job.topics) : job.topics
        await job.selector.open(cutoff.signal)
        await consume(io, client, { ...job, topics, isolation }, cutoff).finally(() =>
          job.selector.report(),
        )
        job.selector.expectDecoded()
      }
      await withClient(
        io,
        job.globals,
        (client, cutoff, _run, _connect, { consumer }) => read(client, cutoff, consumer.isolation),
        { endsItself: true },
      )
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
  readonly marksTransactions: boolean
  readonly globals: Globals
  /** `broker` is the leader of the record's partition, if known. */
  readonly print: (
    record: RawConsumedRecord,
    decoded: DecodedParts,
    broker?: number,
    transaction?: TransactionMark,
  ) => Line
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
      : (options.isolationLevel ??
        (options.markTransactions ? 'read_uncommitted' : 'read_committed')),
    marksTransactions: options.markTransactions === true,
    globals,
    print: printer(globals, options),
  }
}

async function consume(io: Io, client: Client, job: Job, cutoff: Cutoff): Promise<void> {
  const { group, groupProtocol, limit, globals } = job
  if (limit === 0) return
  const places = await placesOf(client.admin, job.topics, job.partitions)
  const warn = warner(io, globals)
  if (job.share !== undefined) {
    const read = await consumeShared(io, client, { ...job, ...job.share }, places, cutoff, warn)
    return report(io, job, { ...read, hasEnd: job.exits }, cutoff)
  }
  const giveUpAt = performance.now() + LEADER_WAIT_MS
  const wantsLast = asksForLast(job, places.length)
  const waitMs = cutoff.remainingMs === Infinity ? TRANSACTION_WAIT_MS : cutoff.remainingMs / 2
  const transactionWaitMs = wantsLast || hasEnd(job.range, job.exits) ? waitMs : undefined
  const bounds = new PartitionBounds(places, { ...job, transactionWaitMs })
  await bounds
    .lookUp(client.admin, cutoff.remainingMs, warn, cutoff.signal)
    .catch((error: unknown) => {
      throw cutoff.isReached ? cutoff.error('no record was read') : error
    })
  if (bounds.missing !== undefined) warn(`not read until a leader responds: ${bounds.missing}`)
  const stop = new AbortController()
  cutoff.onReached(() => stop.abort())
  const findOpen = async (waitMs: number, call: CallOptions): Promise<string | undefined> => {
    if (job.isolation !== 'read_committed') return undefined
    const available = places.filter((place) => !bounds.isMissing(partitionName(place)))
    return await openTransactionsText(client.admin, available, waitMs, call)
  }
  // A read without an end waits for an open transaction, and says so.
  const telling = bounds.hasEnd
    ? undefined
    : findOpen(Math.min(TRANSACTION_WAIT_MS, cutoff.remainingMs / 2), { signal: stop.signal }).then(
        (open) => open && warn(`${open}; ${UNCOMMITTED_ADVICE}`),
      )
  const leaders = new Map(job.topics.map((topic) => [topic, new Map<number, number>()]))
  for (const { topic, partition, leader } of places) leaders.get(topic)?.set(partition, leader)
  const markOf = job.marksTransactions && transactionMarks(client.admin, { signal: cutoff.signal })
  let count = 0
  let isOutdated = false
  const output = new BatchedOutput(io.stdout)
  const print = (
    record: RawConsumedRecord,
    decoded: DecodedParts,
    transaction?: TransactionMark,
  ): Taken | Promise<Taken> => {
    const leader = leaders.get(record.topic)?.get(record.partition)
    const writing = output.add(job.print(record, decoded, leader, transaction))
    isOutdated ||=
      wantsLast &&
      bounds.held.some((it) => it.name === partitionName(record) && record.offset < it.offset)
    count += 1
    const taken = count === limit ? 'last' : 'more'
    return writing === undefined ? taken : writing.then(() => taken)
  }
  /** For a record whose schema or transaction must first be looked up. */
  const printLater = async (
    record: RawConsumedRecord,
    selected: ReturnType<RecordSelector['select']>,
  ): Promise<Taken> => {
    try {
      const decoded = await selected
      if (decoded === undefined) return 'more'
      return await print(record, decoded, markOf ? await markOf(record) : undefined)
    } catch (error) {
      if (cutoff.isReached) return 'enough'
      throw error
    }
  }
  const consumer = group === undefined ? {} : { group, groupProtocol }
  const flush = (): Promise<void> => output.flush()
  const reading = { ...job, bounds, giveUpAt, consumer, warn, flush, signal: stop.signal }
  const { isComplete, isAssigned } = await readRecords(client, reading, (record) => {
    const selected = job.selector.select(record)
    if (selected === undefined) return 'more'
    if (selected instanceof Promise || markOf) return printLater(whole(record), selected)
    return print(record, selected)
  }).finally(() => {
    stop.abort()
    return Promise.all([output.flush(), telling])
  })
  if (group !== undefined && !isAssigned && cutoff.isTimedOut)
    warn(`group ${group} has assigned no partition: it is rebalancing, or has no coordinator`)
  const lacksRecords = !bounds.hasEnd && cutoff.isTimedOut && limit !== undefined && count < limit
  const held = lacksRecords ? await findOpen(0, { timeout: EXPLAIN_MS }) : heldText(bounds.held)
  report(
    io,
    job,
    { count, isComplete, isOutdated, hasEnd: bounds.hasEnd, missing: bounds.missing, held },
    cutoff,
  )
}

/** Whether `-n` ends the read within the records of `--tail`, so that it will not go on to newer ones. */
function asksForLast({ range, limit = Infinity }: Job, partitions: number): boolean {
  return range?.from.kind === 'end' && limit <= range.from.minus * partitions
}

interface Progress {
  readonly count: number
  readonly isComplete: boolean
  readonly hasEnd: boolean
  /** The partitions that could not be read, and why. */
  readonly missing: string | undefined
  /** The open transactions that have kept records back. */
  readonly held?: string | undefined
  /** A record was printed as one of the last, although an open transaction hides later ones. */
  readonly isOutdated?: boolean
}

/** Fails if partitions were not read, or the cutoff came before the limit or the end. */
function report(
  io: Io,
  { limit, globals }: Job,
  { count, isComplete, isOutdated, hasEnd, missing, held }: Progress,
  cutoff: Cutoff,
): void {
  if (count === limit && !isOutdated) return
  const unread = [missing ?? [], held === undefined ? [] : [held, UNCOMMITTED_ADVICE]]
    .flat()
    .join('; ')
  if ((isComplete || count === limit) && unread !== '') throw incomplete(unread)
  if (isComplete) return
  const why = unread === '' ? '' : `; not read: ${unread}`
  if (limit !== undefined)
    throw cutoff.error(`${counted(count)} of ${plural(limit, 'record')}${why}`)
  if (hasEnd) throw cutoff.error(`${plural(count, 'record')} read, but not all${why}`)
  if (missing !== undefined && cutoff.isTimedOut) throw incomplete(missing)
  // An endless command has no other way to end.
  if (!globals.quiet && !globals.json) io.stderr.write(`${plural(count, 'record')} read\n`)
}

function printer(globals: Globals, options: Options): Job['print'] {
  const metaOnly = options.metaOnly === true
  if (options.format !== undefined) {
    const format = recordFormat(options.format)
    if (!(options.decode ?? options.proto ?? options.keyFormat ?? options.valueFormat))
      return format
    // What no schema has decoded is a number or a UUID, which needs no quotes.
    const textOf = (it: Parameters<typeof decodedText>[0]): string =>
      'id' in it || 'message' in it ? printableJson(decodedJson(it)) : decodedText(it)
    return (record, decoded) => format(withText(whole(record), decoded, textOf))
  }
  if (options.envelope) return (record, decoded, broker) => kcatLine(whole(record), broker, decoded)
  const indent = globals.json ? undefined : 2
  return (record, decoded, _broker, transaction) => {
    const fields = recordFields(record, metaOnly)
    return printDecoded(transaction ? { ...fields, transaction } : fields, decoded, indent)
  }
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
