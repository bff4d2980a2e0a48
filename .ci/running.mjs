// What run.mjs and test.mjs share.
import { stdout } from 'node:process'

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
