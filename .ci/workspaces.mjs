// The packages of the repository, and what each of them depends on.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The folder of the repository. */
export const ROOT = fileURLToPath(new URL('..', import.meta.url))

/** The package that users install. */
export const MAIN = 'packages/actorlog'

/** Files besides the manifests that hold the number of the release. */
export const VERSIONED_FILES = [
  'packages/user-io/src/version.ts',
  'packages/client/src/wire/handshake.ts',
  'docs/installation.md',
  'docs/java.md',
  'examples/spring-boot/pom.xml',
  'README.md',
]

/** Every package of the workspace, as a folder from the root. */
export function workspaceFolders() {
  const packages = readdirSync(join(ROOT, 'packages')).map((name) => `packages/${name}`)
  return [...packages, 'runtime', 'actors', 'test', 'bench'].filter((folder) =>
    existsSync(join(ROOT, folder, 'package.json')),
  )
}

/** The package.json in a folder from the root. */
export function readManifest(folder) {
  return JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8'))
}

/** The folder of each package of the workspace, by its name. */
export function foldersByName() {
  return new Map(workspaceFolders().map((folder) => [readManifest(folder).name, folder]))
}

/** `@scope/name` of `@scope/name/subpath`. */
export function packageName(specifier) {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/')
}

/** A package's folder, and those of the workspace's packages that it needs, directly or not. */
export function neededFolders(folder) {
  const folders = foldersByName()
  const needed = new Set([folder])
  for (const each of needed) {
    for (const name of Object.keys(readManifest(each).dependencies ?? {})) {
      if (folders.has(name)) needed.add(folders.get(name))
    }
  }
  return [...needed]
}

/** The third-party packages that `folder` and all it needs list under `field`, with their versions. */
export function thirdParty(folder, field = 'dependencies') {
  const folders = foldersByName()
  const versions = new Map()
  for (const each of neededFolders(folder)) {
    for (const [name, version] of Object.entries(readManifest(each)[field] ?? {})) {
      if (folders.has(name)) continue
      const other = versions.get(name) ?? version
      if (other !== version) throw new Error(`${each} needs ${name} ${version}, others ${other}`)
      versions.set(name, version)
    }
  }
  return Object.fromEntries([...versions].sort(([a], [b]) => a.localeCompare(b, 'en')))
}

/** A package's exports: the subpath, a name for its files (`index`, `sim`), and the module. */
export function exportsOf(folder) {
  return Object.entries(readManifest(folder).exports).map(([subpath, target]) => ({
    subpath,
    name: subpath === '.' ? 'index' : subpath.slice(2).replaceAll('/', '-'),
    module: join(ROOT, folder, target),
  }))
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
