// Chooses the program for the cluster's process, for worker threads, and for the command line: the bundle, which loads
// five times as fast, or the modules it was built from. In a checkout these may be newer; then the bundle is ignored.
// Inside the bundle there is nothing to choose: the URL of a module is that of its bundled form.

import { existsSync, readFileSync, statSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

/** That of the package `actorlog`, which has the program and the bundle. */
const dist = new URL('../../actorlog/dist/', import.meta.url)
const clusterName = 'cli-start-cluster-process.js'

/** Only the bundle is CommonJS. */
const isInBundle = typeof __filename === 'string'

/** In the bundle's folder: the modification time of each build it contains, by the path of its marker file. */
export const stampName = 'built-from.json'

/** The file of the program `actorlog`, for a command that starts it again or writes a script that does. */
export function ownProgram(): string {
  return fileURLToPath(new URL('../../actorlog/dist/cli.js', import.meta.url))
}

/** The program of the cluster's process; undefined: use the modules. */
export function clusterProgram(): URL | undefined {
  return bundled(clusterName)
}

/** The program of a simulation worker; undefined: use the modules. */
export function simulationProgram(): URL | undefined {
  return bundled('simulator-pool-simulation-thread.js')
}

/** The programs of a broker's threads; undefined: use the modules. */
export function threadPrograms(): { entry: URL; kinds: URL } | undefined {
  const entry = bundled('runtime-threads-worker-main.js')
  return entry && { entry, kinds: new URL('broker-thread-module.js', entry) }
}

/** The script that exports `main`; undefined: use the modules. */
export function commandLineProgram(): string | undefined {
  const main = bundled('actorlog-main.js')
  return main === undefined ? undefined : fileURLToPath(main)
}

function bundled(name: string): URL | undefined {
  return !isInBundle && isBundleCurrent() ? new URL(`bundle/${name}`, dist) : undefined
}

/** Whether the bundle in `folder`, a package's `dist/`, was built from the modules present. */
export function isBundleCurrent(folder: URL = dist): boolean {
  const bundle = new URL('bundle/', folder)
  if (!existsSync(new URL(clusterName, bundle))) return false
  // A published package has no compiler markers, as it is never recompiled.
  if (writtenAt(new URL('.tsbuildinfo', folder)) === undefined) return true
  const stamp = readStamp(new URL(stampName, bundle))
  if (stamp === undefined) return false
  return Object.entries(stamp).every(([path, ms]) => writtenAt(new URL(path, bundle)) === ms)
}

function readStamp(file: URL): Readonly<Record<string, number>> | undefined {
  if (!existsSync(file)) return undefined
  return JSON.parse(readFileSync(file, 'utf8')) as Readonly<Record<string, number>>
}

function writtenAt(file: URL): number | undefined {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs
}
