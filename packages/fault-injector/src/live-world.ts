// The World of a running cluster: what the simulator is to a fault in virtual time. Faults call it synchronously; the
// work that this begins on other threads can be captured and awaited.

import { brokerOf, type Cluster, ClusterHooks } from '@actorlog/broker'
import type { AnyFaultKind } from '@actorlog/chaos/faults'
import {
  type Hook,
  markedWorld,
  type RegistryFate,
  type Removal,
  Rules,
  type World,
} from '@actorlog/chaos/world'
import { ActorlogError } from '@actorlog/client'
import { FaultTimers } from '@actorlog/fault-effects'
import type { RandomKey } from '@actorlog/runtime'
import type { Aim } from './aim.ts'
import type { FaultOptions } from './faults.ts'
import { LiveAdmin } from './live-admin.ts'
import { LiveProcesses, type Work } from './live-processes.ts'
import { clientLink, LiveRules } from './live-rules.ts'
import { LiveView } from './live-view.ts'
import { registryOf } from './registry-of.ts'

/** How often roles are looked up while a fault follows them. */
const ROLES_MS = 200

/** The world as one fault sees it, so that its rules can be removed without healing it. */
export interface Scope {
  readonly world: World
  removeRules(): void
  /** What a fault has planned for "at once" takes real time here, and must not happen after its healing. */
  cancelTimers(): void
  /** Lets go of all that the fault still holds back, and of the brokers that it blocks. */
  release(): void
}

/** One cluster. */
export class LiveWorld {
  readonly cluster: LiveView
  readonly keptDown: LiveProcesses['keptDown']
  readonly #brokers: Cluster
  readonly #hooks: ClusterHooks
  readonly #key: RandomKey
  readonly #rules: LiveRules
  readonly #processes: LiveProcesses
  readonly #admin: LiveAdmin
  readonly #registryRequests = new Rules<string, RegistryFate>()
  readonly #timers = new Set<() => void>()
  readonly #faultTimers = new FaultTimers({
    later: (ms, due) => this.later(ms, due),
    isHealed: (fault) => this.#hooks.unhealed.isHealed(fault),
  })
  readonly #began = performance.now()
  #captured: Work[] | undefined
  #entered = 0
  #reported: Promise<unknown> = Promise.resolve()
  #isClosed = false

  constructor(brokers: Cluster, key: RandomKey, connect: FaultOptions['connect']) {
    // Hooks that no broker asks are enough for short forms; `enter` refuses all other faults.
    const { hooks = new ClusterHooks(), system } = brokers.host
    this.#brokers = brokers
    this.#hooks = hooks
    this.#key = key
    this.#admin = new LiveAdmin(brokers, connect)
    this.cluster = new LiveView(brokers, this.#admin)
    this.#rules = new LiveRules({
      hooks,
      nowMs: () => this.#nowMs,
      released: () => void this.#tellAll('release'),
      occupy: (broker, ms, fault) => this.#processes.occupy(broker, ms, fault),
    })
    this.#processes = new LiveProcesses({
      cluster: brokers,
      hooks,
      disk: this.#rules.disk,
      later: (ms, due, fault) => this.#faultTimers.later(ms, due, fault),
      track: (work) => this.track(work),
    })
    this.keptDown = this.#processes.keptDown
    system.watch(({ type, node }) => {
      if (type !== 'nodeStopped') return
      for (const [connection, broker] of this.#rules.connections)
        if (node === `broker-${broker}`) this.#rules.connections.delete(connection)
    })
    brokers.onEvent(({ event }) => event === 'closing' && this.#close())
  }

  expectOpen(): void {
    if (this.#isClosed) throw new ActorlogError('CLOSED', 'the cluster is closed')
  }

  /** Cuts links between brokers in both directions, below the hooks, which therefore count no messages. */
  cut(links: Aim['links']): Removal {
    const ends = links.map(({ from, to }) => [brokerOf(from), brokerOf(to)] as const)
    const pairs = ends.filter(([a, b], at) => ends.findIndex(([c, d]) => c === b && d === a) > at)
    for (const [a, b] of pairs) this.track({ done: this.#brokers.cut(a, b) })
    return () => {
      for (const [a, b] of pairs) this.track({ done: this.#brokers.mend(a, b) })
    }
  }

  /** Learns what a fault needs to know, and keeps it current until the returned function is called. */
  async enter(kind: AnyFaultKind, needsRoles: boolean): Promise<Removal> {
    if (this.#brokers.host.hooks === undefined)
      throw new ActorlogError(
        'INVALID_ARGUMENT',
        'the cluster was started with ACTORLOG_FAULT_HOOKS=off',
      )
    if (kind.family === 'registry') this.#gateRegistry()
    if (needsRoles) await this.cluster.refresh(kind.name === 'change-minimum')
    if (this.#entered++ === 0) {
      this.#rules.connections.clear()
      this.#hooks.arm('connections', true)
      this.#reported = this.#tellAll('report')
    }
    await this.#reported
    let hasLeft = false
    const follow = (): void => {
      if (!hasLeft) this.later(ROLES_MS, () => hasLeft || this.cluster.refresh(false).then(follow))
    }
    if (needsRoles) follow()
    return () => {
      if (!hasLeft && --this.#entered === 0) this.#hooks.arm('connections', false)
      hasLeft = true
    }
  }

  /** The work that `action` begins. */
  capture(action: () => void): readonly Work[] {
    const captured: Work[] = []
    // One fault's action may heal another.
    const outer = this.#captured
    this.#captured = captured
    try {
      if (!this.#isClosed) action()
    } finally {
      this.#captured = outer
    }
    return captured
  }

  later(ms: number, due: () => void): Removal {
    if (this.#isClosed) return () => {}
    const stop = this.#brokers.host.timer(ms, () => {
      this.#timers.delete(cancel)
      due()
    })
    const cancel = (): void => {
      this.#timers.delete(cancel)
      stop()
    }
    this.#timers.add(cancel)
    return cancel
  }

  /** Whether `work` ends within the time. */
  async within(ms: number, work: Promise<unknown>): Promise<boolean> {
    let cancel: Removal = () => {}
    const late = new Promise<boolean>((resolve) => {
      cancel = this.later(ms, () => resolve(false))
    })
    return await Promise.race([work.then(() => true), late]).finally(cancel)
  }

  scope(): Scope {
    const removals = new Set<Removal>()
    let isOver = false
    let hasHadRules = false
    const own = <Case, Fate>(hook: Hook<Case, Fate>): Hook<Case, Fate> => ({
      add: (rule) => {
        const remove = isOver ? () => {} : hook.add(rule)
        removals.add(remove)
        hasHadRules = true
        return () => removals.delete(remove) && remove()
      },
    })
    const removeRules = (): void => {
      isOver = true
      for (const remove of removals) remove()
    }
    const timers = new Set<Removal>()
    const later = (ms: number, due: () => void): Removal => {
      const cancel = this.later(ms, () => {
        timers.delete(cancel)
        due()
      })
      timers.add(cancel)
      return () => timers.delete(cancel) && cancel()
    }
    const cancelTimers = (): void => {
      for (const cancel of timers) cancel()
    }
    const { unhealed } = this.#hooks
    const fault = unhealed.add()
    const release = (): void => {
      if (unhealed.isHealed(fault)) return
      unhealed.heal(fault)
      this.#faultTimers.release()
      if (hasHadRules) void this.#tellAll('release')
    }
    const world = markedWorld(this.#world(own, later), fault)
    return { world, removeRules, cancelTimers, release }
  }

  #world(
    own: <Case, Fate>(hook: Hook<Case, Fate>) => Hook<Case, Fate>,
    later: World['later'],
  ): World {
    const rules = this.#rules
    const nowMs = (): number => this.#nowMs
    return {
      get nowMs() {
        return nowMs()
      },
      later,
      random: (name) => this.#key.child(name).stream(),
      cluster: this.cluster,
      processes: this.#processes,
      network: {
        attempts: own(rules.attempts),
        segments: own(rules.segments),
        peerMessages: own(rules.messages),
        connections: () =>
          [...rules.connections].map(([connection, broker]) => {
            return { connection, link: clientLink(broker, true) }
          }),
        reset: (connection) => this.#reset(connection),
      },
      disks: {
        calls: own(rules.disk),
        // Faults ask for the files only to find the simulator's second disk, or to damage them.
        files: () => [],
        damage: simulationOnly,
        wipe: simulationOnly,
        snapshot: simulationOnly,
        restore: simulationOnly,
        setCapacity: simulationOnly,
      },
      clocks: { bend: (party, shift) => rules.bend(party, shift), delayTimers: simulationOnly },
      calls: { requests: own(rules.calls) },
      scheduling: {
        stallActors: (broker, kind) => this.#processes.stallActors(broker, kind),
        postpone: simulationOnly,
      },
      clients: { crash: simulationOnly, pause: simulationOnly },
      registryRequests: own(this.#registryRequests),
      administer: (request) => this.track({ done: this.#admin.administer(request) }),
    }
  }

  #gateRegistry(): void {
    const registry = registryOf.get(this.#brokers)
    if (registry === undefined) {
      throw new ActorlogError('UNKNOWN_TARGET', 'the cluster serves no schema registry', {
        hint: 'start it with --schema-registry, or with schemaRegistry: true',
      })
    }
    registry.setGate(async ({ line }) => {
      const fate = this.#registryRequests.fateOf(line)
      if (fate?.type === 'delay')
        await new Promise<void>((resolve) => this.#faultTimers.later(fate.ms, resolve, fate.fault))
      return fate?.type !== 'refuse'
    })
  }

  get #nowMs(): number {
    return performance.now() - this.#began
  }

  #reset(connection: number): boolean {
    const broker = this.#rules.connections.get(connection)
    if (broker === undefined) return false
    this.track({ done: this.#hooks.command(broker, { type: 'reset', connection }) })
    return true
  }

  /** Waits only for running brokers: a paused one gets the command when it resumes. */
  #tellAll(type: 'release' | 'report'): Promise<unknown> {
    const told = this.#brokers.brokers.flatMap(({ id, state }) => {
      const done = state === 'killed' ? undefined : this.#hooks.command(id, { type })
      return state === 'running' ? [done] : []
    })
    return Promise.all(told)
  }

  track(work: Work): void {
    // A fault goes on if one of its steps fails, as when a broker dies first; whoever captures the work sees the error.
    work.done.catch(() => {})
    this.#captured?.push(work)
  }

  #close(): void {
    this.#isClosed = true
    for (const cancel of this.#timers) cancel()
    this.#processes.close()
    this.#admin.close()
  }
}

function simulationOnly(): never {
  throw new Error('a fault that is not listed as simulation-only needs the simulator')
}
