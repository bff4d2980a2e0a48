// Makes `close` wait for the work that accepted messages pass on. The rule: when messages that count finish at a
// definition, the messages that wait where that definition has sent count too, unless the work has been there before.
//
// A *route* is the definitions that some work has passed, with the present one last. Routes only grow, so the rule
// ends. Each thread learns only during `close` which definition sends to which, so an earlier message pays nothing.
import { AsyncLocalStorage } from 'node:async_hooks'
import type { SendObserver, Unfinished } from '../../delivery/channels.ts'
import type { Envelope } from '../../delivery/mailbox.ts'
import type { Cell } from '../../life/cell.ts'
import type { Endpoint } from '../../thread/endpoint.ts'

type Route = readonly string[]

/** The messages of a route that one channel has. */
interface Mark {
  readonly route: Route
  /** How many of the channel's messages had ended at the last look, and how many have when these have. */
  ended: number
  readonly last: number
}

/** A handler may wait for what it has sent, and then its own message does not finish first. */
interface Awaited {
  /** Its first send to each receiver extends these once more. */
  readonly routes: Map<string, Route>
  readonly reached: Set<string>
}

const LOOK_MS = 20
/** Among many definitions that all send to each other, there would be a route for each subset. */
const ROUTES_MAX = 1000

/** The definition whose handler is running. */
const senders = new AsyncLocalStorage<string>()

/** From now on, the unfinished messages of this thread count as accepted. `threads` are all that do the same. */
export function markAccepted(
  endpoint: Endpoint,
  actors: Iterable<Cell>,
  threads: readonly number[],
): void {
  const work = new PassedOnWork(endpoint, actors, threads)
  endpoint.channels.observer = work
  endpoint.serve('passedOn', (_, routes: Route[]) => work.progressed(routes))
  work.begin()
}

/** One thread's part. */
class PassedOnWork implements SendObserver {
  readonly #endpoint: Endpoint
  readonly #others: readonly number[]
  /** By the definition that has sent to them. Undefined stands for all code that began before. */
  readonly #receivers = new Map<string | undefined, Set<string>>()
  readonly #marks = new Map<Unfinished, Map<string, Mark>>()
  readonly #known = new Set<string>()
  /** By sender. */
  readonly #awaitingSend = new Map<string | undefined, Awaited>()
  /** The first sends since the last look. */
  readonly #afterSend: (readonly [receiver: string, routes: readonly Route[]])[] = []
  /** The calls that were open at the beginning. */
  #earlierCalls: (readonly [Cell, Envelope])[] = []
  /** The routes whose progress the next look passes on. */
  #due = new Map<string, Route>()
  #isLookDue = false

  constructor(endpoint: Endpoint, actors: Iterable<Cell>, threads: readonly number[]) {
    this.#endpoint = endpoint
    this.#others = threads.filter((it) => it !== endpoint.index)
    for (const actor of actors)
      for (const envelope of [actor.currentCall?.envelope, ...(actor.aside?.open.keys() ?? [])])
        if (envelope !== undefined) this.#earlierCalls.push([actor, envelope])
  }

  begin(): void {
    for (const each of this.#endpoint.channels.unfinished) {
      const route = [each.definition]
      this.#mark(each, route)
      this.#due.set(keyOf(route), route)
    }
    for (const [{ parts }] of this.#earlierCalls) this.#awaitSend(undefined, [parts.address.name])
    this.#lookLater()
  }

  within(definition: string, work: () => unknown): unknown {
    return senders.run(definition, work)
  }

  sent(definition: string): void {
    const sender = senders.getStore()
    this.#receivers.getOrInsertComputed(sender, () => new Set()).add(definition)
    const awaited = this.#awaitingSend.get(sender)
    if (awaited === undefined || awaited.reached.has(definition)) return
    awaited.reached.add(definition)
    this.#afterSend.push([definition, [...awaited.routes.values()]])
    this.#lookLater()
  }

  /** Messages of these routes have finished, on any thread. */
  progressed(routes: readonly Route[]): void {
    for (const route of routes) {
      this.#extend(route, this.#receivers.get(route.at(-1)))
      this.#awaitSend(route.at(-1), route)
    }
    this.#lookLater()
  }

  #awaitSend(sender: string | undefined, route: Route): void {
    const awaited = this.#awaitingSend.getOrInsertComputed(sender, () => ({
      routes: new Map(),
      reached: new Set(),
    }))
    awaited.routes.set(keyOf(route), route)
    awaited.reached.clear()
  }

  #extend(route: Route, receivers: Iterable<string> | undefined): void {
    for (const receiver of receivers ?? []) {
      if (route.includes(receiver)) continue
      const next = [...route.toSorted(), receiver]
      const key = keyOf(next)
      if (!this.#known.has(key) && this.#known.size === ROUTES_MAX) continue
      this.#known.add(key)
      for (const each of this.#endpoint.channels.unfinished)
        if (each.definition === receiver) this.#mark(each, next)
      // A quick receiver has finished such messages already.
      this.#due.set(key, next)
    }
  }

  #mark(messages: Unfinished, route: Route): void {
    const { ended, unfinished } = messages.counts
    messages.markAccepted()
    const marks = this.#marks.getOrInsertComputed(messages, () => new Map())
    const key = keyOf(route)
    marks.set(key, { route, ended: marks.get(key)?.ended ?? ended, last: ended + unfinished })
  }

  #lookLater(): void {
    const open = this.#marks.size + this.#earlierCalls.length
    if (this.#isLookDue || open + this.#due.size + this.#afterSend.length === 0) return
    this.#isLookDue = true
    this.#endpoint.doors.timer(LOOK_MS, () => this.#look()).unref()
  }

  #look(): void {
    const endpoint = this.#endpoint
    this.#isLookDue = false
    if (endpoint.isClosed || endpoint.channels.observer !== this) return
    // Also a crawler's backlog counts then, since the accepted handler's message waits behind it.
    for (const [receiver, routes] of this.#afterSend.splice(0))
      for (const route of routes) this.#extend(route, [receiver])
    this.#lookAtEarlierCalls()
    this.#lookAtMarks()
    const routes = [...this.#due.values()]
    this.#due = new Map()
    if (routes.length > 0)
      for (const thread of this.#others) endpoint.notify(thread, 'passedOn', routes)
    endpoint.peers.flush()
    this.progressed(routes)
  }

  /** Nothing shows which of these calls has sent a message, so each may have sent them all. */
  #lookAtEarlierCalls(): void {
    const ended = new Set<string>()
    this.#earlierCalls = this.#earlierCalls.filter(([actor, envelope]) => {
      const isOpen = actor.currentCall?.envelope === envelope || actor.aside?.open.has(envelope)
      if (!isOpen) ended.add(actor.parts.address.name)
      return isOpen
    })
    for (const definition of ended) this.#extend([definition], this.#receivers.get(undefined))
  }

  #lookAtMarks(): void {
    const { aside } = this.#endpoint.channels
    const taken = new Map<string, Route>()
    for (const [messages, marks] of this.#marks) {
      const { ended } = messages.counts
      for (const [key, mark] of marks) {
        if (ended > mark.ended) this.#due.set(key, mark.route)
        if (ended > mark.ended && !messages.isAside) taken.set(key, mark.route)
        mark.ended = ended
        if (ended >= mark.last) marks.delete(key)
      }
      if (marks.size === 0) this.#marks.delete(messages)
    }
    // A message that its actor has put aside has only left its channel.
    for (const route of taken.values())
      for (const each of aside.values())
        if (each.definition === route.at(-1)) this.#mark(each, route)
  }
}

function keyOf(route: Route): string {
  return JSON.stringify(route)
}
