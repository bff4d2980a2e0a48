// A cluster loads code for as long as it runs: for its first request of a kind, for a broker's restart. `npm ci` and an
// upgrade remove or replace that code, so `start` runs an installed package from a copy in the state folder. There is
// one copy for each build, with the packages that it needs.

import {
  accessSync,
  constants,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { crc32 } from 'node:zlib'
import type { Warn } from '@actorlog/user-io'
import { runFolder } from '@actorlog/user-io/state-folder'
import { systemErrorText } from '@actorlog/user-io/text'
import type { Io } from '../io.ts'
import { claimedNames, listed, readClaim } from './claim.ts'

/** Written by the bundler. */
const BUILD_FILE = 'build.json'
/** Only the bundle of a checkout has this file. */
const CHECKOUT_STAMP = 'built-from.json'
/** Lists a copy's files with their sizes. It is executable, to show whether the disk allows native modules. */
const SEAL = 'complete'
const UNUSED_MS = 24 * 3_600_000
const NOT_RUN = /\.(map|md|[cm]?ts)$|^node_modules$/

/** Where a cluster's code is. */
export interface ProgramFiles {
  /** The folder of the program that started it. */
  readonly installed: string
  /** Undefined: it runs from `installed`. */
  readonly copy?: string | undefined
}

type SealedFile = readonly [path: string, bytes: number]

interface Dependency {
  readonly from: string
  /** Within the copy. */
  readonly to: string
  readonly version: string
}

/** The path at which to run `program`, a file in `files.installed`. */
export function programIn(files: ProgramFiles | undefined, program: string): string {
  return files?.copy === undefined ? program : join(files.copy, basename(program))
}

/** Copies the bundle in `installed`, unless that was done. A checkout is not copied: its user wants each new build. */
export function copyProgram(env: Io['env'], installed: string, warn: Warn): ProgramFiles {
  const isPackage =
    existsSync(join(installed, BUILD_FILE)) && !existsSync(join(installed, CHECKOUT_STAMP))
  // These find packages in their own ways, which do not lead into a copy.
  const hasOwnResolver = ['pnp', 'deno', 'bun'].some((it) => it in process.versions)
  if (!isPackage || hasOwnResolver || env['ACTORLOG_PROGRAM_COPY'] === 'off') return { installed }
  try {
    return { installed, copy: copyOf(env, installed) }
  } catch (error) {
    const why = systemErrorText(error) ?? String(error)
    warn(`the cluster will not survive a new installation of actorlog, as no copy was made: ${why}`)
    return { installed }
  }
}

function copyOf(env: Io['env'], installed: string): string {
  const build: { hash: string; dependencies: string[] } = JSON.parse(
    readFileSync(join(installed, BUILD_FILE), 'utf8'),
  )
  const dependencies = dependenciesOf(installed, build.dependencies, '', [])
  const versions = crc32(dependencies.map(({ to, version }) => `${to}@${version}`).join())
  const copies = join(dirname(runFolder(env)), 'programs')
  const copy = join(copies, `${build.hash}-${versions.toString(16)}`)
  if (isWhole(copy)) {
    utimesSync(copy, new Date(), new Date())
    return copy
  }
  const draft = `${copy}.${process.pid}`
  const damaged = `${draft}.damaged`
  mkdirSync(copies, { recursive: true, mode: 0o700 })
  try {
    mkdirSync(draft, { recursive: true })
    writeFileSync(join(draft, SEAL), '', { mode: 0o700 })
    accessSync(join(draft, SEAL), constants.X_OK)
    const files = [{ from: installed, to: '' }, ...dependencies].flatMap(({ from, to }) =>
      copyFolder(from, draft, to),
    )
    writeFileSync(join(draft, SEAL), JSON.stringify(files))
    // A cluster may run from the damaged copy, so its path is without files only between two renames.
    if (existsSync(copy) && !isWhole(copy)) renameSync(copy, damaged)
    renameSync(draft, copy)
  } catch (error) {
    // Another start may have made the same copy meanwhile.
    if (!isWhole(copy)) throw error
  } finally {
    for (const folder of [draft, damaged]) rmSync(folder, { recursive: true, force: true })
  }
  removeUnused(env, copies)
  return copy
}

/** A cleaner of caches, a virus scanner or a power cut may have removed or shortened files. */
function isWhole(copy: string): boolean {
  try {
    const files: SealedFile[] = JSON.parse(readFileSync(join(copy, SEAL), 'utf8'))
    return files.every(([path, bytes]) => statSync(join(copy, path)).size === bytes)
  } catch {
    // The seal or a file is missing, or the seal is damaged.
    return false
  }
}

/** The installed ones of `names`, as Node finds them from `folder`, each followed by those that it needs itself. */
function dependenciesOf(
  folder: string,
  names: readonly string[],
  place: string,
  above: readonly string[],
): Dependency[] {
  return names.flatMap((name) => {
    const from = packageFolder(folder, name)
    if (from === undefined || above.includes(from)) return []
    const manifest = JSON.parse(readFileSync(join(from, 'package.json'), 'utf8'))
    const needed = Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies })
    const to = join(place, 'node_modules', name)
    const below = dependenciesOf(from, needed, to, [...above, from])
    return [{ from, to, version: String(manifest.version) }, ...below]
  })
}

function packageFolder(folder: string, name: string): string | undefined {
  const candidate = join(folder, 'node_modules', name)
  if (existsSync(join(candidate, 'package.json'))) return realpathSync(candidate)
  return dirname(folder) === folder ? undefined : packageFolder(dirname(folder), name)
}

function copyFolder(from: string, copy: string, within: string): SealedFile[] {
  mkdirSync(join(copy, within), { recursive: true })
  return readdirSync(from).flatMap((name): SealedFile[] => {
    // V8's cached code is being written by other commands, and the copy makes its own.
    if (NOT_RUN.test(name) || name === 'kept') return []
    const [source, path] = [join(from, name), join(within, name)]
    const stats = statSync(source)
    if (stats.isDirectory()) return copyFolder(source, copy, path)
    copyFileSync(source, join(copy, path), constants.COPYFILE_FICLONE)
    return [[path, stats.size]]
  })
}

/** The age protects a copy that another start has just chosen, and not yet recorded in its claim. */
function removeUnused(env: Io['env'], copies: string): void {
  const used = claimedNames(env).map((name) => readClaim(env, name)?.files?.copy)
  for (const copy of listed(copies).map((entry) => join(copies, entry))) {
    const usedAt = statSync(copy, { throwIfNoEntry: false })?.mtimeMs ?? Date.now()
    if (used.includes(copy) || Date.now() - usedAt < UNUSED_MS) continue
    rmSync(join(copy, SEAL), { force: true })
    rmSync(copy, { recursive: true, force: true })
  }
}
