// Begins and heals faults in a simulated world, and records which of them acted, and where. In a run with an
// application, its schedule says when; otherwise the plan's triggers do.

import { assert } from '@actorlog/assert'
import { brokerOf } from '@actorlog/broker'
import { type BegunFault, brokersOf, faultKind, linksOf } from '@actorlog/chaos/faults'
import type { PlannedFault } from '@actorlog/chaos/plan'
import { markedWorld, type Removal, type World } from '@actorlog/chaos/world'
import { FaultTriggers, type Occurrence } from '@actorlog/chaos-run/runner'
import type { FaultSpan } from '@actorlog/simulator-checkers/checkers'
import type { Operation } from '@actorlog/simulator-checkers/history'
import type { Kernel } from '../world/kernel.ts'
import type { Fired, TimelineEntry } from './verdict.ts'

const PLACES_MAX = 20
const US_PER_MS = 1000

type FaultWorld = World & { readonly kernel: Kernel }

interface Scheduled {
  readonly fault: PlannedFault
  readonly fired: { count: number; places: { where: string; atUs: number }[] }
  healedAtUs: number | undefined
  hasBegun: boolean
  heal: Removal | undefined
  /** The places where it has acted. */
  readonly wheres: Set<string>
}

/** The faults of one run. */
export class FaultInjector {
  readonly #world: FaultWorld
  readonly #told: (entry: TimelineEntry) => void
  readonly #all: readonly Scheduled[]
  readonly #triggers: FaultTriggers
  readonly #spans: { -readonly [Name in keyof FaultSpan]: FaultSpan[Name] }[] = []
  /** Asked first for each fault; true if it has begun the fault in its own way. */
  intercept: (
    fault: PlannedFault,
    begun: Pick<BegunFault<unknown>, 'fired' | 'random'>,
  ) => boolean = () => false
  /** Called when a fault acts for the first time. */
  firstAct: (fault: PlannedFault, text: string) => void = () => {}
  /** Set by the schedule of an application, which then counts what faults wait for. */
  occurred: ((occurrence: Occurrence, broker?: number) => void) | undefined
  #isTrouble = false
  #isOver = false

  constructor(
    world: FaultWorld,
    faults: readonly PlannedFault[],
    told: (entry: TimelineEntry) => void,
  ) {
    this.#world = world
    this.#told = told
    this.#all = faults.map((fault) => ({
      fault,
      fired: { count: 0, places: [] },
      healedAtUs: undefined,
      hasBegun: false,
      heal: undefined,
      wheres: new Set(),
    }))
    this.#triggers = new FaultTriggers(faults)
  }

  /** Starts the phase with faults. */
  begin(): void {
    this.#isTrouble = true
    if (this.occurred === undefined)
      this.#triggers.begin(this.#world, (fault) => this.inject(fault))
  }

  /** A place in the code was reached, on `node` if on any. */
  reached(place: string, node: string | undefined): void {
    if (this.#isTrouble && this.#triggers.isWaiting) this.#count({ place }, node)
  }

  /** An operation has ended. */
  ended({ f, outcome }: { readonly f: string; readonly outcome: Operation['outcome'] }): void {
    if (this.#triggers.isWaiting) this.#count({ operation: f, outcome })
  }

  /** A fault has acted on the application. */
  acted(fault: PlannedFault, where: string): void {
    const each = this.#all.find((it) => it.fault === fault)
    if (each === undefined) return
    each.hasBegun = true
    this.#acted(each, where)
  }

  /** Heals everything that has begun, newest first; nothing else will begin. */
  healAll(): void {
    this.#isOver = true
    for (const each of [...this.#all].reverse()) this.#heal(each)
  }

  /** Ids of the faults that have begun and not healed. Faults that happen once are never healed. */
  get acting(): string {
    const acting = this.#all.filter((each) => each.hasBegun && each.healedAtUs === undefined)
    return acting.map(({ fault }) => fault.id).join(', ')
  }

  get fired(): readonly Fired[] {
    return this.#all.map(({ fault, fired, healedAtUs }) => {
      return { fault: fault.id, kind: fault.kind, ...fired, healedAtUs }
    })
  }

  get spans(): readonly FaultSpan[] {
    return this.#spans
  }

  #count(occurrence: Occurrence, node?: string): void {
    const broker = node === undefined ? undefined : brokerOf(node)
    if (this.occurred !== undefined) return this.occurred(occurrence, broker)
    // Deferred, so that no step is interrupted in the middle.
    for (const fault of this.#triggers.count(occurrence))
      this.#world.later(0, () => this.inject(fault, broker))
  }

  /** Begins a fault, and heals it after its time. */
  inject(fault: PlannedFault, there?: number): void {
    const each = this.#all.find((it) => it.fault === fault)
    if (this.#isOver || each === undefined || each.hasBegun) return
    const kind = faultKind(fault.kind)
    assert(kind !== undefined, 'a plan names kinds of the catalogue', { kind: fault.kind })
    each.hasBegun = true
    const random = this.#world.random(`fault/${fault.id}`)
    if (this.intercept(fault, { random, fired: (where) => this.#acted(each, where) })) return
    const { arrivals } = this.#world.kernel
    const number = arrivals.addFault()
    const undo = kind.begin(markedWorld(this.#world, number), {
      id: fault.id,
      params: fault.params,
      target: fault.target,
      random,
      fired: (where) => this.#acted(each, where),
      brokers: () => brokersOf(this.#world, fault.target, random, there),
      links: () => linksOf(this.#world, fault.target, random),
    })
    if (undo !== undefined)
      each.heal = () => {
        undo()
        arrivals.heal(number)
      }
    const { forMs } = fault
    if (forMs !== undefined) this.#world.later(forMs, () => this.#heal(each))
  }

  #acted({ fault, fired, wheres }: Scheduled, where: string): void {
    const atUs = this.#nowUs
    if (fired.count++ === 0) this.firstAct(fault, `${nameOf(fault)} at ${where}`)
    if (fired.places.length < PLACES_MAX) {
      fired.places.push({ where, atUs })
      this.#told({ atUs, lane: fault.id, what: `${nameOf(fault)} at ${where}` })
    }
    // Checkers need every place: a fault of one client excuses nothing for the others.
    if (wheres.has(where)) return
    wheres.add(where)
    this.#spans.push({ fault: fault.id, kind: fault.kind, where, fromUs: atUs, untilUs: undefined })
  }

  #heal(each: Scheduled): void {
    const { heal, fault } = each
    if (heal === undefined) return
    each.heal = undefined
    heal()
    each.healedAtUs = this.#nowUs
    for (const span of this.#spans)
      if (span.fault === fault.id && span.untilUs === undefined) span.untilUs = this.#nowUs
    this.#told({ atUs: this.#nowUs, lane: fault.id, what: `${nameOf(fault)} healed` })
  }

  get #nowUs(): number {
    return Math.round(this.#world.nowMs * US_PER_MS)
  }
}

function nameOf({ kind }: PlannedFault): string {
  return faultKind(kind)?.name ?? kind
}
