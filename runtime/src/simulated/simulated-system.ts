// Actors in virtual time: events happen one after another, each at its microsecond, and all randomness comes from one
// seed. The same seed gives the same run, down to the last delivery; `eventHash` identifies it.
import { type Clock, Due, type Random, TimerHeap } from '@actorlog/io-interfaces'
import type { ThreadCoreOptions } from '../core/options.ts'
import { type Crossing, type HostedNode, HostedSystem } from '../hosting/hosted-system.ts'
import type { GivenDoors } from '../hosting/node-doors.ts'
import { kindOf } from '../refs.ts'
import { Arrivals } from './arrivals.ts'
import { EventBudget } from './event-budget.ts'
import { EventHash } from './event-hash.ts'
import { NodeLinks } from './node-links.ts'
import { NodePace } from './node-pace.ts'
import type { SimulatedSystemOptions } from './options.ts'
import type { PassageFate } from './passage.ts'
import { withoutRealWorld } from './real-world-guard.ts'

const US_PER_MS = 1000
// 2020-01-01, the start of the virtual wall clock.
const START_TIMESTAMP = 1_577_836_800_000
const LATENCY_MS_MIN = 0.05
const LATENCY_MS_MAX = 0.5
// How far time may advance for a caller from outside, whose answer may never come.
const TIMEOUT_MS = 60_000
// An answer reaches its awaiting caller after a few turns of the microtask queue.
const MICROTASKS = 8

type Event = Due<() => void>

/** A node's events in the heap: at most one turn and one alarm. Their functions are created once. */
interface Plans {
  readonly pace: NodePace
  readonly takeTurn: () => void
  readonly ring: () => void
  turn: Event | undefined
  alarm: Event | undefined
}

/** Nodes in virtual time. */
export class SimulatedSystem extends HostedSystem {
  protected readonly clock: Clock = {
    now: () => this.#us / US_PER_MS,
    timestamp: () => START_TIMESTAMP + Math.floor(this.#us / US_PER_MS),
  }
  /** Plans what travels, also outside the system, and knows which faults have been healed. */
  readonly arrivals: Arrivals = new Arrivals({
    nowUs: () => this.#us,
    plan: (afterUs, run) => this.plan(afterUs, run),
  })
  readonly #options: SimulatedSystemOptions
  readonly #events = new TimerHeap<() => void>()
  readonly #plans = new Map<HostedNode, Plans>()
  readonly #links = new NodeLinks(this.randomKey)
  readonly #outsideKey = this.randomKey.child('outside')
  readonly #hash = new EventHash()
  readonly #budget = new EventBudget()
  readonly #paces = new Map<string, NodePace>()
  #us = 0
  #eventCount = 0
  #isInterrupted = false
  #isRunning = false
  #isDriving = false

  private constructor(options: SimulatedSystemOptions) {
    super(options, options.seed)
    this.#options = options
  }

  /** Starts a system at time 0. */
  static async start(options: SimulatedSystemOptions): Promise<SimulatedSystem> {
    const system = new SimulatedSystem(options)
    for (const node of options.nodes ?? ['local']) system.openNode(node)
    return system
  }

  /** The name of the node whose turn is running; undefined between turns. */
  get turning(): string | undefined {
    return this.#turning?.name
  }

  /** Virtual time in ms since the start. */
  get nowMs(): number {
    return this.#us / US_PER_MS
  }

  /** The virtual wall clock, in ms since 1970. */
  get timestamp(): number {
    return this.clock.timestamp()
  }

  /** The number of events so far. */
  get eventCount(): number {
    return this.#eventCount
  }

  /** A hash of all deliveries so far: 16 hexadecimal digits. */
  get eventHash(): string {
    return this.#hash.text
  }

  /** Runs all events due by `untilMs`, and sets the clock to that time. */
  run(untilMs: number): void {
    const untilUs = Math.floor(untilMs * US_PER_MS)
    this.#shut(() => {
      while (this.#next(untilUs));
    })
    this.#us = Math.max(this.#us, untilUs)
  }

  /**
   * Like `run`, but stops early and returns false as soon as a caller from outside has received an answer, or
   * `interrupt` was called, so that the caller continues at that time.
   */
  advance(untilMs: number): boolean {
    const untilUs = Math.floor(untilMs * US_PER_MS)
    const { settled } = this.outside
    const isSame = (): boolean => this.outside.settled === settled && !this.#isInterrupted
    this.#shut(() => {
      while (isSame() && this.#next(untilUs));
    })
    if (!isSame()) {
      this.#isInterrupted = false
      return false
    }
    this.#us = Math.max(this.#us, untilUs)
    return true
  }

  /** Ends the current `advance` after the current event. */
  interrupt(): void {
    this.#isInterrupted = true
  }

  /** Runs one event; false if none is scheduled. */
  step(): boolean {
    return this.#shut(() => this.#next(Number.POSITIVE_INFINITY))
  }

  /** Schedules `run` as a separate event; doors in memory use it for their callbacks. */
  defer(run: () => void, afterMs = 0): void {
    this.#plan(this.#us + Math.ceil(afterMs * US_PER_MS), run)
  }

  /** Like `defer`, in µs; the returned function cancels it. */
  plan(afterUs: number, run: () => void): () => void {
    const event = this.#plan(this.#us + afterUs, run)
    return () => {
      if (event.place >= 0) this.#events.remove(event)
    }
  }

  /** A random stream that no node uses. */
  random(key: string): Random {
    return this.#outsideKey.child(key).stream()
  }

  /** Adds something other than a delivery to the event hash. */
  note(what: number, value: number): void {
    this.#hash.note(this.#us, what, value)
  }

  /** Controls a node's speed and the faults of its actors. The settings survive restarts, except for a pause. */
  pace(node: string): NodePace {
    const known = this.#paces.get(node)
    if (known !== undefined) return known
    const pace = new NodePace(() => {
      const living = this.living.get(node)
      if (living === undefined) return
      living.core.scheduler.releaseHeld()
      this.wake(living)
    })
    this.#paces.set(node, pace)
    return pace
  }

  override async killNode(name: string): Promise<void> {
    await super.killNode(name)
    this.pace(name).begin()
  }

  protected given(_node: string, random: Random): GivenDoors {
    return {
      clock: this.clock,
      random,
      defer: (run, afterMs) => this.defer(run, afterMs),
      block: (section) => section(),
    }
  }

  protected coreOptions(
    node: string,
  ): Pick<ThreadCoreOptions, 'observe' | 'witness' | 'choose' | 'holds'> {
    const { observe, witness, shuffles = true } = this.#options
    this.#links.begin(node)
    const pace = this.pace(node)
    const nameOf = (kind: number): string => this.kindNamed(kind)
    const random = this.randomKey.child('turns').child(node).stream()
    return {
      observe: (to, message) => {
        this.#hash.delivery(this.#us, to, message)
        pace.receiving(to, nameOf)
        observe?.({ atMs: this.nowMs, node, kind: nameOf(kindOf(to)), to, message })
      },
      ...(witness === undefined
        ? {}
        : { witness: (kind, actor) => witness(node, this.kindNamed(kind), actor) }),
      holds: (kind) => pace.holds(kind, nameOf),
      ...(shuffles ? { choose: (count: number) => random.below(count) } : {}),
    }
  }

  protected wake(node: HostedNode): void {
    if (node === this.#arrivingAt) {
      this.#arrivingAt = undefined
      return
    }
    const plans = this.#plansOf(node)
    this.#planTurn(plans, this.#us)
  }

  protected turn(node: HostedNode): void {
    if (this.#turning === undefined) this.#turn(node)
    else this.wake(node)
  }

  protected cross({ from, to, lane, message, ask, arrive }: Crossing): void {
    const link = this.#links.between(from.name, to.name)
    const passage = { from: from.name, to: to.name, lane, message, ask }
    const fate: PassageFate = this.#options.judge?.(passage) ?? {
      copies: 1,
      delayMs: this.#latencyMs(link.random),
    }
    if (fate.copies === 0) return
    // Messages of a busy node leave when its busy period ends.
    const saidAt = this.#us
    const leavesAt = Math.max(saidAt, this.pace(from.name).busyUntilUs)
    const arrived = (): void => {
      // Messages to a node that has died are lost, and so are those that a dead node had not sent yet.
      const isSaid = leavesAt <= saidAt || this.nodeOf(from.thread) === from
      if (isSaid && this.nodeOf(to.thread) === to) this.#arrive(to, arrive)
    }
    const route = fate.mayOvertake === true ? undefined : link.lanes[lane]
    // A message that others overtake holds nothing up, and finds bugs by coming late, so healing leaves it alone.
    const fault = route === undefined ? undefined : fate.fault
    const atUs = leavesAt + Math.ceil(fate.delayMs * US_PER_MS)
    const firstUs = this.arrivals.plan({ route, usualUs: leavesAt, atUs, fault }, arrived)
    if (fate.copies > 1)
      this.#plan(firstUs + Math.ceil((fate.againAfterMs ?? 0) * US_PER_MS), arrived)
  }

  /** A node that it wakes gets its turn immediately, without a separate event. */
  #arrive(to: HostedNode, arrive: () => void): void {
    this.#arrivingAt = to
    arrive()
    const isAwake = this.#arrivingAt === undefined
    this.#arrivingAt = undefined
    if (isAwake) this.#turn(to)
  }

  #latencyMs(random: Random): number {
    const { latencyMsMin = LATENCY_MS_MIN, latencyMsMax = LATENCY_MS_MAX } = this.#options
    return latencyMsMin + (latencyMsMax - latencyMsMin) * random.next()
  }

  protected asked(): void {
    if (this.#options.runsForAsks === false || this.#isDriving) return
    this.#isDriving = true
    void this.#drive()
  }

  protected async idle(): Promise<void> {
    while (this.#isRunning) await null
  }

  protected stopped(): void {
    this.#events.clear()
  }

  #turning: HostedNode | undefined
  /** The node at which something is arriving; cleared once that has woken it. */
  #arrivingAt: HostedNode | undefined

  #turn(node: HostedNode): void {
    if (this.nodeOf(node.thread) !== node) return
    const plans = this.#plansOf(node)
    const { pace } = plans
    const freeAt = pace.freeAtUs(this.#us)
    if (freeAt > this.#us) {
      this.#planTurn(plans, freeAt)
      return
    }
    const { scheduler } = node.core
    const { received } = scheduler
    this.#turning = node
    const hasMore = node.core.turn()
    this.#turning = undefined
    pace.worked(this.#us, scheduler.received - received)
    // Time must advance even if an actor keeps sending messages to itself.
    if (hasMore) this.#planTurn(plans, this.#us + 1)
    this.#setAlarm(node, plans)
  }

  /** Schedules no turn for a paused node; the end of the pause does. */
  #planTurn(plans: Plans, us: number): void {
    if (plans.turn !== undefined) return
    const at = Math.max(us, plans.pace.freeAtUs(us))
    if (at === Number.POSITIVE_INFINITY) return
    plans.turn = this.#plan(at, plans.takeTurn)
  }

  #setAlarm(node: HostedNode, plans: Plans): void {
    const dueAt = node.core.nextDueAt
    if (dueAt === Number.POSITIVE_INFINITY) return
    // Rounded up, and never now: an alarm that fires too early would fire again at the same time.
    const at = Math.max(this.#us + 1, Math.ceil(dueAt * US_PER_MS))
    if (plans.alarm !== undefined && plans.alarm.dueAt <= at) return
    if (plans.alarm !== undefined) this.#events.remove(plans.alarm)
    plans.alarm = this.#plan(at, plans.ring)
  }

  /** Advances time for callers from outside, and stops at each answer, so that its caller continues at that time. */
  async #drive(): Promise<void> {
    const untilUs = this.#us + TIMEOUT_MS * US_PER_MS
    await this.#others()
    for (let waiting = this.outside.waiting; waiting > 0; waiting = this.outside.waiting) {
      this.#shut(() => {
        while (this.outside.waiting >= waiting && this.#next(untilUs));
      })
      if (this.outside.waiting >= waiting) break
      await this.#others()
    }
    this.#isDriving = false
  }

  async #others(): Promise<void> {
    for (let i = 0; i < MICROTASKS; i++) await null
  }

  /** Runs the next event up to this time; false if there is none. */
  #next(untilUs: number): boolean {
    const outsideUs = Math.ceil(this.outside.nextDueAt * US_PER_MS)
    const us = Math.min(this.#events.nextDueAt, outsideUs)
    if (us > untilUs || us === Number.POSITIVE_INFINITY || this.isClosed) return false
    this.#us = Math.max(this.#us, us)
    this.#eventCount++
    this.#budget.spend(this.#us)
    const run = this.#events.take(us)
    if (run !== undefined) run()
    else this.outside.expire(this.#us / US_PER_MS + 1 / US_PER_MS)
    return true
  }

  #plan(at: number, run: () => void): Event {
    const event = new Due(at, run)
    this.#events.add(event)
    return event
  }

  #plansOf(node: HostedNode): Plans {
    const known = this.#plans.get(node)
    if (known !== undefined) return known
    for (const old of this.#plans.keys())
      if (this.nodeOf(old.thread) !== old) this.#plans.delete(old)
    const plans: Plans = {
      pace: this.pace(node.name),
      takeTurn: () => {
        plans.turn = undefined
        this.#turn(node)
      },
      ring: () => {
        plans.alarm = undefined
        // Most due entries are ask deadlines whose answer has arrived in the meantime.
        if (node.core.nextDueAt * US_PER_MS > this.#us) this.#setAlarm(node, plans)
        else this.#turn(node)
      },
      turn: undefined,
      alarm: undefined,
    }
    this.#plans.set(node, plans)
    return plans
  }

  #shut<Result>(work: () => Result): Result {
    const wasRunning = this.#isRunning
    this.#isRunning = true
    try {
      return this.#options.refusesRealWorld === false ? work() : withoutRealWorld(work)
    } finally {
      this.#isRunning = wasRunning
    }
  }
}
