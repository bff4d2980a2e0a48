// The file of a snapshot: gzipped lines of JSON. The first describes the topics, each following one is a record, and
// the last has the groups' offsets and the number of records, which shows that the file is whole.

import { createReadStream, createWriteStream, mkdirSync, renameSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGunzip, createGzip } from 'node:zlib'
import { nodeFiles } from '@actorlog/io-node'
import * as v from 'valibot'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { recordLine, type SnapshotRecord, usualRecord } from './snapshot-line.ts'

const FORMAT = 'actorlog-snapshot'
const VERSION = 1
/** A record of 128 MiB, the most that a consumer decompresses, fits in base64; a line must fit in a string. */
const LINE_BYTES_MAX = 400 * 1024 * 1024
const WRITE_CHARACTERS = 256 * 1024
const READ_BYTES = 64 * 1024

const whole = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const positive = v.pipe(whole, v.minValue(1))
/** Node decodes any text, and skips what is not base64. */
const isBase64 = (text: string): boolean =>
  text.length % 4 === 0 && !/[^A-Za-z0-9+/=]|=[^=]/.test(text)
const bytes = v.nullable(v.pipe(v.string(), v.check(isBase64)))
const headSchema = v.object({
  savedAt: v.string(),
  project: v.optional(v.string()),
  topics: v.array(
    v.object({
      name: v.string(),
      partitions: positive,
      replicas: positive,
      config: v.record(v.string(), v.string()),
      retention: v.exactOptional(v.record(v.string(), v.string())),
    }),
  ),
})
const recordSchema = v.strictObject({
  topic: v.string(),
  partition: whole,
  timestamp: v.optional(whole),
  key: bytes,
  value: bytes,
  headers: v.array(v.tuple([v.string(), bytes])),
})
const groupsSchema = v.array(
  v.object({
    group: v.string(),
    offsets: v.array(v.object({ topic: v.string(), partition: whole, offset: whole })),
  }),
)
const tailSchema = v.object({
  records: whole,
  groups: groupsSchema,
  shareGroups: v.optional(groupsSchema, []),
  running: v.optional(v.array(v.string()), []),
})

/** A topic and its own settings. */
export interface SnapshotTopic {
  readonly name: string
  readonly partitions: number
  readonly replicas: number
  readonly config: Readonly<Record<string, string>>
  /** The settings of retention that it had from its brokers. Releases up to 0.9.0 did not save them. */
  readonly retention?: Readonly<Record<string, string>>
}

/** The first line. */
export interface SnapshotHead {
  readonly savedAt: string
  /** The owner of a named snapshot. Releases up to 0.9.0 did not save it. */
  readonly project?: string | undefined
  readonly topics: readonly SnapshotTopic[]
}

/** An offset counts the saved records of its partition that the group had read. */
export interface SnapshotGroup {
  readonly group: string
  readonly offsets: readonly {
    readonly topic: string
    readonly partition: number
    readonly offset: number
  }[]
}

/** The last line. */
export interface SnapshotTail {
  readonly records: number
  readonly groups: readonly SnapshotGroup[]
  /** Apart, as release 0.1.0 would take them for consumer groups. */
  readonly shareGroups: readonly SnapshotGroup[]
  /** The entities, processors and journals that committed while it was saved. */
  readonly running: readonly string[]
}

/** Writes the file in place of an earlier one, once it is whole. `tail` is called after the last record. */
export async function writeSnapshot(
  path: string,
  head: SnapshotHead,
  batches: AsyncIterable<readonly SnapshotRecord[]>,
  tail: () => SnapshotTail,
): Promise<void> {
  const line = (value: object): string => `${JSON.stringify(value)}\n`
  async function* text(): AsyncGenerator<string> {
    yield line({ format: FORMAT, version: VERSION, ...head })
    let lines = ''
    for await (const records of batches) {
      for (const record of records) {
        lines += recordLine(record)
        if (lines.length < WRITE_CHARACTERS) continue
        yield lines
        lines = ''
      }
    }
    yield lines + line(tail())
  }
  const draft = `${path}.${process.pid}.tmp`
  mkdirSync(dirname(path), { recursive: true })
  try {
    await pipeline(
      text,
      createGzip({ level: 1 }),
      createWriteStream(draft, { flush: true, mode: 0o600 }),
    )
    renameSync(draft, path)
    nodeFiles.syncFolder(dirname(path))
  } finally {
    rmSync(draft, { force: true })
  }
}

/** Reads only the first line. */
export async function readHead(path: string): Promise<SnapshotHead> {
  for await (const [first] of linesOf(path)) {
    if (first === undefined) continue
    const line = parsed(path, first)
    const { format, version } = checked(
      path,
      v.object({ format: v.unknown(), version: v.unknown() }),
      line,
    )
    if (format !== FORMAT) break
    if (version === VERSION) return checked(path, headSchema, line)
    if (typeof version !== 'number' || version < VERSION)
      throw damaged(path, `line ${line.number}: version is not what a snapshot has`)
    throw new CommandError(`${path} is a snapshot of a newer version of actorlog`, {
      code: 'NEWER_FORMAT',
      exitCode: exitCodes.taken,
    })
  }
  throw damaged(path, 'it is not a snapshot')
}

/** Yields the records in groups, and returns the last line. Throws if the file is not whole. */
export async function* readRecords(path: string): AsyncGenerator<SnapshotRecord[], SnapshotTail> {
  const partitions = new Map((await readHead(path)).topics.map((it) => [it.name, it.partitions]))
  let count = -1
  let tail: SnapshotTail | undefined
  const unusual = (line: Parsed): SnapshotRecord | undefined => {
    if (typeof line.value !== 'object' || line.value === null || !('groups' in line.value))
      return checked(path, recordSchema, line)
    tail = checked(path, tailSchema, line)
    return undefined
  }
  for await (const lines of linesOf(path)) {
    const records: SnapshotRecord[] = []
    for (const line of lines) {
      if (tail !== undefined) throw damaged(path, 'more follows the line of the groups')
      if (count < 0) {
        count = 0
        continue
      }
      const record = usualRecord(line.text) ?? unusual(parsed(path, line))
      if (record === undefined) continue
      if (record.partition >= (partitions.get(record.topic) ?? 0))
        throw damaged(
          path,
          `line ${line.number}: the first line lists no partition ${record.partition} of ${JSON.stringify(record.topic.slice(0, 249))}`,
        )
      count += 1
      records.push(record)
    }
    yield records
  }
  if (tail?.records === count) return tail
  throw damaged(
    path,
    tail === undefined
      ? 'its end is missing'
      : `it has ${count} records, but its last line says ${tail.records}`,
  )
}

interface Line {
  readonly number: number
  readonly text: string
}

interface Parsed {
  readonly number: number
  readonly value: unknown
}

async function* linesOf(path: string): AsyncGenerator<Line[]> {
  let number = 0
  let rest = ''
  const numbered = (texts: readonly string[]): Line[] =>
    // An editor may have added a byte order mark, carriage returns or blank lines.
    texts.map((it) => ({ number: ++number, text: it.trim() })).filter(({ text }) => text !== '')
  const file = createReadStream(path)
  const bytes = file
    .on('error', (error) => bytes.destroy(error))
    .pipe(createGunzip({ chunkSize: READ_BYTES }))
  try {
    // Decoding a chunk at once is faster than decoding each of its lines.
    for await (const chunk of bytes.setEncoding('utf8')) {
      const texts = String(chunk).split('\n')
      texts[0] = rest + texts[0]
      rest = texts.pop() ?? ''
      yield numbered(texts)
      if (rest.length > LINE_BYTES_MAX)
        throw new Error(`line ${number + 1} does not end within ${LINE_BYTES_MAX} bytes`)
    }
    yield numbered([rest])
  } catch (error) {
    const { syscall, message } = error as NodeJS.ErrnoException
    if (syscall !== undefined) throw error
    throw damaged(
      path,
      message === 'incorrect header check' ? 'it is not compressed with gzip' : message,
    )
  } finally {
    file.destroy()
  }
}

function parsed(path: string, { number, text }: Line): Parsed {
  try {
    return { number, value: JSON.parse(text) }
  } catch (error) {
    throw damaged(
      path,
      `line ${number} is not JSON: ${error instanceof Error ? error.message : error}`,
    )
  }
}

function checked<T>(
  path: string,
  schema: v.GenericSchema<unknown, T>,
  { number, value }: Parsed,
): T {
  const result = v.safeParse(schema, value)
  if (result.success) return result.output
  throw damaged(
    path,
    `line ${number}: ${v.getDotPath(result.issues[0]) ?? 'it'} is not what a snapshot has`,
  )
}

/** The error of a file that cannot be used. */
export function damaged(path: string, why: string): CommandError {
  return new CommandError(`cannot use ${path}: ${why}`, {
    code: 'CORRUPT_SNAPSHOT',
    exitCode: exitCodes.corrupt,
  })
}
