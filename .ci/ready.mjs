// Makes a checkout ready to run: installs what the lock file says, compiles what changed. Needs
// Node and npm, nothing else. When all is up to date it looks at file times for some 50 ms.
import { spawnSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { env, execPath, exit, stderr } from 'node:process'
import { isDeepStrictEqual } from 'node:util'
import { bundle } from './bundle.mjs'
import { restoreCheckout } from './restore.mjs'
import { ROOT, workspaceFolders } from './workspaces.mjs'

const STAMPS = join(ROOT, 'node_modules/.cache/actorlog')
/** The stamp of the last run of the compiler, for whichever project: projects share the outputs of packages. */
const LAST = 'last-build'

/**
 * Installs, compiles and bundles. `projects` are folders with a tsconfig.json; what they refer to is compiled with them.
 *
 * @param {...string} projects
 */
export async function ready(...projects) {
  compile(...projects)
  await bundle()
}

/** The same without the bundle. */
export function compile(/** @type {string[]} */ ...projects) {
  for (const folder of ['', ...workspaceFolders()]) restoreCheckout(folder)
  if (!isInstalled()) install()
  const inputs = inputTimes()
  const stale = projects.filter((project) => !isBuilt(project, inputs))
  if (stale.length > 0) build(stale, inputs)
}

/** Files under a folder of the repository, from the root; none if it is not there. */
export function* filesUnder(/** @type {string} */ folder) {
  if (!existsSync(join(ROOT, folder))) return
  for (const entry of readdirSync(join(ROOT, folder), { withFileTypes: true })) {
    // Such as the `._NAME` that macOS puts beside each file on some disks.
    if (entry.name.startsWith('.')) continue
    const path = `${folder}/${entry.name}`
    if (entry.isDirectory()) yield* filesUnder(path)
    else yield path
  }
}

/** npm leaves a copy of the lock file where it installed: the two must name the same versions. */
function isInstalled() {
  const installed = readJson('node_modules/.package-lock.json')?.packages
  if (installed === undefined) return false
  const wanted = readJson('package-lock.json').packages
  return Object.entries(wanted).every(([path, { version, link, optional, resolved }]) => {
    if (!path.includes('node_modules/')) return true
    const there = installed[path]
    // What is optional may be for another platform.
    if (there === undefined) return optional === true
    return there.version === version && (link !== true || there.resolved === resolved)
  })
}

function install() {
  say('installing, once …')
  const npm = env.npm_execpath === undefined ? ['npm'] : [execPath, env.npm_execpath]
  // An npm that runs us passes its own flags on: those of `npm pack --dry-run` or `npm install -g git+…`.
  const here = [
    '--no-dry-run',
    '--no-json',
    '--global=false',
    '--location=project',
    `--prefix=${ROOT}`,
  ]
  const all = ['--include=dev', '--include=optional', '--ignore-scripts']
  const flags = [...here, ...all, '--no-audit', '--no-fund', '--loglevel=error']
  if (succeeds([...npm, 'ci', ...flags])) return
  // A registry mirror may lack other platforms' binaries, which `ci` insists on.
  run([...npm, 'install', '--no-save', ...flags])
}

/** When each input of the compiler was written, by its path. */
function inputTimes() {
  const times = {}
  for (const folder of workspaceFolders()) {
    const sources = [...filesUnder(`${folder}/src`)].filter((path) => path.endsWith('.ts'))
    for (const path of [...sources, `${folder}/tsconfig.json`, `${folder}/package.json`])
      times[path] = Math.floor(statSync(join(ROOT, path), { throwIfNoEntry: false })?.mtimeMs ?? 0)
  }
  return times
}

function isBuilt(project, inputs) {
  if (!existsSync(join(ROOT, project, 'dist/.tsbuildinfo'))) return false
  return [project, LAST].every((it) => isDeepStrictEqual(readJson(stampOf(it)), inputs))
}

function build(projects, inputs) {
  say('compiling …')
  const stamp = (name) => writeFileSync(join(ROOT, stampOf(name)), JSON.stringify(inputs))
  mkdirSync(STAMPS, { recursive: true })
  removeStaleOutputs(readJson(stampOf(LAST)) ?? {}, inputs)
  stamp(LAST)
  for (const project of projects) rmSync(join(ROOT, stampOf(project)), { force: true })
  run([execPath, join(ROOT, 'node_modules/typescript/bin/tsc'), '-b', ...projects])
  for (const project of projects) stamp(project)
}

/** The compiler leaves the output of a deleted source, and overlooks a source that an older file has replaced. */
function removeStaleOutputs(before, inputs) {
  const remove = (path) => rmSync(join(ROOT, path), { force: true })
  for (const [path, writtenMs] of Object.entries(before)) {
    const [, folder, name] = /^(.*?)\/src\/(.*)\.ts$/.exec(path) ?? []
    if (name === undefined || inputs[path] === writtenMs) continue
    const info = `${folder}/dist/.tsbuildinfo`
    if (inputs[path] > statSync(join(ROOT, info), { throwIfNoEntry: false })?.mtimeMs) continue
    remove(info)
    for (const ending of ['js', 'js.map', 'd.ts', 'd.ts.map'])
      remove(`${folder}/dist/${name}.${ending}`)
  }
}

function stampOf(project) {
  return `node_modules/.cache/actorlog/${project.replaceAll('/', '-')}.json`
}

function readJson(path) {
  try {
    return JSON.parse(readFileSync(join(ROOT, path), 'utf8'))
  } catch {
    return undefined // Not there, or cut off: as good as old.
  }
}

function run(command) {
  if (!succeeds(command)) exit(1)
}

function succeeds([program, ...words]) {
  return spawnSync(program, words, { cwd: ROOT, stdio: ['ignore', 2, 2] }).status === 0
}

function say(text) {
  stderr.write(`${text}\n`)
}
