// Draws the plan of a program about rooms. A seed makes the same draws in each placement.
//
// No handler waits for another actor, and a hook waits only for its parent, an earlier sibling or a later root. So a
// program that hangs has met a fault of the product.
import type { Placement } from '../placement.ts'
import type { PlanOptions } from '../plan.ts'
import { Random } from '../random.ts'
import {
  type Action,
  KEYED,
  NOTHING,
  type Role,
  type RoomsPlan,
  type Script,
  SETS,
  type Send,
  type Step,
  USUAL,
} from './plan.ts'

const STRATEGIES = ['one-for-one', 'one-for-all', 'rest-for-one'] as const
/** They lie around the idle times, so that messages race the idle stops. */
const WAITS_MS = [1, 2, 3, 3, 4, 5, 9, 10, 11, 13]
const QUIET = { failingStarts: 0, atStart: [], atStop: [], hookMs: 0 }

export function roomsPlanOf(
  seed: number,
  placement: Placement,
  { isVirtual }: PlanOptions,
): RoomsPlan {
  return new Generator(new Random(seed ^ 0x726f6f6d), placement).plan(isVirtual)
}

class Generator {
  readonly #random: Random
  readonly #workers: number
  readonly #roles: Role[] = []
  // A program with little trouble is held to more: most rules excuse what a death or a stop may have caused.
  readonly #failureShare: number
  readonly #stopShare: number
  readonly #deathShare: number

  constructor(random: Random, placement: Placement) {
    this.#random = random
    this.#workers = { caller: 0, worker: 1, several: random.integer(2, 3) }[placement]
    this.#failureShare = random.pick([0, 0.05, 0.15])
    this.#stopShare = random.pick([0, 0.05, 0.15])
    this.#deathShare = random.pick([0, 0, 0.02, 0.05])
  }

  plan(isVirtual: boolean): RoomsPlan {
    const random = this.#random
    this.#addRoles()
    const rounds = this.#some(1, 3, () => this.#steps())
    if (random.chance(0.3)) rounds.splice(random.integer(0, 1), 0, [this.#flood()])
    if (this.#roles.some(({ type }) => type === 'pool') && random.chance(0.15))
      rounds[0]?.unshift(this.#overrun())
    rounds.push(random.chance(0.5) ? this.#steps() : [])
    const deaths = this.#some(0, 3, () => random.integer(1, random.pick([300, 3000])))
    if (random.chance(0.5)) rounds.splice(-1, 0, this.#race())
    const hasDeaths = isVirtual && this.#deathShare > 0
    return { workers: this.#workers, roles: this.#roles, rounds, deaths: hasDeaths ? deaths : [] }
  }

  #some<Item>(min: number, max: number, make: (index: number) => Item): Item[] {
    return Array.from({ length: this.#random.integer(min, max) }, (_, index) => make(index))
  }

  /** With no workers, the product has to ignore the number. */
  #worker(min: number): number {
    return min + Math.floor(this.#random.next() * (Math.max(1, this.#workers) + 1 - min))
  }

  // ---- the roles ----

  #addRoles(): void {
    const random = this.#random
    const keys = this.#some(1, 4, (index) => `k${index}`)
    for (const id of this.#some(1, 2, (index) => `s${index}`)) {
      const worker = Math.min(this.#worker(random.pick([0, 1, 1])), this.#workers)
      const supervise = random.pick(['restart', 'restart', 'restart', 'stop'] as const)
      const role = { ...this.#traits(), ...this.#hooks(keys), id, worker, supervise }
      this.#addTree({ ...role, type: 'spawned' }, keys, 0.8)
    }
    for (const [index, id] of keys.entries()) {
      const later = keys.slice(index + 1)
      const failingStarts = random.chance(this.#failureShare) ? random.pick([2, 6]) : 0
      const role = { ...random.pick(Object.values(KEYED)), ...this.#hooks(later), id }
      this.#addTree({ ...role, type: 'keyed', failingStarts }, later, 0.2)
    }
    // A start of a virtual thread costs more than all messages of a round, so half of the programs have no pool.
    for (const id of this.#some(0, random.pick([1, 1, 1, 2]), (index) => `p${index}`)) {
      const idle = random.chance(0.8) && { idleMs: random.pick([3, 10]) }
      const pool = { id, threads: random.pick([1, 1, 2]), hookMs: random.pick([0, 2]) }
      this.#roles.push({ ...USUAL, ...QUIET, ...idle, ...pool, type: 'pool', definition: 'member' })
    }
  }

  #addTree(role: Role, keys: readonly string[], childShare: number): void {
    const random = this.#random
    this.#roles.push(role)
    if (!random.chance(childShare)) return
    const ids = this.#some(1, role.type === 'child' ? 2 : 3, (index) => `${role.id}.${index}`)
    for (const [index, id] of ids.entries()) {
      const worker = random.pick([undefined, 'spread', this.#worker(0), this.#worker(1)] as const)
      const supervise = random.pick(['restart', 'restart', 'restart', 'stop', 'escalate'] as const)
      const isLimited = supervise === 'restart' && random.chance(0.3)
      const earlier = ids.slice(Math.max(0, index - 1), index)
      const child: Role = {
        ...this.#traits(),
        ...this.#hooks([role.id, ...earlier, ...earlier, ...keys.slice(0, 1)]),
        ...(worker !== undefined && { worker }),
        ...(isLimited && { maxRestarts: random.integer(0, 2) }),
        type: 'child',
        id,
        parent: role.id,
        supervise,
      }
      this.#addTree(child, keys, role.type === 'child' ? 0 : 0.25)
    }
  }

  #traits(): typeof USUAL {
    const random = this.#random
    const strategy = random.pick(STRATEGIES)
    const overflow = random.chance(0.1) ? 'reject' : 'block'
    const capacity = random.pick([1, 2, 4, 1024])
    return { ...USUAL, definition: strategy, strategy, capacity, overflow }
  }

  #hooks(receivers: readonly string[]): Pick<Role, keyof typeof QUIET> {
    const random = this.#random
    const atStart: Action[] = [{ type: 'spawn' }]
    if (random.chance(0.2)) atStart.push({ type: 'subscribe', set: random.pick(SETS) })
    if (random.chance(0.1)) atStart.push({ type: 'every', ms: 2 })
    const farewell = (): Send =>
      receivers.length === 0 || random.chance(0.2)
        ? { type: 'publish', to: random.pick(SETS), script: NOTHING }
        : {
            type: random.pick(['tell', 'tell', 'ask']),
            to: random.pick(receivers),
            script: NOTHING,
          }
    const atStop = random.chance(0.4) ? this.#some(1, 2, farewell) : []
    return { failingStarts: 0, atStart, atStop, hookMs: random.pick([0, 0, 1, 6]) }
  }

  #role(...types: Role['type'][]): Role {
    return this.#random.pick(this.#roles.filter(({ type }) => types.includes(type)))
  }

  // ---- the steps ----

  #steps(): Step[] {
    const random = this.#random
    // Races need several steps at one actor.
    const focus = this.#role('keyed', 'keyed', 'spawned', 'child', 'pool')
    return this.#some(4, 14, (): Step => {
      const role = random.chance(0.4) ? focus : this.#role('keyed', 'spawned', 'child', 'pool')
      if (random.chance(this.#deathShare)) return { type: 'kill', worker: this.#worker(1) }
      if (random.chance(this.#stopShare) && role.type !== 'pool')
        return { type: 'stop', to: role.id }
      if (random.chance(0.02)) return { type: 'dispose', to: this.#role('keyed').id }
      if (random.chance(0.25)) return { type: 'wait', ms: random.pick(WAITS_MS) }
      return this.#send(role, 0)
    })
  }

  #send(role: Role, depth: number): Send {
    const random = this.#random
    if (!random.chance(0.25))
      return { type: random.pick(['tell', 'ask']), to: role.id, script: this.#script(role, depth) }
    const script: Script = {
      actions: [],
      waitMs: random.pick([0, 0, 0, 2]),
      ending: random.chance(this.#failureShare / 3) ? 'throw' : 'return',
      value: random.pick(['none', 'plain', 'bytes']),
    }
    return { type: 'publish', to: random.pick(SETS), script }
  }

  #script(role: Role, depth: number): Script {
    const random = this.#random
    const actions = this.#some(0, depth < 2 ? 3 - depth : 0, () => this.#action(role, depth))
    const waitMs = random.chance(0.3) ? random.pick(WAITS_MS) : 0
    let ending: Script['ending'] = random.chance(0.1) && role.type !== 'pool' ? 'defer' : 'return'
    if (random.chance(this.#failureShare)) ending = 'throw'
    if (random.chance(this.#deathShare / 2)) ending = 'exit'
    return { actions, waitMs, ending, value: random.pick(['none', 'none', 'plain']) }
  }

  #action(role: Role, depth: number): Action {
    const random = this.#random
    const isNear = (each: Role): boolean => each.parent === role.id || each.id === role.parent
    const near = this.#roles.filter(isNear)
    const other =
      near.length > 0 && random.chance(0.5)
        ? random.pick(near)
        : this.#role('keyed', 'spawned', 'child', 'pool')
    if (role.type === 'pool' || random.chance(0.5)) return this.#send(other, depth + 1)
    if (random.chance(2 * this.#stopShare))
      return other.type === 'pool' || random.chance(0.5)
        ? { type: 'stopSelf' }
        : { type: 'stop', to: other.id }
    return random.pick<Action>([
      { type: 'subscribe', set: random.pick(SETS) },
      { type: 'subscribe', set: random.pick(SETS) },
      { type: 'unsubscribe', set: random.pick(SETS) },
      { type: 'after', ms: random.pick([1, 20]) },
      { type: 'spawn' },
    ])
  }

  /** Messages that arrive around the idle ends of one actor by key, or of the threads of one pool. */
  #race(): Step[] {
    const random = this.#random
    const { id: to, type, idleMs = 0, hookMs } = this.#role('keyed', 'pool')
    // A pool's thread looks at its idle time only now and then.
    const lateMsMax = type === 'pool' ? 12 : hookMs
    return this.#some(3, 5, (): Step[] => [
      { type: 'tell', to, script: NOTHING },
      { type: 'ask', to, script: NOTHING },
      { type: 'wait', ms: idleMs + random.integer(0, lateMsMax) },
    ]).flat()
  }

  #flood(): Step {
    const random = this.#random
    const slow = this.#role('keyed', 'spawned', 'child').id
    return { type: 'flood', set: random.pick(SETS), slow, isAwaited: random.chance(0.5) }
  }

  #overrun(): Step {
    return { type: 'ask', to: this.#role('pool').id, script: { ...NOTHING, ending: 'overrun' } }
  }
}
