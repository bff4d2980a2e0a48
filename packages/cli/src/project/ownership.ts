// One checkout never ends or empties the cluster of another, unless the command names that cluster. A cluster belongs
// to the checkout that started it, and its data to the checkout that made the data. What was started outside any
// checkout, or in a folder that is gone, belongs to nobody. A command outside any checkout is never refused.
// Likewise, a package of a workspace loses only the data that a start in that package has made.

import { existsSync } from 'node:fs'
import { shortPath } from '@actorlog/user-io/state-folder'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { harmOf, losesData } from '../harm.ts'
import type { Io } from '../io.ts'
import { type FoundLife, folderOfLife } from '../life/find-life.ts'
import { hasProcesses } from '../life/life-cycle.ts'
import { sameCommand } from '../output/suggestion.ts'
import { configFilesIn } from '../start/config-file-path.ts'
import { checkoutOfFile, repositoryOf } from './checkout.ts'
import { isStartedHere, type Origin, originOfData, perCheckoutAdvice } from './data-owner.ts'
import { isInPackage, projectFolder } from './project-folder.ts'
import type { NamingFile } from './project-name.ts'

/**
 * Throws if the running command would end or empty what belongs to another checkout. `file` is that of the current
 * directory, if it has a name.
 */
export function expectOwn(
  io: Io,
  life: FoundLife,
  file: NamingFile | undefined,
  advice: string = adviceFor(file),
): void {
  const harm = harmOf(io.command?.())
  if (harm === undefined || !hasProcesses(life.state)) return
  const { name, claim } = life
  const folder = folderOfLife(life)
  const isLoss = losesData(harm, folder)
  const starter = claim && otherCheckout(claim, file)
  const origin = folder === undefined ? undefined : originOfData(folder)
  const isBorrowed = origin !== undefined && origin.project !== claim?.project
  const maker = isLoss && isBorrowed ? otherCheckout(origin, file) : undefined
  const owner = starter ?? maker
  if (owner !== undefined) {
    const whose = `${starter === undefined ? 'the data of ' : ''}${belongsText(name, owner)}`
    throw refusal(io, whose, name, [...borrowedDataLines(life, file), advice])
  }
  if (isLoss && name === file?.name)
    expectDataOfPackage(io, folder === undefined ? claim : origin, file)
}

/** In a package below `file`, throws unless the data of the file's cluster was made in that package. */
export function expectDataOfPackage(io: Io, origin: Origin | undefined, file: NamingFile): void {
  if (!isInPackage(file.path) || isStartedHere(origin)) return
  const workspace = shortPath(projectFolder(file.path))
  const whose = `the data of cluster "${file.name}" belongs to the workspace ${workspace}`
  throw refusal(io, whose, file.name, [
    'For a cluster of this package, give each command another --name',
  ])
}

function currentCheckout(file: Pick<NamingFile, 'path'> | undefined): string | undefined {
  return file === undefined ? repositoryOf('.') : checkoutOfFile(file.path)
}

/** The checkout that a cluster or its data belongs to; undefined if that is the current one, or there is none. */
export function otherCheckout(
  origin: Origin,
  file: Pick<NamingFile, 'path'> | undefined,
): string | undefined {
  const here = currentCheckout(file)
  const owners = checkoutsOf(origin, file)
  return here === undefined || owners.includes(here) ? undefined : owners[0]
}

/** With `--config`, the file and the start may be in two checkouts. The cluster then belongs to both. */
function checkoutsOf(origin: Origin, file: Pick<NamingFile, 'path'> | undefined): string[] {
  return [origin.project, origin.startedIn ?? []].flat().flatMap((folder) => {
    if (!existsSync(folder)) return []
    const standsIn = file !== undefined && configFilesIn(folder).length > 0
    return repositoryOf(folder) ?? (standsIn ? folder : [])
  })
}

export function belongsText(name: string, checkout: string): string {
  return `cluster "${name}" belongs to the checkout ${shortPath(checkout)}`
}

/** Both checkouts are refused then, so each must hear of the other's part, and of the way out. */
function borrowedDataLines(life: FoundLife, file: NamingFile | undefined): string[] {
  const { claim } = life
  const folder = folderOfLife(life)
  const origin = folder === undefined ? undefined : originOfData(folder)
  if (claim === undefined || origin === undefined) return []
  const [starter] = checkoutsOf(claim, file)
  const [maker] = checkoutsOf(origin, file)
  if (starter === undefined || maker === undefined || starter === maker) return []
  return [
    `The checkout ${shortPath(starter)} has started it on the data of ${shortPath(maker)}. To give it back, run 'actorlog stop' in the first, and 'actorlog start' in the second`,
  ]
}

function adviceFor(file: NamingFile | undefined): string {
  return file === undefined
    ? 'For a cluster of its own, give actorlog.config.yaml a name, and the line:  perCheckout: true'
    : perCheckoutAdvice(file.path)
}

function refusal(io: Io, what: string, name: string, why: readonly string[]): CommandError {
  return new CommandError(`${what}; nothing was changed`, {
    code: 'USAGE',
    exitCode: exitCodes.usage,
    why: [...why, `If you do mean that cluster, add --name ${name}`],
    tries: [sameCommand(io, { add: ['--name', name] })],
  })
}
