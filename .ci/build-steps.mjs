// Runs the steps of a build, and keeps a stamp of the inputs of each step that has succeeded.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execPath, exit } from 'node:process'
import { ROOT } from './workspaces.mjs'

const STAMPS = 'node_modules/.cache/actorlog'

/** Ends this process if the command fails. */
export function run(/** @type {string[]} */ command) {
  if (!succeeds(command)) exit(1)
}

/** Runs the compiler on the package in a folder from the root. Ends this process if that fails. */
export function compile(/** @type {string} */ folder) {
  run([execPath, join(ROOT, 'node_modules/typescript/bin/tsc'), '-b', folder])
}

/** Runs a command in the root. Its output goes to stderr. */
export function succeeds(/** @type {string[]} */ [program, ...words]) {
  return spawnSync(program, words, { cwd: ROOT, stdio: ['ignore', 2, 2] }).status === 0
}

export function readStamp(/** @type {string} */ step) {
  return readJson(stampOf(step))
}

export function writeStamp(/** @type {string} */ step, /** @type {object} */ inputs) {
  mkdirSync(join(ROOT, STAMPS), { recursive: true })
  writeFileSync(join(ROOT, stampOf(step)), JSON.stringify(inputs))
}

/** The path is from the root. */
export function readJson(/** @type {string} */ path) {
  try {
    return JSON.parse(readFileSync(join(ROOT, path), 'utf8'))
  } catch {
    return undefined // Not there, or cut off: as good as old.
  }
}

function stampOf(/** @type {string} */ step) {
  return `${STAMPS}/${step.replaceAll('/', '-')}.json`
}
