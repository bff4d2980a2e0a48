// The orderly end of a pool's thread, on that thread: after its `idleTimeout`, or when the main thread dismisses it.
// `pool-threads.ts` has the main thread's part.
import type { Millis } from '@actorlog/io-interfaces'
import type { DoorTimer } from '../../../actor-doors.ts'
import type { Cell } from '../../life/cell.ts'
import type { Host } from '../../life/host.ts'
import { stopAfterMailbox, whenGone } from '../../life/stopping.ts'
import { TIMER_MS_MAX } from '../../scheduling/time-limit.ts'
import { MAIN } from '../../thread/endpoint.ts'
import { ThreadGate } from '../../transport/thread-gate.ts'
import { pause } from '../closing/thread-closing.ts'

/** The service of a pool's thread that has it end, since it has no members. */
export const DISMISS = 'dismiss'
/** The main thread's services: a thread has closed its gate, and it has done all that it had to do. */
export const THREAD_ENDING = 'threadEnding'
export const THREAD_ENDED = 'threadEnded'

/** Looking costs a job nothing, but a thread may end this share of its `idleTimeout` late, twice. */
const LOOKS_PER_TIMEOUT = 16
const LOOK_MS_MIN = 5

/** What one start of a pool's thread gets beyond that of any worker. */
export interface PoolThreadProps {
  readonly gate: Int32Array
  readonly idleTimeoutMs: Millis
  /** False after a death, so that its members have run before. */
  readonly isFresh: boolean
  /** The threads whose messages have started it. */
  readonly senders: readonly number[]
}

/** Has the thread of `host` end when it is due. */
export function servePoolThread(host: Host, props: PoolThreadProps): void {
  const end = new ThreadEnd(host, props)
  host.endpoint.serve(DISMISS, () => end.dismiss())
  // Each answer follows the messages that have waited, which a short `idleTimeout` could otherwise miss at each start.
  for (const sender of props.senders)
    host.endpoint.call(sender, 'the system', 'ping').catch(() => {})
}

/** Whether the thread's end would lose nothing. */
function isUnused(host: Host): boolean {
  const { asks, channels, index, runQueue, table } = host.endpoint
  const isUnusedMember = (actor: Cell): boolean =>
    (actor.children?.size ?? 0) === 0 &&
    actor.subscriber?.hasSubscriptions !== true &&
    actor.phase === 'idle' &&
    !actor.isStopRequested &&
    (actor.aside?.count ?? 0) === 0 &&
    actor.instance?.watches?.hasAny !== true
  return (
    hasFinishedSending(host) &&
    asks.count === 0 &&
    channels.aside.size === 0 &&
    runQueue.timers.count === 0 &&
    table.jobsOf(index) === 0 &&
    [...host.actors.values()].every(isUnusedMember)
  )
}

/** Also the hook `stop` of an instance that has failed or was killed may still send. */
function hasFinishedSending(host: Host): boolean {
  return host.isIdle && !host.endpoint.table.runsHooks(host.endpoint.index)
}

class ThreadEnd {
  readonly #host: Host
  readonly #gate: ThreadGate
  readonly #idleTimeoutMs: Millis
  #timer: DoorTimer | undefined
  #isDismissed = false
  /** Since when the thread has been unused, and when its last job had begun by then. */
  #unused: { readonly since: Millis; readonly lastTakenAt: Millis } | undefined

  constructor(host: Host, { gate, idleTimeoutMs }: PoolThreadProps) {
    this.#host = host
    this.#gate = new ThreadGate(gate)
    this.#idleTimeoutMs = idleTimeoutMs
    if (Number.isFinite(idleTimeoutMs)) this.#lookLater()
  }

  dismiss(): void {
    if (this.#gate.isClosed) return
    this.#isDismissed = true
    // `system.pool` waits for the end of the thread that has checked its module.
    this.#lookIn(0)
  }

  #lookLater(): void {
    const delayMs = this.#isDismissed ? 0 : Math.ceil(this.#idleTimeoutMs / LOOKS_PER_TIMEOUT)
    this.#lookIn(Math.min(TIMER_MS_MAX, Math.max(LOOK_MS_MIN, delayMs)))
  }

  #lookIn(delayMs: Millis): void {
    this.#timer?.cancel()
    this.#timer = this.#host.endpoint.doors.timer(delayMs, () => this.#look())
  }

  #look(): void {
    const { endpoint } = this.#host
    const isStillDue = (): boolean => {
      // Twice, since the first frames may bring the link to a further thread.
      endpoint.receiveAll()
      endpoint.receiveAll()
      return this.#isDue()
    }
    if (this.#isDue() && this.#gate.tryClose(isStillDue)) void this.#end()
    else this.#lookLater()
  }

  /** A closing system ends its threads by itself. */
  #isDue(): boolean {
    const host = this.#host
    if (host.isClosing) return false
    if (this.#isDismissed) return hasFinishedSending(host)
    if (!isUnused(host)) {
      this.#unused = undefined
      return false
    }
    const now = host.endpoint.clock.now()
    const lastTakenAt = Math.max(0, ...host.roots.map((member) => member.lastTakenAt))
    if (this.#unused?.lastTakenAt === lastTakenAt)
      return now - this.#unused.since >= this.#idleTimeoutMs
    this.#unused = { since: now, lastTakenAt }
    return false
  }

  /** The members live on for all other threads, and the thread's next start gives each a new instance. */
  async #end(): Promise<void> {
    const host = this.#host
    const { endpoint } = host
    endpoint.notify(MAIN, THREAD_ENDING)
    host.leavePools()
    const members = host.roots.reverse()
    for (const member of members) {
      member.forgetOtherThreads()
      if (member.instance !== undefined) member.instance.reason = { type: 'idle' }
      stopAfterMailbox(member)
    }
    endpoint.peers.flush()
    await whenGone(members)
    for (let looks = 0; !hasFinishedSending(host); looks++) await pause(endpoint.doors, looks)
    await endpoint.userServices.close()
    await endpoint.release()
    const totals = [...endpoint.counters.totals].map(([name, counts]) => [name, { ...counts }])
    endpoint.notify(MAIN, THREAD_ENDED, totals)
    process.exit()
  }
}
