// Waits out the transactions that a database keeps open for a client which a fault has killed or cut off. Their locks
// hold up a sound application too, so that time does not count against the application.

import { seconds } from '@actorlog/io-interfaces/wording'
import { disturbancesOf } from '../../facts/exposure.ts'
import { GRACE_MS } from '../faults/performers/deployment.ts'
import type { Run } from './run.ts'

const LOOK_MS = 1_000
/** For the last call of a process to reach the database, and for the age of its transaction to come back. */
const DELAY_MS = 2_000
/** By default, MongoDB ends such a transaction after 60 to 90 s. */
const WAIT_MS_MAX = 300_000

/** Keeps `lockedUntilMs` of the histories up to date, until the run is over. */
export async function watchLocks(run: Run): Promise<void> {
  if (run.world.abandonedTransactions === undefined) return
  while (await run.runner.context.waits.sleep(LOOK_MS)) await lockAgeMs(run)
}

/** Waits while there is such a transaction, and the applications have input that they have not finished. */
export async function awaitLocks(run: Run): Promise<void> {
  const { world, applications, watcher } = run
  const { context, requests } = run.runner
  const isOver = (): boolean => watcher.hasFinding || applications.exit !== undefined
  if (world.abandonedTransactions === undefined || isOver()) return
  await Promise.all(applications.runners.map(({ instances }) => instances.restarted()))
  let ageMs = await lockAgeMs(run)
  if (ageMs === undefined) return
  world.noticed?.("the database holds a dead client's transaction, which is waited out")
  const { accepted } = context.history.http
  const acceptedBefore = accepted.length
  let resume: (() => void) | undefined
  while (ageMs !== undefined && !isOver()) {
    // Only a further request shows whether the locks keep an API from serving.
    if (!requests.isUsed || accepted.length > acceptedBefore) resume ??= applications.pauseInput()
    if (!(await context.waits.sleep(LOOK_MS))) break
    if (resume && applications.hasFinishedInput && (await watcher.undelivered(run.plan)) === 0)
      break
    if (ageMs > WAIT_MS_MAX)
      world.giveUp?.(
        `the database has held the transaction of a dead client for ${seconds(ageMs)}; lower its transactionLifetimeLimitSeconds`,
      )
    ageMs = await lockAgeMs(run)
  }
  resume?.()
}

/** The age of the youngest such transaction; undefined if there is none. */
async function lockAgeMs({ world, applications }: Run): Promise<number | undefined> {
  const histories = applications.runners.map(({ context }) => context.history)
  // An application that keeps failing amid its transactions must not earn time by that.
  const lastFaultMs = histories
    .flatMap(disturbancesOf)
    .filter(({ kind }) => kind !== 'exit')
    .map(({ event, toMs }) => toMs + (event.type === 'terminated' ? GRACE_MS : 0))
    .reduce((a, b) => Math.max(a, b), -Infinity)
  const ages = ((await world.abandonedTransactions?.()) ?? []).filter(
    (ms) => world.nowMs - ms <= lastFaultMs + DELAY_MS,
  )
  if (ages.length === 0) return undefined
  const ageMs = Math.min(...ages)
  if (ageMs <= WAIT_MS_MAX) for (const history of histories) history.lockedUntilMs = world.nowMs
  return ageMs
}
