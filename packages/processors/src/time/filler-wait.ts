// The clock of one wait for a table's fillers: it ends the wait at the table's `maxWait`, and warns of a long one.
import type { Client } from '@actorlog/client'
import { warn } from '@actorlog/stateful-engine/cluster'
import { kindOfInbox } from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import {
  type InputEnd,
  sumOf,
  type UpstreamGroup,
  unreached,
  withoutMarkers,
} from '../groups/upstream-group.ts'
import { sourceName } from '../records/watermark.ts'
import type { TableSettings } from '../settings.ts'
import type { MissedFiller } from '../tables/incomplete-lookups.ts'

/** What a wait is for at the moment. */
type Cause =
  | {
      readonly type: 'processor'
      readonly name: string
      readonly group: UpstreamGroup
      /** What it has yet to process. Without any, the wait is for a key that it retries or a window that it closes. */
      readonly ends: readonly InputEnd[]
      /** When its offsets were last seen to move. */
      readonly movedAt: number
    }
  /** No processor of that name has run. */
  | { readonly type: 'absent'; readonly name: string; readonly group: UpstreamGroup }
  | { readonly type: 'transaction'; readonly name: string; isOpen(): Promise<boolean> }

const LONG_WAIT_MS = 10_000
const WARN_EVERY_MS = 60_000
/** A processor that has committed within this time counts as busy, and not as down. */
const BUSY_MS = 5000
/** More offsets than this are hardly all transaction markers. */
const MARKERS_MAX = 8n
const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY

/** All tasks of a thread wait for the same. By the names of both processors and the table: when it was last said. */
const warnedAt = new WeakMap<Client, Map<string, number>>()

/** Call `end` when the wait is over. */
export class FillerWait {
  readonly #task: Task
  readonly #owner: string
  readonly #table: TableSettings
  readonly #limit = new AbortController()
  /** What the wait has given up. */
  readonly #missed: Cause[] = []
  #cause: Cause | undefined
  readonly #cancelLimit: (() => void) | undefined
  #cancelWarning: () => void

  /** `waitedMs`: how long the records may have waited already. */
  constructor(task: Task, owner: string, table: TableSettings, waitedMs: number) {
    const { doors } = task.client
    this.#task = task
    this.#owner = owner
    this.#table = table
    const pass = (): void => this.#limit.abort(table.maxWaitMs)
    if (table.maxWaitMs === 0) pass()
    else if (Number.isFinite(table.maxWaitMs))
      this.#cancelLimit = doors.timer(table.maxWaitMs, pass)
    this.#cancelWarning = this.#warnAfter(Math.max(0, LONG_WAIT_MS - waitedMs))
  }

  /** Aborts when `maxWait` has passed. */
  get limit(): AbortSignal {
    return this.#limit.signal
  }

  /** The first processor that the wait has given up; undefined if the table has all that it should. */
  get missed(): MissedFiller | undefined {
    const [first] = this.#missed
    if (first === undefined) return undefined
    let answer: Promise<boolean> | undefined
    const ask = async (): Promise<boolean> =>
      (await Promise.all(this.#missed.map((it) => this.#isReal(it)))).includes(true)
    return {
      name: first.name,
      state: stateOf(first),
      wasBehind: () => (answer ??= ask().catch(() => true)),
    }
  }

  /** A processor is behind. Returns whether the wait gives it up. */
  readonly givesUp = (name: string, group: UpstreamGroup, ends: readonly InputEnd[]): boolean => {
    const before = this.#cause?.type === 'processor' ? this.#cause : undefined
    let movedAt = NEVER
    if (before?.name === name) {
      const hasMoved = sumOf(before.group.offsets) !== sumOf(group.offsets)
      movedAt = hasMoved ? this.#task.client.doors.clock.now() : before.movedAt
    }
    this.#cause = { type: 'processor', name, group, ends, movedAt }
    if (this.limit.aborted) this.giveUp()
    return this.limit.aborted
  }

  /** The same for a name under which no processor has run. */
  givesUpAbsent(name: string, group: UpstreamGroup): boolean {
    this.#cause = { type: 'absent', name, group }
    if (this.limit.aborted) this.giveUp()
    return this.limit.aborted
  }

  /** The processors have caught up. */
  pause(): void {
    this.#cause = undefined
  }

  /** The table is being read, which an open transaction can hold up. `name` is its filler. */
  awaitTable(name: string, isOpen: () => Promise<boolean>): void {
    this.#cause = { type: 'transaction', name, isOpen }
  }

  giveUp(): void {
    if (this.#cause !== undefined) this.#missed.push(this.#cause)
    this.#cause = undefined
  }

  end(): void {
    this.#cause = undefined
    this.#cancelLimit?.()
    this.#cancelWarning()
  }

  /** A processor's offset stays before the markers at the end of its input for a while, so it only seems behind. */
  async #isReal(cause: Cause): Promise<boolean> {
    if (cause.type !== 'processor' || cause.ends.length === 0) return true
    const { group, ends } = cause
    if (ends.some((end) => offsetsBefore(end, group) > MARKERS_MAX)) return true
    return unreached(group, await withoutMarkers(this.#task, ends)).length > 0
  }

  #warnAfter(ms: number): () => void {
    return this.#task.client.doors.timer(ms, () => {
      this.#cancelWarning = this.#warnAfter(this.#cause ? LONG_WAIT_MS : LONG_WAIT_MS / 10)
      // If the brokers do not answer, the wait itself fails with that error.
      this.#warn().catch(() => {})
    })
  }

  async #warn(): Promise<void> {
    const cause = this.#cause
    if (cause === undefined || (cause.type === 'transaction' && !(await cause.isOpen()))) return
    // The wait for an entity has a warning of its own.
    if (cause.type === 'processor' && isEntity(cause)) return
    const { client } = this.#task
    const { topic } = this.#table
    const now = client.doors.clock.now()
    const times = warnedAt.get(client) ?? new Map<string, number>()
    const subject = `${cause.name} ${this.#owner} ${topic.name}`
    if (now - (times.get(subject) ?? NEVER) < WARN_EVERY_MS) return
    warnedAt.set(client, times.set(subject, now))
    const [state, cure] = describe(cause, now)
    warn(
      `${state}, and the lookups of ${this.#owner} wait for it in the table '${topic.name}', for ${LONG_WAIT_MS / 1000} s or more so far. ${cure}To limit the wait, give the table a 'maxWait'.`,
    )
  }
}

function isEntity({ group, ends }: Extract<Cause, { type: 'processor' }>): boolean {
  return kindOfInbox(ends[0]?.topic ?? group.inputs[0] ?? '') !== undefined
}

function stateOf(cause: Cause): string {
  if (cause.type === 'absent') return 'had never run'
  const isNew = cause.type === 'processor' && cause.group.offsets.size === 0
  return isNew ? 'had never run or had committed nothing yet' : 'was behind'
}

function describe(cause: Cause, now: number): [state: string, cure: string] {
  const subject = `The processor '${cause.name}'`
  if (cause.type === 'transaction')
    return [`${subject} or another producer has a transaction open`, '']
  const { name, group } = cause
  if (cause.type === 'absent' && group.offsets.size > 0)
    return [
      `${subject} has never run`,
      "The group of that name belongs to something else, such as an entity or a workflow. Take it out of 'filledBy', which takes an entity only as its definition. ",
    ]
  if (cause.type === 'absent' || group.offsets.size === 0)
    return [
      `${subject} has not started, or has committed nothing yet`,
      "Start it, or take it out of 'filledBy', which takes no entity or workflow by name. ",
    ]
  const { ends, movedAt } = cause
  if (
    ends.length === 0 &&
    group.frontiers.some((it) => it && Math.min(it.blocked, it.chain?.failing ?? LATER) < LATER)
  )
    return [
      `${subject} has keys that keep failing`,
      "Mend the cause, or give it 'retry: { attempts }', so that those records become dead letters. ",
    ]
  if (ends.length === 0) return [`${subject} has yet to close a window`, '']
  const left = ends.reduce((sum, end) => sum + offsetsBefore(end, group), 0n)
  if (now - movedAt < BUSY_MS) return [`${subject} is busy with about ${left} earlier records`, '']
  return [
    `${subject} is behind and makes no progress`,
    `If it is down, start it; or, if it will not run again, delete its group with 'actorlog group delete ${name}'. `,
  ]
}

function offsetsBefore({ topic, partition, offset = 0n }: InputEnd, group: UpstreamGroup): bigint {
  return offset - (group.offsets.get(sourceName(topic, partition)) ?? 0n)
}
