// The native packages that users cannot install without a warning or a refusal from their package manager. Each gets a
// folder in the bundle, with its JavaScript compiled into one file.
import { copyFileSync, cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT, readManifest } from './workspaces.mjs'

const installed = (path) => join(ROOT, 'node_modules', path)

const PACKAGES = {
  // It has an install script. Its binary comes from its makers' package for the platform.
  lmdb: {
    entry: 'node-index.js',
    compiled: 'compiled.cjs',
    // The entry of msgpackr for Node loads a native accelerator, of an encoding that we do not use.
    alias: { msgpackr: installed('msgpackr/index.js') },
    complete: (folder) => copyFileSync(join(ROOT, '.ci/lmdb-entry.cjs'), join(folder, 'index.cjs')),
  },
  // Yarn 1 warns of the `engines` of its loader. It has no packages for the platforms, and its binaries are small.
  'fs-native-extensions': {
    entry: 'index.js',
    compiled: 'index.cjs',
    alias: {},
    complete: (folder) =>
      cpSync(installed('fs-native-extensions/prebuilds'), join(folder, 'prebuilds'), {
        recursive: true,
        filter: (path) => !/\.bare$|prebuilds.ios-/.test(path),
      }),
  },
}

/** What a chunk requires in place of such a package; undefined for any other. */
export function nativePath(name) {
  return Object.hasOwn(PACKAGES, name) ? `../${name}/index.cjs` : undefined
}

/** Writes those that the bundle's `chunks` require; resolves to their own chunks. */
export async function writeNativePackages(build, bundle, chunks) {
  const written = []
  for (const [name, { entry, compiled, alias, complete }] of Object.entries(PACKAGES)) {
    if (!chunks.some(({ code }) => code.includes(nativePath(name)))) continue
    const folder = join(bundle, name)
    const { output } = await build({
      cwd: ROOT,
      platform: 'node',
      input: installed(`${name}/${entry}`),
      resolve: { alias },
      checks: { eval: false },
      output: { file: join(folder, compiled), format: 'cjs', exports: 'named', strict: true },
    })
    // Their loaders derive the name of the binary from this file.
    const { version } = readManifest(`node_modules/${name}`)
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ name, version }))
    complete(folder)
    written.push(...output)
  }
  return written
}
