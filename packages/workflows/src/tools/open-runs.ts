// Reads the open runs of a partition from its changelog, in bounded memory. If they do not fit, it takes the ids with
// some hashes first, and reads the partition again for the others.
import type { Client, TopicPartition } from '@actorlog/client'
import { stateKey } from '@actorlog/entities/extension'
import { hashOf, textIn } from '@actorlog/io-node/byte-strings'
import { PROGRESS, readChangelog } from '@actorlog/stateful-engine/engine'
import type { Stored } from '@actorlog/stateful-engine/program'
import { LATER_KEYS } from '../store/records.ts'

/** The records of one run by their keys, and the differences that its partition has accepted. */
export type RunRecords = Map<string, Stored>

const STATE = stateKey('')
const HASHES = 2 ** 32
/** What a record takes in memory beside its key and value. */
const RECORD_BYTES = 150
/** The beginning of a state that is JSON, if nothing can open its run again. Other states are decoded later. */
const IS_OVER = /^\{"status":"(completed|cancelled)"/

/** Gives runs by their ids, each as some commit has left it. Among them are some that are not open. */
export async function* readRuns(
  client: Client,
  place: TopicPartition,
  bytesMax: number,
  signal: AbortSignal,
): AsyncGenerator<[id: string, RunRecords]> {
  for (let [from, width] = [0, HASHES]; from < HASHES; from += width) {
    const runs = new Map<string, RunRecords>()
    const shared = new Map<string, Stored>()
    let bytes = 0
    const isTaken = (id: string): boolean =>
      hashOf(id) >>> 0 >= from && hashOf(id) >>> 0 < from + width
    const drop = (id: string): void => {
      for (const [key, stored] of runs.get(id) ?? []) bytes -= sizeOf(key, stored)
      runs.delete(id)
    }
    await readCommits(client, place, signal, (key, stored) => {
      if (key === LATER_KEYS && stored !== null) shared.set(key, stored)
      const isState = key.startsWith(STATE)
      if (!isState && !key.startsWith('j:')) return
      const id = key.slice(STATE.length, isState ? undefined : key.indexOf('\0'))
      if (!isTaken(id)) return
      if (isState && stored !== null && IS_OVER.test(stored.value)) return drop(id)
      const records: RunRecords = runs.get(id) ?? new Map()
      bytes += sizeOf(key, stored) - sizeOf(key, records.get(key))
      if (stored !== null) runs.set(id, records.set(key, stored))
      else if (records.delete(key) && records.size === 0) runs.delete(id)
      while (bytes > bytesMax && runs.size > 1 && width > 1) {
        width /= 2
        for (const its of runs.keys()) if (!isTaken(its)) drop(its)
      }
    })
    for (const [id, records] of runs) {
      runs.delete(id)
      for (const [key, stored] of shared) records.set(key, stored)
      yield [textIn(id), records]
    }
  }
}

/** Reads up to the end of a commit. The end of the partition can lie within a transaction. */
async function readCommits(
  client: Client,
  place: TopicPartition,
  signal: AbortSignal,
  each: (key: string, stored: Stored | null) => void,
): Promise<void> {
  let isWhole = true
  const take: typeof each = (key, stored) => {
    isWhole = key === PROGRESS
    each(key, stored)
  }
  const takeRest: typeof each = (key, stored) => (isWhole ? undefined : take(key, stored))
  let end = await readChangelog(client, place, 0n, take, signal)
  for (let from = 0n; !isWhole && end > from;) {
    from = end
    end = await readChangelog(client, place, from, takeRest, signal)
  }
}

function sizeOf(key: string, stored: Stored | null | undefined): number {
  return stored ? RECORD_BYTES + key.length + stored.value.length : 0
}
