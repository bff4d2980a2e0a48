// The test files of the checkout, in the rows of checks.mjs.
import { END_TO_END, QUICK_CPU_SECONDS, TESTS } from './checks.mjs'
import { longestFirst, storedTimes } from './times.mjs'
import { filesUnder, workspaceFolders } from './workspaces.mjs'

/** Tests belong in `src`. A test in one of the others still runs. */
const FOLDERS = ['src', 'test', 'tests', 'web']
/** What a new file is expected to take. */
const UNSTORED = { seconds: 1, cpuSeconds: 1 }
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

/** The rows of the checkout, each with its files and the tier that runs them. */
export function testRows(cpuSecondsMax = QUICK_CPU_SECONDS) {
  const rows = withFiles(TESTS, testFiles())
  return withoutSlowFiles(rows, storedTimes().files, cpuSecondsMax, END_TO_END)
}

/**
 * Moves the files of the tier `test` that took more CPU time to the tier `ci`. A file without a time stays, so that a new
 * test runs at once.
 *
 * @param {ReturnType<typeof withFiles>} rows
 * @param {import('./times.mjs').Times['files']} times
 * @param {number} cpuSecondsMax
 * @param {readonly string[]} kept files that stay, whatever they take
 */
export function withoutSlowFiles(rows, times, cpuSecondsMax, kept) {
  const inTier = rows.filter(({ tier }) => tier === 'test').flatMap(({ files }) => files)
  const absent = kept.find((file) => !inTier.includes(file))
  if (absent !== undefined)
    throw new Error(`in END_TO_END of .ci/checks.mjs: ${absent} is no file of the tier test`)
  const isSlow = (file) => times[file]?.cpuSeconds > cpuSecondsMax && !kept.includes(file)
  return rows.flatMap((row) => {
    if (row.tier !== 'test') return [row]
    return [
      { ...row, files: row.files.filter((file) => !isSlow(file)) },
      { ...row, tier: 'ci', files: row.files.filter(isSlow) },
    ]
  })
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
 * @param {import('./times.mjs').Times['files']} times
 * @param {number} count
 */
export function groupsOf(rows, times, count) {
  const timeOf = (file) => times[file] ?? UNSTORED
  const total = rows
    .flatMap(({ files }) => files)
    .reduce((sum, file) => sum + timeOf(file).seconds, 0)
  const limit = Math.max(total / count, GROUP_SECONDS_MIN)
  const groups = []
  for (const { files, isAlone = false } of rows) {
    let group
    for (const file of files) {
      if (group === undefined || group.seconds >= limit) {
        group = { files: [], seconds: 0, cpuSeconds: 0, isAlone }
        groups.push(group)
      }
      group.files.push(file)
      group.seconds += timeOf(file).seconds
      group.cpuSeconds += timeOf(file).cpuSeconds
    }
  }
  return longestFirst(groups)
}
