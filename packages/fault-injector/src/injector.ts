// Begins faults of the catalogue in the world of a live cluster, counts their actions, and heals them.

import type { Cluster } from '@actorlog/broker'
import { type BegunFault, whySimulationOnly } from '@actorlog/chaos/faults'
import type { JsonFields } from '@actorlog/chaos/plan'
import { type ParsedFault, parseFault, ScenarioError } from '@actorlog/chaos/scenario'
import type { Removal, World } from '@actorlog/chaos/world'
import { ActorlogError } from '@actorlog/client'
import type { Random } from '@actorlog/io-interfaces'
import { RandomKey } from '@actorlog/runtime'
import { type Aim, aimOf, checkTarget, needsRoles, placeWords } from './aim.ts'
import { BrokerHolds, isHolding } from './broker-holds.ts'
import type { Fault } from './fault.ts'
import type { FaultOptions, FaultRecord, Faults, ShortForm } from './faults.ts'
import { LiveWorld } from './live-world.ts'

/** How long healing waits for brokers to serve again; shorter while other faults may prevent that. */
const HEALING_MS = { alone: 60_000, amidOthers: 5_000 } as const

/** Injects into one cluster. */
export class Injector {
  readonly #cluster: Cluster
  readonly #faults: Faults
  readonly #world: LiveWorld
  readonly #holds: BrokerHolds
  readonly #key: RandomKey
  #injected = 0

  constructor(cluster: Cluster, faults: Faults, options: FaultOptions) {
    this.#cluster = cluster
    this.#faults = faults
    this.#key = RandomKey.ofSeed(String(options.seed))
    this.#holds = new BrokerHolds(cluster)
    this.#world = new LiveWorld(cluster, this.#key, options.connect)
  }

  /**
   * A short form needs no hooks in the brokers, so it neither slows them nor depends on this thread being free. The
   * cluster's own events tell of it.
   */
  async inject(spec: Readonly<Record<string, unknown>>, form?: ShortForm): Promise<Fault> {
    if (typeof spec !== 'object' || spec === null)
      throw new ActorlogError('INVALID_ARGUMENT', "a fault is an object, such as { kind: 'kill' }")
    const { seed, ...words } = spec
    const key =
      seed === undefined
        ? this.#key.child('fault', form === undefined ? this.#injected++ : -1)
        : RandomKey.ofSeed(String(seed))
    const random = key.stream()
    const parsed = this.#parse(words, random)
    this.#world.expectOpen()
    const leave = form ? () => {} : await this.#world.enter(parsed.kind, needsRoles(parsed))
    try {
      return await this.#begin(parsed, aimOf(this.#world, parsed, random), random, leave, form)
    } catch (error) {
      leave()
      throw error
    }
  }

  #parse(words: unknown, random: Random): ParsedFault {
    const hint = '`actorlog chaos faults` lists the kinds, their targets and their parameters'
    let parsed: ParsedFault
    try {
      parsed = parseFault(words, random)
    } catch (cause) {
      if (!(cause instanceof ScenarioError)) throw cause
      throw new ActorlogError('INVALID_ARGUMENT', cause.message, { cause, hint })
    }
    const reason = whySimulationOnly(parsed.kind)
    if (reason !== undefined) {
      const text = `${parsed.kind.name} cannot be injected into a live cluster: ${reason}`
      throw new ActorlogError('SIMULATION_ONLY', text, { hint: 'use it in a scenario file' })
    }
    const isDefault = (words as { target?: unknown }).target === undefined
    return checkTarget(parsed, isDefault, this.#cluster)
  }

  async #begin(
    parsed: ParsedFault,
    aim: Aim,
    random: Random,
    leave: Removal,
    form?: ShortForm,
  ): Promise<Fault> {
    if (this.#faults.isFull) throw new ActorlogError('LIMIT_REACHED', 'too many faults are active')
    const { kind, params, target, forMs, times } = parsed
    const world = this.#world
    const scope = world.scope()
    const undos = new Set<Removal>()
    let expiry: Removal | undefined
    const report = (state: string, words: string): void => {
      if (form === undefined) this.#report(fault, state, words)
    }
    const end = async (): Promise<void> => {
      const work = world.capture(() => {
        for (const undo of undos) undo()
      })
      // If a broker does not start, the next attempt to heal waits for it again.
      if (!isHolding(kind.name)) undos.clear()
      scope.removeRules()
      scope.cancelTimers()
      leave()
      await this.#healed(fault, work)
      undos.clear()
      for (const remove of holds) remove()
      report('healed', `healed; fired: ${fault.fired}`)
    }
    const fault = this.#faults.add(form?.name ?? kind.name, params, end, () => {
      expiry?.()
      scope.release()
    })
    fault.target = aim.words
    const holds: Removal[] = []
    const failed = (error: unknown): void => this.#report(fault, 'failed', String(error))
    const heal = (): void => void fault.heal().catch(failed)
    const fired = (where: string): void => {
      fault.acted(placeWords(where))
      if (fault.fired === 1) report('fired', `fired at ${placeWords(where)}`)
      if (fault.fired !== times) return
      scope.removeRules()
      // Healing a disk restarts its broker, which is for the caller to time.
      if (kind.aims !== 'disks') world.later(0, () => fault.retire().catch(failed))
    }
    report('injected', `injected at ${aim.words}`)
    const { brokers, links } = aim
    const begun = {
      id: fault.id,
      params,
      target,
      random,
      fired,
      brokers: () => brokers,
      links: () => links,
    }
    const hold = (broker: number): void => {
      const released = (): void => {
        if (form?.name === 'kill') world.keptDown.delete(broker)
        undos.delete(undo)
        if (undos.size === 0) heal()
      }
      const held = { broker, kind: kind.name, hasFired: false, released }
      const firedHere = (where: string): void => {
        held.hasFired = true
        fired(where)
      }
      const own = { ...begun, brokers: () => [broker], fired: firedHere }
      const undo =
        (form?.name === 'kill'
          ? this.#kill(scope.world, own, broker)
          : kind.begin(scope.world, own)) ?? ((): void => {})
      undos.add(undo)
      holds.push(this.#holds.add(held))
    }
    const work = world.capture(() => {
      if (isHolding(kind.name)) for (const broker of brokers) hold(broker)
      else if (form === undefined) undos.add(kind.begin(scope.world, begun) ?? (() => {}))
      else {
        undos.add(world.cut(links))
        fired(aim.words)
      }
    })
    await Promise.allSettled(work.filter(({ isStart }) => !isStart).map(({ done }) => done))
    if (forMs !== undefined && fault.isActive) expiry = world.later(forMs, heal)
    return fault
  }

  /** A broker that is down already stays so: neither another fault nor the cluster starts it again. */
  #kill({ processes }: World, fault: BegunFault<JsonFields>, broker: number): Removal {
    this.#holds.release(broker)
    if (!processes.kill(broker)) this.#world.track({ done: this.#cluster.kill(broker) })
    fault.fired(`broker-${broker}`)
    this.#world.keptDown.add(broker)
    return () => {
      this.#world.keptDown.delete(broker)
      processes.start(broker)
    }
  }

  async #healed(fault: FaultRecord, work: ReturnType<LiveWorld['capture']>): Promise<void> {
    // Faults that are healed together have all left the list by then.
    await null
    const isAlone = this.#faults.list().length === 0
    const ms = isAlone ? HEALING_MS.alone : HEALING_MS.amidOthers
    const isDone = await this.#world.within(ms, Promise.all(work.map(({ done }) => done)))
    if (!isDone && isAlone) {
      const text = `${fault.id} has ended, but the cluster has not recovered within ${ms} ms`
      throw new ActorlogError('TIMED_OUT', text)
    }
  }

  /** Deferred, as a fault may fire in the middle of a broker's turn. */
  #report({ id, kind, target, params, fired }: Fault, state: string, words: string): void {
    const detail = { fault: kind, id, state, target, params, fired }
    queueMicrotask(() =>
      this.#cluster.report({ event: 'fault', ...detail, text: `${id} ${words}` }),
    )
  }
}
