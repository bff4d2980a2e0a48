// Fails an ask to an actor whose own running handler awaits it. An ask to oneself that is not awaited is answered after
// the handler, so the mere ask proves nothing. V8's async stack trace shows who waits for a promise.

import { types } from 'node:util'
import type { ActorDoors } from '../../actor-doors.ts'
import { ActorError } from '../../errors.ts'
import { callSites } from './call-sites.ts'

/** A handler may keep the promise, and await it only after something else. */
const PAUSES_MS = [1, 10, 100, 1000, 5000]

/** An actor whose own code may be the asker. */
export interface SelfAsker {
  /** The end of the chain of promises behind its async handler. */
  readonly awaited: Promise<void> | undefined
  readonly behavior: Functions | undefined
  /** `this` of its handlers. */
  readonly context: object | undefined
  /** Undefined in a hook. */
  readonly currentCall: { readonly message: string } | undefined
}

type Named = { readonly name: string }
type Functions = Partial<Record<'state' | 'start' | 'stop' | 'terminated' | 'restarted', Named>> & {
  readonly on: Readonly<Record<string, Named>>
}

/** An ask that has been sent. */
interface SentAsk {
  readonly label: string
  readonly message: string
  isOpen(): boolean
  withdraw(): void
}

/** The name of a function that awaits each such handler, and so appears in the trace of whatever that awaits. */
const markers = new WeakMap<object, string>()
let lastMarker = 0
const warned = new WeakSet<SelfAsker>()

type Send = (onOpen: (ask: SentAsk) => void) => Promise<unknown>

/** What the handler does with the promise of an ask. */
interface Wait {
  /** Something else may end the wait, such as a timer in `Promise.race`. */
  mayBeRaced: boolean
}

export function askUnlessAwaited(
  doors: ActorDoors,
  actor: SelfAsker,
  send: Send,
): Promise<unknown> {
  const wait: Wait = { mayBeRaced: false }
  return notingRaces(askAndCheck(doors, actor, send, wait), wait)
}

/**
 * `Promise.race`, `ask.then(resolve)` and an async function's `return ask` forward the answer to another promise. An
 * async stack trace follows that link without a frame, and so does not show whether something else may end the wait.
 * But the link is made by a call of `then` with a function of the engine.
 */
function notingRaces(promise: Promise<unknown>, wait: Wait): Promise<unknown> {
  const then = (...handlers: Parameters<Promise<unknown>['then']>): Promise<unknown> => {
    wait.mayBeRaced ||= isResolver(handlers[0]) && !isFinally(callSites(then))
    return notingRaces(Promise.prototype.then.apply(promise, handlers), wait)
  }
  return Object.defineProperty(promise, 'then', { value: then, writable: true, configurable: true })
}

function isResolver(handler: unknown): boolean {
  return (
    typeof handler === 'function' &&
    handler.name === '' &&
    Function.prototype.toString.call(handler).endsWith('[native code] }')
  )
}

/** `finally` also passes functions of the engine, but its promise waits for the answer. */
function isFinally(sites: readonly NodeJS.CallSite[]): boolean {
  return sites[0]?.getFunctionName() === 'finally'
}

async function askAndCheck(
  doors: ActorDoors,
  actor: SelfAsker,
  send: Send,
  wait: Wait,
): Promise<unknown> {
  const sent: { ask?: SentAsk } = {}
  const answer = send((ask) => {
    sent.ask = ask
  })
  const settled = Promise.allSettled([answer])
  // By then the handler has returned its promise.
  await undefined
  const [{ ask }, handler] = [sent, actor.awaited]
  for (const pauseMs of PAUSES_MS) {
    if (!ask || !handler || actor.awaited !== handler || !ask.isOpen()) break
    const waiters = waitersUpTo(handler)
    if (waiters !== undefined) {
      const text = `${ask.label} awaits its own answer to '${ask.message}', which can only begin after this handler. Call a function, use tell, or return this.defer(ask).`
      // Any other function may be a helper whose promise the handler races, which the trace does not show.
      const isDirect = waiters.every((site, at) => at === 0 && isRunning(site, actor))
      if (wait.mayBeRaced || !isDirect) {
        if (!warned.has(actor)) process.emitWarning(text, 'ActorWarning')
        warned.add(actor)
        break
      }
      ask.withdraw()
      throw new ActorError('ACTOR_DEADLOCK', text, { outcome: 'not-written' })
    }
    await new Promise<void>((resolve) => {
      const timer = doors.timer(pauseMs, resolve)
      void settled.then(() => resolve(timer.cancel()))
    })
  }
  return await answer
}

/**
 * The async functions that wait for the caller, innermost first. Undefined if the handler does not wait. With
 * `Promise.any`, the handler may go on without the answer.
 */
function waitersUpTo(handler: Promise<void>): NodeJS.CallSite[] | undefined {
  const marker = markerOf(handler)
  const sites = callSites().filter((site) => site.isAsync())
  const names = sites.map((site) => site.getFunctionName())
  if (!names.includes(marker) || names.includes('any')) return undefined
  return sites.slice(0, names.indexOf(marker))
}

/**
 * Whether the frame is that of the running handler or hook. A helper that shares its name mostly has another receiver.
 * A decorator may pass on both, and then is no async function, so the waiting frame cannot be the decorator's.
 */
function isRunning(site: NodeJS.CallSite, { behavior, context, currentCall }: SelfAsker): boolean {
  if (behavior === undefined || site.getTypeName() !== context?.constructor.name) return false
  const { on, state, start, stop, terminated, restarted } = behavior
  const hook = currentCall?.message === 'restarted' ? restarted : terminated
  const running = currentCall ? [on[currentCall.message] ?? hook] : [state, start, stop]
  return running.some((it) => types.isAsyncFunction(it) && it?.name === site.getFunctionName())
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
