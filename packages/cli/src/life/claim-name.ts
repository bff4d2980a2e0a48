// The first thing that a start does: it takes its cluster's name, or finds out who has it.

import { CommandError } from '../command-error.ts'
import { readRunFile } from '../control/run-file.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { otherCheckout } from '../project/ownership.ts'
import { nearestFile } from '../project/project-file.ts'
import { type Claim, isOfOtherNamespace, OwnClaim, readClaim } from './claim.ts'
import { type FoundLife, isServing, lifeOf, pidsText, stateText } from './find-life.ts'
import { answer } from './life-cycle.ts'

/** How often the name may be given up between our attempt and our look at its owner. */
const ATTEMPTS_MAX = 20

/** The claim, or the cluster that has the name. */
export async function claimName(
  env: Io['env'],
  wanted: Pick<Claim, 'name' | 'command' | 'project' | 'config'>,
): Promise<OwnClaim | FoundLife> {
  for (let attempt = 1; ; attempt++) {
    const unseen =
      (await servingCluster(env, wanted.name)) ?? (await runsInOtherNamespace(env, wanted.name))
    const own = unseen ?? OwnClaim.take(env, wanted)
    if (own !== undefined) return own
    const life = await lifeOf(env, wanted.name)
    if (answer('start', life.state) === 'taken' || attempt === ATTEMPTS_MAX) return life
  }
}

/** A cluster that answers needs no look at its processes. */
async function servingCluster(env: Io['env'], name: string): Promise<FoundLife | undefined> {
  if (readRunFile(env, name) === undefined) return undefined
  const life = await lifeOf(env, name, 'quick')
  return life.run !== undefined && (await isServing(life.run)) ? life : undefined
}

/** `OwnClaim.take` goes by pids, and would take such a cluster for dead. */
async function runsInOtherNamespace(env: Io['env'], name: string): Promise<FoundLife | undefined> {
  const claim = readClaim(env, name)
  if (claim === undefined || !isOfOtherNamespace(claim)) return undefined
  const life = await lifeOf(env, name)
  return life.run === undefined ? undefined : life
}

/** The error for a start whose name `life` has. */
export function nameTaken(
  life: FoundLife,
  why: readonly string[] = [],
  other = 'actorlog start --name other --port 19092',
): CommandError {
  const { name, state, run, pids } = life
  const isForeign =
    life.claim !== undefined && otherCheckout(life.claim, nearestFile()) !== undefined
  const what =
    state === 'running' && run !== undefined
      ? `cluster "${name}" is already running at ${run.bootstrapServers} (${pidsText(pids)})`
      : stateText(life)
  return new CommandError(what, {
    code: 'RUNNING',
    exitCode: exitCodes.taken,
    why,
    // A stop by name would end the cluster of another checkout.
    tries: isForeign ? [other] : [`actorlog stop --name ${name}`, other],
  })
}
