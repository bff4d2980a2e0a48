// The end of a system, as the main thread leads it: the actors finish their messages, their hooks `stop` run, the other
// actors stop, the services close, and the threads end.
import type { Millis } from '@actorlog/io-interfaces'
import { labelOf } from '../../api/address.ts'
import type { ActorEvent } from '../../api/events.ts'
import { settlesWithin, TIMER_MS_MAX, type TimeLimit } from '../../scheduling/time-limit.ts'
import { HASTY_CLOSE_MS } from '../../services/thread-services.ts'
import { MAIN, SERVICES_CLOSED } from '../../thread/endpoint.ts'
import { type ClosingParts, ClosingThreads } from './closing-threads.ts'
import { ANSWER_MS, ClosingTime } from './closing-time.ts'
import { StopHooks } from './stop-hooks.ts'
import { type Unfinished, unfinishedOf } from './thread-closing.ts'

/** One for each system that closes. */
export class Closing {
  readonly time: ClosingTime
  readonly #parts: ClosingParts
  readonly #threads: ClosingThreads
  readonly #hooks: StopHooks

  constructor(parts: ClosingParts, defaultMs: Millis, givenMs: Millis | undefined) {
    this.time = new ClosingTime(parts.endpoint, defaultMs, givenMs)
    this.#parts = parts
    this.#threads = new ClosingThreads(parts, givenMs === undefined)
    this.#hooks = new StopHooks(parts, this.#threads, this.time)
  }

  /** Resolves with the event that says what was cut short, if anything was. */
  async run(): Promise<ActorEvent | undefined> {
    // The short waits below keep no process alive, since some of them are never ended.
    const alive = this.#parts.endpoint.doors.timer(TIMER_MS_MAX, () => {})
    try {
      return await this.#end()
    } finally {
      alive.cancel()
    }
  }

  async #end(): Promise<ActorEvent | undefined> {
    const { endpoint, inline, workers } = this.#parts
    const isCutShort = !(await this.#stopInTime())
    this.#threads.isCutShort = isCutShort
    const left = isCutShort ? await this.#findUnfinished() : new Map<number, Unfinished>()
    if (isCutShort) await this.#hooks.force()
    await endpoint.release()
    endpoint.receiveAll()
    let dropped = endpoint.table.lostOf(MAIN)
    endpoint.close()
    const unclosed = await Promise.all([this.#closeInline(), this.#closeServicesOfWorkers(left)])
    if (workers !== inline)
      await workers.close(isCutShort ? Promise.resolve() : this.time.stepReached)
    this.time.end()
    // Only now are the threads' events and counts final.
    endpoint.receiveAll()
    endpoint.peers.close()
    for (const thread of this.#threads.workerThreads) dropped += endpoint.table.lostOf(thread)
    const all = [...left.values()]
    const actors = [
      ...new Set([
        ...this.#hooks.busy,
        ...all.flatMap((it) => it.busy),
        ...all.flatMap((it) => it.unstopped),
      ]),
    ]
    const services = [...new Set(unclosed.flat())]
    if (!isCutShort && dropped === 0 && services.length === 0) return undefined
    return {
      type: 'closeTimedOut',
      timeoutMs: this.time.stepMs,
      dropped,
      ...(actors.length > 0 && { actors }),
      ...(services.length > 0 && { services }),
    }
  }

  // ---- within the time ----

  /** False if the time has run out. */
  async #stopInTime(): Promise<boolean> {
    if (await this.time.allows((limit) => this.#finishMessages(limit), 0))
      return (await this.#hooks.run()) && (await this.time.allows((limit) => this.#stopRest(limit)))
    // This thread sends even if it hosts no actor.
    this.#parts.endpoint.channels.endWaiting()
    if (this.#hooks.owingThreads.length > 0) await this.#hooks.runAfterTimeout()
    return false
  }

  async #finishMessages(limit: TimeLimit): Promise<void> {
    this.#threads.markAccepted()
    await this.#parts.quiesce(this.time.stepMs)
    await this.#threads.awaitIdle(limit)
  }

  async #stopRest(limit: TimeLimit): Promise<void> {
    await this.#threads.callAll('stopActors')
    await this.#threads.drain(limit, 'unfinishedOf')
    await this.#parts.flushTells()
    await this.#threads.callAll('close')
  }

  // ---- after the timeout ----

  async #findUnfinished(): Promise<Map<number, Unfinished>> {
    const { endpoint, inline, directory } = this.#parts
    const left = new Map<number, Unfinished>()
    if (inline.host !== undefined) left.set(MAIN, unfinishedOf(inline.host))
    const services = [...endpoint.options.serviceSettings.keys()]
    const answers = this.#threads.workerThreads.flatMap((thread) => {
      // All that a blocked thread may have.
      left.set(thread, {
        busy: directory.addressesOn(thread).map(labelOf),
        unstopped: [],
        services,
      })
      return [
        endpoint
          .call<Unfinished>(thread, 'the system', 'unfinished')
          .then((it) => left.set(thread, it)),
        // What finished handlers have printed is still on their threads.
        endpoint.call(thread, 'the system', 'flushOutput'),
      ]
    })
    await settlesWithin(endpoint.doors, ANSWER_MS, Promise.allSettled(answers))
    return left
  }

  /** This thread lives on, so the hooks of its remaining actors are called. Returns the services that stay unclosed. */
  async #closeInline(): Promise<readonly string[]> {
    const { endpoint, inline } = this.#parts
    const actors = [...(inline.host?.actors.values() ?? [])]
    await inline.close()
    if (endpoint.userServices.unclosed.length > 0)
      await settlesWithin(
        endpoint.doors,
        ANSWER_MS,
        Promise.all(actors.map(({ cleanup }) => cleanup)),
      )
    return await endpoint.userServices.closeInHaste()
  }

  /** The asks have ended by now, so that none fails with the error of a service that closes under its handler. */
  async #closeServicesOfWorkers(left: ReadonlyMap<number, Unfinished>): Promise<readonly string[]> {
    const { endpoint } = this.#parts
    const due = new Map(
      [...left].filter(([thread, it]) => thread !== MAIN && it.services.length > 0),
    )
    if (due.size === 0) return []
    const unclosed: string[] = []
    const answered = new Promise<void>((resolve) =>
      endpoint.serve(SERVICES_CLOSED, (thread, names: string[]) => {
        unclosed.push(...names)
        if (due.delete(thread) && due.size === 0) resolve()
      }),
    )
    for (const thread of due.keys()) endpoint.notify(thread, 'closeServices')
    await settlesWithin(endpoint.doors, HASTY_CLOSE_MS + ANSWER_MS, answered)
    return [...unclosed, ...[...due.values()].flatMap(({ services }) => services)]
  }
}
