// Lists the states of one partition of a processor's changelog in bounded memory. The partition is read once for each
// range of keys that fits, and no consumer is open while the caller has a key.
import type { Client, TopicPartition } from '@actorlog/client'
import type { Stored } from '../../engine/program/program.ts'
import { PROGRESS, readChangelog } from '../../engine/store/read-changelog.ts'
import { OWN, parseSlot, type Windowing } from '../records/windows.ts'
import { checkWindows } from './changelog-copy.ts'
import { KeyRange, type KeyStates } from './key-range.ts'

/** Which partition, and which of its keys. */
export interface ScanOptions extends TopicPartition {
  readonly windowing: Windowing | undefined
  readonly signal: AbortSignal | undefined
  /** False for a key that need not be kept. It has a character per byte. */
  mayMatch(key: string | null): boolean
}

const RANGE_BYTES_MAX = 32 * 1024 * 1024
/** After a longer read, the changelog is read on to its new end, up to so many times. */
const SHORT_READ_MS = 50
const CATCH_UPS_MAX = 8

/** Each key once, in the order of their bytes. */
export async function* scanChangelog(
  client: Client,
  options: ScanOptions,
): AsyncGenerator<KeyStates> {
  for (let from: string | undefined = ''; from !== undefined; ) {
    const range: KeyRange = new KeyRange(from, RANGE_BYTES_MAX)
    await fill(client, options, range)
    yield* range.takeKeys()
    from = range.next
  }
}

/** Gives the range the states as of one commit. */
async function fill(client: Client, options: ScanOptions, range: KeyRange): Promise<void> {
  const { topic, partition, windowing, signal, mayMatch } = options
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
  }
  let offset = 0n
  // During a read, compaction may remove a state whose successor lies behind the end of that read.
  for (let reads = 0; reads <= CATCH_UPS_MAX; reads++) {
    const beganAt = clock.now()
    offset = await readChangelog(client, place, offset, take, signal, isWanted)
    if (clock.now() - beganAt < SHORT_READ_MS) break
  }
  // The end may have been in the middle of a transaction. As its first records were read, it is committed by now.
  const isOfCommit = (id: string): boolean => !isAtCommit && isWanted(id)
  if (!isAtCommit) await readChangelog(client, place, offset, take, signal, isOfCommit)
  if (progress !== null) checkWindows(progress, windowing)
}
