// The account of a program about rooms, arranged by instance and by message, with the questions that its rules ask.
import type { Entry, ReportedEvent } from '../account.ts'
import type { EntryOf } from '../history.ts'
import { type Role, type RoomsPlan, roleOf } from './plan.ts'

/** Later than all entries. */
export const NEVER: number = Number.POSITIVE_INFINITY

/** One instance. Each of its steps is the index of an entry, or `NEVER`. */
export interface Life {
  readonly label: string
  readonly role: Role
  readonly thread: number
  readonly worker: number
  readonly born: number
  readonly ready: number
  readonly startFailed: number
  /** Its hook `stop` begins. */
  readonly ending: number
  /** Its hook `stop` ends. */
  readonly gone: number
  /** The death of its thread is known. */
  readonly lost: number
  /** The first of `startFailed`, `ending` and `lost`. */
  readonly over: number
  /** The rest that follows `over`. */
  readonly round: number
  readonly reason: string | undefined
  /** Undefined unless it is a child's. */
  readonly parent: Life | undefined
}

/** What became of one message. */
export interface Story {
  readonly name: string
  readonly posting: EntryOf<'posting'>
  /** Undefined for the main program. */
  readonly sender: Life | undefined
  /** False if its thread has died within the call. */
  readonly isPosted: boolean
  readonly takes: readonly EntryOf<'taken'>[]
  readonly settled: EntryOf<'settled'> | undefined
  readonly deadLetters: readonly Reported[]
}

/** An event of the system, with its place in the account. */
export type Reported = ReportedEvent & { readonly index: number }

/** Rules by their names. Each yields the violations that it finds. */
export type Rules = Readonly<Record<string, (history: RoomsHistory) => Iterable<string>>>

/** One run, or the part of it that has happened. */
export class RoomsHistory {
  readonly plan: RoomsPlan
  readonly entries: readonly Entry[]
  readonly closing: number
  readonly lives: Life[] = []
  readonly stories: readonly Story[]
  readonly #byType: ReadonlyMap<string, readonly Entry[]>
  readonly #events: readonly Reported[]

  constructor(plan: RoomsPlan, entries: readonly Entry[]) {
    this.plan = plan
    this.entries = entries
    this.#byType = Map.groupBy(entries, ({ type }) => type)
    this.#events = this.all('event').map(({ event, index }) => ({ ...event, index }))
    this.closing = this.all('phase').find(({ phase }) => phase === 'closing')?.index ?? NEVER
    for (const born of this.all('born')) this.lives.push(this.#lifeFrom(born))
    this.stories = this.all('posting').map((posting) => this.#storyFrom(posting))
  }

  all<Type extends Entry['type']>(type: Type): readonly EntryOf<Type>[] {
    return (this.#byType.get(type) ?? []) as readonly EntryOf<Type>[]
  }

  events(type: string): Reported[] {
    return this.#events.filter((event) => event.type === type)
  }

  roleOf(label: string): Role {
    return roleOf(this.plan, label)
  }

  life(instance: number): Life {
    const life = this.lives.find(({ born }) => born === instance)
    if (life === undefined) throw new Error(`Entry ${instance} is no birth.`)
    return life
  }

  livesOf(label: string): Life[] {
    return this.lives.filter((life) => life.label === label)
  }

  takesOf({ born }: Life): EntryOf<'taken'>[] {
    return this.all('taken').filter(({ instance }) => instance === born)
  }

  doneOf({ id, instance }: EntryOf<'taken'>): EntryOf<'done'> | undefined {
    return this.all('done').find((done) => done.id === id && done.instance === instance)
  }

  /** The instance that has started, and has not begun to end, at a place of the account. */
  runningAt(label: string, index: number): Life | undefined {
    return this.livesOf(label).find(
      ({ ready, over }) => ready < index && (over === NEVER || over > index),
    )
  }

  // ---- rounds ----

  /** The rest that ends the round of an entry. */
  restAfter(index: number): number {
    return this.all('rest').find((rest) => rest.index > index)?.index ?? NEVER
  }

  isSameRound(one: number, other: number): boolean {
    return this.restAfter(one) === this.restAfter(other)
  }

  /** The orders of a round that may reach an actor. The ref of an earlier child may reach its successor. */
  ordersTo(label: string, round: number): EntryOf<'ordering'>[] {
    const role = this.roleOf(label)
    return this.all('ordering').filter(
      ({ to, index }) => this.roleOf(to) === role && this.isSameRound(index, round),
    )
  }

  /** The same for all rounds since its spawn, up to the end of this one. */
  wasOrdered(label: string, round: number): boolean {
    const [role, spawn] = [this.roleOf(label), this.spawnOf(label)?.index ?? 0]
    return this.all('ordering').some(
      ({ to, index }) =>
        this.roleOf(to) === role &&
        this.restAfter(index) > spawn &&
        this.restAfter(index) <= this.restAfter(round),
    )
  }

  // ---- threads ----

  /** Undefined for an actor that never started, and for a pool. */
  workerOf(label: string): number | undefined {
    return this.livesOf(label)[0]?.worker
  }

  /** Undefined if the thread has died before it started an actor. */
  victimOf(death: EntryOf<'death' | 'overrun'>): number | undefined {
    const thread = ('ofThread' in death ? death.ofThread : undefined) ?? death.thread
    return death.worker ?? this.lives.find((life) => life.thread === thread)?.worker
  }

  /** The program's and the scheduler's attempts to end the thread of a worker, or of any worker. */
  deathsOf(worker: number | undefined): EntryOf<'death' | 'overrun'>[] {
    if (worker === 0) return []
    return [...this.all('death'), ...this.all('overrun')].filter(
      (death) => worker === undefined || (this.victimOf(death) ?? worker) === worker,
    )
  }

  /** Whether a worker's thread may have died in the round of an entry. */
  mayDie(worker: number | undefined, round: number): boolean {
    return this.deathsOf(worker).some(({ index }) => this.isSameRound(index, round))
  }

  /** The same for the thread of an actor, or for one of a pool. */
  mayLoseThread(label: string, round: number): boolean {
    if (this.roleOf(label).type !== 'pool') return this.mayDie(this.workerOf(label), round)
    return this.deathsOf(undefined).some(
      (death) =>
        this.isSameRound(death.index, round) && (this.victimOf(death) ?? NEVER) > this.plan.workers,
    )
  }

  mayLoseSender({ sender, posting }: Story): boolean {
    return sender !== undefined && this.mayDie(sender.worker, posting.index)
  }

  // ---- trees ----

  spawnOf(label: string): EntryOf<'spawning'> | undefined {
    const index = Number(label.split('@')[1])
    return this.all('spawning').find((spawn) => spawn.index === index)
  }

  parentOf(label: string): Life | undefined {
    const spawn = this.spawnOf(label)
    return spawn && this.life(spawn.by)
  }

  /** The labels of an instance's children, in the order of their spawns. */
  childrenOf({ born }: Life): string[] {
    return this.all('spawning')
      .filter(({ by }) => by === born)
      .map(({ role, index }) => `${role}@${index}`)
  }

  #lifeFrom({ label, thread, worker, index: born }: EntryOf<'born'>): Life {
    const step = <Type extends 'ready' | 'startFailed' | 'ending' | 'gone'>(type: Type) =>
      this.all(type).find((entry) => 'instance' in entry && entry.instance === born)
    const lost = this.#lossOf(thread, worker)
    const ending = step('ending')
    const startFailed = step('startFailed')?.index ?? NEVER
    const over = Math.min(startFailed, ending?.index ?? NEVER, lost)
    return {
      ...{ label, role: this.roleOf(label), thread, worker, born, startFailed, lost },
      ready: step('ready')?.index ?? NEVER,
      ending: ending?.index ?? NEVER,
      gone: step('gone')?.index ?? NEVER,
      over,
      reason: ending?.reason,
      parent: this.parentOf(label),
      round: this.restAfter(over),
    }
  }

  /** Where the death of a thread is known. A busy main thread may report one after the next thread has begun. */
  #lossOf(thread: number, worker: number): number {
    const threadOf = (death: EntryOf<'death'>): number | undefined =>
      death.worker === undefined ? (death.ofThread ?? death.thread) : undefined
    const own = this.all('death').find((death) => threadOf(death) === thread)
    if (own !== undefined) return own.index
    const last = this.entries.findLast((entry) => entry.thread === thread)?.index ?? 0
    const ends = [...this.all('death'), ...this.all('overrun')].filter((it) => it.worker === worker)
    const event = this.events('workerDied').find(
      (it) =>
        it.worker === worker &&
        it.index > last &&
        ends.some(({ index }) => index < it.index && this.isSameRound(index, it.index)),
    )
    return event?.index ?? NEVER
  }

  #storyFrom(posting: EntryOf<'posting'>): Story {
    const name = `m${posting.id}`
    const isOwn = ({ id }: { readonly id: number }): boolean => id === posting.id
    return {
      name,
      posting,
      sender: posting.by === undefined ? undefined : this.life(posting.by),
      isPosted: this.all('posted').some(isOwn),
      takes: this.all('taken').filter(isOwn),
      settled: this.all('settled').find(isOwn),
      deadLetters: this.#events.filter(
        ({ type, message }) => type === 'deadLetter' && message === name,
      ),
    }
  }
}

/** For the texts of violations. */
export function nameOf({ label, born }: Life): string {
  return `${label} (born at ${born})`
}

/** Whether an instance ends after its messages and its children, and not at once. */
export function isOrderly(life: Life): boolean {
  return ['stopped', 'closed', 'idle'].includes(life.reason ?? '') && !mayBeCutShort(life)
}

/**
 * Whether an ancestor ends at once in the same round. A stop that has begun then keeps its reason, but not its order.
 */
export function mayBeCutShort({ parent, round }: Life): boolean {
  if (parent === undefined || parent.over === NEVER || parent.round !== round) return false
  return !isOrderly(parent) || parent.lost < round
}
