// What suites and test files have taken, and the commit on which each suite last passed. The times only order the work
// and balance the shards.
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { pid } from 'node:process'

const FILE = new URL('times.json', import.meta.url)

/**
 * @typedef {{ seconds: number, cpuSeconds: number }} Time
 * @typedef {{ suites: Record<string, Time & { passedOn?: string }>, files: Record<string, Time> }} Times
 */

/** @returns {Times} */
export function storedTimes() {
  return JSON.parse(readFileSync(FILE, 'utf8'))
}

/**
 * Adds what was measured to what is stored, and drops what no longer exists.
 *
 * @template {keyof Times} Kind
 * @param {Kind} kind
 * @param {readonly string[]} names all that exist
 * @param {Times[Kind]} measured
 */
export function storeTimes(kind, names, measured) {
  const times = storedTimes()
  const entries = names
    .toSorted()
    .filter((name) => name in measured || name in times[kind])
    .map((name) => [name, { ...times[kind][name], ...measured[name] }])
  times[kind] = Object.fromEntries(entries)
  const draft = new URL(`times.${pid}.json`, FILE)
  writeFileSync(draft, textOf(times))
  renameSync(draft, FILE)
}

/** One line for each entry, so that a diff shows the name beside the figures. */
function textOf(/** @type {Times} */ times) {
  const rounded = (_, value) => (typeof value === 'number' ? Math.round(value * 10) / 10 : value)
  const lineOf = ([name, entry]) => `    ${JSON.stringify(name)}: ${JSON.stringify(entry, rounded)}`
  const parts = Object.entries(times).map(
    ([kind, entries]) => `  "${kind}": {\n${Object.entries(entries).map(lineOf).join(',\n')}\n  }`,
  )
  return `{\n${parts.join(',\n')}\n}\n`
}

/** @type {<T extends { seconds: number }>(work: readonly T[]) => T[]} */
export function longestFirst(work) {
  return work.toSorted((a, b) => b.seconds - a.seconds)
}
