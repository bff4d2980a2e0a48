// Remembers in `run/NAME.start` how a cluster was last started, so that `restart` can start a stopped cluster. The
// file holds no password, and no value of a variable.

import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makeRunFolder, runFolder } from '@actorlog/user-io/state-folder'
import type { Io } from '../io.ts'
import type { Claim } from '../life/claim.ts'
import { hasSecrets, sameCommand } from '../output/suggestion.ts'
import type { StartOptions } from '../start/start-options.ts'
import { commandFirst } from '../words.ts'

/** These flags say how one call of `start` behaves, and not what its cluster is. */
const OF_CALL = ['detach', 'ifNotRunning', 'json', 'quiet', 'color', 'timeout']

/** The content of the file. Later releases may add fields, and must keep these. */
export interface LastStart {
  /** Relative paths count from here. */
  readonly directory: string
  readonly project: string
  /** As it was typed, with a placeholder for each secret. */
  readonly command: string
  /** As commander has parsed them. Left out if one of them has a secret. */
  readonly flags?: Readonly<Record<string, unknown>> | undefined
  /** The names of the variables that gave settings. */
  readonly variables: readonly string[]
}

export function recordStart(
  io: Io,
  { name, project }: Claim,
  flags: Readonly<Record<string, unknown>>,
  { variables = [] }: StartOptions,
): void {
  // `restart` has repeated the recorded start, and its own words say nothing about the cluster.
  if (commandFirst(io.words ?? [])[0] !== 'start') return
  const kept = Object.entries(flags).filter(([key]) => !OF_CALL.includes(key))
  const start: LastStart = {
    directory: process.cwd(),
    project,
    command: sameCommand(io),
    flags: hasSecrets(io) ? undefined : Object.fromEntries(kept),
    variables: [...variables, 'ACTORLOG_THREADS_PER_BROKER'].filter((it) => io.env[it]),
  }
  makeRunFolder(io.env)
  writeFileSync(pathOf(io.env, name), JSON.stringify(start), { mode: 0o600 })
}

/** Undefined if the file is missing or damaged. */
export function readLastStart(env: Io['env'], name: string): LastStart | undefined {
  try {
    const start: LastStart = JSON.parse(readFileSync(pathOf(env, name), 'utf8'))
    const texts = [start.directory, start.project, start.command, ...start.variables]
    return texts.every((it) => typeof it === 'string') ? start : undefined
  } catch {
    return undefined
  }
}

export function forgetLastStart(env: Io['env'], name: string): void {
  rmSync(pathOf(env, name), { force: true })
}

function pathOf(env: Io['env'], name: string): string {
  return join(runFolder(env), `${name}.start`)
}
