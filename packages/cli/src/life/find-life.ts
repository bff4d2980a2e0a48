// Finds out the state of a named cluster, from its claim and its run file, and says it in words.

import { existsSync } from 'node:fs'
import type { ProcessLook } from '@actorlog/io-node'
import { logFile, shortPath } from '@actorlog/user-io/state-folder'
import { CommandError } from '../command-error.ts'
import { type RunFile, readRunFile, runningClusters } from '../control/run-file.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { projectFolder } from '../project/project-folder.ts'
import {
  type Claim,
  claimedNames,
  isOfOtherNamespace,
  namesWith,
  observe,
  readClaim,
} from './claim.ts'
import { hasProcesses, type State } from './life-cycle.ts'

const PROBE_MS = 2_000

/** A name, and what runs under it. */
export interface FoundLife {
  readonly name: string
  readonly state: State
  /** Those that are alive, the brokers' first. */
  readonly pids: readonly number[]
  readonly claim?: Claim | undefined
  /** Where it serves, if it does. */
  readonly run?: RunFile | undefined
}

/**
 * A cluster whose pid is alive and whose control port is open needs no further proof, so no program is run for it. Of
 * any other cluster, a `quick` look may take a stranger with the same pid for its process.
 */
export async function lifeOf(
  env: Io['env'],
  name: string,
  look: ProcessLook = 'sure',
): Promise<FoundLife> {
  const life = await lookAt(env, name, 'quick')
  const isSettled = look === 'quick' || life.run !== undefined || !hasProcesses(life.state)
  return isSettled ? life : await lookAt(env, name, 'sure')
}

async function lookAt(env: Io['env'], name: string, look: ProcessLook): Promise<FoundLife> {
  const [run] = await runningClusters(env, name)
  const claim = readClaim(env, name)
  if (claim !== undefined && isOfOtherNamespace(claim) && hasProcesses(claim.life.state)) {
    // Without an answer it must count as dead, or a container could not restart on its volume.
    const served = claim.run ?? readRunFile(env, name)
    if (served !== undefined && (await isServing(served)))
      return { name, state: claim.life.state, pids: [served.pid], claim, run: served }
  }
  const { state, processes } = claim
    ? observe(claim, look)
    : { state: 'absent' as const, processes: [] }
  if (hasProcesses(state) || run === undefined) {
    const pids = processes.map(({ pid }) => pid)
    return { name, state, pids, claim, run: run && pids.includes(run.pid) ? run : undefined }
  }
  // The claim knows better than the run file whether these brokers are gone.
  if (run.pid === (claim?.brokers ?? claim?.owner)?.pid) return { name, state, pids: [], claim }
  return { name, state: run.stopping === undefined ? 'running' : 'stopping', pids: [run.pid], run }
}

/** Other programs may have both the pid and the port of a run file. A cluster knows the token, or is busy. */
export async function isServing(run: RunFile): Promise<boolean> {
  const { askStatus } = await import('../control/control-client.ts')
  return await askStatus(run, PROBE_MS).then(
    () => true,
    (error: unknown) => !(error instanceof CommandError && error.code === 'UNREACHABLE'),
  )
}

/** Every name that has a claim or a run file. */
export function allLives(env: Io['env'], look?: ProcessLook): Promise<FoundLife[]> {
  const names = new Set([...claimedNames(env), ...namesWith(env, '.json')])
  return Promise.all([...names].sort().map((name) => lifeOf(env, name, look)))
}

/** The clusters of `start` that have processes. A cluster of `exec` is meant only by its name. */
export async function startedLives(env: Io['env'], look?: ProcessLook): Promise<FoundLife[]> {
  const all = await allLives(env, look)
  return all.filter(({ state, claim }) => hasProcesses(state) && claim?.command !== 'exec')
}

/** Whether the file of another project has named the cluster. A command means such a cluster only by its name. */
export function isOfOtherProject({ name, project, config }: Claim): boolean {
  return config?.isNaming === true && name !== 'default' && project !== projectFolder(undefined)
}

/** The claims of such clusters that have processes. */
export function claimsOfOtherProjects(env: Io['env']): Claim[] {
  return claimedNames(env)
    .flatMap((name) => readClaim(env, name) ?? [])
    .filter((claim) => isOfOtherProject(claim) && hasProcesses(observe(claim, 'quick').state))
}

/** The only one, or the one called `default`. */
export function soleOrDefault<Named extends { readonly name: string }>(
  candidates: readonly Named[],
): Named | undefined {
  if (candidates.length <= 1) return candidates[0]
  const standard = candidates.find(({ name }) => name === 'default')
  if (standard !== undefined) return standard
  throw new CommandError(`${candidates.length} clusters are running`, {
    code: 'AMBIGUOUS',
    exitCode: exitCodes.usage,
    why: [`choose one with --name: ${candidates.map(({ name }) => name).join(', ')}`],
    tries: [`actorlog status --name ${candidates[0]?.name}`],
  })
}

/** The data directory; undefined if the cluster is in memory. */
export function folderOfLife({ run, claim }: FoundLife): string | undefined {
  return run?.folder ?? claim?.folder
}

/** `pid 7`, or `pids 7, 5`. */
export function pidsText(pids: readonly number[]): string {
  return `${pids.length === 1 ? 'pid' : 'pids'} ${pids.join(', ')}`
}

/** For a cluster that has processes: `cluster "shop" is starting (pid 7)`. */
export function stateText({ name, state, pids }: FoundLife): string {
  return `cluster "${name}" is ${state} (${pidsText(pids)})`
}

/** The error for a cluster that does not serve. `life` is undefined if no name was given and none has processes. */
export function notRunning(env: Io['env'], life: FoundLife | undefined): CommandError {
  const detail = { code: 'NOT_RUNNING', exitCode: exitCodes.notFound }
  if (life !== undefined && hasProcesses(life.state)) {
    const next = life.state === 'stopping' ? 'stop --now' : 'wait ready'
    const tries = [`actorlog ${next} --name ${life.name}`]
    const what =
      life.state === 'running' ? `${stateText(life)}, but does not respond` : stateText(life)
    return new CommandError(what, { ...detail, tries })
  }
  const claim = life === undefined ? readClaim(env, 'default') : life.claim
  // A claim of `default` that shows processes here is one that the search for a cluster has found dead.
  const state = life?.state ?? (claim && observe(claim, 'quick').state)
  const isDead = state !== undefined && state !== 'absent'
  const why = claim !== undefined && isDead ? deathLines(env, claim) : []
  if (life === undefined) {
    const others = claimsOfOtherProjects(env).map(
      ({ name, project }) =>
        `cluster "${name}" belongs to the project ${shortPath(project)}: to use it here, add --name ${name}`,
    )
    const what = `no cluster is running${others.length === 0 ? '' : ' for this folder'}`
    return new CommandError(what, {
      ...detail,
      why: [...why, ...others],
      tries: ['actorlog start'],
    })
  }
  const tries = [`actorlog start --name ${life.name}`]
  return new CommandError(`no cluster "${life.name}" is running`, {
    ...detail,
    why: [...why, ...othersOfProject(env)],
    tries,
  })
}

/** The clusters that a command meant before the project's file had its name, or before that file applied here. */
function othersOfProject(env: Io['env']): string[] {
  const project = projectFolder(undefined)
  return claimedNames(env)
    .flatMap((name) => readClaim(env, name) ?? [])
    .filter((it) => it.command === 'start' && (it.project === project || it.name === 'default'))
    .filter((it) => observe(it, 'quick').state === 'running')
    .map(
      (it) =>
        `cluster "${it.name}" was started in ${it.project === project ? 'this project' : shortPath(it.project)}: to use it, add --name ${it.name}`,
    )
}

/** What to say of a cluster that counts as dead only because nothing can be known of it. */
export function unknownText(claim: Claim | undefined): string | undefined {
  if (claim === undefined || !isOfOtherNamespace(claim) || !hasProcesses(claim.life.state))
    return undefined
  return `cluster "${claim.name}" was started in another pid namespace, such as a container's, and does not answer here: it may still run there (pid ${claim.owner.pid})`
}

function deathLines(env: Io['env'], claim: Claim): string[] {
  const unknown = unknownText(claim)
  if (unknown !== undefined) return [unknown]
  const { name, life } = claim
  const last = life.state === 'dead' ? life.deaths.at(-1) : undefined
  const how =
    last === undefined
      ? 'its processes ended without a stop'
      : `its brokers died too often, or could not start or stop; the last cause was ${last.how}`
  const log = logFile(env, name)
  return [
    `cluster "${name}" is dead: ${how}`,
    ...(existsSync(log) ? [`log: ${shortPath(log)}`] : []),
  ]
}
