// The installed dependencies of actorlog, laid out for its image, so that npm needs no registry there.
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Our dependencies name their packages of machine code so. The image has glibc. */
const FOR_PLATFORM = /-(?:linux|darwin|win32|freebsd|android|openharmony|wasm32)-/
const PACKAGES_MAX = 1000

/** The fields of a package.json that the image needs. */
export interface Manifest {
  readonly name?: string
  readonly version?: string
  readonly license?: string
  readonly engines?: { readonly node: string }
  readonly dependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
}

/**
 * The folder of each package that Linux on `processor` needs, by its path in the image's package, such as
 * `node_modules/ajv`. Undefined if one is not installed.
 */
export function installedDependencies(
  root: string,
  processor: string,
): Map<string, string> | undefined {
  const placed = new Map([['', realpathSync(root)]])
  // The loop also meets the packages that it adds.
  for (const [path, folder] of placed) {
    for (const name of neededBy(manifestIn(folder), processor)) {
      const found = installedFolder(name, folder)
      if (found === undefined || placed.size > PACKAGES_MAX) return undefined
      const visible = placesFor(name, path).find((it) => placed.has(it))
      if (visible === undefined) placed.set(`node_modules/${name}`, found)
      else if (placed.get(visible) !== found) placed.set(`${path}/node_modules/${name}`, found)
    }
  }
  placed.delete('')
  return placed
}

/** The names of a package's own dependencies on Linux, without the types. */
export function neededBy(manifest: Manifest, processor: string): string[] {
  const fits = (name: string): boolean =>
    !FOR_PLATFORM.test(name) || name.replace(/-gnu$/, '').endsWith(`-linux-${processor}`)
  return [
    ...Object.keys(manifest.dependencies ?? {}).filter((name) => !name.startsWith('@types/')),
    ...Object.keys(manifest.optionalDependencies ?? {}).filter(fits),
  ]
}

export function manifestIn(folder: string): Manifest {
  const path = join(folder, 'package.json')
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {}
}

/** Where Node looks from the package at `path`, the nearest first. */
function placesFor(name: string, path: string): string[] {
  if (path === '') return [`node_modules/${name}`]
  const parent = path.slice(0, Math.max(0, path.lastIndexOf('/node_modules/')))
  return [`${path}/node_modules/${name}`, ...placesFor(name, parent)]
}

/** `require.resolve` would be refused the package.json of a package with `exports`. */
function installedFolder(name: string, from: string): string | undefined {
  const folder = join(from, 'node_modules', name)
  if (existsSync(join(folder, 'package.json'))) return realpathSync(folder)
  return dirname(from) === from ? undefined : installedFolder(name, dirname(from))
}
