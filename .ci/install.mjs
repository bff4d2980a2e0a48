// Installs what the lock file says: all of it, or only what the main package is built from.
// As a program, it installs all.
import { createHash } from 'node:crypto'
import { argv, env, execPath, stderr } from 'node:process'
import { fileURLToPath } from 'node:url'
import { readJson, readStamp, run, succeeds, writeStamp } from './build-steps.mjs'
import { expectNode } from './node-floor.mjs'
import { MAIN, neededFolders, ROOT } from './workspaces.mjs'

// Each script of the checkout installs first, so it gets here.
expectNode()

const WANTED = 'package-lock.json'
/** npm leaves a copy of the lock file where it installed. */
const INSTALLED = 'node_modules/.package-lock.json'
/** The stamp of `installMain`, with the hashes of those two files. */
const PARTIAL = 'partial-install'

/** Installs every package, unless that was done. */
export function installAll() {
  if (isAllInstalled()) return
  stderr.write('installing, once …\n')
  // `ci` would first delete the packages of `npm start`, whose cluster may be running.
  if (isPartial()) run(npm('install', '--no-save'))
  else installAfresh([])
}

/** Leaves out the tools for tests, linting and versioning. An installation that it has not made stays whole. */
export function installMain() {
  if (readJson(INSTALLED) !== undefined) {
    if (!isPartial()) return installAll()
    if (readStamp(PARTIAL).wanted === hashOf(WANTED)) return
  }
  stderr.write('installing, once …\n')
  const workspaces = neededFolders(MAIN).map((folder) => `--workspace=${folder}`)
  installAfresh([...workspaces, '--include-workspace-root=false'])
  writeStamp(PARTIAL, { wanted: hashOf(WANTED), installed: hashOf(INSTALLED) })
}

function isPartial() {
  return readStamp(PARTIAL)?.installed === hashOf(INSTALLED)
}

function isAllInstalled() {
  const installed = readJson(INSTALLED)?.packages
  if (installed === undefined) return false
  const wanted = readJson(WANTED).packages
  return Object.entries(wanted).every(([path, { version, link, optional, resolved }]) => {
    if (!path.includes('node_modules/')) return true
    const there = installed[path]
    // What is optional may be for another platform.
    if (there === undefined) return optional === true
    return there.version === version && (link !== true || there.resolved === resolved)
  })
}

function installAfresh(/** @type {string[]} */ flags) {
  if (succeeds(npm('ci', ...flags))) return
  // A registry mirror may lack other platforms' binaries, which `ci` insists on.
  run(npm('install', '--no-save', ...flags))
}

function npm(/** @type {string[]} */ ...words) {
  const program = env.npm_execpath === undefined ? ['npm'] : [execPath, env.npm_execpath]
  // An npm that runs us passes its own flags on: those of `npm pack --dry-run` or `npm install -g git+…`.
  const here = [
    '--no-dry-run',
    '--no-json',
    '--global=false',
    '--location=project',
    `--prefix=${ROOT}`,
  ]
  const all = ['--include=dev', '--include=optional', '--ignore-scripts']
  return [...program, ...words, ...here, ...all, '--no-audit', '--no-fund', '--loglevel=error']
}

function hashOf(/** @type {string} */ path) {
  return createHash('sha256')
    .update(JSON.stringify(readJson(path) ?? null))
    .digest('hex')
}

if (argv[1] === fileURLToPath(import.meta.url)) installAll()
