// Where a trace is written, and which old traces are removed.
import { randomBytes } from 'node:crypto'
import { chmodSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve, sep } from 'node:path'
import { makePrivateFolder } from '@actorlog/io-node'
import type { Warn } from '@actorlog/user-io'
import { traceFolder } from '@actorlog/user-io/state-folder'

const TRACES_KEPT = 10
const OWNER_ONLY = 0o600
const OWN_NAME = /^trace-\d{8}T\d{9}Z-[0-9a-f]{6}\.html$/

/** Returns the absolute path of the file. `chosen` is the value of `--trace`: a file, or a folder. */
export function writeTraceFile(
  html: string,
  chosen: string | undefined,
  env: Readonly<NodeJS.ProcessEnv>,
  warn: Warn,
): string {
  const name = `trace-${new Date().toISOString().replace(/[-:.]/g, '')}-${randomBytes(3).toString('hex')}.html`
  if (chosen !== undefined) {
    const path = isFolder(chosen) ? resolve(chosen, name) : resolve(chosen)
    mkdirSync(dirname(path), { recursive: true })
    // The mode of a write counts only for a new file.
    if (statSync(path, { throwIfNoEntry: false })?.isFile()) chmodSync(path, OWNER_ONLY)
    writeFileSync(path, html, { mode: OWNER_ONLY })
    return path
  }
  const folder = resolve(traceFolder(env))
  makePrivateFolder(folder)
  removeOldTraces(folder, warn)
  writeFileSync(join(folder, name), html, { mode: OWNER_ONLY })
  return join(folder, name)
}

function isFolder(path: string): boolean {
  if (path.endsWith('/') || path.endsWith(sep)) return true
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
}

/** Leaves room for one more. The names sort by their times. */
function removeOldTraces(folder: string, warn: Warn): void {
  try {
    const newestFirst = readdirSync(folder)
      .filter((name) => OWN_NAME.test(name))
      .sort()
      .reverse()
    for (const name of newestFirst.slice(TRACES_KEPT - 1))
      rmSync(join(folder, name), { force: true })
  } catch (error) {
    warn(`old traces were not removed: ${error}`)
  }
}
