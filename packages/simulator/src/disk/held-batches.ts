// The contents of a disk's logs: every batch that recovery can reach, segment by segment, up to the first damage.

import { filePlace } from '@actorlog/chaos/world'
import type { MemoryFiles } from '@actorlog/io-interfaces'
import { folderOf, readWhole } from '@actorlog/io-interfaces'
import { RecordBatch, stepBatch } from '@actorlog/records'
import { logFolderName, parseLogFolderName, readTopicId } from '@actorlog/storage'

/** A reachable batch: it is intact, and so is everything before it in its segment. */
export interface HeldBatch {
  /** The file and the position: a stray copy elsewhere on the disk is of no use. */
  readonly place: string
  /** `orders-3`. */
  readonly log: string
  readonly topic: string
  readonly topicId: string | undefined
  readonly partition: number
  readonly baseOffset: number
  readonly lastOffset: number
  /** Stands for a log whose records were all deleted: only its last offset is known. */
  readonly isDeleted?: true
}

type LogIdentity = Pick<HeldBatch, 'log' | 'topic' | 'topicId' | 'partition'>

/** Batches by log, base offset and checksum. */
export type HeldBatches = ReadonlyMap<string, HeldBatch>

/** The batches that count as held. */
interface Look {
  /** Default: every log. */
  readonly isWanted?: (log: string) => boolean
  /** Everything that was written, even if it was damaged since. */
  readonly ignoresDamage?: boolean
  /** Only what recovery is certain to keep: damage ends the whole log, not just the segment. */
  readonly isStrict?: boolean
  /** Like `isStrict`, and a gap ends the log too. */
  readonly isContiguous?: boolean
}

/** The batches on a disk, each segment up to its first damage. A log that no broker could open counts as empty. */
export function heldBatches(files: MemoryFiles, look: Look = {}): HeldBatches {
  const held = new Map<string, HeldBatch>()
  const logs = new Map<string, LogWalk>()
  for (const path of filePaths(files, mayHold(look))) {
    const { topic, partition } = filePlace(path)
    if (!path.endsWith('.log') || topic === undefined || partition === undefined) continue
    const log = logFolderName(topic, partition)
    if (look.isWanted?.(log) === false) continue
    let walk = logs.get(log)
    if (walk === undefined) {
      const topicId = topicIdIn(files, folderOf(path))
      const hasEnded = !look.ignoresDamage && topicId === undefined
      walk = new LogWalk(look, { log, topic, topicId, partition }, hasEnded)
      logs.set(log, walk)
    }
    walk.take(path, files, held)
  }
  for (const walk of logs.values()) walk.end(held)
  return held
}

/** Walks through one log, beginning with its oldest segment. */
class LogWalk {
  readonly #look: Look
  readonly #log: LogIdentity
  /** Nothing behind this point can be reached. */
  #hasEnded: boolean
  /** The next expected offset; undefined before the first segment. */
  #next: number | undefined
  /** The offset before the newest segment, from its name. */
  #before: HeldBatch | undefined
  #isFilled = false

  constructor(look: Look, log: LogIdentity, hasEnded: boolean) {
    this.#look = look
    this.#log = log
    this.#hasEnded = hasEnded
  }

  /** Adds the batches of the next segment to `held`. */
  take(path: string, files: MemoryFiles, held: Map<string, HeldBatch>): void {
    if (this.#hasEnded) return
    const { isContiguous = false, isStrict = false, ignoresDamage = false } = this.#look
    const before = lastBefore(path, this.#log)
    const segmentOffset = before.lastOffset + 1
    if (isContiguous && this.#next !== undefined && segmentOffset > this.#next) {
      this.#hasEnded = true
      return
    }
    this.#before = before
    const read = readWhole(files, path) as Uint8Array
    const views = ignoresDamage ? viewsOf(read, trueBytes(files, path)) : [[read]]
    const batches = views.flatMap((view) => soundBatches(view, ignoresDamage))
    let endsAt = 0
    for (const { bytes, at, sizeBytes } of batches) {
      const baseOffset = RecordBatch.baseOffset(bytes, at)
      const lastOffset = RecordBatch.lastOffset(bytes, at)
      if (isContiguous && this.#next !== undefined && baseOffset !== this.#next) break
      const key = `${this.#log.log}@${baseOffset}:${RecordBatch.storedCrc(bytes, at)}`
      const place = `${path}@${at}`
      if (!held.has(key)) held.set(key, { place, ...this.#log, baseOffset, lastOffset })
      this.#isFilled = true
      this.#next = lastOffset + 1
      endsAt = at + sizeBytes
    }
    this.#next ??= segmentOffset
    this.#hasEnded = endsAt < read.length && (isStrict || isContiguous)
  }

  /** For a log without batches, only the segment's name shows how far it had come. */
  end(held: Map<string, HeldBatch>): void {
    const before = this.#before
    if (this.#isFilled || before === undefined || before.lastOffset < 0) return
    held.set(`${this.#log.log}@${before.lastOffset}`, before)
  }
}

/** What was written, and what is read instead: each may be intact where the other is not. */
function viewsOf(read: Uint8Array, written: Uint8Array): readonly (readonly Uint8Array[])[] {
  return [
    [written, read],
    // A misdirected write may have become part of the log, if recovery took it for valid.
    [read, written],
  ]
}

interface SoundBatch {
  readonly bytes: Uint8Array
  readonly at: number
  readonly sizeBytes: number
}

/** The batches of a segment, each from the first view in which it is intact. Damage ends it, unless that is ignored. */
function soundBatches(view: readonly Uint8Array[], ignoresDamage: boolean): readonly SoundBatch[] {
  const found: SoundBatch[] = []
  for (let at = 0; ;) {
    const sound = view.find((each) => isSoundAt(each, at))
    const bytes = sound ?? (view[0] as Uint8Array)
    const sizeBytes = stepBatch(bytes, at, bytes.length)
    if (typeof sizeBytes !== 'number') return found
    if (sound !== undefined) found.push({ bytes, at, sizeBytes })
    // A log that was copied includes its damage, as the data that was written.
    else if (!ignoresDamage) return found
    at += sizeBytes
  }
}

function isSoundAt(bytes: Uint8Array, at: number): boolean {
  return typeof stepBatch(bytes, at, bytes.length) === 'number' && RecordBatch.crcMatches(bytes, at)
}

/** The offset before the segment's base offset, by its file name. */
function lastBefore(path: string, log: LogIdentity): HeldBatch {
  const offset = Number.parseInt(path.slice(path.lastIndexOf('/') + 1), 10) - 1
  return { ...log, place: path, baseOffset: offset, lastOffset: offset, isDeleted: true }
}

/**
 * The topic id becomes durable with the first synced records. Without it, a broker sets the log aside as an earlier
 * topic's, even if some records have survived a power failure.
 */
function topicIdIn(files: MemoryFiles, folder: string): string | undefined {
  try {
    return readTopicId(files, folder)
  } catch {
    return undefined
  }
}

function trueBytes(files: MemoryFiles, path: string): Uint8Array {
  const file = files.open(path, 'read')
  const bytes = new Uint8Array(file.size())
  file.readTrue(bytes, 0)
  file.close()
  return bytes
}

/** Disks and data directories, which contain the folders of logs. */
const HOLDS_LOGS = /^(\/disk-\d+)?(\/broker-\d+)?$/

/** Skips the folders of other logs. */
function mayHold({ isWanted }: Look): ((folder: string, name: string) => boolean) | undefined {
  if (isWanted === undefined) return undefined
  return (folder, name) =>
    isWanted(name) || HOLDS_LOGS.test(folder) || parseLogFolderName(name)?.kind !== 'log'
}

/** All files of a disk, in order, without the folders that are skipped. */
export function filePaths(
  files: MemoryFiles,
  isEntered: (folder: string, name: string) => boolean = () => true,
): readonly string[] {
  const found: string[] = []
  const walk = (folder: string): void => {
    const listing = files.list(folder === '' ? '/' : folder)
    for (const name of listing.files) found.push(`${folder}/${name}`)
    for (const name of listing.folders) {
      const inner = `${folder}/${name}`
      if (isEntered(inner, name)) walk(inner)
    }
  }
  walk('')
  return found
}
