// Ends a cluster in any state, and waits until its processes are gone. A signal goes only to a process that was
// identified just before.

import { identifyProcess, type ProcessMark } from '@actorlog/io-node'
import type { Warn } from '@actorlog/user-io'
import { CommandError } from '../command-error.ts'
import { readRunFile, removeRunFile } from '../control/run-file.ts'
import type { Cutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { failureError, uncleanShutdown } from '../start/failure.ts'
import type { ProgressWatch } from '../start/progress.ts'
import { type Claim, isOfOtherNamespace, readClaim, removeClaim } from './claim.ts'
import { type FoundLife, lifeOf, pidsText, stateText } from './find-life.ts'
import { hasProcesses } from './life-cycle.ts'
import { isOfOtherVersion, otherVersionError } from './other-version.ts'
import { StopRequest, signal } from './stop-request.ts'

const LOOK_MS = 20
/** How long `--now` lets each process end by itself. */
const GRACE_MS = 1_500
/** How long a supervisor may take to follow its brokers. */
const SUPERVISOR_MS = 5_000
/** A sure look at a process may run a program, so it is taken only after this time without a sign of life. */
const IDENTIFY_MS = 2_000
/** A supervisor that has not followed its brokers by then may be paused. */
const RESUME_MS = 1_000

/** One call of `stop`. */
export interface Stopping {
  readonly io: Io
  readonly now: boolean
  readonly cutoff: Cutoff
  readonly progress: ProgressWatch
  readonly warn: Warn
}

/** Resolves to the pids that had to be killed. */
export async function endCluster(life: FoundLife, stopping: Stopping): Promise<number[]> {
  const { claim, run } = life
  if (claim === undefined) return await endUnclaimed(life, stopping)
  if (run !== undefined && isOfOtherNamespace(claim))
    return await endInOtherNamespace(claim, stopping)
  return await endClaimed(claim, stopping)
}

/** A cluster of this version has no claim only just before its end, or until it has put back a deleted one. */
async function endUnclaimed(life: FoundLife, stopping: Stopping): Promise<number[]> {
  const { io, cutoff } = stopping
  if (isOfOtherVersion(life)) throw otherVersionError(life)
  if (cutoff.isReached) throw cutoff.error(`${stateText(life)}, and has not ended`)
  await cutoff.pause(LOOK_MS)
  const next = await lifeOf(io.env, life.name)
  return hasProcesses(next.state) ? await endCluster(next, stopping) : []
}

async function endClaimed(first: Claim, stopping: Stopping): Promise<number[]> {
  const { io, now, cutoff, progress } = stopping
  const graceMs = graceOf(cutoff)
  const begun = performance.now()
  const killed = new Set<number>()
  const isAlive = aliveTest()
  using request = new StopRequest(io.env, now)
  let claim = first
  let aloneSince: number | undefined
  let isResumed = process.platform === 'win32'
  let heldAt = begun
  for (;;) {
    const current = readClaim(io.env, first.name)
    const isHeld = current?.id === first.id
    if (isHeld) [claim, heldAt] = [current, performance.now()]
    const { owner, brokers, child } = claim
    const file = readRunFile(io.env, first.name)
    const isAtWork = request.isAcceptedBy(brokers) && file?.pid === brokers?.pid
    const alive = [brokers ?? [], child ?? [], owner].flat().filter((it) => isAlive(it, isAtWork))
    // An owner that has given the name up only prints its last lines, or is a program with more to do.
    const isOver = !isHeld && performance.now() - heldAt > GRACE_MS && alive[0] === owner
    // Just before it ended, the owner may have handed the claim to the background process.
    if ((alive.length === 0 && isUnchanged(io, claim)) || isOver) break
    if (alive[0] === owner && request.isAcceptedBy(brokers)) {
      // The brokers have stopped in good order. A paused supervisor has only its own end left to do.
      aloneSince ??= performance.now()
      if (!isResumed && (cutoff.isTimedOut || performance.now() - aloneSince > RESUME_MS)) {
        isResumed = true
        if (isHeld) signal(owner, 'SIGCONT')
      }
      if (!now && (cutoff.isTimedOut || performance.now() - aloneSince > SUPERVISOR_MS)) {
        stopping.warn(
          `the brokers have stopped, but their supervisor (pid ${owner.pid}) has not ended yet`,
        )
        break
      }
    }
    if (cutoff.isReached) throw gaveUp(first.name, alive, stopping)
    request.send(claim)
    progress.heard(file?.stopping)
    // An owner that still answers ends in good order once its brokers, or the command of `exec`, are gone.
    const waitedMs = now ? performance.now() - begun : 0
    for (const mark of alive.filter(({ pid }) => !killed.has(pid))) {
      const isDue = mark === owner ? isHeld && waitedMs > 2 * graceMs : waitedMs > graceMs
      if (isDue && signal(mark, 'SIGKILL')) killed.add(mark.pid)
    }
    await cutoff.pause(LOOK_MS)
  }
  // The owner may have recorded a failure after the last look, just before it ended.
  const last = readClaim(io.env, claim.name)
  forget(io.env, claim)
  checkEnd(last?.id === claim.id ? last : claim)
  return [...killed]
}

/** Its processes cannot be seen from here, so the end of its claim is the sign that it has stopped. */
async function endInOtherNamespace(claim: Claim, stopping: Stopping): Promise<number[]> {
  const { io, now, cutoff, progress } = stopping
  using request = new StopRequest(io.env, now)
  for (;;) {
    const current = readClaim(io.env, claim.name)
    if (current?.id !== claim.id) return []
    checkEnd(current)
    if (cutoff.isReached)
      throw cutoff.error(
        `cluster "${claim.name}" (pid ${claim.owner.pid} in another pid namespace) has not ended`,
      )
    request.send(claim)
    progress.heard(readRunFile(io.env, claim.name)?.stopping)
    await cutoff.pause(LOOK_MS)
  }
}

/** An owner that was asked to stop leaves the state `dead` only if the shutdown has failed. */
function checkEnd({ life }: Claim): void {
  const death = life.state === 'dead' ? life.deaths.at(-1) : undefined
  if (death !== undefined) throw failureError(uncleanShutdown(death.how))
}

/** Removes what a cluster whose processes are gone has left in the run folder, except its log. */
export function forget(env: Io['env'], claim: Claim): void {
  tidy(() => {
    if (claim.brokers !== undefined) removeRunFile(env, claim.name, claim.brokers.pid)
    removeClaim(env, claim)
  })
}

function tidy(remove: () => void): void {
  try {
    remove()
  } catch {
    // The folder is read-only for this process. Commands see that the files are stale, and a start replaces them.
  }
}

function isUnchanged({ env }: Io, { name, id, owner, brokers }: Claim): boolean {
  const current = readClaim(env, name)
  if (current?.id !== id) return true
  return current.owner.pid === owner.pid && current.brokers?.pid === brokers?.pid
}

function graceOf(cutoff: Cutoff): number {
  return Math.min(GRACE_MS, Math.ceil(cutoff.remainingMs / 4))
}

/** `isAtWork`: the cluster has accepted the request and still has its run file, which is a sign of life. */
function aliveTest(): (mark: ProcessMark, isAtWork?: boolean) => boolean {
  const knownAt = new Map<number, number>()
  const gone = new Set<number>()
  return (mark, isAtWork = false) => {
    if (gone.has(mark.pid)) return false
    const at = performance.now()
    const isDue = !isAtWork && at - (knownAt.get(mark.pid) ?? at) > IDENTIFY_MS
    if (identifyProcess(mark, isDue ? 'sure' : 'quick') === 'gone') gone.add(mark.pid)
    if (isDue || isAtWork || !knownAt.has(mark.pid)) knownAt.set(mark.pid, performance.now())
    return !gone.has(mark.pid)
  }
}

function gaveUp(name: string, alive: readonly ProcessMark[], stopping: Stopping): CommandError {
  const { now, cutoff, progress } = stopping
  const pids = pidsText(alive.map(({ pid }) => pid))
  const state = progress.standing === '' ? 'has not ended' : `is still stopping${progress.standing}`
  const what = `cluster "${name}" (${pids}) ${state}`
  const tries = now ? [] : [`actorlog stop --now --name ${name}`]
  if (cutoff.isReached) return cutoff.error(what, ...tries)
  return new CommandError(what, { code: 'TIMED_OUT', exitCode: exitCodes.unreachable, tries })
}
