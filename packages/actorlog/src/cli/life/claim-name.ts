// The first thing that a start does: it takes its cluster's name, or finds out who has it.

import { CommandError } from '../command-error.ts'
import { readRunFile } from '../control/run-file.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { type Claim, OwnClaim } from './claim.ts'
import { type FoundLife, lifeOf, pidsText, stateText } from './find-life.ts'
import { answer } from './life-cycle.ts'

const PROBE_MS = 2_000
/** How often the name may be given up between our attempt and our look at its owner. */
const ATTEMPTS_MAX = 20

/** The claim, or the cluster that has the name. */
export async function claimName(
  env: Io['env'],
  wanted: Pick<Claim, 'name' | 'command' | 'project' | 'config'>,
): Promise<OwnClaim | FoundLife> {
  for (let attempt = 1; ; attempt++) {
    const unclaimed = await runsWithoutClaim(env, wanted.name)
    const own = unclaimed ?? OwnClaim.take(env, wanted)
    if (own !== undefined) return own
    const life = await lifeOf(env, wanted.name)
    if (answer('start', life.state) === 'taken' || attempt === ATTEMPTS_MAX) return life
  }
}

/** A cluster of 0.4.0 or earlier. */
async function runsWithoutClaim(env: Io['env'], name: string): Promise<FoundLife | undefined> {
  if (readRunFile(env, name) === undefined) return undefined
  const life = await lifeOf(env, name)
  if (life.claim !== undefined || life.run === undefined) return undefined
  const { askStatus } = await import('../control/control-client.ts')
  // After a reboot, other programs may have both the pid and the port. A cluster knows the token, or is busy.
  const isOurs = await askStatus(life.run, PROBE_MS).then(
    () => true,
    (error: unknown) => !(error instanceof CommandError && error.code === 'UNREACHABLE'),
  )
  return isOurs ? life : undefined
}

/** The error for a start whose name `life` has. */
export function nameTaken(
  life: FoundLife,
  why: readonly string[] = [],
  other = 'actorlog start --name other --port 19092',
): CommandError {
  const { name, state, run, pids } = life
  const what =
    state === 'running' && run !== undefined
      ? `cluster "${name}" is already running at ${run.bootstrapServers} (${pidsText(pids)})`
      : stateText(life)
  return new CommandError(what, {
    code: 'RUNNING',
    exitCode: exitCodes.taken,
    why,
    tries: [`actorlog stop --name ${name}`, other],
  })
}
