// The tasks of one program on one thread, which answer the main thread's questions about them.
//
// A question gets two answers. The first is sent at once, and so shows that the thread is not blocked. The second waits
// for the brokers.

import { textWithoutCredentials } from '@actorlog/io-node/credentials'
import { messageOf, type Thread } from '@actorlog/runtime/actors'
import { MAIN } from '../../cluster/socket-relay.ts'
import type { Program } from '../program/program.ts'
import type { RunningTask } from '../task/running-task.ts'
import type { TaskLag, TaskStatus } from '../task/task-status.ts'

/** A task that has run for this long has got over the failures before it. */
export const SETTLED_MS = 5000
const BROKERS_MS = 800
const ERROR_LENGTH_MAX = 1000

/** By partition. */
export type Statuses = ReadonlyMap<number, TaskStatus>
export type Lags = ReadonlyMap<number, TaskLag>

/** The names of a program's services. A thread with tasks serves `question`, and the main thread the others. */
export function viewServices({
  name,
}: Program): Readonly<Record<'started' | 'question' | 'statuses' | 'lags', string>> {
  return {
    started: `started ${name}`,
    question: `question ${name}`,
    statuses: `statuses ${name}`,
    lags: `lags ${name}`,
  }
}

/** An error as a view shows it. */
export function errorText(error: unknown): string {
  return textWithoutCredentials(messageOf(error), ERROR_LENGTH_MAX)
}

interface Partition {
  /** Undefined between a failure and the next start. */
  running: RunningTask | undefined
  /** Those in a row. */
  failures: number
  error: string
}

const byThread = new WeakMap<Thread, Map<string, ThreadTasks>>()

/** One for each program and thread. */
export class ThreadTasks {
  readonly #thread: Thread
  readonly #services: ReturnType<typeof viewServices>
  readonly #partitions = new Map<number, Partition>()

  static of(thread: Thread, program: Program): ThreadTasks {
    const byName = byThread.get(thread) ?? new Map<string, ThreadTasks>()
    const tasks = byName.get(program.name) ?? new ThreadTasks(thread, program)
    byThread.set(thread, byName.set(program.name, tasks))
    return tasks
  }

  private constructor(thread: Thread, program: Program) {
    this.#thread = thread
    this.#services = viewServices(program)
    thread.serve(this.#services.question, (_, id: number) => this.#answer(id))
  }

  started(partition: number, running: RunningTask): void {
    const { failures = 0, error = '' } = this.#partitions.get(partition) ?? {}
    this.#partitions.set(partition, { running, failures, error })
    this.#thread.notify(MAIN, this.#services.started, partition, this.#thread.index)
  }

  failed(partition: number, running: RunningTask, error: unknown): void {
    const before = running.runningMs < SETTLED_MS ? this.#partitions.get(partition)?.failures : 0
    this.#partitions.set(partition, {
      running: undefined,
      failures: (before ?? 0) + 1,
      error: errorText(error),
    })
  }

  /** Does nothing for a task that has failed, whose successor goes on counting. */
  ended(partition: number, running: RunningTask): void {
    if (this.#partitions.get(partition)?.running === running) this.#partitions.delete(partition)
  }

  async #answer(id: number): Promise<void> {
    const partitions = [...this.#partitions]
    const statuses: Statuses = new Map(partitions.map(([number, it]) => [number, statusOf(it)]))
    this.#thread.notify(MAIN, this.#services.statuses, id, statuses)
    const lags = new Map<number, TaskLag>()
    await Promise.all(
      partitions.map(async ([number, { running }]) => {
        if (running?.task !== undefined) lags.set(number, await running.task.lag(BROKERS_MS))
      }),
    )
    this.#thread.notify(MAIN, this.#services.lags, id, lags)
  }
}

function statusOf({ running, failures, error }: Partition): TaskStatus {
  const failing = `${failures > 1 ? 'keeps failing' : 'has failed, and starts again'}: ${error}`
  if (running?.task === undefined)
    return { blockedKeys: undefined, reason: failures > 0 ? failing : 'is restoring its state' }
  const { status } = running.task
  return failures > 1 && running.runningMs < SETTLED_MS ? { ...status, reason: failing } : status
}
