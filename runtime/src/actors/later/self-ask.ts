// Fails an ask to an actor whose own running handler awaits it. An ask to oneself that is not awaited is answered after
// the handler, so the mere ask proves nothing. V8's async stack trace shows who waits for a promise.
import { ActorError } from '../../errors.ts'
import type { ChannelOwner } from '../channels.ts'
import type { Awaiter } from '../handler-deadline.ts'
import type { OpenAsk } from '../open-asks.ts'
import { callSites } from '../origin.ts'
import type { Peer } from '../peers.ts'
import type { AskLimits } from '../ref.ts'

/** A handler may keep the promise, and await it only after something else. */
const PAUSES_MS = [1, 10, 100, 1000, 5000]

/** An actor whose own code may be the asker. */
export interface SelfAsker extends Awaiter {
  abort(from: Peer, ask: number): void
}

/** The name of a function that awaits each such handler, and so appears in the trace of whatever that awaits. */
const markers = new WeakMap<object, string>()
let lastMarker = 0

type Send = (onOpen: NonNullable<AskLimits['onOpen']>) => Promise<unknown>

/** A handler that races an ask, as against a timer, goes on without the answer. */
interface Race {
  isSeen: boolean
}

export function askUnlessAwaited(
  actor: SelfAsker,
  owner: ChannelOwner,
  send: Send,
): Promise<unknown> {
  const race: Race = { isSeen: false }
  return notingRace(askAndCheck(actor, owner, send, race), race)
}

/** An async stack trace has no frame for `Promise.race`. But a race calls `then`, and `await` does not. */
function notingRace(promise: Promise<unknown>, race: Race): Promise<unknown> {
  const then = (...handlers: Parameters<Promise<unknown>['then']>): Promise<unknown> => {
    race.isSeen ||= callSites(then)[0]?.getFunctionName() === 'race'
    return notingRace(Promise.prototype.then.apply(promise, handlers), race)
  }
  return Object.defineProperty(promise, 'then', { value: then, writable: true, configurable: true })
}

async function askAndCheck(
  actor: SelfAsker,
  { asks, peers, index }: ChannelOwner,
  send: Send,
  race: Race,
): Promise<unknown> {
  const sent: { ask?: OpenAsk } = {}
  const answer = send((ask) => {
    sent.ask = ask
  })
  const settled = Promise.allSettled([answer])
  // By then the handler has returned its promise.
  await undefined
  const [{ ask }, handler] = [sent, actor.awaited]
  for (const pauseMs of PAUSES_MS) {
    if (!ask || !handler || actor.awaited !== handler || !asks.isOpen(ask)) break
    if (!race.isSeen && isAwaitedBy(handler)) {
      asks.withdraw(ask)
      // The frame of the withdrawal could come after the message's turn.
      actor.abort(peers.at(index), ask.number)
      const text = `${ask.label} awaits its own answer to '${ask.message}', which can only begin after this handler. Call a function, use tell, or return this.defer(ask).`
      throw new ActorError('ACTOR_DEADLOCK', text, { outcome: 'not-written' })
    }
    await new Promise((resolve) => {
      const timer = setTimeout(resolve, pauseMs)
      void settled.then(() => resolve(clearTimeout(timer)))
    })
  }
  return await answer
}

/** With `Promise.any`, the handler may go on without the answer. */
function isAwaitedBy(handler: Promise<void>): boolean {
  const marker = markerOf(handler)
  const names = callSites().map((site) => site.getFunctionName())
  return names.includes(marker) && !names.includes('any')
}

function markerOf(handler: Promise<void>): string {
  let name = markers.get(handler)
  if (name === undefined) {
    name = `actorlog handler ${++lastMarker}`
    markers.set(handler, name)
    void Object.defineProperty(async () => await handler, 'name', { value: name })()
  }
  return name
}
