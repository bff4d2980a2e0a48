// This installation of actorlog as an npm package for its image.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { version } from '@actorlog/user-io/version'
import type { FileContents } from '../index.ts'
import { installedDependencies, manifestIn, neededBy } from './installed-dependencies.ts'

/** V8's cached code and the stamp of a checkout belong to this machine. */
const LOCAL = ['kept', 'built-from.json', 'types']

/** It differs for each build of the code. */
export function buildId(program: string): string {
  return `${version}-${JSON.parse(readFileSync(join(bundleOf(program), 'build.json'), 'utf8')).hash}`
}

/** `processor` is that of the image, by Node's name. Without `isWhole`, npm gets the dependencies from its registry. */
export function packageFiles(
  program: string,
  processor: string,
): { files: FileContents; isWhole: boolean } {
  const bundle = bundleOf(program)
  const root = packageRoot(dirname(bundle))
  const own = manifestIn(root)
  const { license, engines, dependencies, optionalDependencies } = own
  const installed = installedDependencies(root, processor)
  const versions = neededBy(own, processor).flatMap((name) => {
    const folder = installed?.get(`node_modules/${name}`)
    return folder === undefined ? [] : [[name, manifestIn(folder).version]]
  })
  const manifest = {
    ...{
      name: 'actorlog',
      version,
      license,
      engines,
      bin: { actorlog: 'dist/bundle/actorlog-cli.js' },
    },
    ...(installed
      ? { dependencies: Object.fromEntries(versions), bundleDependencies: true }
      : { dependencies, optionalDependencies }),
  }
  const notices = ['LICENSE', 'NOTICE'].filter((name) => existsSync(join(root, name)))
  const files = new Map([
    ['package.json', Buffer.from(JSON.stringify(manifest))],
    ...notices.flatMap((name) => filesAt(join(root, name), name)),
    ...filesAt(bundle, 'dist/bundle', LOCAL),
    ...[...(installed ?? [])].flatMap(([path, folder]) => filesAt(folder, path, ['node_modules'])),
  ])
  return { files, isWhole: installed !== undefined }
}

/** In a checkout, the program may run from the source, and an image still needs the bundle. */
function bundleOf(program: string): string {
  const folder = dirname(program)
  return existsSync(join(folder, 'build.json')) ? folder : join(folder, '../dist/bundle')
}

function filesAt(
  path: string,
  name: string,
  leftOut: readonly string[] = [],
): [string, Uint8Array][] {
  if (!statSync(path).isDirectory()) return [[name, readFileSync(path)]]
  return readdirSync(path)
    .filter((each) => !leftOut.includes(each))
    .sort()
    .flatMap((each) => filesAt(join(path, each), `${name}/${each}`))
}

/** In a checkout, the root lists the dependencies of the bundle, and the package lists other workspaces. */
function packageRoot(folder: string): string {
  const { name, dependencies = {} } = manifestIn(folder)
  if (name === 'actorlog' && !('@actorlog/broker' in dependencies)) return folder
  if (dirname(folder) === folder) throw new Error(`no package.json of actorlog is above its bundle`)
  return packageRoot(dirname(folder))
}
