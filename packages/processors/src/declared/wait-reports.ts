// Warns when a declared input has waited long for an earlier processor. No warning ends a wait.
import type { Client } from '@actorlog/client'
import { messageOf } from '@actorlog/runtime/actors'
import { warnOnce } from '@actorlog/stateful-engine/cluster'
import { STANDSTILL_MS } from '../groups/catch-up.ts'
import { closesBetween } from '../records/windows.ts'
import type { ProcessorSettings } from '../settings.ts'
import { type Frontiers, fastestOf, type Pending, type Stage } from './stages.ts'
import type { Survey } from './survey.ts'

/** Processors that are started together have joined their groups by then. */
const MISSING_MS = 10_000
/** A stage that makes progress is reported later, since any backlog causes that. */
const BUSY_MS = 60_000
const LATER = Number.POSITIVE_INFINITY
const NOT_RUN = 'which has not run, or whose group was deleted.'
const NOT_RUNNING =
  "which has work left and is not running. Start it; or, if it will not run again, take it out of 'filledBy'."

/** For one wait of a task. Each warning is given once in a system. */
export class WaitReports {
  readonly owner: string
  readonly #settings: ProcessorSettings
  readonly #client: Client
  /** False if the processor only passes event time on. The later processor whose windows wait then warns. */
  readonly #isHeldUp: boolean
  /** By the monotonic clock, as are all times here. */
  #missingSince = new Map<string, number>()
  readonly #behind = new Map<string, { since: number; progressAt: number; position: bigint }>()
  #pending: { readonly id: string; readonly since: number } | undefined
  /** A window would have closed at `wanted`. `seen` is how far the records had come before the warning was due. */
  #held: { readonly wanted: number; readonly since: number; seen: number } | undefined
  #uncomparableSince: number | undefined
  #movedAt = Number.NEGATIVE_INFINITY

  constructor(settings: ProcessorSettings, client: Client, isHeldUp: boolean) {
    this.owner = settings.owner
    this.#settings = settings
    this.#client = client
    this.#isHeldUp = isHeldUp
  }

  /** Event time has moved, so a stage that is behind holds nothing up for good. */
  moved(): void {
    this.#movedAt = this.#now()
  }

  surveyed({ stages, missing }: Survey): void {
    const unstarted = stages.filter(({ hasRun }) => !hasRun)
    const names = [...missing, ...unstarted].map(({ name }) => name)
    const now = this.#now()
    this.#missingSince = new Map(names.map((it) => [it, this.#missingSince.get(it) ?? now]))
    const isDue = (name: string): boolean =>
      now - (this.#missingSince.get(name) ?? now) >= MISSING_MS
    for (const { name, namedBy, isOtherGroup, refusal } of missing) {
      const place = `'filledBy' of '${namedBy}'`
      const reason = isOtherGroup
        ? `whose group is not a processor's. Take that name out of ${place}: an entity is given as its definition, and workflows and other producers are not named there. If you mean a processor of that name, start it with this release.`
        : `${NOT_RUN} Start it, or correct that name in ${place}.`
      if (refusal !== undefined) this.#warnOfRefusal(name, refusal)
      else if (isDue(name)) this.#warn(name, reason)
    }
    // A definition tells the inputs of a stage, so nothing waits for the stage while those are empty.
    for (const { name } of unstarted)
      if (isDue(name) && this.#behind.has(name))
        this.#warn(name, `${NOT_RUN} Start it, or take it out of 'filledBy'.`)
  }

  readonly refused = (name: string, error: unknown): never => {
    this.#warnOfRefusal(name, error)
    throw error
  }

  #warnOfRefusal(name: string, error: unknown): void {
    const cure = `Allow Describe on the group '${name}' and on its inputs`
    this.#warn(name, `and may not see how far that has come. ${cure}: ${messageOf(error)}`)
  }

  /** A stage has unread records. `position` is the sum of its offsets. */
  behind({ name, isRunning, hasRun }: Stage, position: bigint): void {
    const now = this.#now()
    const wait = this.#behind.get(name) ?? { since: now, progressAt: now, position }
    this.#behind.set(name, wait)
    if (position !== wait.position) Object.assign(wait, { progressAt: now, position })
    if (!this.#isHeldUp || !hasRun) return
    if (now - wait.progressAt >= STANDSTILL_MS)
      this.#warn(name, isRunning ? 'which is behind and makes no progress.' : NOT_RUNNING)
    else if (now - Math.max(wait.since, this.#movedAt) >= BUSY_MS)
      this.#warn(name, 'which has been working through a backlog for a minute.')
  }

  caughtUp({ name }: Stage): void {
    this.#behind.delete(name)
  }

  /**
   * All stages have caught up, and this keeps event time before `wanted`; or nothing does. `frontiers` are those of its
   * stage.
   */
  heldBy(pending: Pending | undefined, frontiers: Frontiers, wanted: number): void {
    const { windowing } = this.#settings
    if (pending === undefined || windowing === undefined) {
      this.#pending = this.#held = undefined
      return
    }
    const { stage, partition, kind } = pending
    const own = frontiers[partition]
    const id = `${stage.name} ${partition} ${kind} ${kind === 'key' ? '' : own?.time}`
    if (this.#pending?.id !== id) this.#pending = { id, since: this.#now() }
    const delayMs = stage.resultDelayMs ?? 0
    const holds = (time: number): boolean =>
      kind === 'window' && closesBetween(windowing, pending.time, time)
    // The partitions of an idle chain never end at the same time, so a small lead of the others is no cause.
    const lead = Math.max(wanted, fastestOf(frontiers)) - delayMs
    const isOvertaken = lead > (own?.time ?? LATER) && holds(Math.min(wanted, lead))
    if (this.#staysHeld(holds, wanted) && !isOvertaken && delayMs > 0)
      this.#warn(
        stage.name,
        `whose 'unmatched' or 'closed' may still send a record that is ${delayMs / 1000} s old, so windows close that much later. If their results go to another topic, leave that function to a second processor with the same inputs. Otherwise shorten its 'within', 'gap' or 'grace'.`,
      )
    if (this.#now() - this.#pending.since < STANDSTILL_MS) return
    const dueAt = new Date(own?.chain?.timerAt ?? LATER)
    if (!stage.isRunning) this.#warn(stage.name, NOT_RUNNING)
    else if (kind === 'key')
      this.#warn(
        stage.name,
        "which has keys that keep failing. Mend the cause, or give it 'retry: { attempts }', so that those records become dead letters.",
      )
    else if (isOvertaken)
      this.#warn(
        stage.name,
        "which has an open window in a partition that gets no records. With 'keyBy: (record) => record.key' there, its other partitions close that window.",
      )
    // A timer that is due fires in a moment.
    else if (kind === 'timer' && dueAt.getTime() > this.#client.doors.clock.timestamp())
      this.#warn(
        stage.name,
        `which has a timer for ${dueAt.toISOString()} in a partition whose event time is behind. A later record in partition ${partition} ends the wait. With 'keyBy: (record) => record.key' there, the records of any partition do.`,
      )
  }

  /** After a catch-up: event time stands still, as this writer has results pending whose times are unknown here. */
  cannotCompare(writer: string | undefined): void {
    if (writer === undefined) this.#uncomparableSince = undefined
    if (writer === undefined || !this.#isHeldUp) return
    this.#uncomparableSince ??= this.#now()
    if (this.#now() - this.#uncomparableSince < BUSY_MS) return
    this.#warn(
      writer,
      "which has open windows or timers, and has sent nothing yet. Its first record shows which event times 'timestamp' gives to its results.",
    )
  }

  /** Event time waits for a catch-up that was through so long ago, and whose records are still being read. */
  backlog(topic: string, forMs: number): void {
    if (!this.#isHeldUp || forMs < BUSY_MS || this.#now() - this.#movedAt < BUSY_MS) return
    const text = `The processor '${this.#settings.name}' has closed no window for a minute, and keeps all windows in memory until it has read the backlog of '${topic}'. The usual causes are an idle partition of a writer, a 'timestamp' function, and a record that no named writer has sent.`
    warnOnce(this.#client, text, text)
  }

  /** The input has not been read up to an end that was listed so long ago, although no record waits. */
  unread(topic: string, forMs: number): void {
    if (!this.#isHeldUp || forMs < BUSY_MS) return
    const text = `The processor '${this.#settings.name}' has waited for a minute for the rest of '${topic}'. A producer may have an open transaction there.`
    warnOnce(this.#client, text, text)
  }

  /** Whether one window has been held for long while later records still come. In an idle chain none do. */
  #staysHeld(holds: (wanted: number) => boolean, wanted: number): boolean {
    const now = this.#now()
    if (!this.#held || !holds(this.#held.wanted)) this.#held = { wanted, since: now, seen: wanted }
    if (now - this.#held.since < STANDSTILL_MS) this.#held.seen = wanted
    return wanted > this.#held.seen
  }

  #warn(name: string, reason: string): void {
    const text = `The processor '${this.#settings.name}' waits for the processor '${name}', ${reason}`
    warnOnce(this.#client, text, text)
  }

  #now(): number {
    return this.#client.doors.clock.now()
  }
}
