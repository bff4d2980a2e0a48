// `kafka-console-consumer`: prints records until --max-messages, --timeout-ms or a signal.

import type { Cutoff } from '@actorlog/cli/command-parts'
import { BatchedOutput, type Line, Properties, usageError } from '@actorlog/cli/command-parts'
import { ageMs } from '@actorlog/cli/script-parts'
import { ActorlogError, type Client, type ConsumerOptions } from '@actorlog/client'
import { startTimer } from '@actorlog/io-node'
import type { RawConsumedRecord } from '@actorlog/operations/records'
import { FlushedBatches, type Take } from '@actorlog/operations/records'
import { errorCodes } from '@actorlog/protocol'
import { metadataApi } from '@actorlog/protocol/client'
import type { Flags } from './flags.ts'
import { messageFormatter } from './message-formatter.ts'
import {
  type Call,
  connected,
  consoleProperties,
  messageOf,
  patternOf,
  print,
  printDeprecations,
  type Script,
} from './script.ts'

const FOREVER_MS = 2 ** 31 - 1
const TOPIC_POLL_MS = 100
const RENAMED = {
  'consumer-property': 'command-property',
  'consumer.config': 'command-config',
  property: 'formatter-property',
}
/** The client properties that decide what is read, which the other commands take only as flags. */
const READING = ['group.id', 'group.protocol', 'auto.offset.reset', 'enable.auto.commit']

/** What to read, and how to print it. */
interface Job {
  readonly options: ConsumerOptions<string | RegExp>
  readonly limit: number
  readonly idleMs: number
  readonly format: (record: RawConsumedRecord) => Line
}

export const consoleConsumer: Script = {
  flags: {
    switches: ['from-beginning', 'skip-message-on-error', 'enable-systest-events', 'new-consumer'],
    valued: [
      ...['topic', 'include', 'whitelist', 'group', 'partition', 'offset', 'isolation-level'],
      ...['max-messages', 'timeout-ms', 'command-property', 'formatter-property'],
      ...['formatter', 'formatter-config', 'key-deserializer', 'value-deserializer'],
      ...Object.keys(RENAMED),
    ],
  },
  async run(call) {
    const { flags, io, warn } = call
    const properties = consoleProperties(call, 'consumer')
    const isolation = flags.one('isolation-level')
    if (isolation !== undefined) properties.set('isolation.level', isolation)
    const unlessNegative = (it = -1): number | undefined => (it < 0 ? undefined : it)
    const job = {
      options: optionsOf(flags, properties),
      limit: unlessNegative(flags.number('max-messages', -1)) ?? Number.POSITIVE_INFINITY,
      idleMs: Math.min(
        unlessNegative(flags.number('timeout-ms', -1, Number.MAX_SAFE_INTEGER)) ?? FOREVER_MS,
        FOREVER_MS,
      ),
      format: messageFormatter(call),
    }
    for (const name of READING) properties.delete(name)
    printDeprecations(call, 'Option', RENAMED)
    const printed = { count: 0 }
    try {
      const connection = { properties, connectMs: job.idleMs, endsItself: true }
      await connected(
        call,
        (client, cutoff) => read(call, client, cutoff, job, printed),
        connection,
      )
    } catch (error) {
      // Kafka's tool ends with 0 at any error of its consumer.
      if (!(error instanceof ActorlogError) || error.code === 'INVALID_ARGUMENT') throw error
      warn(`${error.message} (${error.code})`)
    }
    io.stderr.write(`Processed a total of ${printed.count} messages\n`)
    if (flags.has('enable-systest-events')) print(call, 'shutdown_complete')
  },
}

function optionsOf(flags: Flags, properties: ReadonlyMap<string, string>): Job['options'] {
  const topic = flags.one('topic')
  const include = flags.one('include') ?? flags.one('whitelist')
  if ((topic === undefined) === (include === undefined))
    throw usageError('exactly one of --topic, --include is required')
  const topics = topic ?? patternOf(include ?? '', `^(?:${include})$`)
  const group = flags.one('group') ?? properties.get('group.id')
  if (group !== (properties.get('group.id') ?? group))
    throw usageError('--group and the property group.id differ')
  const fromBeginning = flags.has('from-beginning')
  const from = resetOf(properties.get('auto.offset.reset')?.trim(), fromBeginning)
  const partition = flags.number('partition', 0)
  const offset = flags.one('offset')?.toLowerCase()
  if (offset !== undefined && (partition === undefined || fromBeginning))
    throw usageError('--offset needs --partition, and replaces --from-beginning')
  if (partition !== undefined) {
    if ((group ?? include) !== undefined)
      throw usageError('--partition cannot be used with --group or --include')
    // Kafka's tool seeks, so auto.offset.reset does not count here.
    const start = startOf(offset ?? (fromBeginning ? 'earliest' : 'latest'))
    return { topics, partitions: [partition], from: start }
  }
  if (group === undefined) return { topics, from }
  const chosen = new Properties([...properties])
  const protocols = { classic: 'classic', consumer: 'consumer' } as const
  const groupProtocol = chosen.choice(protocols, 'group.protocol') ?? 'classic'
  const commit = chosen.flag('enable.auto.commit') === false ? 'manual' : 'auto'
  return { topics, from, group, groupProtocol, commit }
}

function resetOf(reset: string | undefined, fromBeginning: boolean): 'earliest' | 'latest' | Date {
  if (reset === undefined) return fromBeginning ? 'earliest' : 'latest'
  if (reset === 'earliest') return reset
  if (fromBeginning) throw usageError(`--from-beginning contradicts auto.offset.reset=${reset}`)
  if (reset === 'latest') return reset
  const age = /^by_duration:(.+)$/.exec(reset)?.[1]
  if (age !== undefined) return new Date(Math.max(0, Date.now() - ageMs(age)))
  throw usageError(`auto.offset.reset must be earliest, latest or by_duration:PT1H, not ${reset}`)
}

function startOf(offset: string): 'earliest' | 'latest' | bigint {
  if (offset === 'earliest' || offset === 'latest') return offset
  if (/^\d{1,15}$/.test(offset)) return BigInt(offset)
  throw usageError(`--offset must be earliest, latest or a number, not '${offset}'`)
}

async function read(
  { flags, io, warn }: Call,
  client: Client,
  cutoff: Cutoff,
  { options, limit, idleMs, format }: Job,
  printed: { count: number },
): Promise<void> {
  if (limit === 0) return
  const stop = new AbortController()
  cutoff.onReached(() => stop.abort())
  const watchIdle = (): (() => void) =>
    startTimer(idleMs, () => {
      warn(`no record within ${idleMs} ms (TimeoutException)`)
      stop.abort()
    })
  const output = new BatchedOutput(io.stdout)
  const flushed = new FlushedBatches(stop, {
    signal: cutoff.signal,
    flush: () => output.flush(),
    warn,
  })
  const printOrSkip = (record: RawConsumedRecord): Promise<void> | undefined => {
    try {
      return output.add(format(record))
    } catch (error) {
      if (!flags.has('skip-message-on-error')) throw error
      // On a terminal, the warning follows the lines of the records before it.
      return output.flush().then(() => warn(`${messageOf(error)}; it is skipped`))
    }
  }
  const take: Take = (record) => {
    const writing = printOrSkip(record)
    printed.count += 1
    const taken = printed.count === limit ? 'last' : 'more'
    return writing === undefined ? taken : writing.then(() => taken)
  }
  let cancelIdle = watchIdle()
  try {
    const { topics } = options
    while (typeof topics === 'string' && (await isMissing(client, topics))) {
      if (stop.signal.aborted) return
      await cutoff.pause(TOPIC_POLL_MS)
    }
    if (stop.signal.aborted) return
    // This is Kafka's default. The property `isolation.level` replaces it.
    const isolation = 'read_uncommitted'
    await using consumer = client.consumer({ ...options, isolation, ...flushed.options })
    for await (const batch of consumer.batches()) {
      cancelIdle()
      if ((await flushed.take(consumer, batch, take)) === 'enough') break
      cancelIdle = watchIdle()
    }
  } finally {
    cancelIdle()
  }
}

/** Asks as Java's consumer does, so that the brokers create the topic if their settings allow it. */
async function isMissing(client: Client, name: string): Promise<boolean> {
  const request = { topics: [{ name }], allowAutoTopicCreation: true }
  const errorCode = (await client.request(metadataApi, request)).topics[0]?.errorCode
  const { UNKNOWN_TOPIC_OR_PARTITION, LEADER_NOT_AVAILABLE } = errorCodes
  return errorCode === UNKNOWN_TOPIC_OR_PARTITION || errorCode === LEADER_NOT_AVAILABLE
}
