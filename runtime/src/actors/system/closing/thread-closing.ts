// A thread's part in the end of its system. The main thread says when each step is due (`closing.ts`).

import type { Millis } from '@actorlog/io-interfaces'
import type { ActorDoors } from '../../../actor-doors.ts'
import { labelOf, type Target } from '../../api/address.ts'
import { CLOSED } from '../../delivery/dropped-messages.ts'
import { drop } from '../../delivery/handler-call.ts'
import type { Cell, Child } from '../../life/cell.ts'
import type { Host } from '../../life/host.ts'
import { finish, stopAfterMailbox, whenGone } from '../../life/stopping.ts'
import { settlesWithin, sleep } from '../../scheduling/time-limit.ts'
import { HASTY_CLOSE_MS } from '../../services/thread-services.ts'
import { MAIN, SERVICES_CLOSED } from '../../thread/endpoint.ts'
import { STOP } from '../../transport/frames.ts'
import { type Activity, activityOf } from './activity.ts'
import * as onDemand from './on-demand.ts'

/** How long a handler that has outlasted the timeout may still hold up the hooks. */
export const HANDLER_GRACE_MS = 500
const POLL_MS_MIN = 2
const POLL_MS_MAX = 100
const LOOKS_PER_MS_OF_POLL = 25

/** An actor without a parent that has the hook `stop`, or a descendant with it. */
export interface HookedRoot extends Target {
  readonly name: string
  /** The key of the pool that it is a member of. */
  readonly pool: string | undefined
}

/** What a thread has not finished, by names. */
export interface Unfinished {
  readonly busy: readonly string[]
  /** The other actors whose hook `stop` has not finished. */
  readonly unstopped: readonly string[]
  readonly services: readonly string[]
}

export function serveClosing(host: Host): void {
  const { endpoint, actors } = host
  /** When the time of the messages ran out. */
  let cutOffAt: Millis | undefined
  endpoint.serve('markAccepted', (_, threads: number[]) =>
    onDemand.markAccepted(endpoint, actors.values(), threads),
  )
  endpoint.serve('activity', (_, timedOutAt?: Millis): Activity => {
    // Timers no longer fire, so none may count as work while it waits for a broken service.
    for (const actor of host.isClosing ? [] : actors.values())
      if (
        actor.mailbox.first &&
        actor.mailbox.remove(({ own }) => own?.isTimer === true).length > 0
      )
        actor.missTimer()
    host.isClosing = true
    return activityOf(host, timedOutAt)
  })
  endpoint.serve('endWaiting', async (): Promise<readonly string[]> => {
    const { busy } = unfinishedOf(host)
    endWaiting(host)
    // A hook that runs already may be waiting for such a tell.
    if (endpoint.table.runsHooks(endpoint.index)) endpoint.channels.releaseParked()
    cutOffAt = endpoint.clock.now()
    // A hook should not meet a half-changed state, so handlers and starts have a moment to end. What they send
    // meanwhile is refused, which ends an actor that keeps telling itself.
    let running = [...actors.values()].filter(isInUserCode)
    while (running.length > 0 && endpoint.clock.now() < cutOffAt + HANDLER_GRACE_MS) {
      await pause(endpoint.doors)
      running = running.filter(isInUserCode)
    }
    return busy
  })
  endpoint.serve('beginStops', (): HookedRoot[] => {
    host.isStopping = true
    host.isRefusing = false
    // The actors without hooks stay only for the hooks' messages. Their background work, such as a polling loop, must
    // end before the hooks begin, or it would send to actors that have stopped.
    for (const root of host.roots) if (!hasHooks(root)) abortSignals(root)
    return hookedAmong(host.roots)
  })
  endpoint.serve('hookedByKey', (): HookedRoot[] =>
    hookedAmong(host.roots.filter(({ isByKey, phase }) => isByKey && phase !== 'stopping')),
  )
  endpoint.serve('stopActors', async (_, keys?: string[]) => {
    // A thread that has restarted during the close has missed its beginning.
    host.isClosing = true
    host.isEnding ||= keys === undefined
    const chosen = keys?.flatMap((key) => actors.get(key) ?? []) ?? host.roots.reverse()
    const earlier = new Set(host.cleaning)
    chosen.forEach(stopAfterMailbox)
    if (cutOffAt !== undefined) for (const root of chosen) killIfStuck(root, cutOffAt)
    // Between two hooks, a timer of the second actor could send to the first, which has stopped.
    if (keys !== undefined) endpoint.runQueue.keepRoundWhole()
    await whenGone(chosen)
    await cleanupsOf([...host.cleaning].filter((actor) => !earlier.has(actor)))
  })
  // These two continue at a child on this thread what its parent's thread has begun.
  endpoint.serve('abortSignals', (_, key: string) => {
    const actor = actors.get(key)
    if (actor !== undefined) abortSignals(actor)
  })
  endpoint.serve('killIfStuck', (_, key: string, at: Millis) => {
    const actor = actors.get(key)
    if (actor !== undefined) killIfStuck(actor, cutOffAt ?? at)
  })
  endpoint.serve('cleanups', async () => {
    await awaitEarlierHooks(host)
    await cleanupsOf(host.cleaning)
  })
  endpoint.serve('forceHooks', () => {
    endWaiting(host)
    host.isRefusing = false
    endpoint.userServices.endBriefWaits()
    host.isEnding = true
    const hooked = host.tops.filter(hasHooks)
    const running = [...actors.values()].filter(({ phase }) => phase === 'stopping')
    for (const root of hooked.reverse()) finish(root)
    return cleanupsOf([...running, ...host.cleaning])
  })
  endpoint.serve('close', async () => {
    await endpoint.userServices.close()
    // The workers may still need what the main thread has opened, so the system releases that afterwards.
    if (endpoint.index !== MAIN) await endpoint.release()
  })
  endpoint.serve('unfinished', () => {
    const unfinished = unfinishedOf(host)
    endWaiting(host)
    host.isRefusing = false
    return unfinished
  })
  endpoint.serve('closeServices', async () => {
    const unclosed = await endpoint.userServices.closeInHaste()
    await endpoint.call(endpoint.index, 'the system', 'flushOutput')
    endpoint.notify(MAIN, SERVICES_CLOSED, unclosed)
  })
}

export function unfinishedOf({ actors, cleaning, endpoint }: Host): Unfinished {
  const labels = (counts: (actor: Cell) => boolean): string[] =>
    [...actors.values(), ...cleaning].filter(counts).map(({ parts }) => labelOf(parts.address))
  return {
    busy: labels((actor) => !actor.isIdle),
    unstopped: labels((actor) => actor.isIdle && actor.hasStopHook),
    services: endpoint.userServices.unclosed,
  }
}

function hookedAmong(roots: readonly Cell[]): HookedRoot[] {
  return roots.filter(hasHooks).map(({ endpoint, parts: { key, address, pool } }) => ({
    worker: endpoint.index,
    key,
    name: address.name,
    pool,
  }))
}

async function cleanupsOf(actors: Iterable<Cell>): Promise<void> {
  await Promise.all([...actors].map(({ cleanup }) => cleanup))
}

/** Such a hook may wait for the very handler that its stop has given up on, so it gets only a moment. */
async function awaitEarlierHooks({ earlierCleaning, endpoint }: Host): Promise<void> {
  if (earlierCleaning.size === 0) return
  await settlesWithin(endpoint.doors, HASTY_CLOSE_MS, cleanupsOf(earlierCleaning))
  const [first] = earlierCleaning
  if (first !== undefined)
    process.emitWarning(
      `close() has not waited for ${earlierCleaning.size} of the hooks 'stop' that a failure or a timeout had begun, first that of ${labelOf(first.parts.address)}.`,
      'ActorWarning',
    )
}

/** Drops each message that waits on this thread. A running handler goes on, but its caller waits no more. */
function endWaiting(host: Host): void {
  host.isClosing = host.isStopping = host.isRefusing = true
  host.endpoint.channels.endWaiting()
  for (const actor of host.actors.values()) {
    actor.aside?.cutOff()
    actor.currentCall?.cutOff()
    for (const envelope of actor.mailbox.remove(({ message }) => message !== STOP))
      drop(envelope, CLOSED)
    actor.wake()
  }
}

function isInUserCode({ phase }: Cell): boolean {
  return phase === 'waiting' || phase === 'starting'
}

/** Its hook then runs beside the handler that has outlasted its moment. */
function killIfStuck(actor: Child, cutOffAt: Millis): void {
  if (actor.isRemote) return actor.notify('killIfStuck', actor.order.key, cutOffAt)
  const isStuck = isInUserCode(actor) && actor.lastTakenAt <= cutOffAt
  if (isStuck || actor.instance === undefined) finish(actor)
  else for (const child of actor.children ?? []) killIfStuck(child, cutOffAt)
}

function abortSignals(actor: Child): void {
  if (actor.isRemote) return actor.notify('abortSignals', actor.order.key)
  actor.instance?.abortSignal()
  actor.children?.forEach(abortSignals)
}

function hasHooks(actor: Child): boolean {
  if (actor.isRemote) return actor.hasHooks
  return actor.hasStopHook || [...(actor.children ?? [])].some(hasHooks)
}

/** Between two looks at the threads. Each look reads all actors, so a long wait looks less often. */
export function pause(doors: ActorDoors, looks = 0): Promise<void> {
  const delayMs = Math.min(POLL_MS_MIN + Math.floor(looks / LOOKS_PER_MS_OF_POLL), POLL_MS_MAX)
  return sleep(doors, delayMs)
}
