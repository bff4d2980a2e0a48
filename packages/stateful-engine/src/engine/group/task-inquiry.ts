// Asks the threads about the tasks of a program, from the main thread. What has not come in time is unknown.
import type { Thread } from '@actorlog/runtime/actors'
import { doorsOfThread } from '../../cluster/thread-client.ts'
import type { Program } from '../program/program.ts'
import type { PartitionFindings } from './program-view.ts'
import { type Lags, type Statuses, viewServices } from './thread-tasks.ts'

const ANSWER_MS = 1000

interface Answers {
  statuses?: Statuses
  lags?: Lags
}

/** One for each member. */
export class TaskInquiry {
  readonly #main: Thread
  readonly #question: string
  /** The thread on which each partition has last started, unless it has died since. */
  readonly #workers = new Map<number, number>()
  readonly #open = new Map<number, { readonly answers: Answers; end(): void }>()
  #lastId = 0

  constructor(main: Thread, program: Program) {
    const { started, question, statuses, lags } = viewServices(program)
    this.#main = main
    this.#question = question
    main.serve(started, (_, partition: number, worker: number) => {
      this.#workers.set(partition, worker)
    })
    main.serve(statuses, (_, id: number, found: Statuses) => {
      const open = this.#open.get(id)
      if (open !== undefined) open.answers.statuses = found
    })
    main.serve(lags, (_, id: number, found: Lags) => {
      const open = this.#open.get(id)
      if (open !== undefined) open.answers.lags = found
      open?.end()
    })
    main.onThreadDied((died) => {
      for (const [partition, worker] of this.#workers)
        if (worker === died) this.#workers.delete(partition)
    })
  }

  /** Never rejects. */
  ask(partitions: readonly number[]): Promise<PartitionFindings[]> {
    const asked = new Map<number, Promise<Answers>>()
    return Promise.all(
      partitions.map(async (partition) => {
        const worker = this.#workers.get(partition)
        if (worker === undefined) return findingsOf(partition, worker, {})
        const answers = asked.get(worker) ?? this.#ask(worker)
        asked.set(worker, answers)
        return findingsOf(partition, worker, await answers)
      }),
    )
  }

  #ask(worker: number): Promise<Answers> {
    return new Promise((resolve) => {
      const id = ++this.#lastId
      const answers: Answers = {}
      const end = (): void => {
        cancel()
        this.#open.delete(id)
        resolve(answers)
      }
      const cancel = doorsOfThread(this.#main).timer(ANSWER_MS, end)
      this.#open.set(id, { answers, end })
      this.#main.notify(worker, this.#question, id)
    })
  }
}

function findingsOf(
  partition: number,
  worker: number | undefined,
  answers: Answers,
): PartitionFindings {
  const why = worker === undefined ? 'waits for a thread' : whyUnready(partition, worker, answers)
  return {
    partition,
    worker,
    lag: answers.lags?.get(partition)?.lag,
    blockedKeys: answers.statuses?.get(partition)?.blockedKeys,
    reason: why && `Partition ${partition} ${why.replace(/\.$/, '')}.`,
  }
}

function whyUnready(
  partition: number,
  worker: number,
  { statuses, lags }: Answers,
): string | undefined {
  if (statuses === undefined) return `is on thread ${worker}, which is blocked`
  const status = statuses.get(partition)
  if (status === undefined) return 'is not running'
  if (status.reason !== undefined) return status.reason
  return lags === undefined ? 'has no answer from the brokers' : lags.get(partition)?.reason
}
