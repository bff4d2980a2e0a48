// The records of a changelog, and reading them without owning its partition.
//
//   key `progress`   a Progress as JSON; the last record of each commit
//   any other key    an entry of the store; null once it is deleted
import {
  type Client,
  type RecordHeaders,
  readUpTo,
  type TopicPartition,
  withRecordReader,
} from '@actorlog/client'
import { latin1 } from '@actorlog/io-node/byte-strings'
import { invalid } from '@actorlog/runtime/actors'
import { plainTopic, type RawRecord } from '../../cluster/plain-bytes.ts'
import type { TopicIdentity } from '../../cluster/topics.ts'
import type { Program, Stored } from '../program/program.ts'

export const PROGRESS = 'progress'

/** The topics that a stored offset belongs to. */
export interface StoredInput extends TopicIdentity {
  readonly changelogId: string
  /** The id of the input before it was created again. */
  readonly formerId?: string | undefined
  /** The leader epoch of the last record that was processed. */
  readonly leaderEpoch?: number
}

/** Where an input is read from next. Release 0.1.0 wrote only the offset. */
export interface InputProgress {
  readonly offset?: string | undefined
  readonly input?: StoredInput | undefined
  /** How many processed records lie at or after the offset of the group, if any. */
  readonly aheadOfGroup?: number | undefined
}

/** The position in the first input, these fields, and those of the program. */
export interface Progress extends InputProgress, Readonly<Record<string, unknown>> {
  /** The further inputs, by name. */
  readonly others?: Readonly<Record<string, InputProgress>> | undefined
  /** The number of the store's entries, and their checksum. */
  readonly slots?: number
  readonly checksum?: number
  /** The number of keys or entities that are held or retried, if there are any. */
  readonly blockedKeys?: number | undefined
  /** If none of those is held: when the oldest of their failures began, in ms since 1970. */
  readonly retryingSince?: number | undefined
  /** The number of partitions in use, if the program has fixed it. */
  readonly partitions?: number | undefined
  /** The topics that the partition has last sent to. Its next owner looks for skipped markers there. */
  readonly sentTo?: readonly string[] | undefined
  /** The keys and values, in base64, of the replies that are sent after this commit. */
  readonly replies?: readonly (readonly [key: string, value: string])[] | undefined
  /** For those of them that have no copy: the key, and the `request` that `Task.reply` was given. */
  readonly requests?: readonly (readonly [key: string, request: string])[] | undefined
  /** With `requests`: a time before their replies, in ms since 1970. */
  readonly repliesAfter?: number | undefined
}

/** The first attempt to find the progress reads so many offsets. */
const TAIL_OFFSETS = 8n
const EMPTY = new Uint8Array()

/**
 * Passes the committed records from the offset `from` on; resolves with the offset to continue from. `isWanted` is
 * asked for the key of each record, and spares decoding the others.
 */
export async function readChangelog(
  client: Client,
  place: TopicPartition,
  from: bigint,
  each: (key: string, stored: Stored | null) => void,
  signal?: AbortSignal,
  isWanted?: (key: string) => boolean,
): Promise<bigint> {
  // Not the last stable offset: a commit is acknowledged before its marker is written.
  const end = await endOf(client, place, { confirmLeaders: true })
  const decode = changelogDecoder(isWanted)
  // Most records are then dropped at once, and are cheapest if they are made a few at a time.
  const typed = isWanted && withRecordReader(plainTopic(place.topic))
  await readUpTo(client, { ...place, from, end, signal, typed, each: (it) => decode(it, each) })
  return end > from ? end : from
}

/**
 * The last progress before any open transaction; undefined without one, or one within about `spanMax` offsets. With
 * `awaitsOpen`, it waits for such a transaction, and so sees every commit that has been acknowledged.
 */
export async function readProgress(
  client: Client,
  place: TopicPartition,
  signal?: AbortSignal,
  {
    spanMax,
    awaitsOpen = false,
  }: { readonly spanMax?: bigint; readonly awaitsOpen?: boolean } = {},
): Promise<Progress | undefined> {
  let progress: Progress | undefined
  const each = ({ key, value }: RawRecord): void => {
    if (key !== null && value !== null && latin1(key) === PROGRESS)
      progress = progressIn(latin1(value))
  }
  let end = await endOf(client, place, awaitsOpen ? {} : { isolation: 'read_committed' })
  for (let span = TAIL_OFFSETS; progress === undefined && end > 0n; span *= 8n) {
    if (spanMax !== undefined && span > spanMax) break
    const from = end > span ? end - span : 0n
    await readUpTo(client, { ...place, from, end, signal, each })
    end = from
  }
  return progress
}

export function progressIn(byteString: string): Progress {
  return JSON.parse(Buffer.from(byteString, 'latin1').toString())
}

/** What is stored for each of today's inputs, in their order. A new one has nothing; one that is gone is refused. */
export function progressByInput(
  { inputs, owner }: Program,
  progress: Progress = {},
): Map<string, InputProgress> {
  const { input, others = {} } = progress
  // If the only one is gone, `inputPosition` compares it with the one in its place.
  const first = input !== undefined && inputs.includes(input.name) ? input.name : inputs[0]
  const names = Object.keys(others)
  if (input !== undefined && names.length > 0) names.push(input.name)
  const gone = names.find((name) => !inputs.includes(name))
  if (gone !== undefined)
    throw invalid(`'${gone}' is no longer read by ${owner}. For that change, use a new name.`)
  const stored = new Map(Object.entries(others))
  return new Map(inputs.map((name) => [name, name === first ? progress : (stored.get(name) ?? {})]))
}

/** Makes entries of records. Neighbours with the same headers share them. */
export function changelogDecoder(
  isWanted?: (key: string) => boolean,
): (record: RawRecord, each: (key: string, stored: Stored | null) => void) => void {
  let shared: Record<string, string> = {}
  let last: [name: string, byteString: string][] = []
  const headersOf = (headers: RecordHeaders): Stored['headers'] => {
    if (headers.size === 0) return undefined
    const pairs = [...headers]
    const isSame = ([name, bytes]: (typeof pairs)[number], at: number): boolean => {
      const [lastName, lastBytes] = last[at] ?? []
      return name === lastName && latin1(bytes ?? EMPTY) === lastBytes
    }
    // Bytes are compared, as decoding them costs more.
    if (pairs.length === last.length && pairs.every(isSame)) return shared
    last = pairs.map(([name, bytes]) => [name, latin1(bytes ?? EMPTY)])
    shared = Object.fromEntries(pairs.map(([name]) => [name, headers.get(name) ?? '']))
    return shared
  }
  return ({ key, value, headers }, each) => {
    if (key === null) return
    const text = latin1(key)
    if (isWanted?.(text) === false) return
    each(text, value && { value: latin1(value), headers: headersOf(headers) })
  }
}

async function endOf(
  client: Client,
  place: TopicPartition,
  options: Parameters<Client['admin']['listOffsets']>[2],
): Promise<bigint> {
  const [end] = await client.admin.listOffsets([place], 'latest', options)
  return end?.offset ?? 0n
}
