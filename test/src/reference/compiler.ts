// Gives the TypeScript compiler the declarations that users get, and files that exist only in memory.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createFileSystemLayer } from 'typescript/fs'
import { API, type Project } from 'typescript/sync'
import { ROOT } from '../style/repository.ts'

/** The settings of a strict project. */
const compilerOptions = {
  target: 'esnext',
  lib: ['esnext'],
  module: 'nodenext',
  types: ['node'],
  strict: true,
  skipLibCheck: true,
  noEmit: true,
  allowImportingTsExtensions: true,
}

/** Where a file in memory seems to be: in a package that can import `actorlog`. */
export function pathInMemory(name: string): string {
  return join(ROOT, 'test', `in-memory-${name}`).replaceAll('\\', '/')
}

/** The declarations of each source file that the exports of the package in `folder` reach, by the source's path. */
export function declarationsOf(folder: string): Map<string, string> {
  const { exports } = JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8'))
  const settings = {
    extends: join(ROOT, 'packages/tsconfig.base.json'),
    compilerOptions: { rootDir: ROOT, composite: false, declaration: true, noCheck: true },
  }
  const entries = Object.values<string>(exports).map((target) => join(ROOT, folder, target))
  const reached = inProject({ ...settings, files: entries }, [], ({ program }) =>
    program.getSourceFileNames(),
  )
  // The compiler takes other workspaces for libraries, and writes nothing for their files unless a project lists them.
  const files = reached.filter((path) => /(?<!\.d)\.ts$/.test(path))
  return inProject({ ...settings, files }, [], ({ program }) => {
    const { outputFiles, diagnostics } = program.getDeclarationEmit(files)
    if (diagnostics.length > 0)
      throw new Error(`no declarations: ${JSON.stringify(diagnostics[0])}`)
    return new Map(outputFiles.values().map((it) => [join(it.sourceFileName ?? ''), it.text]))
  })
}

/** Calls `use` with a project of these files, given by name. */
export function withProject<T>(
  sources: Readonly<Record<string, string>>,
  use: (project: Project) => T,
): T {
  const texts = new Map(Object.entries(sources).map(([name, text]) => [pathInMemory(name), text]))
  // The exports of the checkout's packages lead to sources, so the declarations take the place of those.
  const files = [...declarationsOf('packages/actorlog'), ...texts]
  return inProject({ compilerOptions, files: [...texts.keys()] }, files, use)
}

function inProject<T>(
  config: object,
  files: readonly [path: string, text: string][],
  use: (project: Project) => T,
): T {
  const configPath = pathInMemory('tsconfig.json')
  using api = new API({ cwd: ROOT })
  const fileSystem = createFileSystemLayer([...files, [configPath, JSON.stringify(config)]])
  const snapshot = api.createSnapshot({ openProjects: [configPath], fileSystem })
  const project = snapshot.getConfiguredProject(configPath)
  if (project === undefined) throw new Error('the compiler did not open the project')
  return use(project)
}
