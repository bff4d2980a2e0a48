// A task from its take-over to its end, as its actor sees it.
import type { Client, Producer } from '@actorlog/client'
import type { Thread } from '@actorlog/runtime/actors'
import { unlessDeleted } from '../../cluster/deleted-topics.ts'
import { takeOver } from '../../cluster/recovery.ts'
import { allowingBreakpoints, clientOf, doorsOfThread } from '../../cluster/thread-client.ts'
import { discard } from '../../cluster/transactions.ts'
import { limitFetches } from '../input/fetch-limits.ts'
import { checkPartitions, prepareForTask } from '../input/program-topics.ts'
import type { Program } from '../program/program.ts'
import { openDisk } from '../store/disk.ts'
import type { Disk } from '../store/partition-store.ts'
import { restore } from '../store/restore.ts'
import { PartitionTask } from './partition-task.ts'

/** Which partition to run. */
export interface TaskOptions {
  readonly thread: Thread
  readonly program: Program
  readonly partition: number
  /** The task before has failed because its transactional id had expired. */
  readonly renewsId: boolean
  /** Aborted to end at once. */
  readonly killed: AbortSignal
}

/** The partitions of a stop end together, as a handler of one may wait for another: first `stop` on all, then `end`. */
export class RunningTask {
  /** Resolves when it was stopped, and rejects with its failure. */
  readonly ended: Promise<void>
  /** Resolves when it has nothing left to finish in a stop, or has ended. */
  readonly drained: Promise<void>
  readonly #aborter = new AbortController()
  readonly #clock: Client['doors']['clock']
  readonly #onDrained: () => void
  /** When the time of its stop is up. */
  #stopsAt: number | undefined
  /** Undefined during the take-over. */
  #task: PartitionTask | undefined
  #ranAt: number | undefined

  constructor(options: TaskOptions) {
    let onDrained = (): void => {}
    this.drained = new Promise((resolve) => {
      onDrained = resolve
    })
    this.#onDrained = onDrained
    this.#clock = doorsOfThread(options.thread).clock
    options.killed.addEventListener('abort', () => this.#aborter.abort())
    this.ended = this.#run(options).finally(onDrained)
  }

  /** Undefined during the take-over. */
  get task(): Pick<PartitionTask, 'status' | 'lag'> | undefined {
    return this.#task
  }

  /** The time since the end of the take-over. */
  get runningMs(): number {
    return this.#ranAt === undefined ? 0 : this.#clock.now() - this.#ranAt
  }

  get isStopping(): boolean {
    return this.#stopsAt !== undefined
  }

  /** A take-over has nothing to finish, but goes on: a running handler of another partition may ask this one. */
  stop(timeoutMs: number): void {
    this.#stopsAt ??= this.#clock.now() + timeoutMs
    if (this.#task === undefined) this.#onDrained()
    else this.#task.dispatch({ type: 'stop', timeoutMs })
  }

  end(): void {
    this.#stopsAt ??= this.#clock.now()
    if (this.#task === undefined) this.#aborter.abort()
    else this.#task.dispatch({ type: 'end' })
  }

  async #run(options: TaskOptions): Promise<void> {
    const { thread, program, partition, renewsId } = options
    const { signal } = this.#aborter
    let producer: Producer | undefined
    let disk: Disk | undefined
    try {
      const client = await clientOf(thread)
      const partitions = await prepareForTask(client, program, partition)
      const place = { topic: program.changelog, partition }
      const taken = await takeOver(client, {
        transactionalId: `${program.name}/${partition}`,
        transactionTimeoutMs: allowingBreakpoints(thread, program.transactionTimeoutMs),
        partitions: { changelog: place },
        changelog: place,
        signal,
        renewsId,
      })
      producer = taken.producer
      const askedAt = this.#clock.now()
      const changelog = await taken.partition('changelog')
      const roundTripMs = this.#clock.now() - askedAt
      limitFetches(client, program, roundTripMs)
      disk = await openDisk(client, thread, `${program.changelog}-${partition}`, signal)
      const restored = await restore(changelog, disk, program.owner)
      const check = checkPartitions(client, program, partitions, restored.progress, signal)
      const checked = unlessDeleted(client, () => [changelog.topic], program.owner, check)
      checked.catch(() => {
        // It is reported below, unless the task has failed before that.
      })
      // Without a progress the check takes several round trips, and the task commits nothing until it runs.
      if (restored.progress !== undefined) await checked
      const opened = { client, producer, changelog: changelog.topic, disk, partitions, signal }
      const onDrained = this.#onDrained
      const task = new PartitionTask({ ...options, ...restored, ...opened, roundTripMs, onDrained })
      for (const result of await Promise.allSettled([checked, task.open()]))
        if (result.status === 'rejected') throw result.reason
      signal.throwIfAborted()
      taken.recovered()
      this.#task = task
      this.#ranAt = this.#clock.now()
      if (this.#stopsAt !== undefined) this.stop(this.#stopsAt - this.#clock.now())
      await task.run()
    } finally {
      this.#aborter.abort()
      discard(producer)
      disk?.close()
    }
  }
}
