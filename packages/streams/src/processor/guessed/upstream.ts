// Follows a processor that writes to a partition of an input. What its group says counts once the partition is read as
// far as it reached afterwards, since then no record that was committed with those offsets is still to come.
import { ActorlogError } from '@actorlog/client'
import { warn } from '../../cluster/thread-client.ts'
import type { Input, Task } from '../../engine/program/program.ts'
import { awaitOtherProcessors } from '../groups/other-processors.ts'
import {
  behind,
  type InputEnd,
  listEnds,
  POLL_MS,
  readGroup,
  type UpstreamGroup,
} from '../groups/upstream-group.ts'
import { sourceName } from '../records/watermark.ts'
import type { ProcessorSettings } from '../settings.ts'
import { type StoredUpstream, type UpstreamTask, UpstreamTime } from './upstream-time.ts'
import { UpstreamWait, warnOfStandstill } from './upstream-wait.ts'

interface Answer {
  readonly tasks: readonly UpstreamTask[]
  /** Whether it tells idle partitions: it has the ends of their inputs, and earlier processors have caught up. */
  readonly isCheck: boolean
  /** Of our input. */
  readonly end: bigint
  /** From this offset on, the headers of the records move the time, and not only the answers. */
  readonly trustedFrom: bigint
}

/** Where the records of that processor arrive. */
interface Place {
  readonly task: Task
  readonly input: Input
  readonly name: string
  /** All processors that are known to write there. */
  readonly writers: readonly Upstream[]
}

/** Before time first moves, so many offsets are read for the first record of a further processor. */
const FIRST_OFFSETS = 100_000n

/** Asks the brokers beside the steps, and changes the times between two of them. */
export class Upstream {
  readonly name: string
  readonly times: UpstreamTime
  /** The processors before it. */
  before: readonly string[] = []
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #input: Input
  readonly #waitBefore: UpstreamWait
  readonly #writers: readonly Upstream[]
  /** Until the first answer for an input whose time has never moved: further writers may be unknown. */
  #isNew: boolean
  #answer: Answer | undefined
  #isAsking = false
  #askedAt = Number.NEGATIVE_INFINITY
  #checkedAt = Number.NEGATIVE_INFINITY
  #pauseMs = POLL_MS
  #ends: readonly InputEnd[] | undefined
  #endsBefore: readonly InputEnd[] = []
  #hasWarned = false

  constructor(settings: ProcessorSettings, place: Place, stored: StoredUpstream) {
    this.name = place.name
    this.times = new UpstreamTime(stored)
    this.#settings = settings
    this.#task = place.task
    this.#input = place.input
    this.#writers = place.writers
    this.#isNew = this.times.time === Number.NEGATIVE_INFINITY
    this.#waitBefore = new UpstreamWait(settings, place.task)
  }

  /** In a circle each would wait for the other. */
  get isCircular(): boolean {
    const { name } = this.#settings
    return this.name === name || (this.before.length > 0 && this.before.includes(name))
  }

  /** Returns whether anything that is stored or passed on has changed. */
  step(streamTime: number): boolean {
    const { times } = this
    const answer = this.#answer
    if (answer === undefined) return this.#askIfDue(streamTime > times.time)
    if (this.#input.position >= answer.trustedFrom) times.expect(answer.tasks.length)
    if (!this.#input.hasReached(answer.end)) return false
    this.#answer = undefined
    const { time, floor, isWaiting, reachable } = times
    times.advance(answer.tasks)
    if (answer.isCheck) {
      times.check(answer.tasks, streamTime)
      if (this.before.length > 0 && !this.isCircular) this.#waitBefore.begin(this.name, [])
    }
    this.#pauseMs = times.time > time ? POLL_MS : 1.5 * this.#pauseMs
    this.#warnIfStalled()
    const hasMoved = Math.min(times.time, streamTime) > time || times.floor > floor
    const hasChanged = times.isWaiting !== isWaiting || times.reachable !== reachable
    return hasMoved || hasChanged || this.#askIfDue(streamTime > times.time)
  }

  /** A record has come, so the other processor is at work. */
  hurry(): void {
    this.#pauseMs = POLL_MS
  }

  #askIfDue(isAhead: boolean): false {
    if (this.#isAsking) return false
    const task = this.#task
    const now = task.client.doors.clock.now()
    const checkAt = this.#checkedAt + this.#settings.idleMs
    const askAt = Math.min(checkAt, isAhead ? this.#askedAt + this.#pauseMs : checkAt)
    if (now < askAt) {
      task.wake(askAt - now)
      return false
    }
    this.#isAsking = true
    this.#ask(now >= checkAt)
      .catch((error: unknown) => {
        // Time stands still until the brokers answer the next question.
        if (!(error instanceof ActorlogError)) task.fail(error)
      })
      .finally(() => {
        this.#isAsking = false
        this.#askedAt = task.client.doors.clock.now()
        if (now >= checkAt) this.#checkedAt = this.#askedAt
        task.wake()
      })
    return false
  }

  async #ask(isCheck: boolean): Promise<void> {
    const { client, partition, signal } = this.#task
    const { owner } = this.#settings
    if (this.#isNew) await this.#awaitFurtherWriters()
    const hasCaughtUp = this.#waitBefore.isOver
    const group = await readGroup(client, this.name, { owner })
    this.before = group.upstream
    if (isCheck) {
      const listed = await listEnds(this.#task, this.name, group, { owner })
      this.#endsBefore = this.#ends ?? listed
      this.#ends = listed
    }
    const ends = this.#ends ?? []
    const [lagging, unfinished] = [behind(group, this.#endsBefore), behind(group, ends)]
    if (lagging.size > 0 && this.#settings.windowing !== undefined && !this.isCircular)
      warnOfStandstill(client, this.name, group, owner)
    const length = ends.reduce(
      (most, it) => Math.max(most, it.partition + 1),
      group.frontiers.length,
    )
    const tasks = Array.from({ length }, (_, at) => ({
      frontier: group.frontiers[at],
      position: group.inputs.reduce(
        (sum, it) => sum + (group.offsets.get(sourceName(it, at)) ?? 0n),
        0n,
      ),
      isCaughtUp: !lagging.has(at),
      isAtEnd: !unfinished.has(at),
    }))
    this.times.expectWindowResults(maySendUnmatchedTo(group, this.#input.topic.name))
    if (!this.#isNew) this.times.expect(length)
    const place = { topic: this.#input.topic.name, partition }
    const [end] = await client.admin.listOffsets([place], 'latest', {
      confirmLeaders: true,
      signal,
    })
    const trustedFrom = this.#isNew ? this.#input.position + FIRST_OFFSETS : 0n
    this.#isNew = false
    this.#answer = { tasks, isCheck: isCheck && hasCaughtUp, end: end?.offset ?? 0n, trustedFrom }
  }

  async #awaitFurtherWriters(): Promise<void> {
    const { upstream } = await readGroup(this.#task.client, this.name, this.#settings)
    this.before = upstream
    const isKnown = (name: string): boolean =>
      this.#writers.some((it) => it.name === name || it.before.includes(name))
    await awaitOtherProcessors(this.#task, this.#settings, { isKnown, hasCome: () => false })
  }

  #warnIfStalled(): void {
    const { stalled } = this.times
    if (stalled === undefined || this.#hasWarned) return
    this.#hasWarned = true
    warn(
      `Partition ${stalled} of the processor '${this.name}' gets no records, and ${this.#settings.owner} waits for its open window. With 'keyBy: (record) => record.key' in '${this.name}', its other partitions close that window.`,
    )
  }
}

/** Until a join has sent its first record from `unmatched`, any of its readers may be the one that gets it. */
function maySendUnmatchedTo({ frontiers }: UpstreamGroup, topic: string): boolean {
  if (!frontiers.some((it) => it?.unmatchedTo !== undefined)) return false
  const topics = frontiers.flatMap((it) => it?.unmatchedTo ?? [])
  return topics.length === 0 || topics.includes(topic)
}
