// Remembers which folders have run `start` for the current or last run of a cluster, also if it was running already.
// `run/NAME.starters` has a file for each folder, so that starts at the same time do not overwrite each other.

import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runFolder } from '../../library/state-folder.ts'
import type { Io } from '../io.ts'
import { type Claim, listed } from '../life/claim.ts'
import { readLastStart } from '../restart/last-start.ts'
import { realFolder } from './checkout.ts'
import type { Origin } from './data-owner.ts'
import { projectOf } from './project-folder.ts'
import { digestOf } from './recorded-name.ts'

/** The topics that a package found in the cluster of its root. `unused`: only packages have used that data. */
export type RootTopics = readonly string[] | 'unknown' | 'unused'

/** One folder's latest `start`. */
export interface Starter extends Origin {
  readonly startedIn: string
  readonly atMs: number
  /** The data directory; undefined in memory. */
  readonly folder: string | undefined
  /** Set if the start was in a package, and only the root's file has chosen the cluster. */
  readonly rootTopics: RootTopics | undefined
  /** The start was in a package, and took `default` because the root was running its cluster. */
  readonly isBesideRoot?: boolean
}

/** A run of a cluster. Without a claim, it is the last run that has ended. */
export interface Run {
  readonly name: string
  readonly claim?: Claim | undefined
  /** The data directory in question, if there is no claim. */
  readonly folder?: string | undefined
}

interface StarterFile extends Starter {
  /** Where the run began. Earlier releases do not remove the files of the run before theirs. */
  readonly runStartedIn: string
}

/** In the order of their starts. */
export function startersOf(env: Io['env'], run: Run): Starter[] {
  const first = firstStarter(env, run)
  if (first === undefined) return []
  const folder = folderOf(env, run.name)
  const recorded = listed(folder)
    .filter((entry) => entry.endsWith('.json'))
    .flatMap((entry) => readStarter(join(folder, entry)) ?? [])
    .filter(({ runStartedIn }) => runStartedIn === first.startedIn)
    .sort((a, b) => a.atMs - b.atMs)
  return recorded.some((it) => it.startedIn === first.startedIn) ? recorded : [first, ...recorded]
}

/** The latest of those starts that was in the current project or package. */
export function ownStart(starters: readonly Starter[]): Starter | undefined {
  return starters.findLast(({ startedIn }) => projectOf(startedIn) === projectOf('.'))
}

/** Adds the current directory to the starters of the run that has `claim`. */
export async function recordStarter(
  env: Io['env'],
  claim: Claim,
  start: Pick<Starter, 'project' | 'folder' | 'rootTopics' | 'isBesideRoot'>,
): Promise<void> {
  const startedIn = realFolder('.')
  const runStartedIn = claim.startedIn ?? claim.project
  const file: StarterFile = { ...start, startedIn, runStartedIn, atMs: Date.now() }
  const folder = folderOf(env, claim.name)
  const draft = join(folder, `${process.pid}.draft`)
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  writeFileSync(draft, JSON.stringify(file), { mode: 0o600 })
  renameSync(draft, join(folder, `${await digestOf(startedIn)}.json`))
}

export function forgetStarters(env: Io['env'], name: string): void {
  rmSync(folderOf(env, name), { recursive: true, force: true })
}

/** What is known of the start that began the run, even if an earlier release has made that start. */
function firstStarter(env: Io['env'], run: Run): Starter | undefined {
  const origin = run.claim ?? lastOrigin(env, run.name)
  if (origin === undefined) return undefined
  const { project, startedIn = project } = origin
  const { folder } = run.claim ?? run
  // Nothing shows whether the root has used stored data between two starts of a package.
  const found = folder === undefined ? 'unused' : 'unknown'
  const rootTopics = projectOf(startedIn) !== project ? found : undefined
  return { project, startedIn, atMs: 0, folder, rootTopics }
}

function lastOrigin(env: Io['env'], name: string): Origin | undefined {
  const last = readLastStart(env, name)
  return last && { project: last.project, startedIn: realFolder(last.directory) }
}

function readStarter(path: string): StarterFile | undefined {
  try {
    const file: StarterFile = JSON.parse(readFileSync(path, 'utf8'))
    return [file.project, file.startedIn].every((it) => typeof it === 'string') ? file : undefined
  } catch {
    // The next run has removed the file, or a power cut has damaged it.
    return undefined
  }
}

function folderOf(env: Io['env'], name: string): string {
  return join(runFolder(env), `${name}.starters`)
}
