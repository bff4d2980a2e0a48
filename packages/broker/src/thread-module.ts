// The module that every thread of a cluster imports: a broker's kinds of actors, and its doors.
import { totalmem } from 'node:os'
import { kinds } from '@actorlog/actors'
import {
  type DiskMemory,
  type FileChanges,
  lendingFiles,
  limitOpenFiles,
  MemoryFiles,
} from '@actorlog/io-interfaces'
import { NodeSockets, NodeTokens, nodeFiles, sendPathOf } from '@actorlog/io-node'
import type { Doors, GivenDoors } from '@actorlog/runtime'
import { blockingFiles } from './blocking-files.ts'
import { type DescriptorBudget, descriptorBudget, newOpenFiles } from './descriptor-budget.ts'
import { addProgress, newProgressCounts, type ProgressCounts } from './disk-progress.ts'
import type { HookChannel } from './hooks/protocol.ts'
import { openThreadHooks } from './hooks/thread-hooks.ts'
import { type Mutex, whileHolding } from './thread-mutex.ts'

export { kinds }

/** What the threads of one broker share. */
export interface SharedByThreads {
  /** For the files that all of them write. */
  readonly mutex: Mutex
  readonly changes: FileChanges
  /** For `changes`. Unlike `mutex`, it is never held during a sync. */
  readonly changesMutex: Mutex
}

/** The options for opening one broker's doors; plain data, since it is sent to the thread. */
export interface DoorOptions {
  /** Stores files in this memory, which outlives the thread. Left out: files on disk. */
  readonly disk?: DiskMemory
  /** Left out: no limit is known. */
  readonly budget?: DescriptorBudget
  /** The counts of all threads, and the place of this one's. */
  readonly counts?: { readonly openFiles: Int32Array; readonly place: number }
  /** Left out: nobody follows the opening and closing of logs. */
  readonly progress?: ProgressCounts | undefined
  /** Left out: the broker has one thread, or its files are in memory. */
  readonly shared?: SharedByThreads | undefined
  /** Left out: no faults can be injected. */
  readonly hooks?: HookChannel | undefined
}

/** Opens real sockets, and files on disk or in memory. Clock and randomness are the defaults. */
export function openDoors(node: string, given: GivenDoors, options: unknown): Partial<Doors> {
  const {
    disk,
    shared,
    hooks,
    progress: progressCounts = newProgressCounts(),
    budget = descriptorBudget(1, Number.POSITIVE_INFINITY),
    counts: { openFiles, place } = { openFiles: newOpenFiles(1), place: 0 },
  } = options as DoorOptions
  const { timestamp } = given.clock
  const progress = (name: string, by: number): void => addProgress(progressCounts, name, by)
  const wasRead = (sizeBytes: number): void => progress('bytesRead', sizeBytes)
  const ownFiles = disk
    ? new MemoryFiles({ disk, timestamp, reportedBytes: totalmem() })
    : limitOpenFiles(blockingFiles(nodeFiles, given.block, wasRead), budget.filesMax, (change) =>
        Atomics.add(openFiles, place, change),
      )
  const files =
    shared === undefined
      ? ownFiles
      : lendingFiles(ownFiles, {
          changes: shared.changes,
          exclusive: (section) => whileHolding(shared.changesMutex, given.block, section),
        })
  const plain = { files, sockets: new NodeSockets({ ...budget, openFiles }), clock: given.clock }
  const hooked = hooks === undefined ? plain : openThreadHooks(node, hooks, given).wrap(plain)
  const doors = { ...hooked, progress, tokens: new NodeTokens(), ...(disk ? {} : { sendPathOf }) }
  if (shared === undefined) return doors
  return { ...doors, exclusive: (section) => whileHolding(shared.mutex, given.block, section) }
}
