// The disks of brokers: calls that fail, lie or are slow, and damage to files. The world keeps the correct bytes next
// to the damaged ones, so that it always knows what was lost because of which fault.
import type { DiskFate } from '@actorlog/fault-effects'
import type { FileOperation, Random } from '@actorlog/io-interfaces'
import type { FileClass } from '../plan/target.ts'
import type { Hook } from './hook.ts'

export type { DiskFate }

/** The path of a broker's second disk, if it has one. */
export const SECOND_DISK = '/disk-2/'

/** One call that a broker is about to make to its file system. */
export interface DiskCall {
  readonly broker: number
  /** Counts the calls since the broker's start, from 0. */
  readonly index: number
  readonly operation: FileOperation
  readonly path: string
  readonly fileClass: FileClass
  /** The partition that the file belongs to. */
  readonly topic: string | undefined
  readonly partition: number | undefined
  /** Bytes to read or write; 0 for other calls. */
  readonly sizeBytes: number
}

/** Damage to stored bytes. */
export type Damage =
  | { readonly type: 'flipBits'; readonly count: number }
  | { readonly type: 'zeroTail'; readonly sizeBytes: number }
  | { readonly type: 'cutTail'; readonly sizeBytes: number }
  | { readonly type: 'remove' }
  | { readonly type: 'copyChunk'; readonly chunkBytes: number }

/** The file to damage, and the range in it. */
export interface DamagePlace {
  readonly broker: number
  readonly path: string
  /** Within the file: no damage outside this range. */
  readonly fromByte?: number
  readonly toByte?: number
}

/** Controls the disks. */
export interface Disks {
  readonly calls: Hook<DiskCall, DiskFate>
  /** Paths of the broker's files, in order. */
  files(broker: number): readonly { readonly path: string; readonly fileClass: FileClass }[]
  /** Returns what was done, in words for the timeline; undefined when there was nothing to damage. */
  damage(place: DamagePlace, damage: Damage, random: Random): string | undefined
  /** Empties the disk; the broker must be down. */
  wipe(broker: number): boolean
  /** Saves the current state of the disk for `restore`. */
  snapshot(broker: number): void
  /** Restores the state of the snapshot; the broker must be down. */
  restore(broker: number): boolean
  /** Fails with ENOSPC beyond this; undefined removes the limit. */
  setCapacity(broker: number, bytes: number | undefined): void
}
