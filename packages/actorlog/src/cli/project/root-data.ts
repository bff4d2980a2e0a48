// Keeps the script of a package from deleting the data of its workspace's root. Release 0.5.0 gave such a script a
// cluster of its own, and 0.6.0 gave it the root's. A script that only uses the root's running cluster is of the second
// kind, and may delete. A script that starts, stops if running, or purges may be of either kind.

import { dirname } from 'node:path'
import { shortPath } from '../../library/state-folder.ts'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { type Harm, harmOf, losesData } from '../harm.ts'
import type { Io } from '../io.ts'
import { type FoundLife, folderOfLife, lifeOf } from '../life/find-life.ts'
import { sameCommand } from '../output/suggestion.ts'
import { warnAlways } from '../output/warning.ts'
import { originOfData } from './data-owner.ts'
import { hasPackageData } from './package-clusters.ts'
import { projectFolder, projectOf } from './project-folder.ts'
import type { NamingFile } from './project-name.ts'
import { ownStart, type RootTopics, type Starter, startersOf } from './starters.ts'

/** For a command in a package, on the running cluster of `file`. */
export async function expectRootDataKept(io: Io, life: FoundLife, file: NamingFile): Promise<void> {
  const harm = harmOf(io.command?.())
  const folder = folderOfLife(life)
  if (harm === undefined) return
  const starters = startersOf(io.env, life)
  const isLoss = losesData(harm, folder)
  if (!isLoss && starters.every(({ rootTopics }) => rootTopics !== undefined)) return
  if (!(await mayMeanOwnCluster(io, starters))) return
  const topics = knownRootTopics(starters, folder)
  if (topics === 'unused') return
  if (isLoss && deletesRecordsOf(harm, topics)) throw rootDataRefusal(io, file)
  warnAlways(io, rootDataWarning(file))
}

/** For `purge` in a package. */
export function expectPackageData(io: Io, folder: string, file: NamingFile): void {
  const starters = startersOf(io.env, { name: file.name, folder })
  const madeIn = originOfData(folder)?.startedIn
  const isMadeHere = madeIn !== undefined && projectOf(madeIn) === projectFolder(undefined)
  if (isMadeHere && knownRootTopics(starters, folder) === 'unused') return
  throw rootDataRefusal(io, file)
}

/** What a package has found holds until the root starts the cluster again. */
export function knownRootTopics(
  starters: readonly Starter[],
  folder: string | undefined,
): RootTopics {
  const latest = starters.at(-1)
  return latest?.folder === folder ? (latest?.rootTopics ?? 'unknown') : 'unknown'
}

export function rootDataWarning(file: NamingFile): string {
  return `${rootDataText(file)}. If you mean that cluster, add --name ${file.name}. ${ownClusterAdvice(file)}`
}

export function rootDataRefusal(io: Io, file: NamingFile, ...why: string[]): CommandError {
  return new CommandError(`${rootDataText(file)}; nothing was changed`, {
    code: 'USAGE',
    exitCode: exitCodes.usage,
    why: [...why, ownClusterAdvice(file), `If you do mean that data, add --name ${file.name}`],
    tries: [sameCommand(io, { add: ['--name', ownName(file)] })],
  })
}

export function ownClusterAdvice(file: NamingFile): string {
  return `For a cluster of this package, add --name ${ownName(file)} to each command`
}

function ownName({ name }: NamingFile): string {
  return name === 'default' ? 'other' : 'default'
}

function rootDataText({ name, path }: NamingFile): string {
  return `cluster "${name}" has data of the workspace ${shortPath(dirname(path))}`
}

/** Whether this command would have found a cluster, or succeeded without one, on 0.5.0. */
async function mayMeanOwnCluster(io: Io, starters: readonly Starter[]): Promise<boolean> {
  const own = ownStart(starters)
  if (own !== undefined) return own.rootTopics !== undefined
  if (starters.some(({ rootTopics }) => rootTopics !== undefined)) return true
  if (io.command?.().opts()['ifRunning'] === true || hasPackageData(io.env)) return true
  const { run, claim } = await lifeOf(io.env, 'default', 'quick')
  return run !== undefined && claim?.config?.isNaming !== true
}

function deletesRecordsOf(harm: Harm, topics: readonly string[] | 'unknown'): boolean {
  if (typeof harm === 'string') return harm !== 'deletes'
  return topics === 'unknown' || harm.topics.some((it) => topics.includes(it))
}
