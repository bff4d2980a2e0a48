// `restart` of a cluster that has processes: ends it, and waits until its supervisor has started it again.

import { existsSync } from 'node:fs'
import { isProcessAlive } from '@actorlog/io-node'
import { logFile } from '@actorlog/user-io/state-folder'
import { CommandError, usageError } from '../command-error.ts'
import { type Cutoff, withCutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { type Claim, isOfOtherNamespace, readClaim } from '../life/claim.ts'
import { endCluster } from '../life/end-cluster.ts'
import type { FoundLife } from '../life/find-life.ts'
import { otherVersionError } from '../life/other-version.ts'
import { confirmed } from '../output/confirmed.ts'
import { sameCommand } from '../output/suggestion.ts'
import { warner } from '../output/warning.ts'
import { changedFileWarning, startedConfig } from '../project/started-config.ts'
import { showReady } from '../start/attended.ts'
import { startedBadly } from '../start/detach.ts'
import { ProgressWatch } from '../start/progress.ts'
import { requestRestart } from './restart-request.ts'
import { startAgain } from './start-again.ts'

const LOOK_MS = 20
/** A supervisor takes the name again at once. One that has ended keeps its pid until its parent looks. */
const UNCLAIMED_MS = 5_000

/** The flags of `restart`. */
export interface RestartFlags {
  readonly now?: boolean
  readonly yes?: boolean
}

export async function restartRunning(
  io: Io,
  globals: Globals,
  life: FoundLife,
  { now = false, yes = false }: RestartFlags,
): Promise<void> {
  const claim = restartableClaim(life)
  if (claim.folder === undefined && !(await mayLoseData(io, life.name, yes))) return
  const warn = warner(io, globals)
  const begun = performance.now()
  using _request = requestRestart(io.env, claim)
  const killed = await withCutoff(io, globals.timeoutMs, (cutoff) => {
    const progress = new ProgressWatch(io, globals, cutoff)
    return endCluster(life, { io, now, cutoff, progress, warn }).finally(() => progress.end())
  })
  const hasSupervisor = life.pids.includes(claim.owner.pid) && !killed.includes(claim.owner.pid)
  if (!hasSupervisor) return await startAgain(io, globals, life.name)
  // A large directory may take long to open, so only --timeout limits this wait.
  const next = await withCutoff(io, globals.limitMs, (cutoff) => successorOf(io, claim, cutoff))
  const { config } = claim
  if (config?.digest !== undefined && existsSync(config.path)) {
    const changed = changedFileWarning(claim, await startedConfig(config.path, config.isNaming))
    if (changed !== undefined) warn(changed)
  }
  const ready = { ...next.ready, ms: Math.round(performance.now() - begun) }
  showReady(io, globals, ready, { keys: false, pid: next.brokers?.pid })
}

/** Throws, before anything is stopped, for a cluster that would not come back. */
function restartableClaim(life: FoundLife): Claim {
  const { name, claim, state } = life
  const refusal = (why: string, ...tries: readonly string[]): CommandError =>
    new CommandError(`cluster "${name}" cannot be restarted, and is left as it is`, {
      code: 'REFUSED',
      exitCode: exitCodes.usage,
      why: [why],
      tries,
    })
  if (claim?.command === 'exec') throw refusal('it belongs to exec, and ends with its command')
  if (claim !== undefined && isOfOtherNamespace(claim))
    throw refusal("it runs in another pid namespace, such as a container's: restart it there")
  if (claim?.isRestartable === true) return claim
  if (state === 'starting') throw refusal('it has only just begun to start', 'actorlog wait ready')
  throw otherVersionError(life)
}

async function mayLoseData(io: Io, name: string, isSure: boolean): Promise<boolean> {
  const what = `cluster "${name}" is in memory, so a restart deletes its topics, records and groups`
  if (!isSure && io.stdin.isTTY !== true)
    throw usageError(what, sameCommand(io, { add: ['--yes'] }))
  return await confirmed(io, isSure, `${what}. Restart it`)
}

/** The claim that the same supervisor takes next, once its cluster is ready. */
async function successorOf(
  { env }: Io,
  { name, id, owner }: Claim,
  cutoff: Cutoff,
): Promise<Claim & Required<Pick<Claim, 'ready'>>> {
  for (let claimedAt = performance.now(); ;) {
    const next = readClaim(env, name)
    const isNext = next !== undefined && next.id !== id && next.owner.pid === owner.pid
    if (isNext && next.life.state === 'running' && next.ready) return { ...next, ready: next.ready }
    if (isNext) claimedAt = performance.now()
    if (!isProcessAlive(owner.pid) || performance.now() - claimedAt > UNCLAIMED_MS)
      throw startedBadly(logFile(env, name), exitCodes.clusterError)
    if (cutoff.isReached) throw cutoff.error(`cluster "${name}" has stopped, and is not ready yet`)
    await cutoff.pause(LOOK_MS)
  }
}
