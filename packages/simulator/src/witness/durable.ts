// What a power failure at this moment would leave of one broker: its logs, how far recovery would trust them, and its
// vote.

import { folderOf, type MemoryFiles, readWhole } from '@actorlog/io-interfaces'
import { decodeQuorumState, METADATA_TOPIC, QUORUM_STATE_FILE } from '@actorlog/raft'
import type { DurableLog, LeftLog, Vote } from '@actorlog/simulator-checkers/invariants'
import {
  CLEAN_SHUTDOWN_FILE,
  listDataFolder,
  logFolderName,
  OFFSET_CHECKPOINTS,
  readOffsetCheckpoint,
} from '@actorlog/storage'
import type { SeenReplica, SeenVoter } from './actor-reports.ts'
import { isSegment, WrittenLog } from './written-log.ts'

const { recoveryPoint: RECOVERY_POINTS } = OFFSET_CHECKPOINTS
const OF_RECOVERY: ReadonlySet<string> = new Set([RECOVERY_POINTS, CLEAN_SHUTDOWN_FILE])

/** The logs of one broker with anything durable in them: few have, and the others are most of a disk's data. */
export function* durableLogs(
  files: MemoryFiles,
  voter: SeenVoter,
  replicas: readonly SeenReplica[],
): Iterable<DurableLog> {
  const trusted = new Map<string, number>()
  for (const folder of new Set(replicas.map((view) => folderOf(view.folder))))
    for (const [path, offset] of trustedIn(files, folder)) trusted.set(path, offset)
  yield logIn(files, voter, logFolderName(METADATA_TOPIC, 0), 0)
  for (const view of replicas) {
    const trustedOffset = trusted.get(view.folder) ?? 0
    if (Math.max(view.syncedOffset, trustedOffset) <= view.logStartOffset) continue
    yield logIn(files, view, logFolderName(view.topic, view.partition), trustedOffset)
  }
}

/** Where the log in `folder` would end. */
export function durableEnd(files: MemoryFiles, folder: string): number {
  const log = new WrittenLog(durable(files, folder, isSegment), folder)
  log.refresh()
  return log.endOffset
}

/** How far recovery would trust the logs of a data directory: to their ends, if the last shutdown seemed clean. */
function trustedIn(files: MemoryFiles, folder: string): readonly (readonly [string, number])[] {
  const left = durable(files, folder, (name) => OF_RECOVERY.has(name))
  const isClean = left.exists(`${folder}/${CLEAN_SHUTDOWN_FILE}`)
  return readOffsetCheckpoint(left, `${folder}/${RECOVERY_POINTS}`).map((each) => [
    `${folder}/${logFolderName(each.topic, each.partition)}`,
    isClean ? Number.POSITIVE_INFINITY : each.offset,
  ])
}

/** The logs of a data directory that is marked clean. */
export function* leftLogs(files: MemoryFiles, folder: string): Iterable<LeftLog> {
  if (!files.exists(`${folder}/${CLEAN_SHUTDOWN_FILE}`)) return
  for (const { kind, name } of listDataFolder(files, folder).logs) {
    if (kind !== 'log') continue
    const path = `${folder}/${name}`
    const log = new WrittenLog(files, path)
    const left = new WrittenLog(durable(files, path, isSegment), path)
    for (const each of [log, left]) each.refresh()
    const { endOffset } = log
    const isDurable = left.hash(0, endOffset) === log.hash(0, endOffset)
    yield { name, endOffset, isDurable }
  }
}

/** The vote that a voter would remember; undefined when it never had one to remember. */
export function durableVote(files: MemoryFiles, folder: string): Vote | undefined {
  const left = durable(files, folder, (name) => name === QUORUM_STATE_FILE)
  const bytes = readWhole(left, `${folder}/${QUORUM_STATE_FILE}`)
  if (bytes === undefined) return undefined
  const { epoch, votedId = -1 } = decodeQuorumState(Buffer.from(bytes).toString())
  return { epoch, votedFor: votedId }
}

function logIn(
  files: MemoryFiles,
  view: SeenVoter | SeenReplica,
  name: string,
  trustedOffset: number,
): DurableLog {
  const log = new WrittenLog(durable(files, view.folder, isSegment), view.folder)
  log.refresh()
  return { view, name, durableOffset: log.endOffset, trustedOffset, left: log }
}

/** A copy with the durable state of some files in one folder. */
function durable(
  files: MemoryFiles,
  folder: string,
  isWanted: (name: string) => boolean,
): MemoryFiles {
  const way = new Set(folder.split('/'))
  return files.copy('durable', (name) => way.has(name) || isWanted(name))
}
