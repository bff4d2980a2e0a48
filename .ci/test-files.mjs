// The test files of the checkout, in the rows of checks.mjs.
import { filesUnder } from './ready.mjs'
import { longestFirst } from './times.mjs'
import { workspaceFolders } from './workspaces.mjs'

/** Only `src` is compiled. A test in one of the others is found, so that it fails. */
const FOLDERS = ['src', 'test', 'tests', 'web']
/** The stored times lack their fractions. */
const UNSTORED_SECONDS = 0.3
/** A shorter group is not worth the start of a process. */
const GROUP_SECONDS_MIN = 20
/** The same on every machine, so that the same files meet in a process. */
export const GROUPS = 16

/** @returns {string[]} Their sources, from the root. */
export function testFiles() {
  return workspaceFolders()
    .flatMap((folder) => FOLDERS.flatMap((name) => [...filesUnder(`${folder}/${name}`)]))
    .filter((path) => /\.(tests?|spec)\.[cm]?[jt]sx?$/.test(path) && !path.includes('/fixtures/'))
}

/**
 * Gives each row its files. Throws if a file has no row, or a row's path no file.
 *
 * @param {typeof import('./checks.mjs').TESTS} rows
 * @param {readonly string[]} files
 */
export function withFiles(rows, files) {
  const paths = rows.flatMap((row) => row.paths).sort((a, b) => b.length - a.length)
  const pathOf = new Map(files.map((file) => [file, paths.find((path) => file.startsWith(path))]))
  const used = new Set(pathOf.values())
  const faults = [
    ...files.filter((file) => pathOf.get(file) === undefined).map((file) => `${file} has no row`),
    ...paths.filter((path) => !used.has(path)).map((path) => `${path} has no test file`),
    ...paths.filter((path, at) => paths.indexOf(path) < at).map((path) => `${path} has two rows`),
  ]
  if (faults.length > 0) throw new Error(`in TESTS of .ci/checks.mjs: ${faults.join('; ')}`)
  return rows.map((row) => ({
    ...row,
    files: files.filter((file) => row.paths.includes(pathOf.get(file))),
  }))
}

/**
 * Cuts the rows into about `count` groups of the same time, the longest first. The files of a group share a process.
 * They are neighbors, which load the same modules.
 *
 * @param {ReturnType<typeof withFiles>} rows
 * @param {Record<string, number>} times
 * @param {number} count
 */
export function groupsOf(rows, times, count) {
  const secondsOf = (file) => (times[file] ?? 0) + UNSTORED_SECONDS
  const total = rows.flatMap(({ files }) => files).reduce((sum, file) => sum + secondsOf(file), 0)
  const limit = Math.max(total / count, GROUP_SECONDS_MIN)
  const groups = []
  for (const { files, isAlone = false } of rows) {
    let group
    for (const file of files) {
      if (group === undefined || group.seconds >= limit) {
        group = { files: [], seconds: 0, isAlone }
        groups.push(group)
      }
      group.files.push(file)
      group.seconds += secondsOf(file)
    }
  }
  return longestFirst(groups)
}
