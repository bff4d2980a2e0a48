// The brokers of a live cluster as processes. Each call takes effect in `state` at once, and on the threads soon after.

import type { Cluster, ClusterHooks } from '@actorlog/broker'
import type {
  DiskCall,
  DiskFate,
  Hook,
  PowerLoss,
  Processes,
  ProcessState,
  Removal,
} from '@actorlog/chaos/world'
import type { Random } from '@actorlog/io-interfaces'
import type { RemoteInspector } from '@actorlog/runtime'

const START_AGAIN_MS = 250
/** An outgoing connection may hold a broker's port for a moment. */
const PORT_ATTEMPTS = 4
/** A slowed broker runs for this long between its pauses. */
const SLICE_MS = 2
const STALL_MS = 3_600_000
const ACTORS_MAX = 10_000

/** Something that a fault has begun. */
export interface Work {
  readonly done: Promise<unknown>
  /** The start of a broker, which another fault may hold up for ever. */
  readonly isStart?: boolean
}

/** What processes need of their world. */
export interface ProcessParts {
  readonly cluster: Cluster
  readonly hooks: ClusterHooks
  readonly disk: Hook<DiskCall, DiskFate>
  later(ms: number, due: () => void, fault?: number): Removal
  track(work: Work): void
}

interface Start {
  isWanted: boolean
  readonly end: () => void
  readonly waiting: { resolve(): void; reject(error: unknown): void }[]
}

/** Controls the brokers of one cluster. */
export class LiveProcesses implements Processes {
  /** Brokers that a plain `kill` holds down: no other fault starts them, and no healing of one. */
  readonly keptDown: Set<number> = new Set()
  readonly #parts: ProcessParts
  readonly #cluster: Cluster
  /** Brokers that are being started until that succeeds. */
  readonly #starts = new Map<number, Start>()
  /** Brokers that are losing power, until they have been killed. */
  readonly #failing = new Map<number, Promise<void>>()
  /** For each broker that is kept from running, what ends each of the reasons. */
  readonly #occupied = new Map<number, Set<Removal>>()

  constructor(parts: ProcessParts) {
    this.#parts = parts
    this.#cluster = parts.cluster
  }

  state(broker: number): ProcessState {
    if (this.#starts.has(broker)) return 'starting'
    const state = this.#failing.has(broker) ? undefined : this.#stateOf(broker)
    return state === 'killed' || state === 'stopped' || state === undefined ? 'down' : state
  }

  kill(broker: number): boolean {
    const wasUp = this.state(broker) !== 'down'
    this.#starts.get(broker)?.end()
    if (this.#failing.has(broker)) return wasUp
    // One that is shutting down is still there.
    if (!wasUp && !this.#cluster.host.system.nodes.includes(`broker-${broker}`)) return false
    this.#free(broker)
    this.#parts.track({ done: this.#cluster.kill(broker) })
    return true
  }

  powerFail(broker: number, keeps: PowerLoss, random: Random): boolean {
    if (this.state(broker) === 'down' || this.#failing.has(broker)) return false
    this.#starts.get(broker)?.end()
    this.#free(broker)
    // Only its own threads know what they have not synced.
    const lost = this.#parts.hooks.command(broker, {
      type: 'losePower',
      keeps,
      seed: random.below(2 ** 31),
    })
    this.#cluster.host.resume?.(`broker-${broker}`)
    const done = lost
      .then(() => this.#cluster.kill(broker))
      .finally(() => this.#failing.delete(broker))
    this.#failing.set(broker, done)
    this.#parts.track({ done })
    return true
  }

  stop(broker: number): boolean {
    if (this.state(broker) !== 'running') return false
    this.#free(broker)
    this.#parts.track({ done: this.#cluster.stop(broker) })
    return true
  }

  /** If the broker is being started already, that start is tracked again. */
  start(broker: number): boolean {
    if (this.keptDown.has(broker)) return false
    const isNew = this.state(broker) === 'down' && this.#stateOf(broker) !== undefined
    if (isNew) {
      const end = (): void => {
        if (start.isWanted) this.#starts.delete(broker)
        start.isWanted = false
        for (const { resolve } of start.waiting.splice(0)) resolve()
      }
      const start: Start = { isWanted: true, end, waiting: [] }
      this.#starts.set(broker, start)
      void this.#tryStart(broker, start)
    }
    const waiting = this.#starts.get(broker)?.waiting
    if (waiting === undefined) return false
    const done = new Promise<void>((resolve, reject) => waiting.push({ resolve, reject }))
    this.#parts.track({ done, isStart: true })
    return isNew
  }

  pause(broker: number): boolean {
    if (this.state(broker) !== 'running') return false
    this.#parts.track({ done: this.#cluster.pause(broker) })
    return true
  }

  resume(broker: number): boolean {
    if (this.state(broker) !== 'paused') return false
    this.#parts.track({ done: this.#cluster.resume(broker) })
    return true
  }

  /** Gives the broker only this share of the time, in short slices. */
  slow(broker: number, factor: number): Removal {
    let cancel: Removal = () => {}
    let endPause: Removal = () => {}
    const slice = (): void => {
      endPause = this.occupy(broker, SLICE_MS * (factor - 1))
      cancel = this.#parts.later(SLICE_MS * factor, slice)
    }
    slice()
    return () => {
      cancel()
      endPause()
    }
  }

  occupy(broker: number, ms: number, fault?: number): Removal {
    if (this.state(broker) !== 'running') return () => {}
    const reasons = this.#occupied.get(broker) ?? new Set()
    const end = (): void => {
      cancel()
      if (!reasons.delete(end) || reasons.size > 0) return
      this.#occupied.delete(broker)
      if (this.#stateOf(broker) !== 'paused') this.#cluster.host.resume?.(`broker-${broker}`)
    }
    const cancel = this.#parts.later(ms, end, fault)
    this.#occupied.set(broker, reasons.add(end))
    // It may die before it is paused.
    if (reasons.size === 1) this.#cluster.host.pause?.(`broker-${broker}`, () => {}).catch(() => {})
    return end
  }

  /** Crashes the actor of this kind that has had the most messages. */
  crashActor(broker: number, kind: string): Removal | undefined {
    if (this.state(broker) === 'down') return undefined
    let isSpared = false
    const done = this.#actors(broker, kind).then((actors) => {
      const [busiest] = actors.toSorted((a, b) => b.received - a.received)
      return isSpared ? undefined : busiest?.inspector.crash(busiest.path)
    })
    this.#parts.track({ done, isStart: this.state(broker) !== 'running' })
    return () => {
      isSpared = true
    }
  }

  /** Stalls the actors of this kind that exist now. */
  stallActors(broker: number, kind: string): Removal {
    const stallAll = async (actors: Awaited<typeof found>, ms: number): Promise<typeof actors> => {
      await Promise.allSettled(actors.map(({ inspector, path }) => inspector.stall(path, ms)))
      return actors
    }
    const found = this.#actors(broker, kind)
    const stalled = found.then((actors) => stallAll(actors, STALL_MS))
    this.#parts.track({ done: stalled, isStart: this.state(broker) !== 'running' })
    return () => this.#parts.track({ done: stalled.then((actors) => stallAll(actors, 0)) })
  }

  /** From this disk call on every call fails, and the broker dies. */
  failStart(broker: number, { atDiskCall = 0 }: { readonly atDiskCall?: number }): Removal {
    let cancel: Removal = () => {}
    const remove = this.#parts.disk.add((call) => {
      if (call.broker !== broker || call.index < atDiskCall) return undefined
      cancel()
      cancel = this.#parts.later(0, () => this.kill(broker))
      return { type: 'fail', code: 'EIO' }
    })
    return () => {
      remove()
      cancel()
      // A start that is under way may have met the fault already.
      if (this.state(broker) === 'starting') this.kill(broker)
    }
  }

  close(): void {
    for (const start of this.#starts.values()) start.end()
    for (const broker of this.#occupied.keys()) this.#free(broker)
  }

  async #tryStart(broker: number, start: Start, attempt = 1): Promise<void> {
    try {
      await this.#failing.get(broker)
      const state = this.#stateOf(broker)
      // The cluster restarts a failed broker by itself, and may have been first.
      const isNeeded = state !== undefined && state !== 'running' && state !== 'paused'
      if (start.isWanted && isNeeded) await this.#cluster.restart(broker)
      start.end()
    } catch (error) {
      // No fault takes a port, so whoever heals is told; the attempts go on.
      if (attempt % PORT_ATTEMPTS === 0 && String(error).includes('EADDRINUSE'))
        for (const { reject } of start.waiting.splice(0)) reject(error)
      // Faults are expected to fail starts; the cluster's events have the reason.
      if (start.isWanted)
        this.#parts.later(START_AGAIN_MS, () => this.#tryStart(broker, start, attempt + 1))
    }
  }

  #free(broker: number): void {
    for (const end of this.#occupied.get(broker) ?? []) end()
  }

  async #actors(
    broker: number,
    kind: string,
  ): Promise<readonly { inspector: RemoteInspector; path: string; received: number }[]> {
    const { threadsOf, inspector: inspectorOf } = this.#cluster.host
    const node = `broker-${broker}`
    const inspectors = (threadsOf?.(node) ?? [node]).flatMap((name) => inspectorOf?.(name) ?? [])
    const listed = inspectors.map(async (inspector) => {
      const { actors } = await inspector.list(kind, ACTORS_MAX)
      return actors.map(({ path, received }) => ({ inspector, path, received }))
    })
    // A thread that is down has no actors.
    const outcomes = await Promise.allSettled(listed)
    return outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []))
  }

  #stateOf(broker: number): Cluster['brokers'][number]['state'] | undefined {
    const { brokers, controllers } = this.#cluster
    return [...brokers, ...controllers].find(({ id }) => id === broker)?.state
  }
}
