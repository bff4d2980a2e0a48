// What the group of a writer says counts only once the input is read as far as it reached afterwards. Then no record
// that was committed with those offsets is still to come.
import { ActorlogError } from '@actorlog/client'
import type { Input, Task } from '@actorlog/stateful-engine/program'
import type { WaitReports } from './wait-reports.ts'

type State<Answer> =
  { readonly name: 'idle'; readonly since: number } | { readonly name: 'asking' } | Answered<Answer>

interface Answered<Answer> {
  readonly name: 'answered'
  readonly answer: Answer
  readonly end: bigint
  /** When the end was first and last listed, by the monotonic clock. */
  readonly since: number
  readonly listedAt: number
}

/** An unclean election may have shortened the log, so an end that is not reached is asked for again after this long. */
const RELIST_MS = 5000

/** One question at a time, asked beside the steps. */
export class Evidence<Answer> {
  readonly #task: Task
  readonly #input: Input
  readonly #reports: WaitReports
  #state: State<Answer> = { name: 'idle', since: Number.NEGATIVE_INFINITY }

  constructor(task: Task, input: Input, reports: WaitReports) {
    this.#task = task
    this.#input = input
    this.#reports = reports
  }

  /** For how long the answer has waited for records that are there to be read. */
  get backlogMs(): number {
    const state = this.#state
    const isReading = state.name === 'answered' && this.#input.peek() !== undefined
    return isReading ? this.#now() - state.since : 0
  }

  /** Asks, unless a question is open or the last has ended within `pauseMs`. Undefined stands for no answer. */
  ask(pauseMs: number, question: () => Promise<Answer | undefined>): void {
    const state = this.#state
    if (state.name !== 'idle') return
    const leftMs = state.since + pauseMs - this.#now()
    if (leftMs > 0) return this.#task.wake(leftMs)
    this.#await(async () => {
      const answer = await question()
      if (answer === undefined) return undefined
      const end = await this.#listEnd()
      return { name: 'answered', answer, end, since: this.#now(), listedAt: this.#now() }
    })
  }

  /** The answer, once it counts. The task is woken when that may have changed. */
  take(): Answer | undefined {
    const state = this.#state
    if (state.name !== 'answered') return undefined
    if (this.#input.hasReached(state.end)) {
      this.#state = { name: 'idle', since: state.listedAt }
      return state.answer
    }
    if (this.#input.peek() !== undefined) return undefined
    const leftMs = state.listedAt + RELIST_MS - this.#now()
    if (leftMs > 0) return void this.#task.wake(leftMs)
    this.#await(async () => {
      const end = await this.#listEnd()
      if (this.#input.peek() === undefined && !this.#input.hasReached(state.end))
        this.#reports.unread(this.#input.topic.name, this.#now() - state.since)
      return { ...state, ...(end < state.end && { end }), listedAt: this.#now() }
    })
    return undefined
  }

  #await(work: () => Promise<Answered<Answer> | undefined>): void {
    this.#state = { name: 'asking' }
    const end = (answered: Answered<Answer> | undefined): void => {
      this.#state = answered ?? { name: 'idle', since: this.#now() }
      this.#task.wake()
    }
    work().then(end, (error: unknown) =>
      // Time stands still until the brokers answer the next question.
      error instanceof ActorlogError ? end(undefined) : this.#task.fail(error),
    )
  }

  /** With open transactions. */
  async #listEnd(): Promise<bigint> {
    const { client, partition, signal } = this.#task
    const place = { topic: this.#input.topic.name, partition }
    const options = { confirmLeaders: true, signal }
    const [{ offset = 0n } = {}] = await client.admin.listOffsets([place], 'latest', options)
    return offset
  }

  #now(): number {
    return this.#task.client.doors.clock.now()
  }
}
