// The test files of the checkout, in the rows of checks.mjs.
import { TESTS } from './checks.mjs'
import { longestFirst } from './times.mjs'
import { filesUnder, workspaceFolders } from './workspaces.mjs'

/** Tests belong in `src`. A test in one of the others still runs. */
const FOLDERS = ['src', 'test', 'tests', 'web']
/** What a new file is expected to take. */
const UNSTORED = { seconds: 1, cpuSeconds: 1 }
/** How many files of a tier share a process: the quicker they are, the more its start counts. */
const GROUP_FILES = { test: 36, ci: 8, all: 1 }

/** @returns {string[]} Their sources, from the root. */
export function testFiles() {
  return workspaceFolders()
    .flatMap((folder) => FOLDERS.flatMap((name) => [...filesUnder(`${folder}/${name}`)]))
    .filter((path) => /\.(tests?|spec)\.[cm]?[jt]sx?$/.test(path) && !path.includes('/fixtures/'))
}

/** The rows of the checkout, each with its files and the tier that runs them. */
export function testRows({ withSlow = false } = {}) {
  const rows = withFiles(TESTS, testFiles())
  return withSlow ? rows : withoutSlowFiles(rows)
}

/** Moves the files named `NAME.slow.test.ts` from the tier `test` to the tier `ci`. */
export function withoutSlowFiles(/** @type {ReturnType<typeof withFiles>} */ rows) {
  const isSlow = (file) => file.endsWith('.slow.test.ts')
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
 * Cuts the rows into groups, the longest first. The files of a group share a process. They are neighbors,
 * which load the same modules. The times decide only the order, since a file's neighbors might change its result.
 *
 * @param {ReturnType<typeof withFiles>} rows
 * @param {import('./times.mjs').Times['files']} times
 */
export function groupsOf(rows, times) {
  const groups = rows.flatMap(({ tier, files: all, isAlone = false, needsBundle = false }) => {
    const size = GROUP_FILES[tier]
    return Array.from({ length: Math.ceil(all.length / size) }, (_, at) => {
      const files = all.slice(at * size, (at + 1) * size)
      const sum = (field) => files.reduce((sum, file) => sum + (times[file] ?? UNSTORED)[field], 0)
      return { files, seconds: sum('seconds'), cpuSeconds: sum('cpuSeconds'), isAlone, needsBundle }
    })
  })
  return longestFirst(groups)
}
