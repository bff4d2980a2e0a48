// Notices a kill that has not reached the application, as when its command is only the client of a container's engine.
// Open connections alone do not show that, since they may be those of a sidecar.

import { firstFaultMs } from '../../facts/exposure.ts'
import type { ApplicationHistory } from '../../tap/application-history.ts'
import type { ConnectionState } from '../../tap/tapped-socket.ts'
import type { RunnerContext } from './context.ts'

/** A worker outside the process group may end only when it misses its parent. */
const CLOSE_MS = 10_000
/** Without any work in this time after a request, the restart is not delayed further. */
const QUIET_MS = 1_000
const REASON =
  "the kill closed none of the application's connections, so the application is still running outside its command; stop it, and if it is in a container, add --container NAME"

/** A kill whose command has ended. */
interface Kill {
  /** Those that the application had at the kill. */
  readonly connections: readonly ConnectionState[]
  readonly hitEngineClient: boolean
  /** No other instance runs, which could work through the same sidecar. */
  readonly isAlone: () => boolean
}

/** Ends the run if no connection closes, and either the kill has hit an engine's client or the work goes on. */
export async function expectKilled(
  { world, waits, history }: RunnerContext,
  { connections, hitEngineClient, isAlone }: Kill,
): Promise<void> {
  const hasEnded = (): boolean =>
    connections.some(({ closedBy }) => closedBy === 'client') ||
    // The end of a connection that the broker does not read cannot be seen.
    connections.every(({ closedBy, isPaused }) => closedBy !== undefined || isPaused)
  const work = (): number => history.counts.commits + history.sends.counts.sent
  const [killedMs, workBefore] = [world.nowMs, work()]
  const requests = (): number => connections.reduce((sum, each) => sum + each.requests, 0)
  const requestsBefore = requests()
  // A client that sends nothing may only lack CPU time, so its silence does not show that it has no work.
  await waits.until(() => hasEnded() || requests() > requestsBefore, CLOSE_MS - QUIET_MS)
  if (await waits.until(hasEnded, QUIET_MS)) return
  const leftMs = killedMs + CLOSE_MS - world.nowMs
  const isSuspected = hitEngineClient || (isAlone() && work() > workBefore)
  if ((isSuspected && (await waits.until(hasEnded, Math.max(0, leftMs)))) || waits.isOver) return
  if (hitEngineClient || (isSuspected && isAlone() && hasWorkedSince(history, killedMs)))
    world.giveUp?.(REASON)
  else history.hasUnkilledClient = true
}

/** A sidecar may still send and commit earlier work. It may also move new inputs to dead letters by itself. */
function hasWorkedSince(history: ApplicationHistory, sinceMs: number): boolean {
  const { sends, reads } = history
  const faultMs = firstFaultMs(history)
  const usual = new Set(sends.all.flatMap(({ topic, atMs }) => (atMs <= faultMs ? topic : [])))
  return (
    sends.all.every(({ topic, atMs }) => atMs < sinceMs || usual.has(topic)) &&
    reads.some((each) =>
      [...each.firstFetchTimes()].some(([offset, atMs]) => atMs > sinceMs && each.commitOf(offset)),
    )
  )
}
