// Leaves no process and no folder behind, however the program ends.
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'

const steps: (() => void)[] = []

/** The last step runs first, so a process ends before its folder is removed. */
export function atExit(step: () => void): void {
  if (steps.unshift(step) > 1) return
  process.on('exit', () => {
    for (const each of steps) each()
  })
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130))
}

/** The real path of a new folder. */
export function scratchFolder(name: string, parent: string = tmpdir(), keep = false): string {
  const folder = realpathSync(mkdtempSync(join(parent, `actorlog-${name}-`)))
  if (!keep) atExit(() => rmSync(folder, { recursive: true, force: true, maxRetries: 10 }))
  return folder
}
