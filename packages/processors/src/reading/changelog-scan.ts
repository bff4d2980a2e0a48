// Lists the states of a processor's changelog in bounded memory. A partition is read once for each range of keys that
// fits, and no consumer is open while the caller has a key.
import type { Client } from '@actorlog/client'
import {
  type PartitionRead,
  PROGRESS,
  readChangelog,
  readPartitions,
} from '@actorlog/stateful-engine/engine'
import type { Stored } from '@actorlog/stateful-engine/program'
import { OWN, parseSlot, type Windowing } from '../records/windows.ts'
import { checkWindows } from './changelog-copy.ts'
import { KeyRange, type KeyStates } from './key-range.ts'

/** Which partitions, and which of their keys. */
export interface ScanOptions {
  readonly topic: string
  readonly partitions: readonly number[]
  readonly windowing: Windowing | undefined
  readonly signal: AbortSignal | undefined
  /** False for a key that need not be kept. It has a character per byte. */
  mayMatch(key: string | null): boolean
}

const RANGE_BYTES_MAX = 32 * 1024 * 1024
/** After a longer read, the changelog is read on to its new end, up to so many times. */
const SHORT_READ_MS = 50
const CATCH_UPS_MAX = 8
const GAINING_SHARE = 3 / 4

/** Partition by partition, each key once, in the order of their bytes. */
export async function* scanChangelog(
  client: Client,
  options: ScanOptions,
): AsyncGenerator<KeyStates & { readonly partition: number }> {
  const { partitions, signal } = options
  const readFrom = (from: string) => async (read: PartitionRead) => {
    const range = new KeyRange(from, RANGE_BYTES_MAX)
    await fill(client, options, read, range)
    return { partition: read.partition, range }
  }
  for await (const first of readPartitions(partitions, signal, readFrom(''))) {
    const { partition } = first
    for (let { range } = first; ;) {
      for (const found of range.takeKeys()) yield { ...found, partition }
      if (range.next === undefined) break
      range = (await readFrom(range.next)({ partition, signal, resize: () => {} })).range
    }
  }
}

/** Gives the range the states as of one commit. */
async function fill(
  client: Client,
  { topic, windowing, mayMatch }: ScanOptions,
  { partition, signal, resize }: PartitionRead,
  range: KeyRange,
): Promise<void> {
  const { clock } = client.doors
  const place = { topic, partition }
  let progress: Stored | null = null
  let isAtCommit = true
  const isWanted = (id: string): boolean => {
    isAtCommit = id === PROGRESS
    if (isAtCommit) return true
    return range.covers(id) && !id.startsWith(OWN) && mayMatch(parseSlot(undefined, id).key)
  }
  const take = (id: string, stored: Stored | null): void => {
    if (id === PROGRESS) progress = stored
    else range.apply(id, stored)
    resize(range.sizeBytes)
  }
  let offset = 0n
  let beforeMs = Number.POSITIVE_INFINITY
  // During a read, compaction may remove a state whose successor lies behind the end of that read.
  for (let reads = 0; reads <= CATCH_UPS_MAX; reads++) {
    const beganAt = clock.now()
    const from = offset
    offset = await readChangelog(client, place, from, take, signal, isWanted)
    // On a slow link every read is long. A catch-up that takes about as long as the one before gains nothing more.
    const tookMs = clock.now() - beganAt
    if (offset === from || tookMs < SHORT_READ_MS || tookMs > GAINING_SHARE * beforeMs) break
    beforeMs = tookMs
  }
  // The end may have been in the middle of a transaction. As its first records were read, it is committed by now.
  const isOfCommit = (id: string): boolean => !isAtCommit && isWanted(id)
  if (!isAtCommit) await readChangelog(client, place, offset, take, signal, isOfCommit)
  if (progress !== null) checkWindows(progress, windowing)
}
