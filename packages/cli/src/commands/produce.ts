// `actorlog produce`: sends records from stdin or a file to a topic.

import { createReadStream } from 'node:fs'
import type { Readable } from 'node:stream'
import {
  ActorlogError,
  type Client,
  type ProducerOptions,
  type RecordMetadata,
} from '@actorlog/client'
import { type RecordPlace, recordAt } from '@actorlog/operations/records'
import { PARTS, type Part } from '@actorlog/schema-registry/record-decoder'
import {
  type Encoders,
  plainEncoder,
  RecordEncoder,
} from '@actorlog/schema-registry/record-encoder'
import type { Warn } from '@actorlog/user-io'
import { unreadable } from '@actorlog/user-io/input'
import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import {
  command,
  type Globals,
  globalsOf,
  milliseconds,
  repeated,
  wholeNumber,
  withGlobals,
} from '../globals.ts'
import { type Io, written } from '../io.ts'
import { warner } from '../output/warning.ts'
import { compressionOf } from '../records/compression-word.ts'
import { inputLayout, type LayoutFlags } from '../records/input-layout.ts'
import { type InputOptions, type InputRecord, inputRecords } from '../records/input-records.ts'
import { type Encoding, type ResendFlags, resentRecord } from '../records/resent-record.ts'
import { retentionCheck } from '../records/retention-check.ts'
import { type AddressedRecord, type Sending, sendRecords } from '../records/send-records.ts'
import { sendTransaction } from '../records/send-transaction.ts'
import { expectRegistry, expectRegistryOfBrokers } from '../schemas/find-registry.ts'
import { type ProtoFlags, plainPartsOf, withProtoFlags } from '../schemas/proto-flags.ts'
import { registryUrlOption } from '../schemas/registry-flags.ts'
import { withClient } from '../session.ts'

type Options = LayoutFlags &
  ProtoFlags & {
    readonly whole?: true
    readonly resend?: string
    readonly removeHeader: readonly string[]
    readonly keepSchema: readonly string[]
    readonly topic?: string
    readonly key?: string
    readonly header: readonly string[]
    readonly partition?: string
    readonly compression: string
    readonly acks: string
    readonly nullValues?: true
    readonly tombstone?: true
    readonly ndjson?: true
    readonly file?: string
    readonly num?: string
    readonly count?: string
    readonly transactionalId?: string
    readonly transactionTimeout?: string
    readonly schema?: string
    readonly keySchema?: string
    readonly schemaVersion?: string
    readonly schemaMessage?: string
    readonly schemaRegistry?: string
  }

export function produceCommand(io: Io): Command {
  const made = withGlobals(command('produce', 'write records from stdin or a file to a topic'))
    .argument('[topic]', 'optional with --ndjson, where lines can name their topic')
    .option('-t, --topic <topic>', 'same as the argument')
    .option('-k, --key <key>', 'key of every record')
    .option('-H, --header <name:value>', 'header of every record (repeatable)', repeated, [])
    .option('-p, --partition <partition>', 'partition of every record; default, or -1: by key')
    .option('-z, --compression <codec>', 'none, gzip, snappy, lz4 or zstd', 'none')
    .option('--acks <acks>', '-1 (all), 1 or 0', '-1')
    .option('-K, --key-separator <text>', 'text between key and value')
    .option('-D, --delimiter <text>', 'text between records, which keep their exact bytes')
    .option('-Z, --null-values', 'send empty keys and values as null')
    .option('--tombstone', 'send one null value for --key, without reading input')
    .option('--ndjson', 'read one JSON object per line, as consume --json or -J prints them')
    .option('-f, --format <format>', "input format, such as '%k %v\\n'")
    .option('--file <path>', 'read this file instead of stdin')
    .option('--whole', 'send all of the input as one record, such as a formatted JSON document')
    .option(
      '--resend <topic:partition:offset>',
      'send that record again; -k, -H and --file replace its key, headers and value',
    )
    .option(
      '--remove-header <name>',
      'with --resend: leave this header out (repeatable)',
      repeated,
      [],
    )
    .option(
      '--keep-schema <part>',
      "with --resend: the new key or value is JSON for the record's own schema (repeatable)",
      repeated,
      [],
    )
    .option('-n, --num <count>', 'maximum number of records')
    .option('-c, --count <count>', 'same as --num')
    .option('--transactional-id <id>', 'send all records in one transaction, committed at the end')
    .option('--transaction-timeout <duration>', 'time limit of that transaction; default 1m')
    .option('--schema <subject>', 'values are JSON: encode them by the schema of this subject')
    .option('--key-schema <subject>', 'the same for keys')
    .option('--schema-version <version>', 'with --schema: this version instead of the latest')
    .option('--schema-message <name>', 'with --schema: this Protobuf message instead of the first')
    .addOption(registryUrlOption())
  return withProtoFlags(
    made,
    'values are JSON: encode them as plain Protobuf, by this .proto file',
  ).action(async (topic: string | undefined, options: Options) => {
    const globals = globalsOf({ ...options })
    const acks = acksOf(options.acks)
    const compression = compressionOf(options.compression)
    const warn = warner(io, globals)
    const job = jobFor(topic, options, warn, warner(io, { ...globals, quiet: false }))
    const plain = plainEncodersOf(options)
    const transactional = transactionalOf(options)
    await withClient(
      io,
      globals,
      async (client, cutoff, _run, _connect, { bootstrap }) => {
        if (usesRegistry(options))
          await expectRegistryOfBrokers(io, globals, options.schemaRegistry, bootstrap)
        const encoding =
          (plain && { encoders: plain }) ??
          (await encodingOf(io, globals, options, cutoff.signal).catch((error: unknown) => {
            throw cutoff.isReached
              ? cutoff.error('the schema was not looked up yet, nothing was sent')
              : error
          }))
        const producer = client.producer({
          acks,
          compression,
          deliveryTimeout: globals.timeoutMs,
          // `retentionCheck` names the line, and refuses before the topic is created.
          allowExpiredTimestamps: true,
          ...transactional,
        })
        const call = { signal: cutoff.signal, timeout: globals.timeoutMs }
        const { original } = job
        const isEncoded = encoding !== undefined && original === undefined
        const given = sendingOf(io, globals, isEncoded ? withEncoders(job, encoding.encoders) : job)
        const sending =
          original === undefined
            ? { ...given, check: retentionCheck(client.admin, call) }
            : { ...given, records: resent(client, original, job, encoding, given.records, call) }
        if (transactional === undefined) await sendRecords(producer, sending, cutoff)
        else await sendTransaction(producer, sending, cutoff, globals.timeoutMs)
      },
      { endsItself: true },
    )
  })
}

/** What to send where, validated before connecting. */
interface Job extends ResendFlags {
  readonly topic: string | undefined
  readonly limit: number
  /** -1: by key, whatever the input says. */
  readonly partition: number | undefined
  readonly file: string | undefined
  /** Undefined: no input; the value is null, or that of `original`. */
  readonly input: InputOptions | undefined
  /** The record to send again. */
  readonly original: RecordPlace | undefined
}

function jobFor(argument: string | undefined, options: Options, warn: Warn, warnAlways: Warn): Job {
  const { key, file } = options
  const original = originalOf(options)
  const isWhole = options.whole === true || original !== undefined
  if (options.whole && (options.format ?? options.delimiter) !== undefined)
    throw usageError('--whole cannot be combined with -D or -f')
  const topic = argument ?? options.topic ?? original?.topic
  const hasChanges = options.ndjson === true && original !== undefined
  const isNdjson = options.ndjson === true && !hasChanges
  if (topic === undefined && !isNdjson) throw usageError('produce needs a topic')
  if (topic !== (options.topic ?? topic)) throw usageError('produce takes one topic')
  if (options.tombstone && (key ?? original) === undefined)
    throw usageError('--tombstone needs a key: -k KEY')
  if (
    options.schema === undefined &&
    (options.schemaVersion ?? options.schemaMessage) !== undefined
  )
    throw usageError('--schema-version and --schema-message need --schema SUBJECT')
  if (options.schemaRegistry !== undefined && !usesRegistry(options))
    throw usageError('--schema-registry needs --schema SUBJECT or --key-schema SUBJECT')
  const layout = inputLayout(options)
  if (isNdjson && (options.format ?? options.delimiter ?? options.keySeparator) !== undefined)
    throw usageError('--ndjson cannot be combined with -f, -D or -K')
  if (options.format !== undefined && (options.delimiter ?? options.keySeparator) !== undefined)
    throw usageError('-f cannot be combined with -D or -K')
  if (key !== undefined && layout.keySeparator !== undefined)
    throw usageError('-k would replace the keys of the input: leave it out, or read no keys')
  // Node has replaced the bytes before the program starts.
  if ([key ?? '', ...options.header].some((word) => word.includes('\ufffd')))
    throw usageError(
      '-k and -H take UTF-8, and other bytes arrive as U+FFFD; --ndjson takes any bytes',
    )
  const input = {
    ...layout,
    isNdjson,
    isWhole,
    emptyIsNull: options.nullValues === true,
    warn,
    warnAlways,
  }
  return {
    topic,
    limit: wholeNumber(options.num ?? options.count, '-n', { min: 0 }) ?? Number.POSITIVE_INFINITY,
    partition: options.partition === '-1' ? -1 : wholeNumber(options.partition, '-p', { min: 0 }),
    key: key === undefined ? undefined : Buffer.from(key),
    headers: options.header.map(headerOf),
    file: file === '-' ? undefined : file,
    input:
      hasChanges || !(options.tombstone || (original && file === undefined)) ? input : undefined,
    original,
    removedHeaders: options.removeHeader,
    isTombstone: options.tombstone === true,
    hasChanges,
    keptSchemas: options.keepSchema.map((word) => keptPart(word, options)),
  }
}

function keptPart(word: string, options: Options): Part {
  const part = PARTS.find((it) => it === word)
  if (part === undefined) throw usageError(`--keep-schema must be key or value, not '${word}'`)
  if (options.resend === undefined)
    throw usageError('--keep-schema needs --resend TOPIC:PARTITION:OFFSET')
  if ((part === 'key' ? options.keySchema : options.schema) !== undefined)
    throw usageError(`choose either --keep-schema ${part} or a subject for the ${part}`)
  return part
}

function usesRegistry({ schema, keySchema, keepSchema }: Options): boolean {
  return (schema ?? keySchema ?? keepSchema[0]) !== undefined
}

function originalOf(options: Options): RecordPlace | undefined {
  const { resend } = options
  if (resend === undefined) {
    if (options.removeHeader.length === 0) return undefined
    throw usageError('--remove-header needs --resend TOPIC:PARTITION:OFFSET')
  }
  const [, topic, partition, offset] = /^([^:]+):(\d{1,9}):(\d{1,18})$/.exec(resend) ?? []
  if (topic === undefined || offset === undefined)
    throw usageError(
      `--resend must be TOPIC:PARTITION:OFFSET, such as orders:0:47, not '${resend}'`,
    )
  if ((options.format ?? options.delimiter ?? options.keySeparator) !== undefined)
    throw usageError('--resend cannot be combined with -f, -D or -K')
  if (
    (options.file ?? options.ndjson) === undefined &&
    (options.whole ?? options.schema) !== undefined
  )
    throw usageError('--resend takes a new value from --file PATH, or from stdin with --file -')
  return { topic, partition: Number(partition), offset: BigInt(offset) }
}

/** The one record of the input holds the edits to the record at `place`. */
async function* resent(
  client: Client,
  place: RecordPlace,
  job: Job,
  encoding: Encoding | undefined,
  groups: Sending['records'],
  call: { readonly signal: AbortSignal; readonly timeout: number },
): Sending['records'] {
  const original = await recordAt(client, place, call)
  for await (const records of groups)
    for (const { topic, value } of records)
      yield [
        await resentRecord(
          original,
          { topic, input: job.input && value },
          job,
          encoding ?? { encoders: {} },
        ),
      ]
}

function plainEncodersOf(options: Options): Encoders | undefined {
  if (options.proto !== undefined && usesRegistry(options))
    throw usageError('choose either --proto or a schema of the registry')
  const plain = plainPartsOf(options)
  return (
    plain && {
      key: plain.key && plainEncoder(plain.key, 'key'),
      value: plain.value && plainEncoder(plain.value, 'value'),
    }
  )
}

async function encodingOf(
  io: Io,
  globals: Globals,
  options: Options,
  signal: AbortSignal,
): Promise<Encoding | undefined> {
  const { schema, keySchema, schemaMessage } = options
  if (!usesRegistry(options)) return undefined
  const version =
    options.schemaVersion === 'latest'
      ? undefined
      : wholeNumber(options.schemaVersion, '--schema-version', { min: 1 })
  const { SchemaCache } = await import('@actorlog/schema-registry/client')
  const connection = await expectRegistry(io, globals, options.schemaRegistry)
  const cache = new SchemaCache(connection, { timeoutMs: globals.timeoutMs, signal })
  const refuse = (doubt: string): never => {
    throw new ActorlogError('INVALID_RECORD', doubt)
  }
  const encoders = {
    key:
      keySchema === undefined
        ? undefined
        : new RecordEncoder(await cache.version(keySchema), 'key', undefined, refuse),
    value:
      schema === undefined
        ? undefined
        : new RecordEncoder(await cache.version(schema, version), 'value', schemaMessage, refuse),
  }
  return { encoders, schemas: cache }
}

function withEncoders({ key, input, ...job }: Job, encoders: Encoders): Job {
  return {
    ...job,
    key: key && (encoders.key?.encodeText(Buffer.from(key).toString()) ?? key),
    input: input && { ...input, encoders },
  }
}

function sendingOf(io: Io, globals: Globals, job: Job): Sending {
  const { file, input } = job
  const stream = file === undefined ? io.stdin : createReadStream(file).on('error', () => {})
  const records =
    input === undefined
      ? [[{ key: null, value: null, headers: [], line: 1 }]]
      : inputRecords(chunksOf(stream, file ?? 'standard input'), input)
  return {
    records: addressed(records, job),
    closeInput: () => void stream.destroy(),
    isInputIdle: () => file === undefined && stream.readableLength === 0,
    acknowledged: (placed) => tell(io, globals, placed),
  }
}

async function* chunksOf(stream: Readable, name: string): AsyncGenerator<Uint8Array | string> {
  try {
    yield* stream
  } catch (cause) {
    throw unreadable(name, cause)
  }
}

async function* addressed(
  groups: AsyncIterable<Iterable<InputRecord>> | Iterable<Iterable<InputRecord>>,
  job: Job,
): Sending['records'] {
  let count = 0
  function* each(records: Iterable<InputRecord>): Generator<AddressedRecord> {
    for (const { line, value, timestamp, key, headers, partition: own, topic: named } of records) {
      const topic = job.topic ?? named
      if (topic === undefined)
        throw usageError(`line ${line} names no topic, and the command names none either`)
      const partition = job.partition ?? own
      yield {
        topic,
        line,
        key: job.key ?? key,
        value,
        headers: job.headers.length === 0 ? headers : [...headers, ...job.headers],
        timestamp,
        partition: partition === -1 ? undefined : partition,
      }
      if (++count === job.limit) return
    }
  }
  if (job.limit === 0) return
  for await (const records of groups) {
    yield each(records)
    // Do not wait for another record, which may never be typed.
    if (count === job.limit) return
  }
}

async function tell(io: Io, globals: Globals, placed: readonly RecordMetadata[]): Promise<void> {
  if (globals.quiet || placed.length === 0) return
  const lines = placed.map(({ topic, partition, offset, timestamp: time }) => {
    const timestamp = time.getTime()
    return globals.json
      ? jsonLine({ topic, partition, offset, timestamp })
      : `Produced to partition ${partition} at offset ${offset} with timestamp ${timestamp}.\n`
  })
  await written(io.stdout, lines.join(''))
}

/** `name:value` as in rpk, or `name=value` as in kcat; the first of the two signs ends the name. */
function headerOf(word: string): readonly [string, Uint8Array] {
  const at = word.search(/[:=]/)
  if (at < 1) throw usageError(`invalid header '${word}': expected name:value or name=value`)
  return [word.slice(0, at), Buffer.from(word.slice(at + 1))]
}

function transactionalOf({ transactionalId, ...options }: Options): ProducerOptions | undefined {
  const transactionTimeout = milliseconds(options.transactionTimeout, '--transaction-timeout')
  if (transactionalId === undefined) {
    if (transactionTimeout === undefined) return undefined
    throw usageError('--transaction-timeout needs --transactional-id')
  }
  if (acksOf(options.acks) !== 'all') throw usageError('--transactional-id needs --acks -1')
  return transactionTimeout === undefined
    ? { transactionalId }
    : { transactionalId, transactionTimeout }
}

function acksOf(word: string): 'all' | 1 | 0 {
  if (word === '-1' || word === 'all') return 'all'
  if (word === '1') return 1
  if (word === '0') return 0
  throw usageError(`--acks must be -1, 1 or 0, not '${word}'`)
}
