// Every command that deletes passes here with the cluster that it has found. The command names that cluster first, and
// is refused if a variable has led it away from the cluster of the project.

import { jsonLine, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { harmOf } from '../harm.ts'
import type { Io } from '../io.ts'
import { type FoundLife, folderOfLife, startedLives } from '../life/find-life.ts'
import { sameCommand } from '../output/suggestion.ts'
import { clustersAt } from '../start/port-owner.ts'
import { variableOf } from './inherited-variables.ts'
import { nearestFile } from './project-file.ts'
import { projectFolder } from './project-folder.ts'
import { namingFile } from './project-name.ts'

/** The cluster that a command has found. */
export interface DeletionTarget {
  /** That of a local cluster, if the command has found it by its name or as the running one. */
  readonly name?: string | undefined
  /** Its brokers, a URL, or the folder of its data. */
  readonly address: string
  /** The variable that gave the address. */
  readonly variable?: string | undefined
}

const STATUS_MS = 5_000
/** A command may connect several times. */
const named = new WeakSet<Command>()

/** Does nothing for a command that deletes nothing. */
export async function announceDeletion(io: Io, target: DeletionTarget): Promise<void> {
  const command = io.command?.()
  if (command === undefined || harmOf(command) !== 'deletes' || named.has(command)) return
  const { address } = target
  const names = target.name === undefined ? await namesAt(io, address) : [target.name]
  const name = names.length === 1 ? names[0] : undefined
  const cluster = `${name === undefined ? 'the cluster' : `cluster "${name}"`} at ${withoutCredentials(address)}`
  const variable = target.name === undefined ? target.variable : variableOf(io, 'name')
  if (variable !== undefined && !(await isEnclosing(io, target))) {
    const own = await clustersOfProject(io)
    const isOwn = names.every((it) => it !== undefined && own.includes(it))
    if (own[0] !== undefined && !isOwn) throw ambiguous(io, variable, cluster, own[0], target, name)
  }
  named.add(command)
  const { json, quiet, yes } = command.optsWithGlobals()
  const mayAsk = yes !== true && io.stdin.isTTY === true
  if (quiet === true && !mayAsk) return
  io.stderr.write(
    json === true
      ? jsonLine({ cluster: { name, address: withoutCredentials(address), variable } })
      : `on ${printable(cluster)}${variable === undefined ? '' : `, from ${variable}`}\n`,
  )
}

/**
 * For `stop` and `restart`, after a flag or a variable has named `life`. A cluster in memory loses its data, so a
 * variable may end only one that this project has started, or that is the project's own.
 */
export async function expectMeantToEnd(io: Io, life: FoundLife): Promise<void> {
  const { name, run, claim } = life
  const isByName = io.command?.()?.optsWithGlobals()['name'] !== undefined
  const variable = isByName ? variableOf(io, 'name') : 'ACTORLOG_URL'
  if (variable === undefined || run === undefined || folderOfLife(life) !== undefined) return
  if (claim?.project === projectFolder(nearestFile()?.path)) return
  const own = await clustersOfProject(io)
  if (own[0] === undefined || own.includes(name)) return
  const target = { name, address: run.bootstrapServers }
  throw ambiguous(io, variable, `cluster "${name}" in memory`, own[0], target)
}

/** The local clusters in a list of addresses; undefined stands for any other. */
async function namesAt({ env }: Io, addresses: string): Promise<(string | undefined)[]> {
  const found = await Promise.all(addresses.split(',').map((it) => clustersAt(env, [it])))
  return [...new Set(found.map(([life]) => life?.name))]
}

/** The one that the project's file names, running or not; or else those that the project has started. */
async function clustersOfProject(io: Io): Promise<string[]> {
  const file = await namingFile(io)
  if (file !== undefined) return [file.name]
  const project = projectFolder(nearestFile()?.path)
  const lives = await startedLives(io.env, 'quick')
  return lives.filter(({ claim }) => claim?.project === project).map(({ name }) => name)
}

/** Whether the target is the cluster of `exec`, or of a program, that has handed this command its token. */
async function isEnclosing(io: Io, { name, address }: DeletionTarget): Promise<boolean> {
  const { controlInVariables } = await import('../control/find-control.ts')
  const control = name === undefined ? controlInVariables(io.env) : undefined
  if (control === undefined) return false
  const [around] = await clustersAt(io.env, [control.name])
  if (around !== undefined) {
    const names = await namesAt(io, address)
    return around.claim?.command === 'exec' && names.every((it) => it === around.name)
  }
  if (address === control.name) return true
  const { askStatus } = await import('../control/control-client.ts')
  const status = await askStatus(control, STATUS_MS, io.interrupted).catch(() => undefined)
  return status?.brokers.map(({ host, port }) => `${host}:${port}`).join(',') === address
}

function ambiguous(
  io: Io,
  variable: string,
  cluster: string,
  own: string,
  { name, address }: DeletionTarget,
  localName: string | undefined = name,
): CommandError {
  const byAddress = variable === 'SCHEMA_REGISTRY_URL' ? '--schema-registry' : '-b'
  const hasFlag = io.command?.()?.options.some((it) => [it.short, it.long].includes(byAddress))
  const isByName = name !== undefined || variable === 'ACTORLOG_URL' || !hasFlag
  const other = isByName ? ['--name', localName ?? 'NAME'] : [byAddress, address]
  const what = `${variable} points to ${cluster}, and this project to cluster "${own}"`
  return new CommandError(`${what}; nothing was changed`, {
    code: 'USAGE',
    exitCode: exitCodes.usage,
    why: [`Choose one with ${isByName ? '--name' : `--name or ${byAddress}`}`],
    tries: [sameCommand(io, { add: ['--name', own] }), sameCommand(io, { add: other })].map(
      withoutCredentials,
    ),
  })
}

function withoutCredentials(text: string): string {
  return text.replace(/(?<=:\/\/)[^/\s]*@/g, '')
}
