// Copies records from their leader's disk as soon as they are committed, since retention and the deletion of topics
// take them away before the run ends. What is still there at the end is read again.
import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import { decodeGroupRecord } from '@actorlog/groups'
import type { MemoryFiles } from '@actorlog/io-interfaces'
import {
  forEachBatch,
  type LogRecord,
  RecordBatch,
  readEndTransactionMarker,
  readRecords,
} from '@actorlog/records'
import type { LeadingReplica } from '../../witness/sim-scene.ts'
import { isSegment, writtenFrom } from '../../witness/written-log.ts'
import type { SimWorld } from '../../world/sim-world.ts'
import type { CommittedLog, RecordStatus, StoredCommit, StoredRecord } from './committed-log.ts'

type Mutable<T> = { -readonly [Name in keyof T]: T[Name] }
type Leader = Pick<LeadingReplica, 'view' | 'folder'>

interface Copy extends Mutable<CommittedLog> {
  records: StoredRecord[]
  endOffset: number
  /** The entries of each producer's open transaction. */
  readonly open: Map<number, { status: RecordStatus }[]>
  /** Where the last read ended; valid for one file in one leader epoch. */
  cursor: { readonly file: string; readonly position: number } | undefined
}

/** The logs of the library's workloads, and the offsets of their groups. */
export class LogRecorder {
  readonly commits: StoredCommit[] = []
  readonly #world: SimWorld
  readonly #isWanted: (topic: string) => boolean
  readonly #copies = new Map<string, Copy>()

  constructor(world: SimWorld, isWanted: (topic: string) => boolean) {
    this.#world = world
    this.#isWanted = isWanted
    world.witness.onLeader = (view) => this.#follow({ view, folder: view.folder })
  }

  /** The partitions of every topic that has had this name, oldest first. */
  of(topic: string): readonly CommittedLog[] {
    const topicId = this.#world.witness.topicId(topic)
    const copies = [...this.#copies.values()].filter((copy) => copy.topic === topic)
    for (const copy of copies) copy.isDeleted = copy.topicId !== topicId
    return copies
  }

  /** Replaces the copies by what the leaders hold now, as far as they hold it. */
  readAgain(): void {
    for (const copy of this.#copies.values()) {
      if (copy.topic === OFFSETS_TOPIC) continue
      const leader = this.#world.witness.leaders(copy.topic)[copy.partition]
      if (leader?.view.topicId !== copy.topicId || leader.view.role !== 'leader') continue
      const { logStartOffset, endOffset } = leader.view
      const held = new Map<number, string>()
      const files = this.#world.disks.look(leader.view.broker)
      for (const name of segmentsOf(files, leader.folder)) {
        const bytes = writtenFrom(files, `${leader.folder}/${name}`, 0)
        forEachBatch(bytes, 0, bytes.length, (at) => {
          for (const { offset, value } of readRecords(bytes, at).records)
            held.set(offset, textOf(value))
        })
      }
      copy.records = copy.records.filter(
        ({ offset, value }) =>
          offset < logStartOffset || (offset < endOffset && held.get(offset) === value),
      )
    }
  }

  #follow({ view, folder }: Leader): void {
    const { topic, topicId, partition, highWatermark } = view
    if (topic !== OFFSETS_TOPIC && !this.#isWanted(topic)) return
    const copy = this.#copies.get(`${topicId}-${partition}`) ?? {
      ...{ topic, topicId, partition, isDeleted: false, startOffset: 0, endOffset: 0 },
      records: [],
      open: new Map(),
      cursor: undefined,
    }
    this.#copies.set(`${topicId}-${partition}`, copy)
    copy.startOffset = Math.max(copy.startOffset, view.logStartOffset)
    if (highWatermark <= copy.endOffset) return
    const files = this.#world.disks.look(view.broker)
    const names = segmentsOf(files, folder)
    const first = names.findLastIndex((name) => Number.parseInt(name, 10) <= copy.endOffset)
    for (const name of names.slice(Math.max(0, first))) {
      const file = `${view.leaderEpoch} ${folder}/${name}`
      const from = copy.cursor?.file === file ? copy.cursor.position : 0
      const bytes = writtenFrom(files, `${folder}/${name}`, from)
      forEachBatch(bytes, 0, bytes.length, (at, sizeBytes) => {
        const nextOffset = RecordBatch.nextOffset(bytes, at)
        if (nextOffset > highWatermark) return
        copy.cursor = { file, position: from + at + sizeBytes }
        if (nextOffset <= copy.endOffset || !RecordBatch.crcMatches(bytes, at)) return
        copy.endOffset = nextOffset
        this.#take(copy, bytes, at)
      })
    }
  }

  #take(copy: Copy, bytes: Uint8Array, at: number): void {
    const producerId = RecordBatch.producerId(bytes, at)
    const open = copy.open.get(producerId) ?? []
    if (RecordBatch.isControl(bytes, at)) {
      const isCommit = readEndTransactionMarker(bytes, at)?.type === 'commit'
      for (const entry of open) entry.status = isCommit ? 'committed' : 'aborted'
      copy.open.delete(producerId)
      return
    }
    const status = RecordBatch.isTransactional(bytes, at) ? 'open' : 'plain'
    for (const record of readRecords(bytes, at).records) {
      const entry = this.#add(copy, record, status)
      if (entry !== undefined && status === 'open') open.push(entry)
    }
    if (open.length > 0) copy.open.set(producerId, open)
  }

  #add(
    copy: Copy,
    { offset, key, value, timestamp }: LogRecord,
    status: RecordStatus,
  ): { status: RecordStatus } | undefined {
    const atUs = this.#world.kernel.nowUs
    if (copy.topic !== OFFSETS_TOPIC) {
      const record = { offset, key: textOf(key), value: textOf(value), timestamp, status, atUs }
      copy.records.push(record)
      return record
    }
    const decoded = key === null ? undefined : decodeGroupRecord({ key, value })
    if (decoded?.type !== 'offsetCommit' || decoded.value === null) return undefined
    const topicId = this.#world.witness.topicId(decoded.key.topic)
    const commit = { ...decoded.key, topicId, offset: decoded.value.offset, status, atUs }
    this.commits.push(commit)
    return commit
  }
}

function segmentsOf(files: MemoryFiles, folder: string): readonly string[] {
  // The replica of a deleted topic reports for a moment after its folder has been renamed.
  return files.exists(folder) ? files.list(folder).files.filter(isSegment) : []
}

/** The text of a key or value, without padding. */
export function textOf(bytes: Uint8Array | null): string {
  if (bytes === null) return ''
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString().trimEnd()
}
