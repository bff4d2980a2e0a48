// What run.mjs and test.mjs share.
import { join } from 'node:path'
import { stdout } from 'node:process'
import { ROOT } from './workspaces.mjs'

/** Where Node keeps each module without its types, for as long as its text is the same. That halves a cluster's start. */
export const COMPILE_CACHE = join(ROOT, 'node_modules/.cache/node')

export function say(/** @type {string} */ line) {
  stdout.write(`${line}\n`)
}

/** @type {<T>(items: readonly T[], atOnce: number, run: (item: T) => Promise<void>) => Promise<unknown>} */
export function sideBySide(items, atOnce, run) {
  const queue = items.values()
  const work = async () => {
    for (const item of queue) await run(item)
  }
  return Promise.all(Array.from({ length: atOnce }, work))
}
