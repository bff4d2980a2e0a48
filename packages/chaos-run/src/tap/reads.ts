// What an application has fetched from one partition, and what it has committed there, in bounded memory.
import { errorCodes } from '@actorlog/protocol'
import type { Answer, Timed, TopicPartition } from './events.ts'

/** The most fetches and commits of a partition that are kept for explanations. */
const DETAILS_MAX = 10_000
/** Beyond it the oldest gap between fetched ranges is forgotten. */
const RANGES_MAX = 1_000
/** How long after the error of a fetch a seek may be the application's reaction to it. */
const REACTION_MS = 10_000

/** Offsets from `from` up to, but without, `to`. */
export interface OffsetRange {
  readonly from: number
  readonly to: number
}

/** When a request arrived or a response left, and in which instance of the application. */
export interface Moment {
  readonly atMs: number
  readonly request: number
  readonly instance: number
}

/** The records of one fetch response. */
export interface Fetched extends OffsetRange, Moment {}

/** A commit that changed a group's offset. It counts unless it was refused: its response may have been lost. */
export interface Commit extends Moment {
  readonly group: string
  readonly offset: number
  readonly isTransactional: boolean
  /** The end of everything that had been fetched by then. */
  readonly fetchedEnd: number
  readonly isOfMember: boolean
  /** Undefined: it leaves that to the broker. */
  readonly retentionMs: number | undefined
  isRefused: boolean
  /** That of its response; undefined if none has left. */
  errorCode?: number
  /** The consumer went on to fetch records before this offset for the first time, so this was no seek. */
  isAhead: boolean
}

/** A fetch request that does not go on where the consumer was. */
export interface Jump extends Moment {
  readonly from: number
  readonly offset: number
  /** What the consumer had been told at its last position. */
  readonly answer: Timed<Answer> | undefined
}

/** Records that a member of a share group has accepted or rejected, which takes the place of a commit there. */
export interface Acknowledgement extends OffsetRange, Moment {
  readonly group: string
}

/** The fetches and commits of one partition. */
export class PartitionReads implements TopicPartition {
  readonly topic: string
  readonly partition: number
  readonly fetches: Fetched[] = []
  readonly commits: Commit[] = []
  readonly acknowledgements: Acknowledgement[] = []
  /** Ranges that a consumer jumped over while it kept the partition: seeks. */
  readonly seeks: Jump[] = []
  /** Where instances began to read after they had asked for the latest offset. */
  readonly latestStarts: Jump[] = []
  /** Where a consumer went back behind the stored commit, which is `from`. */
  readonly rewinds: Jump[] = []
  /** Where a consumer went back after an error, whatever it had committed and how. */
  readonly resets: Jump[] = []
  /** By instance, the lowest offset that it has asked for. */
  readonly lowestPositions: Map<number, number> = new Map()
  /** The offset of the last fetch request. */
  position = -1
  /** Where the consumer goes on: behind the records of the last response. */
  next = 0
  lastRequestAtMs = 0
  /** When records were last fetched that had never been fetched before. */
  lastNewAtMs = 0
  /** A share consumer reads it. */
  isShared = false
  /** Those of `commits`. */
  readonly #groups = new Set<string>()
  #ranges: OffsetRange[] = []
  #acknowledged: OffsetRange[] = []
  #latest: number | undefined
  #session: number | undefined
  /** The error of a fetch at `position`. A client may repeat that fetch before its application has seen the error. */
  #fetchError: Timed<Answer> | undefined

  constructor({ topic, partition }: TopicPartition) {
    this.topic = topic
    this.partition = partition
  }

  get fetchedEnd(): number {
    return this.#ranges.at(-1)?.to ?? 0
  }

  wasFetched(offset: number): boolean {
    return this.#ranges.some(({ from, to }) => from <= offset && offset < to)
  }

  /** When each offset was first fetched, as far as that is remembered. */
  firstFetchTimes(): ReadonlyMap<number, number> {
    const times = new Map<number, number>()
    for (const { from, to, atMs } of this.fetches)
      for (let offset = from; offset < to; offset++) if (!times.has(offset)) times.set(offset, atMs)
    return times
  }

  /** The first commit or acknowledgement by which a group gave up the record at this offset. */
  commitOf(offset: number): Commit | Acknowledgement | undefined {
    return (
      this.commits.find((each) => !each.isRefused && each.offset > offset) ??
      this.acknowledgements.find(({ from, to }) => from <= offset && offset < to)
    )
  }

  /** Whether a share group has acknowledged this offset. */
  isAcknowledged(offset: number): boolean {
    return this.#acknowledged.some(({ from, to }) => from <= offset && offset < to)
  }

  acknowledge(acknowledgement: Acknowledgement): void {
    const { from, to } = acknowledgement
    append(this.acknowledgements, acknowledgement)
    this.#acknowledged = merged([...this.#acknowledged, { from, to }])
  }

  /** The last offset of each group that has committed here. */
  committedOffsets(): ReadonlyMap<string, number> {
    const offsets = new Map<string, number>()
    for (const group of this.#groups) {
      const last = this.commits.findLast((it) => it.group === group && !it.isRefused)
      if (last === undefined && !this.commits.some((it) => it.group === group))
        this.#groups.delete(group)
      if (last !== undefined) offsets.set(group, last.offset)
    }
    return offsets
  }

  listedLatest(offset: number): void {
    this.#latest = offset
  }

  /** `session` changes whenever the application starts or joins a group, after which it may begin anywhere. */
  requested(offset: number, session: number, moment: Moment, told?: Timed<Answer>): void {
    const earlier = session === this.#session ? this.#fetchError : undefined
    const answer =
      told ?? (earlier && moment.atMs - earlier.atMs < REACTION_MS ? earlier : undefined)
    const isRetry = offset === this.position && answer?.api === 'Fetch' && answer.errorCode !== 0
    this.#fetchError = isRetry ? answer : undefined
    const from = Math.max(this.position, this.fetchedEnd)
    const jump = { ...moment, from, offset, answer }
    if (session === this.#session && offset > from) append(this.seeks, jump)
    if (session !== this.#session && offset === this.#latest && offset > from)
      append(this.latestStarts, jump)
    if (offset >= 0 && offset < this.position) {
      if (answer?.errorCode) append(this.resets, jump)
      const committed = this.commits.findLast(isStored)?.offset ?? 0
      if (offset < committed) append(this.rewinds, { ...jump, from: committed })
    }
    const lowest = this.lowestPositions.get(moment.instance) ?? offset
    this.lowestPositions.set(moment.instance, Math.min(lowest, offset))
    // A consumer that starts before an offset of a transaction shows that the transaction was aborted.
    if (session !== this.#session && offset >= 0) {
      for (const commit of this.commits)
        if (commit.isTransactional && commit.offset > offset) commit.isRefused = true
    }
    this.#session = session
    this.isShared ||= offset < 0
    this.position = Math.max(0, offset)
    this.next = offset < 0 ? this.fetchedEnd : offset
    this.lastRequestAtMs = moment.atMs
  }

  fetched(fetched: Fetched): void {
    const commit = this.commits.at(-1)
    const isAfterCommit = commit?.instance === fetched.instance && commit.request < fetched.request
    if (isAfterCommit && fetched.from < commit.offset && fetched.from >= this.fetchedEnd)
      commit.isAhead = true
    if (!this.wasFetched(fetched.to - 1)) this.lastNewAtMs = fetched.atMs
    append(this.fetches, fetched)
    this.next = Math.max(this.next, fetched.to)
    this.#ranges = merged([...this.#ranges, { from: fetched.from, to: fetched.to }])
  }

  /** Undefined if it repeats the group's last commit. */
  commit(fields: Omit<Commit, 'fetchedEnd' | 'isRefused' | 'isAhead'>): Commit | undefined {
    const last = this.commits.findLast(({ group }) => group === fields.group)
    if (last?.offset === fields.offset && !last.isRefused && !last.isTransactional) return undefined
    const commit = { ...fields, fetchedEnd: this.fetchedEnd, isRefused: false, isAhead: false }
    append(this.commits, commit)
    this.#groups.add(fields.group)
    // The application has handled the records of the repeated fetch, so it is past the error.
    if (fields.offset > this.position && fields.offset <= this.fetchedEnd)
      this.#fetchError = undefined
    return commit
  }
}

/** Whether the coordinator has said that it stored the commit. That of a transaction may still be aborted. */
export function isStored({ errorCode, isTransactional }: Commit): boolean {
  return errorCode === errorCodes.NONE && !isTransactional
}

function append<Item>(list: Item[], item: Item): void {
  if (list.push(item) > DETAILS_MAX) list.splice(0, DETAILS_MAX / 2)
}

function merged(ranges: OffsetRange[]): OffsetRange[] {
  const result: OffsetRange[] = []
  let excess = ranges.length - RANGES_MAX
  for (const range of ranges.sort((a, b) => a.from - b.from)) {
    const last = result.at(-1)
    if (last === undefined || (range.from > last.to && excess-- <= 0)) result.push(range)
    else result[result.length - 1] = { from: last.from, to: Math.max(last.to, range.to) }
  }
  return result
}
