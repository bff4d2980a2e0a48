// The repository as the style tests see it: its packages, their ranks, their source files.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { trackedFiles } from './tracked-files.ts'

/** The folder of the repository. */
export const ROOT: string = fileURLToPath(new URL('../../..', import.meta.url))

/** The project's files, from the root. A new file is among them after `git add`. */
export const FILES: readonly string[] = trackedFiles(ROOT)

/** A fault of style says all in its sentence: no stack, no source. */
export function briefly(): object {
  return { at: null, stack: '', source: '', diff: '' }
}

/** One package of the workspace. */
export interface Workspace {
  /** `@actorlog/bytes`. */
  readonly name: string
  /** `packages/bytes`. */
  readonly folder: string
  readonly manifest: Manifest
}

/** The part of a package.json that is looked at. */
export interface Manifest {
  readonly name: string
  readonly private?: boolean
  readonly exports?: Readonly<Record<string, string>>
  readonly scripts?: Readonly<Record<string, string>>
  readonly dependencies?: Readonly<Record<string, string>>
  readonly devDependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
}

/** One file and its text. */
export interface Source {
  /** From the root, with slashes: `packages/bytes/src/uuid.ts`. */
  readonly path: string
  readonly text: string
  readonly lines: readonly string[]
}

const LEFT_OUT = /(^|\/)(generated|fixtures|vectors)\//

/** The names of the files and folders directly in `folder`, which is '' for the root. */
export function namesIn(folder: string): string[] {
  const names = pathsUnder(folder).map((path) => path.replace(/\/.*/s, ''))
  return [...new Set(names)].sort()
}

function pathsUnder(folder: string): string[] {
  const prefix = folder === '' ? '' : `${folder}/`
  return FILES.filter((path) => path.startsWith(prefix)).map((path) => path.slice(prefix.length))
}

/** Every package, in alphabetical order of its folder. */
export function workspaces(): Workspace[] {
  const inPackages = namesIn('packages').map((name) => `packages/${name}`)
  return [...inPackages, 'runtime', 'actors', 'test', 'bench']
    .filter((folder) => FILES.includes(`${folder}/package.json`))
    .map((folder) => {
      const manifest = JSON.parse(readSource(`${folder}/package.json`).text) as Manifest
      return { name: manifest.name, folder, manifest }
    })
}

/** All files under `folder` whose name ends so; generated and recorded ones are left out. */
export function sources(folder: string, ending: string): Source[] {
  return pathsUnder(folder)
    .filter((path) => path.endsWith(ending) && !LEFT_OUT.test(path))
    .map((path) => readSource(`${folder}/${path}`))
}

/** One file, by its path from the root. */
export function readSource(path: string): Source {
  const text = readFileSync(join(ROOT, path), 'utf8')
  const lines = text.split('\n')
  if (lines.at(-1) === '') lines.pop()
  return { path, text, lines }
}

/** Every hand-written TypeScript file of a package. */
export function codeOf({ folder }: Workspace): Source[] {
  return sources(`${folder}/src`, '.ts')
}

/** The TypeScript files in a package's folders `fixtures`. */
export function fixturesOf({ folder }: Workspace): Source[] {
  return pathsUnder(`${folder}/src`)
    .filter((path) => /(^|\/)fixtures\/.*\.ts$/.test(path))
    .map((path) => readSource(`${folder}/src/${path}`))
}

/** The module names that a file imports, exports from, or loads; with the line of each. */
export function importsOf(source: Source): { readonly from: string; readonly line: number }[] {
  const found: { from: string; line: number }[] = []
  const statement =
    /(?:^|\n)\s*(?:import|export)\b[^'";]*?\bfrom\s*'([^']+)'|(?:^|\n)\s*import\s*'([^']+)'|\bimport(?:\.meta\.resolve)?\(\s*'([^']+)'/g
  // An apostrophe in a comment would hide the statement around it.
  const text = source.text.replace(/(?<=^|\s)\/\/ .*$/gm, '')
  for (const match of text.matchAll(statement)) {
    const from = match[1] ?? match[2] ?? match[3] ?? ''
    const upTo = text.slice(0, match.index + match[0].length)
    found.push({ from, line: upTo.split('\n').length })
  }
  return found
}
