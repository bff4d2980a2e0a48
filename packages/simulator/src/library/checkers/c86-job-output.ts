// C86 for a processor with `keyBy`, a table, hopping windows or sessions. The sources of a key meet in any order, so
// its outputs are followed in their own order: each must be right after those before it.
import type { LibraryChecker, Notice, Violation } from '../library-workload.ts'
import {
  byValue,
  type CommittedLog,
  isVisible,
  type Located,
  placeText,
  type StoredRecord,
} from '../logs/committed-log.ts'
import { eventTimeOf, isOwed, processorOutput, WINDOW_MS } from './c86-processor-output.ts'

export const ADVANCE_MS: number = WINDOW_MS / 2
export const GAP_MS = 4

/** What the processor does. */
export type JobShape = {
  readonly state: string
  /** 'patient': no source counts as idle during the run. */
  readonly keyBy: string
  readonly table: boolean
}

/** The start and end of a window; both 0 without windows. */
export type Span = readonly [start: number, end: number]

/** A record in one window, with the window's count so far; or, without `input`, a window that has closed. */
export interface JobOutput {
  readonly key: string
  readonly span: Span
  readonly count: number | 'late'
  readonly input?: {
    readonly topic: string
    readonly partition: number
    readonly offset: number
    readonly value: string
    /** What the table had for the record's own key. */
    readonly row: string | null
  }
}

/** The committed outputs in order, and what they are compared with. */
export interface JobEvidence {
  readonly shape: JobShape
  readonly outputs: readonly (JobOutput & { readonly atUs: number })[]
  readonly inputs: readonly CommittedLog[]
  /** Records of the inputs that have no output, but whose timestamps move event time too. */
  readonly failing?: readonly CommittedLog[]
  /** The value of a row is the time from which it holds. */
  readonly table: readonly CommittedLog[]
  readonly notices: readonly Notice[]
  /** A partition is not waited for before it is known. */
  readonly addsPartitions: boolean
  /** The processor has no function `timestamp`, so a fault that sets `LogAppendTime` changes its event times. */
  readonly usesStoredTimes?: boolean
}

interface Open {
  readonly span: Span
  readonly count: number
}

/** The new key of the record `v17`. */
export function newKeyOf(value: string): string {
  return `n${Number.parseInt(value.slice(1), 10) % 4}`
}

/** `ofLate` is the promise that a wrong output for a late record breaks. */
export function checkJob(
  evidence: JobEvidence,
  ofLate: LibraryChecker = processorOutput,
): readonly Violation[] {
  const model = new JobModel(evidence)
  for (const output of evidence.outputs) {
    const sentence = model.take(output)
    const checker = output.count === 'late' ? ofLate : processorOutput
    if (sentence !== undefined) return [{ checker, sentence, atUs: output.atUs }]
  }
  return []
}

/** The records of a topic that lack an output for one of their windows. */
export function unprocessed(
  { shape, outputs, inputs, notices }: JobEvidence,
  topic: string,
): string[] {
  const counts = new Map<string, number>()
  for (const { input } of outputs)
    if (input?.topic === topic) counts.set(input.value, (counts.get(input.value) ?? 0) + 1)
  return inputs.flatMap((log) => {
    if (log.isDeleted || log.topic !== topic) return []
    const record = log.records.find(
      (each) =>
        each.offset >= log.startOffset &&
        isOwed(log, each, notices) &&
        (counts.get(each.value) ?? 0) < spansAt(shape.state, eventTimeOf(each.value)).length,
    )
    return record === undefined ? [] : placeText({ log, record })
  })
}

/** Before sessions are merged. */
function spansAt(state: string, time: number): Span[] {
  if (state === 'sessions') return [[time, time]]
  if (state !== 'windows' && state !== 'hopping') return [[0, 0]]
  const advance = state === 'windows' ? WINDOW_MS : ADVANCE_MS
  const starts = Array.from(
    { length: WINDOW_MS / advance },
    (_, at) => time - (time % advance) - at * advance,
  )
  return starts.map((start) => [start, start + WINDOW_MS])
}

class JobModel {
  readonly #evidence: JobEvidence
  readonly #stored: ReadonlyMap<string, readonly Located[]>
  readonly #done = new Set<string>()
  /** By key: the open windows, and the end of the last one that has closed. */
  readonly #open = new Map<string, readonly Open[]>()
  readonly #closedEnds = new Map<string, number>()

  constructor(evidence: JobEvidence) {
    this.#evidence = evidence
    this.#stored = byValue(evidence.inputs)
  }

  /** What is wrong with the output. */
  take(output: JobOutput): string | undefined {
    const { input, span } = output
    if (input === undefined) return this.#close(output)
    const { topic, partition, offset, value } = input
    const isSession = this.#evidence.shape.state === 'sessions'
    const nameOf = ({ log }: Located): string =>
      `${log.topicId}/${partition}/${offset}/${isSession ? '' : span}`
    const copies = (this.#stored.get(value) ?? []).filter(
      ({ log, record }) =>
        log.topic === topic &&
        log.partition === partition &&
        record.offset === offset &&
        record.status !== 'aborted',
    )
    const located = copies.find((each) => !this.#done.has(nameOf(each)))
    if (copies.length === 0) return `${value} has an output, but is no committed record of ${topic}`
    if (located === undefined) return `${value} has a second output in the window ${span}`
    this.#done.add(nameOf(located))
    const flaw = this.#count(output, located) ?? this.#lookup(input.row, located)
    return flaw && `${value} at ${placeText(located)} ${flaw}`
  }

  #close({ key, span, count }: JobOutput): string | undefined {
    const open = this.#open.get(key) ?? []
    const [first, ...others] = open.toSorted((a, b) => a.span[1] - b.span[1])
    if (`${first?.span}=${first?.count}` !== `${span}=${count}`)
      return `${key} closes ${span} with ${count}, but its first window is ${first?.span} with ${first?.count}`
    this.#open.set(key, others)
    this.#closedEnds.set(key, span[1])
    return undefined
  }

  #count({ key, span, count }: JobOutput, located: Located): string | undefined {
    const { state, keyBy } = this.#evidence.shape
    const { record } = located
    const time = this.#timeOf(record)
    if (key !== (keyBy === 'none' ? record.key : newKeyOf(record.value)))
      return `has the key ${key}`
    const open = this.#open.get(key) ?? []
    const isSession = state === 'sessions'
    const joined = open.filter(({ span: [start, end] }) =>
      isSession ? start - GAP_MS <= time && time <= end + GAP_MS : start === span[0],
    )
    const times = [time, ...joined.flatMap((each) => each.span)]
    const due = isSession ? [[Math.min(...times), Math.max(...times)]] : spansAt(state, time)
    if (!due.some((each) => `${each}` === `${span}`)) return `is in the window ${span}`
    if (count === 'late') {
      const reached = this.#latestTime(located)
      const isClosed = isSession ? span[1] + GAP_MS < reached : span[1] <= reached
      return isClosed
        ? undefined
        : `is late for ${span}, though its partition was only at ${reached}`
    }
    if (span[1] <= (this.#closedEnds.get(key) ?? -1))
      return `is counted in ${span}, which has closed`
    const expected = state === 'none' ? 0 : joined.reduce((sum, each) => sum + each.count, 1)
    this.#open.set(key, [...open.filter((each) => !joined.includes(each)), { span, count }])
    return count === expected ? undefined : `has count ${count}, not ${expected}`
  }

  #lookup(row: string | null, located: Located): string | undefined {
    if (!this.#evidence.shape.table) return undefined
    const rows = this.#evidence.table
      .flatMap(({ records }) => records)
      .filter((each) => isVisible(each) && each.key === located.record.key)
    const rowAt = (time: number): number =>
      Number(rows.findLast((it) => Number(it.value) <= time)?.value ?? -1)
    const [least, most] = [
      rowAt(eventTimeOf(located.record.value)),
      rowAt(this.#latestTime(located)),
    ]
    const isRow = row === null || rows.some(({ value }) => value === row)
    const found = Number(row ?? -1)
    if (isRow && least <= found && found <= most) return undefined
    return `finds the row ${row}, not a committed one from ${least} to ${most}`
  }

  /** The most that the watermark can be for a record: its own partition holds it back, unless that counted as idle. */
  #latestTime({ log, record }: Located): number {
    const { shape, inputs, failing = [], addsPartitions } = this.#evidence
    if (shape.keyBy === 'idle' || (shape.keyBy !== 'none' && addsPartitions))
      return Number.POSITIVE_INFINITY
    const earlier = inputs
      .filter(({ topic, partition }) => topic === log.topic && partition === log.partition)
      .flatMap((each) => each.records.filter((it) => each !== log || it.offset <= record.offset))
    const failed = failing
      .filter(({ partition }) => partition === log.partition)
      .flatMap(({ records }) => records.filter(({ offset }) => offset < record.offset))
    return Math.max(
      ...earlier.filter(isVisible).map((each) => this.#timeOf(each)),
      ...failed.map(({ timestamp = 0 }) => timestamp),
    )
  }

  #timeOf({ value, timestamp }: StoredRecord): number {
    return (this.#evidence.usesStoredTimes ? timestamp : undefined) ?? eventTimeOf(value)
  }
}
