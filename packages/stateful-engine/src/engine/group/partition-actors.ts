// The actors of the partitions that one member has: their start, and their clean stop.
import type { ActorDefinition, PlainSystem, Ref, Thread } from '@actorlog/runtime/actors'
import { doorsOfThread } from '../../cluster/thread-client.ts'
import {
  drainedService,
  type PartitionMessages,
  type RunnableDefinition,
} from './partition-actor.ts'

/** The end of a stop's time is kept for the last commit: a third of it, and at most this. */
const COMMIT_MS_MAX = 3000
/** How long a thread gets to end the actors that it cannot import. */
const FREE_MS_MAX = 2_000

interface Host {
  readonly system: PlainSystem
  readonly thread: Thread
}

interface Started {
  readonly ref: Ref<PartitionMessages>
  /** Resolves when it has nothing left to finish. */
  readonly drained: Promise<void>
  readonly onDrained: () => void
  stopped?: Promise<void>
}

/** One actor for each partition. */
export class PartitionActors {
  readonly #definition: ActorDefinition<unknown, number>
  readonly #host: Host
  readonly #started = new Map<number, Started>()
  /** The spawns that their threads have yet to answer. None rejects. */
  readonly #spawning = new Map<number, Promise<unknown>>()
  /** The stops of the actors that were abandoned. None rejects. */
  readonly #abandoned = new Set<Promise<unknown>>()
  #isClosed = false

  constructor(definition: RunnableDefinition, host: Host) {
    this.#definition = definition
    this.#host = host
    host.thread.serve(drainedService(definition.program), (_, partition: number) =>
      this.#started.get(partition)?.onDrained(),
    )
  }

  get partitions(): number[] {
    return [...this.#started.keys()].sort((a, b) => a - b)
  }

  get isSpawning(): boolean {
    return this.#spawning.size > 0
  }

  has(partition: number): boolean {
    return this.#started.has(partition)
  }

  /** Stops the actors of several members of one system together. They start none afterwards. */
  static close(all: readonly PartitionActors[], timeoutMs: number): Promise<void> {
    for (const actors of all) actors.#isClosed = true
    const stops = all.flatMap((actors) => actors.partitions.map((it) => [actors, it] as const))
    return PartitionActors.#stop(stops, timeoutMs)
  }

  async start(partitions: readonly number[]): Promise<void> {
    const starts = partitions
      .filter((partition) => !this.#isClosed && !this.#started.has(partition))
      .map(async (partition) => {
        const options = { input: partition }
        const spawned = this.#host.system.spawn(this.#definition, `${partition}`, options)
        this.#spawning.set(partition, Promise.allSettled([spawned]))
        const ref = await spawned.finally(() => this.#spawning.delete(partition))
        let onDrained = (): void => {}
        const drained = new Promise<void>((resolve) => {
          onDrained = resolve
        })
        // The definition hides its messages from users.
        this.#started.set(partition, { ref: ref as Ref<PartitionMessages>, drained, onDrained })
      })
    // All are awaited, so that none is left running after a failure.
    for (const start of await Promise.allSettled(starts))
      if (start.status === 'rejected') throw start.reason
  }

  /**
   * Ends actors whose thread cannot import them, and which so have nothing to finish. That thread may be blocked, so
   * only `replace` and `cancelSpawns` wait for them. Returns the partitions that were not being stopped anyway.
   */
  abandon(partitions: readonly number[]): number[] {
    const running: number[] = []
    for (const partition of partitions) {
      const started = this.#started.get(partition)
      if (started === undefined) continue
      this.#started.delete(partition)
      started.onDrained()
      if (started.stopped === undefined) running.push(partition)
      const ended = Promise.allSettled([this.#host.system.stop(started.ref, { timeout: 0 })])
      this.#abandoned.add(ended)
      void ended.then(() => this.#abandoned.delete(ended))
    }
    return running
  }

  /**
   * Starts abandoned partitions anew once their ids are free, unless the member has `left` by then. False
   * if their thread is blocked and keeps the ids, so that only another process can run them.
   */
  async replace(partitions: readonly number[], left: AbortSignal): Promise<boolean> {
    const areFree = await new Promise<boolean>((resolve) => {
      const cancel = doorsOfThread(this.#host.thread).timer(FREE_MS_MAX, () => resolve(false))
      void Promise.all(this.#abandoned).then(() => {
        cancel()
        resolve(true)
      })
    })
    if (areFree && !left.aborted) await this.start(partitions)
    return areFree
  }

  /** Ends the actors that have not started yet. They would otherwise start later, without a membership. */
  async cancelSpawns(): Promise<void> {
    const { system } = this.#host
    const ends = [...this.#spawning].map(async ([partition, settled]) => {
      const ref = system.lookup(this.#definition, `${partition}`)
      if (ref !== undefined) await system.stop(ref, { timeout: 0 })
      await settled
    })
    await Promise.all([...ends, ...this.#abandoned])
  }

  /** Those that are stopping already keep the time that they were given. */
  async stop(partitions: readonly number[], timeoutMs: number): Promise<void> {
    const running = partitions.filter((it) => this.#started.get(it)?.stopped === undefined)
    const stopping = partitions.map((it) => this.#started.get(it)?.stopped)
    const stops = running.map((it) => [this, it] as const)
    await Promise.all([PartitionActors.#stop(stops, timeoutMs), ...stopping])
  }

  /** An actor that has not stopped in time is ended, and its successor fences its transaction. */
  static async #stop(
    partitions: readonly (readonly [PartitionActors, number])[],
    timeoutMs: number,
  ): Promise<void> {
    const stops = partitions.flatMap(([actors, partition]) => {
      const started = actors.#started.get(partition)
      return started === undefined ? [] : [{ actors, partition, started }]
    })
    if (stops[0] === undefined) return
    const { system, thread } = stops[0].actors.#host
    const doors = doorsOfThread(thread)
    const { clock } = doors
    const endsAt = clock.now() + timeoutMs
    const drainMs = timeoutMs - Math.min(timeoutMs / 3, COMMIT_MS_MAX)
    // An actor that is gone has nothing to finish.
    for (const { started } of stops) started.ref.tell.drain(drainMs).catch(started.onDrained)
    const drained = new Promise<void>((resolve) => {
      const cancel = doors.timer(drainMs, resolve)
      // A second `close` may end the system long before this timer.
      const ends = stops.map(({ started }) =>
        Promise.race([started.drained, system.terminated(started.ref)]),
      )
      void Promise.all(ends).then(() => {
        cancel()
        resolve()
      })
    })
    const stopped = stops.map(({ actors, partition, started }) => {
      started.stopped = drained.then(async () => {
        await system.stop(started.ref, { timeout: Math.max(0, endsAt - clock.now()) })
        if (actors.#started.get(partition) === started) actors.#started.delete(partition)
      })
      return started.stopped
    })
    await Promise.all(stopped)
  }
}
