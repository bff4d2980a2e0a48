// The file `brokers.json` beside the brokers' directories: what adding and removing brokers has changed, so that the
// next start finds the same cluster. A cluster that never changed has none.
import { type Files, readWhole, replaceWhole } from '@actorlog/io-interfaces'

const NAME = 'brokers.json'

/** The content of the file. */
export interface StoredMembership {
  /** The numbers of brokers that the cluster had before; a start with one of them means the cluster as it is now. */
  readonly formerCounts: readonly number[]
  /** Ids that are never used again. */
  readonly removed: readonly number[]
  /** The voters after the last removal; empty if there was none. */
  readonly voters: readonly number[]
  /** By broker id: the distance of its port from the cluster's first one. */
  readonly portOffsets: Readonly<Record<string, number>>
}

/** That of a cluster that never changed. */
export const UNCHANGED: StoredMembership = {
  formerCounts: [],
  removed: [],
  voters: [],
  portOffsets: {},
}

/** The path of the file in a cluster's folder. */
export function membershipPath(folder: string): string {
  return `${folder}/${NAME}`
}

/** Undefined if the file is malformed. */
export function readMembership(files: Files, folder: string): StoredMembership | undefined {
  const bytes = readWhole(files, membershipPath(folder))
  if (bytes === undefined) return UNCHANGED
  try {
    const { formerCounts, removed, voters, portOffsets } = JSON.parse(
      new TextDecoder().decode(bytes),
    )
    const lists: unknown[] = [formerCounts, removed, voters, Object.values(portOffsets)]
    const isValid = lists.every((list) => Array.isArray(list) && list.every(Number.isInteger))
    return isValid ? { formerCounts, removed, voters, portOffsets } : undefined
  } catch {
    return undefined
  }
}

/** Replaces the file atomically and durably. */
export function writeMembership(files: Files, folder: string, stored: StoredMembership): void {
  const text = `${JSON.stringify(stored, undefined, 2)}\n`
  replaceWhole(files, membershipPath(folder), Buffer.from(text))
}

/** The lowest offset from 0 that is not taken. */
export function freePortOffset(taken: readonly number[]): number {
  let offset = 0
  while (taken.includes(offset)) offset++
  return offset
}
