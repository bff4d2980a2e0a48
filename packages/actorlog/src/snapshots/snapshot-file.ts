// The file of a snapshot: gzipped lines of JSON. The first describes the topics, each following one is a record, and
// the last has the groups' offsets and the number of records, which shows that the file is whole.

import { createReadStream, createWriteStream, mkdirSync, renameSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGunzip, createGzip } from 'node:zlib'
import * as v from 'valibot'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { splitLines } from '../input/split.ts'

const FORMAT = 'actorlog-snapshot'
const VERSION = 1

const whole = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const bytes = v.nullable(v.string())
const headSchema = v.object({
  savedAt: v.string(),
  topics: v.array(
    v.object({
      name: v.string(),
      partitions: whole,
      replicas: whole,
      config: v.record(v.string(), v.string()),
    }),
  ),
})
const recordSchema = v.object({
  topic: v.string(),
  partition: whole,
  timestamp: v.optional(whole),
  key: bytes,
  value: bytes,
  headers: v.array(v.tuple([v.string(), bytes])),
})
const tailSchema = v.object({
  records: whole,
  groups: v.array(
    v.object({
      group: v.string(),
      offsets: v.array(v.object({ topic: v.string(), partition: whole, offset: whole })),
    }),
  ),
})

/** The first line. */
export interface SnapshotHead {
  readonly savedAt: string
  readonly topics: {
    readonly name: string
    readonly partitions: number
    readonly replicas: number
    readonly config: Readonly<Record<string, string>>
  }[]
}

/** One record; keys and values are in base64. */
export interface SnapshotRecord {
  readonly topic: string
  readonly partition: number
  readonly timestamp?: number | undefined
  readonly key: string | null
  readonly value: string | null
  readonly headers: readonly (readonly [string, string | null])[]
}

/** The last line. An offset counts the saved records of its partition that the group had read. */
export interface SnapshotTail {
  readonly records: number
  readonly groups: readonly {
    readonly group: string
    readonly offsets: readonly {
      readonly topic: string
      readonly partition: number
      readonly offset: number
    }[]
  }[]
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
    for await (const records of batches) yield records.map(line).join('')
    yield line(tail())
  }
  const draft = `${path}.${process.pid}.tmp`
  mkdirSync(dirname(path), { recursive: true })
  try {
    await pipeline(text, createGzip({ level: 1 }), createWriteStream(draft, { flush: true }))
    renameSync(draft, path)
  } finally {
    rmSync(draft, { force: true })
  }
}

/** Reads only the first line. */
export async function readHead(path: string): Promise<SnapshotHead> {
  for await (const line of linesOf(path)) {
    const { format, version } = checked(
      path,
      v.object({ format: v.unknown(), version: v.unknown() }),
      line,
    )
    if (format !== FORMAT) break
    if (version === VERSION) return checked(path, headSchema, line)
    throw new CommandError(`${path} is a snapshot of a newer version of actorlog`, {
      code: 'NEWER_FORMAT',
      exitCode: exitCodes.taken,
    })
  }
  throw damaged(path, 'it is not a snapshot')
}

/** Yields the records, and returns the last line. Throws if the file is not whole. */
export async function* readRecords(path: string): AsyncGenerator<SnapshotRecord, SnapshotTail> {
  const partitions = new Map((await readHead(path)).topics.map((it) => [it.name, it.partitions]))
  let count = -1
  let tail: SnapshotTail | undefined
  for await (const line of linesOf(path)) {
    if (count < 0) count = 0
    else if (typeof line === 'object' && line !== null && 'groups' in line)
      tail = checked(path, tailSchema, line)
    else {
      const record = checked(path, recordSchema, line)
      if (record.partition >= (partitions.get(record.topic) ?? 0)) {
        throw damaged(path, `record ${count + 1} belongs to none of its partitions`)
      }
      count += 1
      yield record
    }
  }
  if (tail?.records === count) return tail
  throw damaged(path, 'records are missing')
}

async function* linesOf(path: string): AsyncGenerator<unknown> {
  const file = createReadStream(path)
  const text = file.on('error', (error) => text.destroy(error)).pipe(createGunzip())
  try {
    for await (const line of splitLines(text)) yield JSON.parse(line.toString())
  } catch (error) {
    const { syscall, message } = error as NodeJS.ErrnoException
    throw syscall === undefined ? damaged(path, message) : error
  } finally {
    file.destroy()
  }
}

function checked<T>(path: string, schema: v.GenericSchema<unknown, T>, line: unknown): T {
  const result = v.safeParse(schema, line)
  if (result.success) return result.output
  throw damaged(path, `${v.getDotPath(result.issues[0]) ?? 'a line'} is not what a snapshot has`)
}

function damaged(path: string, why: string): CommandError {
  return new CommandError(`cannot use ${path}: ${why}`, {
    code: 'CORRUPT_SNAPSHOT',
    exitCode: exitCodes.corrupt,
  })
}
