// How long one process of the model takes over its work, at the speeds that `other-speeds.ts` gives a shape.
import type { Order } from './model-client.ts'
import type { ModelProcess } from './model-process.ts'
import type { Shape } from './shape.ts'

/** What `slowness` multiplies for a shape whose work takes no time of its own. */
const USUAL_WORK_MS = 20
/** For one input, while the process builds up a backlog. */
const BUSY_WORK_MS = 2_500

/** The pace of one process. */
export class ModelPace {
  readonly #shape: Shape
  readonly #process: ModelProcess
  readonly #leases: Map<string, number>
  /** When a process that follows another has finished its start; undefined for the first. */
  readonly #restartedMs: number | undefined

  constructor(
    shape: Shape,
    process: ModelProcess,
    leases: Map<string, number>,
    isRestart: boolean,
  ) {
    this.#shape = shape
    this.#process = process
    this.#leases = leases
    this.#restartedMs = isRestart ? process.nowMs + shape.startMs : undefined
  }

  get isSlow(): boolean {
    return this.#shape.slowness > 1 || this.#shape.backlogMs > 0
  }

  /** With an inbox or an outbox, its jobs take the time instead, where no offset and no response shows them. */
  get delaysHandler(): boolean {
    return !this.#hasJobs && (this.isSlow || this.#shape.leaseMs > 0)
  }

  /** Takes the time that this speed adds to the work on so many inputs. */
  async workOn(inputs: number): Promise<void> {
    const { slowness, workMs, backlogMs, leaseMs } = this.#shape
    const sinceRestartMs = (): number => this.#process.nowMs - (this.#restartedMs ?? -Infinity)
    if (!this.#hasJobs && sinceRestartMs() < leaseMs)
      await this.#process.sleep(leaseMs - sinceRestartMs())
    for (let done = 0; done < inputs && this.isSlow; done++)
      await this.#process.sleep(
        sinceRestartMs() < backlogMs ? BUSY_WORK_MS : (slowness - 1) * (workMs || USUAL_WORK_MS),
      )
  }

  /** Whether no process holds the lease of a job. */
  isFree({ id }: Order): boolean {
    return this.#shape.leaseMs === 0 || (this.#leases.get(id) ?? 0) <= this.#process.nowMs
  }

  lease(orders: readonly Order[]): void {
    for (const { id } of orders) this.#leases.set(id, this.#process.nowMs + this.#shape.leaseMs)
  }

  get #hasJobs(): boolean {
    const { tables, output, bug } = this.#shape
    return tables === 'inbox' || (output === 'outbox' && bug !== 'dual-write')
  }
}
