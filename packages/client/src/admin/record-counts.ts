// Counts the records between offsets and the ends of their partitions. The work is bounded, whatever the distances and
// however many offsets there are: an offset that was not read counts as a record.

import { errorCodes } from '@actorlog/protocol'
import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import type { Cluster } from '../wire/cluster.ts'
import {
  type OffsetRun,
  type RecordSpan,
  readBytesMax,
  readSpans,
  type SpanRead,
  sizeOf,
} from './record-spans.ts'

/** Of one leader. Reads that find only markers and aborted records are free, so that a count of 0 is always found. */
const bytesMax = 16 * 1024 * 1024
const firstReadBytes = 64 * 1024
/** Further from the end than this, a read that finds a record at every offset is not continued. */
const nearOffsets = 10_000

interface CountedSpan extends RecordSpan {
  /** For each run, the records of the span before it; then their total. */
  readonly before: readonly number[]
}

/** What is known of the offsets of one partition. */
export class RecordCount implements TopicPartition {
  readonly topic: string
  readonly partition: number
  readonly logStart: number
  readonly end: number
  readonly #wanted = new Set<number>()
  /** The offsets to read from, the next one last. */
  #queue: number[] | undefined
  #isContinued = false
  #lastStableOffset = Number.POSITIVE_INFINITY
  readonly #spans: CountedSpan[] = []

  constructor({ topic, partition }: TopicPartition, logStart: number, end: number) {
    this.topic = topic
    this.partition = partition
    this.logStart = logStart
    this.end = end
  }

  /** As far as the reads have shown. */
  get hasOpenTransaction(): boolean {
    return this.#lastStableOffset < this.end
  }

  /** `from(offset)` will be called. */
  want(offset: number): void {
    this.#wanted.add(Math.max(offset, this.logStart))
  }

  /** The records from `offset` on; if not `isExact`, at most that many. */
  from(offset: number): { readonly count: number; readonly isExact: boolean } {
    const from = Math.min(Math.max(offset, this.logStart), this.end)
    const unread = this.end - from - sizeFrom(this.#spans, from)
    const records = this.#spans.reduce((sum, span) => sum + recordsFrom(span, from), 0)
    return { count: records + unread, isExact: unread === 0 }
  }

  /** Undefined when there is nothing more to read. */
  nextRead(): (SpanRead & { readonly isStable: boolean }) | undefined {
    this.#queue ??= this.#order()
    for (let from = this.#queue.at(-1); from !== undefined; from = this.#queue.at(-1)) {
      const start = from
      if (start < this.end && !this.#spans.some((it) => it.from <= start && start < it.to)) {
        const later = this.#spans.map((it) => it.from).filter((it) => it > start)
        return {
          topic: this.topic,
          partition: this.partition,
          from,
          to: Math.min(this.end, ...later),
          bytesMax: this.#isContinued ? readBytesMax : firstReadBytes,
          isStable: from < this.#lastStableOffset,
        }
      }
      this.#queue.pop()
    }
    return undefined
  }

  /** Takes the result of `nextRead`. */
  add(span: RecordSpan): void {
    const { from, to, runs, lastStableOffset } = span
    if (lastStableOffset >= 0) this.#lastStableOffset = lastStableOffset
    const before = [0]
    for (const run of runs) before.push((before.at(-1) ?? 0) + run.to - run.from)
    if (to > from) this.#spans.push({ ...span, before })
    this.#isContinued = to === from || sizeOf(runs) < to - from || this.end - to <= nearOffsets
    this.#queue?.pop()
    if (this.#isContinued) this.#queue?.push(to)
  }

  giveUp(): void {
    this.#queue = []
  }

  /** Offsets near the end first, as markers matter most there; then ascending, so that one read serves many. */
  #order(): number[] {
    const descending = [...this.#wanted].sort((a, b) => b - a)
    const isNear = (offset: number): boolean => this.end - offset <= nearOffsets
    return [...descending.filter((it) => !isNear(it)), ...descending.filter(isNear)]
  }
}

/** Reads for the wanted offsets until the deadline. A partition that cannot be read keeps counts that are not exact. */
export async function countRecords(
  cluster: Cluster,
  counts: readonly RecordCount[],
  deadline: Deadline,
): Promise<void> {
  const byLeader = Map.groupBy(counts, ({ topic, partition }) => {
    return cluster.view.topic(topic)?.partitions[partition]?.leader ?? -1
  })
  await Promise.all(
    [...byLeader].map(([leader, its]) =>
      countAt(cluster, leader, its, deadline).catch((error: unknown) => {
        if (!(error instanceof ActorlogError)) throw error
      }),
    ),
  )
}

async function countAt(
  cluster: Cluster,
  leader: number,
  counts: readonly RecordCount[],
  deadline: Deadline,
): Promise<void> {
  const link = cluster.link(leader)
  const byPlace = new Map(counts.map((count) => [placeOf(count), count]))
  // A batch above the limit fills a response alone, so its partition goes last, or it would use up the others' bytes.
  const large = new Set<string>()
  const rankOf = (read: SpanRead): number => Number(large.has(placeOf(read)))
  let idleReads = 0
  // A response without progress may have had no room, or met an open transaction; the third is final.
  for (let bytes = 0; link !== undefined && bytes < bytesMax && idleReads < 3;) {
    const all = counts.flatMap((count) => count.nextRead() ?? [])
    all.sort((a, b) => rankOf(a) - rankOf(b) || a.to - a.from - (b.to - b.from))
    const isStable = all[0]?.isStable
    if (isStable === undefined) return
    // Behind an open transaction, only a read of uncommitted records shows anything.
    const reads = all.filter((read) => read.isStable === isStable)
    const isolation = isStable ? 'read_committed' : 'read_uncommitted'
    idleReads += 1
    for (const span of await deadline.race(() => readSpans(link, reads, isolation))) {
      const count = byPlace.get(placeOf(span))
      if (span.errorCode === errorCodes.NONE) count?.add(span)
      else count?.giveUp()
      if (span.to > span.from) idleReads = 0
      if (span.sizeBytes > readBytesMax) large.add(placeOf(span))
      if (span.runs.length > 0) bytes += span.sizeBytes
    }
  }
}

function sizeFrom(runs: readonly OffsetRun[], offset: number): number {
  let size = 0
  for (const { from, to } of runs) size += Math.max(0, to - Math.max(from, offset))
  return size
}

/** By bisection, as thousands of groups may ask of a log in which every other offset is a marker. */
function recordsFrom({ runs, before }: CountedSpan, offset: number): number {
  let [low, high] = [0, runs.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((runs[middle]?.to ?? 0) <= offset) low = middle + 1
    else high = middle
  }
  const passed = Math.max(0, offset - (runs[low]?.from ?? offset))
  return (before.at(-1) ?? 0) - (before[low] ?? 0) - passed
}
