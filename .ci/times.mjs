// The seconds that suites and test files have taken. They decide the order of the work, and which files share a process.
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { pid } from 'node:process'

const FILE = new URL('times.json', import.meta.url)

/** @returns {Record<'suites' | 'files', Record<string, number>>} */
export function storedTimes() {
  return JSON.parse(readFileSync(FILE, 'utf8'))
}

/**
 * Keeps whole seconds of what still exists, and leaves out what is quicker than a second.
 *
 * @param {'suites' | 'files'} kind
 * @param {readonly string[]} names
 * @param {Record<string, number>} measured
 */
export function storeTimes(kind, names, measured) {
  const times = storedTimes()
  const entries = names
    .toSorted()
    .map((name) => [name, Math.floor(measured[name] ?? times[kind][name] ?? 0)])
  times[kind] = Object.fromEntries(entries.filter(([, seconds]) => seconds > 0))
  const draft = new URL(`times.${pid}.json`, FILE)
  writeFileSync(draft, `${JSON.stringify(times, null, 2)}\n`)
  renameSync(draft, FILE)
}

/** @type {<T extends { seconds: number }>(work: readonly T[]) => T[]} */
export function longestFirst(work) {
  return work.toSorted((a, b) => b.seconds - a.seconds)
}
