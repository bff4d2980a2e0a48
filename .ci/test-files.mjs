// The test files of the checkout, in the rows of checks.mjs.
import { filesUnder } from './ready.mjs'
import { workspaceFolders } from './workspaces.mjs'

/** Only `src` is compiled. A test in one of the others is found, so that it fails. */
const FOLDERS = ['src', 'test', 'tests', 'web']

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
