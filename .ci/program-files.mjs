// The files that run actorlog's command without npm, for the wheel and the jar. The packages that the bundle loads are
// the checkout's own, so their versions are those of the lock file, and their binaries are for this platform.
import { existsSync, readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ready } from './ready.mjs'
import { MAIN, neededFolders, ROOT, readManifest, thirdParty } from './workspaces.mjs'

/** Builds the checkout. Resolves to the relative path that each of its files and folders gets. */
export async function programFiles() {
  await ready()
  const files = { [join(ROOT, 'LICENSE')]: 'LICENSE' }
  // `exec --docker` takes the dependencies of its image from there.
  files[join(ROOT, 'package.json')] = 'package.json'
  const bundle = join(ROOT, MAIN, 'dist/bundle')
  for (const name of readdirSync(bundle)) {
    const isLeftOut = /^(kept|built-from\.json|types)$|\.d\.m?ts$/.test(name)
    if (!isLeftOut) files[join(bundle, name)] = `bundle/${name}`
  }
  for (const folder of neededFolders(MAIN)) {
    const notice = join(ROOT, folder, 'NOTICE')
    if (existsSync(notice)) files[notice] = `NOTICE-${folder.split('/').at(-1)}`
  }
  addPackages(files, '', thirdParty(MAIN), thirdParty(MAIN, 'optionalDependencies'))
  return files
}

/** Adds the packages that the one in `folder` needs, and all that those need. */
function addPackages(files, folder, required = {}, optional = {}) {
  for (const name of Object.keys({ ...required, ...optional })) {
    const found = installed(folder, name)
    if (found === undefined && !(name in optional)) throw new Error(`${name} is not installed`)
    if (found === undefined || join(ROOT, found, 'package.json') in files) continue
    addFiles(files, found)
    const { dependencies, optionalDependencies } = readManifest(found)
    addPackages(files, found, dependencies, optionalDependencies)
  }
}

/** A package's own files, without those that only compilers and debuggers read. */
function addFiles(files, folder) {
  for (const entry of readdirSync(join(ROOT, folder), { withFileTypes: true })) {
    const path = join(folder, entry.name)
    if (entry.isDirectory() && entry.name !== 'node_modules') addFiles(files, path)
    else if (entry.isFile() && !/\.(map|d\.[cm]?ts)$/.test(entry.name))
      files[join(ROOT, path)] = path.replaceAll('\\', '/')
  }
}

/** The folder in which Node would find a package. */
function installed(from, name) {
  const folder = join(from, 'node_modules', name)
  if (existsSync(join(ROOT, folder, 'package.json'))) return folder
  return dirname(from) === from ? undefined : installed(dirname(from), name)
}
