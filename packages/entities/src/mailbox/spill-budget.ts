// How much the partitions of one thread may spill while their stores are in memory.
import { getHeapStatistics } from 'node:v8'
import { ActorError, type Thread } from '@actorlog/runtime/actors'
import { stateDirOf } from '@actorlog/stateful-engine/cluster'
import type { Task } from '@actorlog/stateful-engine/program'
import type { SpilledMail } from './spilled-mail.ts'

const HEAP_SHARE = 1 / 4
const budgets = new WeakMap<Thread, SpillBudget>()

/** Shared by all kinds. */
export class SpillBudget {
  readonly #bytesMax: number
  readonly #spills = new Set<SpilledMail>()

  /** Counts these messages for as long as the task runs. */
  static join({ thread, signal }: Task, spilled: SpilledMail): SpillBudget {
    const budget = budgets.get(thread) ?? new SpillBudget(thread)
    budgets.set(thread, budget)
    budget.#spills.add(spilled)
    signal.addEventListener('abort', () => budget.#spills.delete(spilled))
    return budget
  }

  private constructor(thread: Thread) {
    this.#bytesMax =
      stateDirOf(thread) === undefined
        ? getHeapStatistics().heap_size_limit * HEAP_SHARE
        : Number.POSITIVE_INFINITY
  }

  get isSpent(): boolean {
    let bytes = 0
    for (const spilled of this.#spills) bytes += spilled.bytes
    return bytes >= this.#bytesMax
  }

  warning(kind: string, partition: number): string {
    const mib = Math.round(this.#bytesMax / 2 ** 20)
    return `The messages that wait for slow, failing or held entities fill the ${mib} MiB that this thread has for them, so partition ${partition} of '${kind}' takes no more until some are done. Nothing is lost. Give the system a 'stateDir'.`
  }

  error(kind: string, partition: number): ActorError {
    const mib = Math.round(this.#bytesMax / 2 ** 20)
    return new ActorError(
      'ACTOR_OVERLOADED',
      `The handlers of '${kind}' in partition ${partition} get no answers to their asks, which may lie behind more backlog than the ${mib} MiB that this thread holds in memory. Nothing is lost. Give the system a 'stateDir', and check that the kinds that they ask are running.`,
    )
  }
}
