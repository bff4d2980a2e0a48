// Actors on the caller's thread, in real time: several nodes, each with its own doors. For tests, tools, and programs
// that need no second thread.

import type { Clock, Random } from '@actorlog/io-interfaces'
import { NodeRandom, nodeClock } from '@actorlog/io-node'
import { nanoid } from 'nanoid'
import type { ThreadCoreOptions } from './core/options.ts'
import {
  type Crossing,
  type HostedNode,
  HostedSystem,
  type HostedSystemOptions,
} from './hosting/hosted-system.ts'
import { JudgedLinks, type LinkJudge } from './hosting/judged-links.ts'
import type { GivenDoors } from './hosting/node-doors.ts'
import type { LinkFaults } from './threads/link-faults.ts'

// Rounds over all nodes before Node's event loop gets to sockets and timers again.
const ROUNDS = 4
// The longest delay of a Node timer.
const SLEEP_MS_MAX = 2 ** 31 - 1

/** Nodes on the caller's thread. It keeps the process alive only while something is due or runnable. */
export class LocalSystem extends HostedSystem {
  protected readonly clock: Clock = nodeClock
  #immediate: NodeJS.Immediate | undefined
  #timer: NodeJS.Timeout | undefined
  #timerDueAt = Number.POSITIVE_INFINITY
  #isTurning = false
  // Directions that are cut, as `from→to`; they survive restarts of both ends.
  readonly #cuts = new Set<string>()
  readonly #judged = new WeakMap<LinkJudge, JudgedLinks>()
  readonly #paused = new Set<string>()

  private constructor(options: HostedSystemOptions) {
    super(options, options.seed ?? nanoid(16))
  }

  /** Starts a system. The seed determines the actors' random numbers; by default it is random. */
  static async start(options: HostedSystemOptions): Promise<LocalSystem> {
    const system = new LocalSystem(options)
    for (const node of options.nodes ?? ['local']) system.openNode(node)
    return system
  }

  /** Cuts or restores one direction between two nodes: actors' messages are lost, control messages pass. */
  readonly links: LocalLinks = {
    set: async (from, to, faults) => {
      if (faults?.cut === true) this.#cuts.add(`${from}→${to}`)
      else this.#cuts.delete(`${from}→${to}`)
    },
  }

  /** Gives a node no turns until it is resumed or ends; its mailboxes keep filling meanwhile. */
  pauseNode(node: string): void {
    this.#paused.add(node)
  }

  /** Ends a pause; a no-op if the node is not paused. */
  resumeNode(node: string): void {
    if (this.#paused.delete(node)) this.#turnSoon()
  }

  override async killNode(name: string): Promise<void> {
    this.#paused.delete(name)
    await super.killNode(name)
  }

  protected given(_node: string, _random: Random): GivenDoors {
    return {
      clock: this.clock,
      random: new NodeRandom(),
      defer: (run, afterMs) => {
        if (afterMs === undefined) setImmediate(run)
        else setTimeout(run, afterMs)
      },
      block: (section) => section(),
    }
  }

  protected coreOptions(_node: string): Pick<ThreadCoreOptions, 'observe' | 'choose'> {
    return {}
  }

  protected wake(_node: HostedNode): void {
    if (!this.#isTurning) this.#turnSoon()
  }

  protected turn(_node: HostedNode): void {
    if (this.#isTurning) this.#turnSoon()
    else this.#turnAll()
  }

  protected cross(crossing: Crossing): void {
    const { from, to, lane, arrive } = crossing
    if (lane === 'control') arrive()
    else if (!this.#cuts.has(`${from.name}→${to.name}`) && !this.#isTaken(crossing)) arrive()
  }

  /** Whether the sender's judge has dropped or delayed it. */
  #isTaken({ from, to, message, reply, arrive }: Crossing): boolean {
    const { judge } = from.core.doors
    if (judge === undefined) return false
    let links = this.#judged.get(judge)
    if (links === undefined) {
      links = new JudgedLinks(judge, this.clock, () => this.#turnSoon())
      this.#judged.set(judge, links)
    }
    if (!links.isActive) return false
    const send = (): void => {
      if (this.living.get(to.name) === to) arrive()
    }
    return links.takes({ to: to.name, body: message ?? reply ?? {}, isReply: !message, send })
  }

  protected asked(): void {
    if (this.outside.nextDueAt < this.#timerDueAt) this.#turnSoon()
  }

  protected async idle(): Promise<void> {
    while (this.#isTurning) await null
  }

  protected stopped(): void {
    clearImmediate(this.#immediate)
    clearTimeout(this.#timer)
  }

  #turnSoon(): void {
    if (this.isClosed) return
    this.#immediate ??= setImmediate(() => {
      this.#immediate = undefined
      this.#turnAll()
    })
  }

  #turnAll(): void {
    if (this.isClosed) return
    this.#isTurning = true
    let hasMore = true
    for (let round = 0; round < ROUNDS && hasMore; round++) {
      hasMore = false
      const now = this.clock.now()
      for (const { core } of this.#awake()) if (core.hasWork || core.nextDueAt <= now) core.turn()
      this.outside.expire(now)
      for (const { core } of this.#awake()) if (core.hasWork) hasMore = true
    }
    this.#isTurning = false
    if (hasMore) this.#turnSoon()
    else this.#sleep()
  }

  /** A copy, since a turn may end nodes. */
  #awake(): HostedNode[] {
    const nodes = [...this.living.values()]
    return this.#paused.size === 0 ? nodes : nodes.filter(({ name }) => !this.#paused.has(name))
  }

  /** One Node timer for everything that is due; if it fires too early it is set again. */
  #sleep(): void {
    let dueAt = this.outside.nextDueAt
    for (const { core } of this.#awake()) dueAt = Math.min(dueAt, core.nextDueAt)
    if (dueAt >= this.#timerDueAt && dueAt !== Number.POSITIVE_INFINITY) return
    clearTimeout(this.#timer)
    this.#timerDueAt = dueAt
    if (dueAt === Number.POSITIVE_INFINITY) return
    const sleepMs = Math.min(SLEEP_MS_MAX, Math.max(0, Math.ceil(dueAt - this.clock.now())))
    this.#timer = setTimeout(() => {
      this.#timerDueAt = Number.POSITIVE_INFINITY
      this.#turnAll()
    }, sleepMs)
  }
}

/** Controls the links of a LocalSystem; the only fault is `cut`. */
export interface LocalLinks {
  set(from: string, to: string, faults: Pick<LinkFaults, 'cut'> | undefined): Promise<void>
}
