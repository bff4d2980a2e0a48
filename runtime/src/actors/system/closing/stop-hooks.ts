// The hooks `stop` of a closing system. Definitions take turns, and the actors of one definition stop together, each
// with its children. A definition has the place of its oldest living actor, and the latest is first: that actor cannot
// have got a ref at its spawn to any actor of a later definition. A hook that outlasts its turn runs on.
// Actors by key go first, since they are the only ones that a later hook can start again.
import { isByKey, serialOf } from '../../definitions/keys.ts'
import { settlesWithin } from '../../scheduling/time-limit.ts'
import { HASTY_CLOSE_MS } from '../../services/thread-services.ts'
import type { ClosingParts, ClosingThreads } from './closing-threads.ts'
import { ANSWER_MS, type ClosingTime } from './closing-time.ts'
import { HANDLER_GRACE_MS, type HookedRoot } from './thread-closing.ts'

/** The hooks of two actors by key may start each other without end. */
const KEYED_ROUNDS_MAX = 4

/** One for each system that closes. */
export class StopHooks {
  /** The actors that were busy when the time of the messages ran out. */
  busy: readonly string[] = []
  readonly #parts: ClosingParts
  readonly #threads: ClosingThreads
  readonly #time: ClosingTime
  /** The actors that have not had their turn. */
  #waiting: readonly HookedRoot[] = []
  /** The turns whose hooks have not finished. */
  readonly #running = new Set<Promise<unknown>>()

  constructor(parts: ClosingParts, threads: ClosingThreads, time: ClosingTime) {
    this.#parts = parts
    this.#threads = threads
    this.#time = time
  }

  /** The threads with a hook that has not finished. None if the caller has asked for an immediate end. */
  get owingThreads(): number[] {
    const { table } = this.#parts.endpoint
    const owes = (thread: number): boolean => table.hasHooks(thread) || table.runsHooks(thread)
    return this.#time.stepMs === 0 ? [] : this.#threads.hostThreads.filter(owes)
  }

  /** False if a hook has not finished. */
  async run(): Promise<boolean> {
    const threads = this.#threads.hostThreads
    const hasBegun = await this.#time.allows(() =>
      Promise.all(threads.map((it) => this.#begin(it))),
    )
    return (await this.#takeTurns()) && hasBegun
  }

  /** The time of the messages has run out, so those that still wait are dropped first. */
  async runAfterTimeout(): Promise<void> {
    const { doors, table } = this.#parts.endpoint
    const threads = this.#threads
    const { hostThreads } = threads
    const ended = hostThreads.map(async (thread) => {
      const busy = await threads.call<string[]>(thread, 'endWaiting')
      this.busy = this.busy.concat(busy ?? [])
    })
    // A thread that still computes must not hold up the others. Its hooks get their turns when it answers.
    await settlesWithin(doors, HANDLER_GRACE_MS + ANSWER_MS, Promise.all(ended))
    threads.timedOut()
    const begun = hostThreads.map((thread, at) => ended[at]?.then(() => this.#begin(thread)))
    await settlesWithin(doors, ANSWER_MS, Promise.all(begun))
    await this.#takeTurns()
    const late = hostThreads.map((thread, at) => table.hasHooks(thread) && begun[at])
    await this.#time.allows(() => Promise.all(late))
    if (this.#waiting.length > 0) await this.#takeTurns()
  }

  /** Calls the hooks that still wait, as behind a child's hook that hangs, and gives all a last moment. */
  async force(): Promise<void> {
    const { endpoint } = this.#parts
    const calls = this.owingThreads.map(async (thread) => {
      await endpoint.call(thread, 'the system', 'forceHooks')
      await endpoint.call(thread, 'the system', 'flushOutput')
    })
    if (calls.length === 0) return
    const finished = Promise.allSettled(calls).then(() => this.#threads.drain())
    await settlesWithin(endpoint.doors, HASTY_CLOSE_MS, finished)
  }

  async #begin(thread: number): Promise<void> {
    const roots = await this.#threads.call<HookedRoot[]>(thread, 'beginStops')
    this.#waiting = this.#waiting.concat(roots ?? [])
  }

  /** False if a hook has not finished. */
  async #takeTurns(): Promise<boolean> {
    const threads = this.#threads
    const turns = turnsOf(this.#waiting, this.#parts.stopOrder)
    this.#waiting = []
    let isInTime = true
    for (const roots of turns) {
      if (this.#time.isOver) return false
      if (roots !== turns[0] && !roots.some(({ key }) => isByKey(key))) await this.#stopKeyedAgain()
      isInTime = await this.#awaitHooks(() => this.#stop(roots))
    }
    if (!isInTime) return false
    await this.#stopKeyedAgain()
    // A hook that has outlasted its turn may have waited for what a later turn has released.
    return await this.#awaitHooks(() => {
      const { table } = this.#parts.endpoint
      const running = threads.hostThreads.filter((thread) => table.runsHooks(thread))
      return Promise.all([...this.#running, threads.callAll('cleanups', running)])
    })
  }

  /** Stops the actors by key that hooks have started. Their own hooks may need the actors that stop next. */
  async #stopKeyedAgain(roundsLeft = KEYED_ROUNDS_MAX): Promise<void> {
    const { endpoint, stopOrder } = this.#parts
    const { table } = endpoint
    const threads = this.#threads
    const asked = threads.hostThreads.filter((it) => table.unlistedOf(it) > 0 && table.hasHooks(it))
    if (asked.length === 0 || threads.hasTimedOut) return
    let again: HookedRoot[] = []
    await this.#time.allows(async () => {
      again = (await threads.callAll<HookedRoot[]>('hookedByKey', asked)).flatMap((it) => it ?? [])
    })
    for (const roots of turnsOf(again, stopOrder)) await this.#awaitHooks(() => this.#stop(roots))
    if (again.length > 0 && roundsLeft > 1) await this.#stopKeyedAgain(roundsLeft - 1)
  }

  /** Waits for hooks, and then for what they have sent. False if the hooks have not finished in time. */
  async #awaitHooks(hooks: () => Promise<unknown>): Promise<boolean> {
    const threads = this.#threads
    const isInTime = await this.#time.allows(hooks)
    const isHandled = isInTime && (await this.#time.allows((limit) => threads.awaitEffects(limit)))
    if (!isHandled) threads.timedOut()
    return isInTime
  }

  #stop(roots: readonly HookedRoot[]): Promise<unknown> {
    const stopped: Promise<unknown> = this.#threads
      .stop(roots)
      .then(() => this.#running.delete(stopped))
    this.#running.add(stopped)
    return stopped
  }
}

/** In the order in which they stop, also within a turn. */
function turnsOf(roots: readonly HookedRoot[], order: ClosingParts['stopOrder']): HookedRoot[][] {
  const turns = new Map<string, HookedRoot[]>()
  for (const root of roots.toSorted((a, b) => serialOf(a.key) - serialOf(b.key))) {
    const name =
      order === undefined ? root.name : order === 'reverse' ? (root.pool ?? root.key) : ''
    const turn = turns.get(name) ?? []
    turn.push(root)
    turns.set(name, turn)
  }
  return [...turns.values()].map((turn) => turn.reverse()).reverse()
}
